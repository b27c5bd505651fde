#!/usr/bin/perl
# Checks that no folder includes one above it; needs only Debian's perl-base.
#   layers.pl DIRECTORY   prints FILE:LINE: [layers] text for each violation; exit status 1 when there is one
use strict;
use warnings;

# Each part lists its layers from the bottom up. A file may include its own folder and those of lower layers; folders
# that are joined by "|" share a layer and must not include each other. "." is the part's src folder, and "include"
# stands for all its public headers. Of the parts that it uses, a library or program sees only the public
# headers.
my %parts = (
  libnet => {uses => '', layers => 'include boost_compiled net'},
  libconsensus => {uses => 'libnet',
    layers => 'include . async|core|runtime|storage|wire memory|node|tcp simulated_disk|simulator node_simulator'},
  libkvstore => {uses => 'libnet', layers => 'include . http consul|etcd|kubernetes|zookeeper'},
  libtopology => {uses => 'libnet',
    layers => 'include core analysis|binlog|mysql control|discovery detection|model recovery cluster safety engine'
      . ' operations operations/failover|operations/rejoin|operations/sites operations/rebuild policy supervisor/state supervisor/fence'
      . ' supervisor/inspection supervisor/recovery supervisor/operations supervisor/controller supervisor/health|supervisor/sites'
      . ' supervisor'},
  liborchestrator => {uses => 'libnet libconsensus libkvstore libtopology',
    layers => 'include shared wire client|configuration|http|logging|views state|hooks|web health|state/mysql|state/sqlite'
      . ' group|metrics|routing settings recovery|setup api|leader api/control api/legacy|api/v3 node doctor'
      . ' testing/world testing'},
  apps => {uses => 'libnet libconsensus libkvstore libtopology liborchestrator',
    layers => 'orchestrator-client/src/client|orchestrator/systemd orchestrator-client/src|orchestrator/server'
      . ' orchestrator/setup orchestrator'},
);

# Includes of a higher folder that have not been removed yet. Do not add to them.
my %exceptions = (
  'libtopology/src/control/server_control.cpp' => 'model',
  'libtopology/src/operations/accounts.cpp' => 'operations/rejoin',
  'libtopology/src/recovery/following.cpp' => 'safety',
  'libtopology/src/recovery/relocation.cpp' => 'safety',
  'libtopology/src/recovery/standing.cpp' => 'safety',
);

sub sources_in {
  my ($folder) = @_;
  opendir my $entries, $folder or return;
  return map { -d $_ ? sources_in($_) : /\.[ch]pp$/ ? $_ : () }
    map {"$folder/$_"} sort grep { !/^(\.|node_modules$)/ } readdir $entries;
}

sub part_and_folder {
  my ($part, $folder) = $_[0] =~ m{^([^/]+)/(.*?)/?[^/]+$};
  return ($part, $folder =~ m{^include\b} ? 'include' : $folder eq 'src' ? '.' : $folder =~ s{^src/}{}r);
}

sub layer_of {
  my ($part, $folder) = @_;
  my @layers = split ' ', $parts{$part}{layers};
  my ($layer) = grep { "|$layers[$_]|" =~ /\|\Q$folder\E\|/ } 0 .. $#layers;
  return $layer;
}

# The file that an include names, or nothing for a header of the system.
sub resolve {
  my ($file, $header) = @_;
  my ($part) = part_and_folder($file);
  my @roots = ($file =~ s{/[^/]+$}{}r, map { ("$_/src", "$_/include") } $part, sort keys %parts);
  my ($found) = grep {-f} map {"$_/$header"} @roots, 'libnet', 'apps/orchestrator', 'apps/orchestrator-client/src';
  1 while defined $found && $found =~ s{[^/]+/\.\./}{};
  return $found;
}

sub violation {
  my ($file, $included) = @_;
  my ($part, $folder) = part_and_folder($file);
  my ($other_part, $other) = part_and_folder($included);
  if ($part ne $other_part) {
    return "$part must not use $other_part" if " $parts{$part}{uses} " !~ / $other_part /;
    return '' if $file eq 'liborchestrator/src/testing/session.cpp';    # it takes the place of files of libtopology
    my $is_open = $other eq 'include' || ($other_part eq 'libnet' && $part ne 'apps');
    return $is_open ? '' : "$included is private";
  }
  return '' if $folder eq $other || ($exceptions{$file} // '') eq $other;
  return (layer_of($part, $other) // -1) < layer_of($part, $folder) ? '' : "$other is not below $folder";
}

die "usage: $0 DIRECTORY\n" unless @ARGV == 1 && chdir $ARGV[0];
my @sources = map { sources_in($_) } sort keys %parts;
my @violations;
for my $file (@sources) {
  if (!defined layer_of(part_and_folder($file))) {
    push @violations, "$file:1: [layers] its folder is missing from tests/lint/layers.pl";
    next;
  }
  open my $lines, '<', $file or die "$file: $!\n";
  while (my $line = <$lines>) {
    my ($header) = $line =~ /^\s*#\s*include\s*["<](.+?)[">]/ or next;
    my $included = resolve($file, $header) or next;
    my $text = violation($file, $included) or next;
    push @violations, "$file:$.: [layers] $text";
  }
}
print "$_\n" for @violations;
printf "%d files checked, %d violations\n", scalar @sources, scalar @violations;
exit(@violations || !@sources ? 1 : 0);
