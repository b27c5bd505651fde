#!/usr/bin/perl
# affected_sources.pl COMMIT [LIMIT]: lists the checks that the changes since COMMIT require. Run it from the root of the
# checkout.
#   tidy FILE     the source has changed, or it is the one through which a changed header is checked
#   syntax FILE   the source may no longer compile alone: it has changed, or uses a header that has lost an include
#
# Parsing a source alone takes seconds, so at most LIMIT get that check, those with the most new lines first.
use strict;
use warnings;

my ($commit, $limit) = @ARGV;

sub git {
  open my $output, '-|', 'git', @_ or die "git: $!\n";
  chomp(my @lines = <$output>);
  close $output or $_[0] eq 'grep' or exit 1;
  return @lines;
}

my %includers;    # by the path in an include
for (git(qw(grep --untracked -E), '^#include [<"]', '--', '*.[ch]pp')) {
  push @{ $includers{$2} }, $1 if /^(.*?):#include [<"]([^>"]*)/;
}

# The sources that include the header; those that include it directly come first.
sub users_of {
  my @headers = @_;
  my (%seen, @users);
  while (my $path = shift @headers) {
    do {
      push @{ /\.hpp$/ ? \@headers : \@users }, $_ for grep { !$seen{$_}++ } @{ $includers{$path} // [] };
    } while ($path =~ s{^[^/]*/}{});
  }
  return @users;
}

my (%added, %has_lost_include, $file);
for (git(qw(diff --no-renames --no-ext-diff --diff-filter=d --unified=0), $commit, '--', '*.[ch]pp')) {
  $added{ $file = $1 } = 0 if m{^\+\+\+ b/(.*)};
  ++$added{$file} if /^\+/;
  $has_lost_include{$file} = 1 if /^-#include/;
}
$added{$_} = 9**9 for git(qw(ls-files --others --exclude-standard *.[ch]pp));

my %tidy = map { $_ => 1 } grep { /\.cpp$/ } keys %added;
for my $header (sort grep { /\.hpp$/ } keys %added) {
  my $own = $header =~ s/hpp$/cpp/r;
  my @users = -e $own ? $own : users_of($header);
  $tidy{ $users[0] } = 1 if @users && !grep { $tidy{$_} } @users;
}
my %alone = (%tidy, map { $_ => 1 } users_of(grep { /\.hpp$/ } keys %has_lost_include));
my @alone = sort { ($added{$b} // 0) <=> ($added{$a} // 0) or $a cmp $b } keys %alone;
splice @alone, $limit if defined $limit && @alone > $limit;
print "tidy $_\n" for sort keys %tidy;
print "syntax $_\n" for @alone;
