#!/usr/bin/env bash
# Installs the packages, has the service do its work, and removes them again: installed.sh DIRECTORY
# DIRECTORY has the packages, start_unit.pl and orchestrator-sandbox. Changes the machine it runs on, as root; at the end
# nothing of it is left. No systemd may run.
set -euo pipefail
directory=$(cd "$1" && pwd)
# shellcheck source=tests/package/checks.sh
source "$directory/checks.sh"
work=$(mktemp -d)
chmod 0755 "$work"
log=$work/notified
configuration=/etc/orchestrator.conf.json
state=/var/lib/orchestrator
logs=/var/log/orchestrator
unit=/lib/systemd/system/orchestrator.service
export DEBIAN_FRONTEND=noninteractive
export REBUILD_SSH=false # the servers of this test have no SSH
service='' sandbox=''

# Ends what runs and takes the packages away, whatever has happened.
finish() {
  local status=$?
  trap - EXIT
  set +e
  if ((status != 0)); then tail -n 30 "$work"/* 2>/dev/null | grep -av 'Reading database'; fi
  if [[ -n $service ]]; then kill "$service" && wait "$service"; fi
  if [[ -n $sandbox ]]; then kill "$sandbox" && wait "$sandbox"; fi
  dpkg --purge orchestrator orchestrator-client liborchestrator-dev >/dev/null 2>&1
  userdel orchestrator 2>/dev/null
  rm -rf "$work" "$unit.d"
  exit "$status"
}

heard() { grep -qE -- "$1" "$log"; }
as_service() { runuser -u orchestrator -- "$@"; }

check_files() {
  local program
  expect "the configuration is for the service's user only" says "stat -c '%U:%G %a' $configuration" "root:orchestrator 640"
  expect "so is the state" says "stat -c '%U:%G %a' $state" "orchestrator:orchestrator 750"
  as_service orchestrator check-config >"$work/check" || fail "the configuration cannot be used"
  expect "only the account is missing in it" says "grep -c . $work/check" 2
  expect "there is a place for logs" says "stat -c '%U:%G %a' $logs" "orchestrator:orchestrator 750"
  if command -v logrotate >/dev/null; then expect "they are rotated" logrotate --debug /etc/logrotate.d/orchestrator 2>"$work/rotation"; fi
  # Without its cache, the loader knows only the system's own directories.
  for program in /usr/bin/orchestrator{,-client}; do
    expect "$program needs no compiler's runtime" "$(patchelf --print-interpreter "$program")" --inhibit-cache "$program" --version
  done
  expect "there are manual pages" test -s /usr/share/man/man8/orchestrator.8.gz -a -s /usr/share/man/man1/orchestrator-client.1.gz
  # shellcheck disable=SC2016
  expect "bash completes commands" says 'bash -c "source /usr/share/bash-completion/completions/orchestrator-client
    COMP_WORDS=(orchestrator-client -c topology-t) COMP_CWORD=2; _orchestrator_client; echo \${COMPREPLY[*]}"' "topology-tabulated topology-tags"
  if command -v systemd-analyze >/dev/null; then
    expect "systemd accepts the unit" says "systemd-analyze verify $unit 2>&1 | grep -F orchestrator" ""
    install -D -m 0644 /usr/share/doc/orchestrator/examples/strict.conf "$unit.d/strict.conf"
    expect "systemd accepts the strict one" says "systemd-analyze verify $unit 2>&1 | grep -F orchestrator" ""
    rm -r "$unit.d"
  fi
}

check_libraries() {
  printf '%s\n' 'cmake_minimum_required(VERSION 3.25)' 'project(probe LANGUAGES CXX)' \
    'find_package(orchestrator REQUIRED COMPONENTS consensus topology kvstore client node)' >"$work/CMakeLists.txt"
  expect "CMake finds the libraries" sh -c "cmake -S $work -B $work/probe >$work/cmake"
}

start_service() {
  : >"$log"
  perl "$directory/start_unit.pl" "$unit" "$log" >"$work/service" 2>&1 &
  service=$!
  wait_for 60 heard '^READY=1$' || fail "the service is not ready"
}

stop_service() {
  kill -TERM "$service"
  wait "$service" || fail "the service did not end well"
  service=''
  expect "the service stops when it is told to" heard '^STOPPING=1$'
}

# Where the servers are: a master and two replicas.
start_databases() {
  "$directory/orchestrator-sandbox" --json --servers 3 --layout star </dev/null >"$work/servers" 2>"$work/sandbox" &
  sandbox=$!
  wait_for 60 test -s "$work/servers" || fail "no databases"
}

# The three commands of the README. The packaged configuration and an empty state are put back afterwards.
check_setup() {
  jq -r '.accounts.root | "[client]\nuser = \(.name)\npassword = \"\(.password)\""' "$work/servers" >"$work/login"
  cp -p "$configuration" "$work/packaged"
  orchestrator setup "$(jq -r '.servers[0] | "\(.host):\(.port)"' "$work/servers")" --alias shop --apply \
    --login-file "$work/login" --account guard --output "$work" >"$work/setup" 2>&1 || fail "setup"
  install -m 0640 -g orchestrator "$work/orchestrator.conf.json" /etc/
  stop_service
  start_service
  expect "setup protects the cluster" wait_for 60 says "orchestrator-client status | grep -c '^shop  *notice .* yes '" 1
  expect "  and status asks for the option lines" says "orchestrator-client status | grep -c 'add read_only=ON'" 1
  stop_service
  cp -p "$work/packaged" "$configuration"
  find "$state" -mindepth 1 -delete
  start_service
}

configure_service() {
  jq --slurpfile sandbox "$work/servers" '. + {
      MySQLTopologyUser: $sandbox[0].accounts.recovery.name,
      MySQLTopologyPassword: $sandbox[0].accounts.recovery.password,
      HostnameResolveMethod: "none", MySQLHostnameResolveMethod: "none",
      RecoverMasterClusterFilters: ["*"],
      PostMasterFailoverProcesses: ["echo \"$(id -un): {successorPort}\" >>/tmp/orchestrator-hook"]
    }' "$configuration" >"$work/configuration"
  cat "$work/configuration" >"$configuration"
  expect "a reload succeeds" says reload 0
}

# Prints the wait status of ExecReload=.
reload() {
  : >"$log"
  kill -HUP "$service"
  wait_for 60 heard '^ExecReload ended' && sed -n 's/^ExecReload ended with //p' "$log"
}

# refuses_reload DESCRIPTION JSON TEXT
refuses_reload() {
  jq ". + $2" "$work/configuration" >"$configuration"
  expect "a reload fails $1" says reload 256
  expect "and says why" grep -q "^orchestrator: .*$3" "$work/service"
}

check_reload() {
  echo NEW_PASSWORD=secret >/etc/default/orchestrator
  # shellcheck disable=SC2016
  refuses_reload "for a variable that the server lacks" '{MySQLTopologyPassword: "${NEW_PASSWORD}"}' 'refuses.*NEW_PASSWORD'
  refuses_reload "for a key that needs a restart" '{SQLite3DataFile: "/var/lib/orchestrator/other"}' 'restarted.*SQLite3DataFile'
  cat "$work/configuration" >"$configuration"
  expect "and succeeds again with the old file" says reload 0
}

new_master() {
  local now
  now=$(orchestrator-client -c which-cluster-master -i "$replica" 2>/dev/null) && [[ -n $now && $now != "$master" ]]
}

check_work() {
  local master replica
  master=$(jq -r '.servers[0] | "\(.host):\(.port)"' "$work/servers")
  replica=$(jq -r '.servers[1] | "\(.host):\(.port)"' "$work/servers")
  expect "the client finds the server, and that its databases" says "orchestrator-client -c discover -i $master" "$master"
  wait_for 60 says "orchestrator-client -c all-instances | wc -l" 3 || fail "not all databases are found"
  wait_for 60 orchestrator-client -c failover-readiness >"$work/readiness" || fail "the cluster is not ready to fail over"
  kill -KILL "$(jq '.servers[0].pid' "$work/servers")"
  expect "a dead master is replaced" wait_for 60 new_master
  expect "hooks run as the service's user" wait_for 60 grep -qs '^orchestrator: [0-9]' /tmp/orchestrator-hook
  rm /tmp/orchestrator-hook
}

((EUID == 0)) || fail "only root may install packages"
[[ ! -d /run/systemd/system ]] || fail "systemd runs here, and would start the service itself"
[[ ! -e $configuration && ! -e $state ]] || fail "there is an orchestrator on this machine already"
trap finish EXIT
apt-get install -y --no-install-recommends "$directory"/*.deb >"$work/apt" 2>&1 || fail "the packages cannot be installed"
check_files
check_libraries
start_service
expect "the role is named" heard '^STATUS=leader; serves on http://127.0.0.1:3000$'
start_databases
check_setup
configure_service
check_reload
check_work
: >"$log"
expect "the watchdog is fed" wait_for 60 heard '^WATCHDOG=1$'
stop_service

instances=$(stat -c %s "$state/orchestrator.sqlite3")
dpkg_does --install "$directory"/*.deb
expect "an upgrade keeps the configuration" grep -q RecoverMasterClusterFilters.*'\*' <(tr -d ' \n' <"$configuration")
expect "and the state" says "stat -c %s $state/orchestrator.sqlite3" "$instances"
dpkg_does --remove orchestrator
expect "removing keeps configuration and state" test -s "$configuration" -a -s "$state/orchestrator.sqlite3"
expect "and takes the program" test ! -e /usr/bin/orchestrator
ln -s /opt/orchestrator/bin/orchestrator /usr/bin/orchestrator
/var/lib/dpkg/info/orchestrator.postrm purge 2>/dev/null
rm /usr/bin/orchestrator
expect "purging spares the state of a portable installation" test -s "$state/orchestrator.sqlite3"
dpkg_does --purge orchestrator
expect "purging takes them too" test ! -e "$configuration" -a ! -e "$state" -a ! -e "$logs"
