#!/usr/bin/perl
# Starts a service of Type=notify as its unit says, where no systemd runs:
#   start_unit.pl UNIT LOG
# with the unit's user, environment, directories and limits. What the service tells is appended to LOG, one line each, and
# so is its end. SIGHUP runs ExecReload=, SIGTERM ends the service. Needs only Debian's perl-base and util-linux.
use strict;
use warnings;
use IO::Handle;
use POSIX ();
use Socket;

my ($unit, $log_file) = @ARGV;
die "usage: $0 UNIT LOG\n" unless defined $log_file;

sub read_lines {
  my ($file) = @_;
  open my $in, '<', $file or return ();
  return map { s/\s+$//r } <$in>;
}

my %setting;
my $section = '';
for (read_lines($unit)) {
  $section = $1, next if /^\[(\w+)\]$/;
  push @{$setting{$1}}, $2 if $section eq 'Service' && /^(\w+)=(.*)/;
}
sub only { return $setting{$_[0]} ? $setting{$_[0]}[-1] : $_[1]; }
die "$unit: Type=notify is expected\n" unless only('Type', '') eq 'notify';

open my $log, '>>', $log_file or die "$log_file: $!\n";
$log->autoflush(1);

my $user = only('User', 'root');
my (undef, undef, $uid, $gid, undef, undef, undef, $home) = getpwnam $user or die "there is no user $user\n";
my $state = '/var/lib/' . only('StateDirectory', '');
mkdir $state, oct only('StateDirectoryMode', '0755') and chown $uid, $gid, $state;
my $runtime = '/run/' . only('RuntimeDirectory', '');
mkdir $runtime, oct only('RuntimeDirectoryMode', '0755') and chown $uid, $gid, $runtime;

my $address = "$log_file.socket";
unlink $address;
socket my $manager, AF_UNIX, SOCK_DGRAM, 0 or die "socket: $!\n";
bind $manager, pack_sockaddr_un($address) or die "$address: $!\n";
chmod 0777, $address;

my %environment = (
  PATH => '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', LANG => 'C.UTF-8',
  HOME => $home, USER => $user, LOGNAME => $user, STATE_DIRECTORY => $state,
);
%environment = (%environment, map { /^(\w+)=(.*)/ } @{$setting{Environment} || []});

# The files are read for each command, so that of a reload may have another environment than the service.
sub environment_files {
  return map { /^(\w+)="?(.*?)"?$/ } map { read_lines(s/^-//r) } @{$setting{EnvironmentFile} || []};
}

# Begins a command of the unit and returns its process. Its words are separated by blanks, or in single quotes.
sub begin {
  my ($command, %more) = @_;
  my $process = fork // die "fork: $!\n";
  return $process if $process;
  %ENV = (%environment, environment_files(), %more, exists $more{MAINPID} ? () : (WATCHDOG_PID => $$));
  my @words = map { s/^'(.*)'$/$1/r } $command =~ /('[^']*'|\S+)/g;
  chdir only('WorkingDirectory', '/') or die "WorkingDirectory: $!\n";
  my @privileges = only('NoNewPrivileges', 'no') eq 'yes' ? '--no-new-privs' : ();
  # A container may allow less.
  exec '/bin/sh', '-c', '{ ulimit -n "$0" || :; } 2>/dev/null; exec "$@"', only('LimitNOFILE', 1024),
    'setpriv', "--reuid=$uid", "--regid=$gid", '--init-groups', @privileges, '--', @words;
}

my $watchdog = only('WatchdogSec', 0);
my $service = begin(only('ExecStart', ''), NOTIFY_SOCKET => $address, WATCHDOG_USEC => $watchdog * 1_000_000);
my ($reload, $stop) = (0, 0);
$SIG{HUP} = sub { $reload = 1 };
$SIG{TERM} = $SIG{INT} = sub { $stop = 1 };

my $runs = 1;
my $ended;
while (1) {
  if ($runs && waitpid($service, POSIX::WNOHANG()) != 0) { $runs = 0; $ended = $?; }
  if ($stop) { kill 'TERM', $service; $stop = 0; }
  if ($reload) {
    $reload = 0;
    for my $command (@{$setting{ExecReload}}) {
      waitpid begin($command, MAINPID => $service), 0;
      print $log "ExecReload ended with $?\n";
      last if $?;
    }
  }
  my $readable = '';
  vec($readable, fileno $manager, 1) = 1;
  if (select($readable, undef, undef, $runs ? 0.05 : 0) <= 0) {
    last unless $runs; # All that it said has been heard.
    next;
  }
  recv $manager, my $message, 65536, 0;
  print $log $message =~ /\n\z/ ? $message : "$message\n";
}
print $log "the service ended with $ended\n";
unlink $address;
rmdir $runtime;
exit($ended == 0 ? 0 : 1);
