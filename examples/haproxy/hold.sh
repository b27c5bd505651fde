#!/usr/bin/env bash
# Lets HAProxy hold new connections while a takeover has no writable master. Needs hold.lua and follow_master.
#   PreTakeoverWindowProcesses:  hold.sh begin SOCKET
#   PostTakeoverWindowProcesses: hold.sh end SOCKET
set -euo pipefail
socket=$2

haproxy_says() {
  perl -MIO::Socket::UNIX -e 'my $s = IO::Socket::UNIX->new(Peer => shift) or die "$!\n"; print $s "@ARGV\n"; print <$s>' \
    "$socket" "$1"
}

# within SECONDS COMMAND...: repeats the command until it succeeds.
within() {
  local end=$((SECONDS + $1))
  until "${@:2}"; do
    ((SECONDS <= end)) || return 1
    sleep 0.002
  done
}

is_idle() { haproxy_says 'show stat mysql 4 -1' | awk -F, '$2 == "master" { exit $5 != 0 }'; }

follows() {
  haproxy_says 'show servers state mysql' |
    awk -v address="$1" -v port="$ORC_SUCCESSOR_PORT" '$5 == address && $19 == port { found = 1 } END { exit !found }'
}

if [[ $1 == begin ]]; then
  haproxy_says hold
  within 1 is_idle || true # longer sessions end with the old master's role
else
  trap 'haproxy_says release' EXIT
  within 2 follows "$(getent ahosts "$ORC_SUCCESSOR_HOST" | awk '{ print $1; exit }')"
fi
