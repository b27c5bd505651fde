#!/usr/bin/perl
# Checks the words of the comments and texts that a unified diff adds. A name that exists may still be used.
#   words.pl < DIFF   prints FILE:LINE: [word] text for each violation; exit status 1 when there is one
use strict;
use warnings;

my %instead = (picture => 'topology or snapshot', patience => 'timeout', trouble => 'error', anew => 'again',
  obstacle => 'blocker', acker => 'semi-sync replica');
my $refused = join '|', sort keys %instead;
my ($file, $line, $continues, $violations) = ('', 0, 0, 0);

sub report {
  print "$file:$line: [word] $_[0]\n";
  ++$violations;
}

while (my $text = <STDIN>) {
  if ($text =~ m{^\+\+\+ b/(.*)}) { $file = $1; next; }
  if ($text =~ /^@@ \S+ \+(\d+)/) { ($line, $continues) = ($1 - 1, 0); next; }
  next unless $text =~ s/^([+ ])//;
  ++$line;
  if ($1 eq '+') {
    # A text without a space is a key or a name.
    my @prose = $file =~ /\.md$/ ? $text =~ s/`[^`]*`//gr : grep { / / } $text =~ m{("(?:\\.|[^"\\])*"|//.*)}g;
    for (@prose) {
      report("write '$instead{lc $1}' instead of '$1'") while /(?<![\w.:`])($refused)s?\b(?![(`])/gi;
      report("a comment that begins with '$1' needs its neighbor; write a whole sentence")
        if !$continues && m{^// (The same|Likewise|Of|Else)\b};
    }
  }
  $continues = $text =~ m{^\s*//.*[^.\n]$};
}
exit($violations ? 1 : 0);
