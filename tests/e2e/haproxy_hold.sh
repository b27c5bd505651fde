#!/usr/bin/env bash
# examples/haproxy/hold.lua holds every new connection and releases every one, also when HAProxy is short of CPU time.
# The proxy has no server, so a connection that is released is closed.
set -euo pipefail
example=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../examples/haproxy")
fetched=${XDG_CACHE_HOME:-$HOME/.cache}/orchestrator/servers/haproxy/usr
haproxy=$(command -v haproxy || command -v "$fetched/sbin/haproxy") || {
  printf 'SKIPPED: HAProxy is not there: ./dev setup --haproxy\n'
  exit 77
}

fail() {
  printf '%s\n' "$1" >&2
  exit 1
}

directory=$(mktemp -d)
libraries=("$fetched"/lib/*-linux-*)
address=127.$((RANDOM % 250 + 1)).$((RANDOM % 250 + 1)).1 # of this run alone
LD_LIBRARY_PATH=${libraries[0]} MYSQL_LISTEN=$address:6999 HOLD_LUA=$example/hold.lua HAPROXY_SOCKET=$directory/socket \
  "$haproxy" -f "$example/haproxy.cfg" &
proxy=$!
disown
trap 'kill -KILL "$proxy"; rm -r "$directory"' EXIT
until "$example/hold.sh" begin "$directory/socket" 2>/dev/null; do
  ((SECONDS < 20)) || fail "HAProxy did not start"
  sleep 0.02
done

connections=()
for _ in {1..300}; do
  exec {connection}<>"/dev/tcp/$address/6999"
  connections+=("$connection")
done
for _ in {1..60}; do
  kill -STOP "$proxy"
  sleep 0.004
  kill -CONT "$proxy"
  sleep 0.002
done
for connection in "${connections[@]}"; do
  ! read -r -t 0 -u "$connection" || fail "a connection was not held"
done

ORC_SUCCESSOR_HOST=127.0.0.1 ORC_SUCCESSOR_PORT=1 "$example/hold.sh" end "$directory/socket"
for connection in "${connections[@]}"; do
  status=0
  read -r -t 5 -u "$connection" || status=$?
  ((status == 1)) || fail "a connection is still held after the release"
done
