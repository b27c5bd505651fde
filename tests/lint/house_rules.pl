#!/usr/bin/perl
# Checks the rules of this project that no compiler knows; needs only Debian's perl-base.
#   house_rules.pl DIRECTORY        prints FILE:LINE: [rule] text for each violation; exit status 1 when there is one
#   house_rules.pl --self-test DIR  checks that every line marked "// expect: rule" in DIR is caught, and nothing else
use strict;
use warnings;

my $max_lines = 600;
my @violations;
my $file;

sub report {
  my ($line, $rule, $text) = @_;
  push @violations, {file => $file, line => $line, rule => $rule, text => $text};
}

sub line_at { my ($code, $position) = @_; return 1 + (substr($code, 0, $position) =~ tr/\n//); }

# Replaces comments by blanks and the contents of literals by "_", keeping every position.
sub blank {
  my ($text) = @_;
  my $blanks = sub { my ($s) = @_; $s =~ s/[^\n]/ /g; return $s; };
  my $filled = sub { my ($s) = @_; $s =~ s/[^\n]/_/g; return $s; };
  my $result = '';
  pos($text) = 0;
  while (pos($text) < length $text) {
    if ($text =~ m{\G(//(?:\\\n|[^\n])*|/\*.*?\*/)}gcs) { $result .= $blanks->($1); }
    elsif ($text =~ m{\GR"([^()\\\s]{0,16})\((.*?)\)\1"}gcs) {
      $result .= '"_' . $filled->("$1($2)$1") . '"';
    }
    elsif ($text =~ m{\G"((?:\\.|[^"\\\n])*)"}gcs) { $result .= '"' . $filled->($1) . '"'; }
    # A quote after a digit separates digits: 1'000.
    elsif ($text =~ m{\G(?<![0-9A-Za-z_])'((?:\\.|[^'\\\n])+)'}gcs) { $result .= "'" . $filled->($1) . "'"; }
    elsif ($text =~ m{\G([^/"'R]+|.)}gcs) { $result .= $1; }
  }
  return $result;
}

sub read_file {
  my ($file) = @_;
  open my $handle, '<', $file or die "$file: $!\n";
  local $/;
  return scalar <$handle>;
}

# The files below a directory whose names match; none of build directories.
sub find_sources {
  my ($directory, $pattern) = @_;
  opendir my $handle, $directory or die "$directory: $!\n";
  my @entries = sort grep { !/^\./ } readdir $handle;
  closedir $handle;
  my @found;
  for my $entry (@entries) {
    my $path = "$directory/$entry";
    if (-l $path) { next; }
    elsif (-d $path) { push @found, find_sources($path, $pattern) unless $entry =~ /^build/; }
    elsif ($entry =~ $pattern) { push @found, $path; }
  }
  return @found;
}

# The header says what such a file is for.
sub includes_own_header {
  my ($text) = @_;
  my ($name) = $file =~ m{([^/]+)\.cpp$} or return 0;
  return $text =~ m{\A#include "(?:[^"]*/)?\Q$name\E\.hpp"};
}

sub check_text {
  my ($text, $code) = @_;
  my $lines = ($text =~ tr/\n//);
  report($max_lines, 'file-length', "$lines lines; at most $max_lines") if $lines > $max_lines;
  report(1, 'first-line', 'the first line says in one sentence what the file is for: // …')
    unless $text =~ m{^// \S.*\S} || includes_own_header($text);
  report(2, 'pragma-once', 'a header without #pragma once') if $file =~ /\.hpp(\.txt)?$/ && $text !~ /^#pragma once$/m;
  if ($file !~ m{tests/support/wait_until\.hpp$}) {
    # A program may pause until a time before it tries again; a test may not.
    my $sleep = $file =~ m{(^|/)tests/} ? qr/sleep_for|sleep_until|usleep|nanosleep|sleep/ : qr/sleep_for|usleep|nanosleep|sleep/;
    # A coroutine's runtime.sleep_until(…) blocks nothing, and may be virtual time.
    while ($code =~ /(?<!\.)(?<!awaitable<void> )\b($sleep)\s*\(/g) {
      report(line_at($code, $-[0]), 'sleep', "$1; wait for a condition with support::wait_until, or for an event");
    }
  }
  while ($code =~ /\b(?:class|struct|namespace)\s+(\w*(?:Utils?|Helpers?|Manager|Misc|Common|Base)|utils?|helpers?|misc)\b/g) {
    report(line_at($code, $-[0]), 'empty-name', "$1 says nothing; name what it does");
  }
}

# A detached coroutine loses its exception, and nobody can wait for its end. Tests other than the samples may have them.
sub check_owners {
  my ($code) = @_;
  my $path = substr($file, length $ARGV[-1]);
  return if $path =~ m{^/?(?:tests|libnet)/};
  while ($code =~ /\basio::detached\b/g) {
    report(line_at($code, $-[0]), 'detached', 'asio::detached; start the coroutine with net::Tasks');
  }
}

# The parser may allocate 36 times the size of its text. The programs get only answers that the client has checked.
sub check_json {
  my ($code) = @_;
  return if substr($file, length $ARGV[-1]) =~ m{^/?(?:tests|examples|apps|libnet)/};
  while ($code =~ /\bjson::parse\(/g) {
    report(line_at($code, $-[0]), 'json-parse', 'json::parse; use net::parse_json(), which limits the memory');
  }
}

# A value after an option or a command of the client may be pasted into a shell. The names in the commands of libkvstore
# are DNS labels, and remedy.hpp is a builder itself.
sub check_commands {
  my ($text, $code) = @_;
  return if substr($file, length $ARGV[-1]) =~ m{^/?(?:tests|examples|libkvstore)/|/remedy\.hpp$};
  while ($text =~ /(?:[ "]--?[a-z][a-z-]*[ =]\/?|\borchestrator-client [a-z-]+ )(?:\{\d?\}|"\s*\+)/g) {
    my $before = substr($code, 0, $-[0] + 1);
    report(line_at($code, length $before), 'shell-value', 'a value in a command; use topology::shell_command()')
      if $before =~ /"_*\z/ && $before !~ /\bshell_command\(\s*(?:"_*"\s*)*"_*\z/;
  }
}

# The compiler does not notice an enumerator that its description lacks, and topology::enum_name() relies on the order.
sub check_descriptions {
  my ($code) = @_;
  while ($code =~ /\benum class (\w+)[\w :]* \{([^}]*)\};\s*BOOST_DESCRIBE_(?:NESTED_)?ENUM\(\1,([^)]*)\)/g) {
    my ($line, $defined, $described) = (line_at($code, $-[3]), $2, $3);
    report($line, 'described-enum', 'the description must list every enumerator, in order')
      if join(' ', $defined =~ /\w+/g) ne join(' ', $described =~ /\w+/g);
  }
}

sub check_name {
  my ($name) = @_;
  $name =~ s/\..*//;
  my ($empty) = grep { /^(utils?|common|helpers?|misc|managers?|base)$/i } split /[_-]/, $name;
  report(1, 'empty-name', "a file named '$empty' says nothing; name what it does") if defined $empty;
}

sub check_file {
  ($file) = @_;
  my $text = read_file($file);
  my $code = blank($text);
  check_name($file =~ m{([^/]+)$});
  check_text($text, $code);
  check_owners($code);
  check_json($code);
  check_commands($text, $code);
  check_descriptions($code);
  return $text;
}

sub self_test {
  my ($directory) = @_;
  my (%expected, %seen);
  for my $sample (find_sources($directory, qr/\.(cpp|hpp)\.txt$/)) {
    my $line = 0;
    for my $text (split /\n/, check_file($sample)) {
      ++$line;
      $expected{"$sample:$line: $1"} = 1 while $text =~ /expect: ([a-z_-]+)/g;
    }
  }
  $seen{"$_->{file}:$_->{line}: $_->{rule}"} = 1 for @violations;
  my @missed = grep { !$seen{$_} } sort keys %expected;
  my @wrong = grep { !$expected{$_} } sort keys %seen;
  print "not caught: $_\n" for @missed;
  print "caught without reason: $_\n" for @wrong;
  printf "%d violations expected, %d caught\n", scalar keys %expected, scalar(keys %expected) - @missed;
  return !@missed && !@wrong && keys %expected > 0;
}

die "usage: $0 [--self-test] DIRECTORY\n" unless @ARGV && -d $ARGV[-1];
exit(self_test($ARGV[1]) ? 0 : 1) if $ARGV[0] eq '--self-test';
my @sources = find_sources($ARGV[0], qr/\.(cpp|hpp)$/);
check_file($_) for @sources;
for my $violation (@violations) {
  (my $shown = $violation->{file}) =~ s{^\Q$ARGV[0]\E/}{};
  print "$shown:$violation->{line}: [$violation->{rule}] $violation->{text}\n";
}
printf "%d files checked, %d violations\n", scalar @sources, scalar @violations;
exit(@violations ? 1 : 0);
