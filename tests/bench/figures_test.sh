#!/usr/bin/env bash
# Tests figures.pl on a copy of the manual, with scripts in the place of the benchmarks: figures_test.sh SOURCE
set -euo pipefail
source_dir=$1
work=$(mktemp -d)
trap 'rm -rf -- "${work:?}"' EXIT
page=$work/docs/reference/figures.md
mkdir -p "$work"/{bin,bench,docs/reference}
cp "$source_dir/README.md" "$work"
cp "$source_dir/docs/reference/figures.md" "$page"

fail() {
  echo "FAILED: $1" >&2
  exit 1
}

# program PATH COMMANDS
program() {
  printf '#!/bin/sh\n%s\n' "$2" >"$work/$1"
  chmod +x "$work/$1"
}

# expect_status STATUS ARGUMENT…
expect_status() {
  local status=0
  perl "$source_dir/tests/bench/figures.pl" "$work" "$work" "${@:2}" >"$work/output" 2>&1 || status=$?
  ((status == $1)) || fail "figures.pl ${*:2} has exited with $status: $(cat "$work/output")"
}

expect_text() { grep -qF -- "$2" "$1" || fail "$1 lacks '$2'"; }

program bin/orchestrator 'echo 9.8.7'
program bench/failover_bench 'echo "  a client has written to it: 1400.0 ms (median of 3, worst 2500.0)"'
program bench/takeover_bench "printf '  %s: 70.0 ms\n' 'longest gap' 'whole command' 'bare statements'"
program bench/command_bench 'exit 3'
program bench/group_bench 'echo "  another figure: 1.0 ms"'

expect_status 2 no-such-table
expect_status 2 --hosts
expect_status 1 commands nodes
expect_text "$work/output" "'command_bench' has failed with status 3"
expect_text "$work/output" 'has not printed'
cmp "$page" "$source_dir/docs/reference/figures.md" || fail 'a failed table has changed the page'

expect_status 1 commands failover masters switchover network
expect_text "$work/output" 'wrote 4 of 5 tables'
expect_text "$page" '| 1.40 s (2.50) | 1.40 s (2.50) |'
expect_text "$page" '| Failover of a killed master | 1 | 1.40 s | 20 | 1.40 s | 20 |'
expect_text "$work/README.md" '| Switchover, longest gap between writes | 70 ms | 70 ms |'
expect_text "$work/README.md" 'Version 9.8.7, measured on '
[[ $(grep -c '^Version 9.8.7, .* cores, ' "$page") -le 1 ]] || fail 'the machine is named more than once'

# fleet_program CHANGES: the leader changes so many times.
fleet_program() {
  program bench/fleet_bench "printf '  %s: 1234.0\n' 'leader CPU' 'leader memory' 'follower CPU' 'follower memory' \
    'failover while 8 clients read all-instances' 'leader killed, until another node serves'
    printf '  %s\n' 'living masters judged dead: 0.0 times' 'changes of the leader: $1 times'"
}
fleet_program 0.0
expect_status 0 fleet
expect_text "$page" '| 9,999 | 5 s | 1,234 %, 1,234 MB | 1,234 %, 1,234 MB | 1.23 s | 1.23 s |'
fleet_program 1.0
expect_status 1 fleet

cat >"$work/hosts.log" <<'LOG'
7: ran 2 scenarios on hosts; each of 3 servers has all 100 acknowledged rows
7:
7: SCENARIO                                       PAUSE  MASTER  OPERATOR'S COMMANDS
7: restart_haproxy                               0.31 s  db1     none
7: patch_all_with_drain                         12.50 s  db2     drain, undrain
1/1 Test #7: long_hosts ...   Passed  600.00 sec
LOG
expect_status 0 --hosts "$work/hosts.log"
expect_text "$page" '| Restart HAProxy | 0.31 s | none |'
expect_text "$page" '| Patch all with drain | 12.50 s | drain, undrain |'
sed -i 1d "$work/hosts.log"
expect_status 1 --hosts "$work/hosts.log"
