#!/usr/bin/perl
# Turns the plain comments of a header into Doxygen's, line by line: comments.pl FILE
use strict;
use warnings;

my $header = do { local $/; <> };
# Doxygen cannot place a specialization of a template of std.
$header =~ s/^template <>\nstruct std::(?:[^\n]*\};|.*?^\};)$//gms;

my $number = 0;
for my $line (split /^/, $header) {
  ++$number;
  my ($code, $comment) = $line =~ m{^((?:[^"/]|"(?:[^"\\]|\\.)*"|/(?!/))*)//(.*)};
  if (!defined $comment || $comment =~ /^ (?:namespace|clang-format|NOLINT)/) {
    print $line;
    next;
  }
  # Outside backquotes, these characters would start commands, tags or links.
  $comment =~ s{(`[^`]*`)|([\\@<>#&%])}{$1 // "\\$2"}ge;
  $comment =~ s{(?<!\w)::}{\\::}g;
  print $code, $number == 1 ? "/// \\file\n///" : $code =~ /\S/ ? '///<' : '///', $comment, "\n";
}
