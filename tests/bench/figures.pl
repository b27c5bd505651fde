#!/usr/bin/perl
# Runs the headline benchmarks and writes their tables into the manual; needs only Debian's perl-base.
#   figures.pl SOURCE BUILD [--hosts FILE] [TABLE...]
# FILE is the output of the test long_hosts. Without FILE and TABLE, every table except "hosts" is measured. Each table
# is written as soon as it is complete. The exit status is 1 if a table has failed, and 2 for wrong arguments.
use strict;
use warnings;

my ($source, $build, @arguments) = @ARGV;
my $page = "$source/docs/reference/figures.md";
my $hosts_output;
my @vendors = ('--mariadb', '--mysql');
my @vendor_names = ('MariaDB 10.11', 'MySQL 8.4');
my $first_write = 'a client has written to it';
my %readme_rows;    # the cells by the first column, of the table that is being measured
$| = 1;

# ---- Files and programs ----------------------------------------------------------------------------------------------

sub read_file {
  my ($path) = @_;
  open my $file, '<', $path or die "cannot read $path: $!\n";
  local $/;
  return scalar <$file>;
}

sub write_file {
  my ($path, $text) = @_;
  open my $file, '>', $path or die "cannot write $path: $!\n";
  print {$file} $text;
  close $file or die "cannot write $path: $!\n";
}

# Runs a benchmark, and returns a function that gives the median and the worst sample of a figure by its name.
sub run {
  my ($command) = @_;
  my ($program, @words) = split ' ', $command;
  print "    $command\n";
  open my $pipe, '-|', "$build/bench/$program", @words or die "cannot run $program: $!\n";
  my %figures;
  while (my $line = <$pipe>) {
    print "    $line" if $line =~ /^  /;
    $figures{$1} = [$2, $3] if $line =~ /^  ([^:]+): ([\d.]+)(?:.*worst ([\d.]+))?/;
  }
  close $pipe or die "'$command' has failed with " . ($? & 127 ? 'signal ' . ($? & 127) : 'status ' . ($? >> 8)) . "\n";
  return sub { @{$figures{$_[0]} or die "'$command' has not printed '$_[0]'\n"} };
}

sub run_on_vendors {
  my ($command) = @_;
  return map { run("$command $_") } @vendors;
}

sub machine {
  my %cpu = read_file('/proc/cpuinfo') =~ /^(model name|cpu family|model)\s*: (.*)/gm;
  # A virtual machine may show only the brand as the name.
  my $processor = $cpu{'cpu family'} && "$cpu{'model name'} (family $cpu{'cpu family'}, model $cpu{model})";
  my ($kilobytes) = read_file('/proc/meminfo') =~ /^MemTotal:\s*(\d+)/m;
  chomp(my ($cores, $architecture, $kernel) = map { scalar `$_` } 'nproc', 'uname -m', 'uname -sr');
  return sprintf '%s, %d cores, %.0f GB of memory, %s',
    $processor // $architecture, $cores, $kilobytes / 2**20, $kernel;
}

sub caption {
  my ($time) = @_;
  my ($day, $month, $year) = (gmtime $time)[3 .. 5];
  my ($version) = `'$build/bin/orchestrator' --version` =~ /(\S+)/ or die "cannot get the version of orchestrator\n";
  return sprintf 'Version %s, measured on %d-%02d-%02d: %s.', $version, $year + 1900, $month + 1, $day, machine();
}

# Replaces the text between the comments "<!-- figures: NAME -->" and "<!-- end -->".
sub replace_block {
  my ($text, $name, $block) = @_;
  $text =~ s/(<!-- figures: $name -->\n).*?(<!-- end -->)/$1\n$block\n\n$2/s or die "there is no block '$name'\n";
  return $text;
}

# Replaces the block of a table. A caption names its machine only if that differs from the one of the caption above.
sub replace_table {
  my ($text, $name, $block) = @_;
  my $date = qr/^(Version \S+, measured on [\d-]+)/m;
  my $above = '';
  $text =~ s/$date(: .*)?\.$/$1 . ($above = $2 \/\/ $above) . '.'/gme;
  $above = '';
  return replace_block($text, $name, $block) =~ s/$date(: .*)\.$/$1 . ($2 eq $above ? '' : ($above = $2)) . '.'/gmer;
}

# ---- Cells -----------------------------------------------------------------------------------------------------------

sub number {
  my ($value) = @_;
  return sprintf '%.1f', $value if $value < 10;
  return sprintf('%.0f', $value) =~ s/(?<=\d)(?=(\d{3})+$)/,/gr;
}

# Formats a median in milliseconds, and the worst sample if there is one.
sub duration {
  my ($median, $worst) = @_;
  my ($format, $unit) = $median < 1000 ? (\&number, 'ms') : (sub { sprintf '%.2f', $_[0] / 1000 }, 's');
  return $format->($median) . " $unit" . (defined $worst ? ' (' . $format->($worst) . ')' : '');
}

sub median { my ($run, $name) = @_; return ($run->($name))[0] }
sub durations { my ($name, @runs) = @_; return map { duration($_->($name)) } @runs }
sub row { return '| ' . join(' | ', @_) . ' |' }
sub header { return (row(@_), '|' . '---|' x @_) }

sub readme_row {
  my ($label, $name, @runs) = @_;
  $readme_rows{$label} = [map { duration(median($_, $name)) } @runs];
}

# ---- Tables ----------------------------------------------------------------------------------------------------------

sub failover_table {
  my @rows = header('Failure', 'Options', @vendor_names);
  for (
    ['Baseline: bare statements', '--semi-sync --bare --runs 3', 'Baseline: the bare statements of a failover'],
    ['The master is killed', '--recommended --writers 16 --runs 5',
     'Master killed under 16 writers, until a client has written to its successor'],
    ['The master is frozen (SIGSTOP)', '--recommended --writers 16 --freeze --runs 1', 'Master frozen under 16 writers'],
    ['A busy master is killed while a replica lags by a minute', '--recommended --lagging --runs 1',
     'Master killed under sysbench, while a replica lags by a minute'],
  ) {
    my ($failure, $options, $label) = @$_;
    my @runs = run_on_vendors("failover_bench $options");
    push @rows, row($failure, "`$options`", durations($first_write, @runs));
    readme_row($label, $first_write, @runs);
  }
  return @rows;
}

sub masters_table {
  my @options = map { "--mariadb --masters 33 --runs 1 $_" } '--semi-sync --bare', '--recommended';
  my ($bare, $ours) = map { median(run("failover_bench $_"), $first_write) } @options;
  return (header('Failover by', 'Options', 'MariaDB 10.11', 'Times the baseline'),
          row('Baseline: bare statements', "`$options[0]`", duration($bare), '1.0'),
          row('orchestrator', "`$options[1]`", duration($ours), number($ours / $bare)));
}

sub switchover_table {
  my @options = map { "--recommended $_" } '--runs 15', '--conflicts --runs 9', '--lagging --runs 1';
  my ($light, $conflicts, $busy) = map { [run_on_vendors("takeover_bench $_")] } @options;
  readme_row('Switchover, longest gap between writes', 'longest gap', @$light);
  return (header('Measure', 'Options', @vendor_names),
          row('Baseline: bare statements', "`$options[0]`", durations('bare statements', @$light)),
          row('Gap of one client', "`$options[0]`", durations('longest gap', @$light)),
          row('Whole command', "`$options[0]`", durations('whole command', @$light)),
          row('Gap of eight clients with conflicting row locks', "`$options[1]`",
              durations('longest gap', @$conflicts)),
          row('Gap on a busy cluster while a replica lags by a minute', "`$options[2]`",
              durations('longest gap', @$busy)));
}

sub network_table {
  my $delay = 70;
  my @bare = run_on_vendors("failover_bench --semi-sync --bare --runs 1 --round-trip $delay");
  my @failover = run_on_vendors("failover_bench --recommended --runs 1 --round-trip $delay");
  my @switchover = run_on_vendors("takeover_bench --recommended --runs 3 --round-trip $delay");
  readme_row("Master killed, with $delay ms round trips to and between the servers", $first_write, @failover);
  readme_row("Switchover, with $delay ms round trips", 'longest gap', @switchover);
  my $cells = sub {
    my ($name, @runs) = @_;
    return map { duration($_), sprintf '%.0f', $_ / $delay } map { median($_, $name) } @runs;
  };
  return (header("With $delay ms round trips", 'Runs', map { $_, 'Round trips' } @vendor_names),
          row('Baseline: bare statements of a failover, sent without delay', 1, $cells->($first_write, @bare)),
          row('Failover of a killed master', 1, $cells->($first_write, @failover)),
          row('Switchover, longest gap', 3, $cells->('longest gap', @switchover)),
          row('Switchover, whole command', 3, $cells->('whole command', @switchover)));
}

sub nodes_table {
  my $run = run('group_bench 3 9 0');
  return header('Event', 'Time'), map { row($_->[0], duration($run->($_->[1]))) } (
    ['Baseline: a single node starts, until it serves', 'single node, from its start to serving'],
    ['The leader is killed, until another node answers `leader-check`', 'leader killed to leader-check on another'],
    ['A node starts without data, until it is healthy', 'blank node, from its start to healthy in the group'],
    ['All three nodes start on new addresses, until one leads',
     'all addresses changed, from the first start to leader-check']);
}

sub commands_table {
  my $run = run('command_bench');
  return header('Commands a second', 'Baseline: SQLite', 'MariaDB 10.11', 'Share of the baseline'), map {
    my ($sqlite, $mariadb) = (median($run, "SQLite, $_"), median($run, "MariaDB, $_"));
    row(ucfirst, number($sqlite), number($mariadb), number(100 * $mariadb / $sqlite) . ' %');
  } 'one client', '16 clients';
}

sub fleet_table {
  my @rows = header('Replayed servers', 'Poll', 'Leader', 'Follower', 'Failover', 'Leader killed', 'Argument');
  for (['Baseline: none', 0, 1], ['999', 1000, 1], ['9,999', 10000, 5]) {
    my ($label, $servers, $poll) = @$_;
    my $run = run("fleet_bench group:$servers:$poll");
    for my $fault ('living masters judged dead', 'changes of the leader') {
      die "$fault with $servers servers: is the machine idle?\n" if median($run, $fault) != 0;
    }
    my @costs = map { number(median($run, "$_ CPU")) . ' %, ' . number(median($run, "$_ memory")) . ' MB' } 'leader',
      'follower';
    my @times = map { duration($run->($_)) } 'failover while 8 clients read all-instances',
      'leader killed, until another node serves';
    push @rows, row($label, "$poll s", @costs, @times, "`group:$servers:$poll`");
  }
  return @rows;
}

# The output may come from ctest, which puts the number of the test before each line.
sub hosts_table {
  defined $hosts_output or die "it needs --hosts FILE\n";
  my ($report) = (read_file($hosts_output) =~ s/^\d+: ?//gmr) =~ /^ran \d+ scenarios on hosts.*?^SCENARIO[^\n]*\n(.*)/ms
    or die "$hosts_output is not the output of a successful run of long_hosts\n";
  my @rows;
  while ($report =~ /\G(\w+) +([\d.]+ s)  \S* +(.*)\n/g) {
    my ($scenario, $pause, $commands) = ($1, $2, $3);
    push @rows, row(ucfirst($scenario =~ tr/_/ /r) =~ s/haproxy/HAProxy/r, $pause, $commands);
  }
  @rows or die "$hosts_output lists no scenario\n";
  return header('Scenario', 'Longest pause', "Operator's commands"), @rows;
}

my @measured_tables = qw(failover masters switchover network nodes commands fleet);
my %tables = map { $_ => main->can("${_}_table") } @measured_tables, 'hosts';

sub write_table {
  my ($name) = @_;
  %readme_rows = ();
  my @rows = $tables{$name}->();
  my $caption = caption($name eq 'hosts' ? (stat $hosts_output)[9] : time);
  write_file($page, replace_table(read_file($page), $name, join("\n", @rows, '', $caption)));
  return if !%readme_rows;
  my $readme = replace_block(read_file("$source/README.md"), 'machine', $caption);
  for my $label (keys %readme_rows) {
    my $row = row($label, @{$readme_rows{$label}});
    $readme =~ s/^\| \Q$label\E \|.*/$row/m or die "README.md has no row '$label'\n";
  }
  write_file("$source/README.md", $readme);
}

my @names;
while (defined(my $word = shift @arguments)) {
  ($word, $hosts_output) = ('hosts', shift @arguments) if $word eq '--hosts';
  if (!$tables{$word} || ($word eq 'hosts' && !defined $hosts_output)) {
    print STDERR "figures: the arguments are --hosts FILE and the names of tables: @measured_tables\n";
    exit 2;
  }
  push @names, $word;
}
@names = @measured_tables if !@names;

my @failed;
for my $number (1 .. @names) {
  my ($name, $started) = ($names[$number - 1], time);
  printf "==> table %s (%d/%d)\n", $name, $number, scalar @names;
  if (eval { write_table($name); 1 }) {
    printf "==> wrote table %s (%d s)\n", $name, time - $started;
  } else {
    print STDERR "figures: table $name: $@";
    push @failed, $name eq 'hosts' ? '--hosts FILE' : $name;
  }
}
printf "==> wrote %d of %d tables (%d s)\n", @names - @failed, scalar @names, time - $^T;
print STDERR "figures: to repeat the tables that failed: ./dev bench --figures @failed\n" if @failed;
exit(@failed ? 1 : 0);
