#!/usr/bin/env bash
# Restarts, reboots, powers off and patches the hosts of a site while a client writes. run.sh starts this script.
# shellcheck disable=SC2154 # source_dir, work and logs, of run.sh
set -euo pipefail
shopt -s inherit_errexit
# shellcheck source=tests/docs/reader.sh
source "$source_dir/tests/docs/reader.sh"
# shellcheck source=tests/hosts/hosts.sh
source "$source_dir/tests/hosts/hosts.sh"
# shellcheck source=tests/hosts/manual.sh
source "$source_dir/tests/hosts/manual.sh"
# shellcheck source=tests/hosts/scenario.sh
source "$source_dir/tests/hosts/scenario.sh"

servers=("${NODES[@]}")

# ---- Steps that the scenarios share ----------------------------------------------------------------------------------

is_leader() { [[ $(leader) == "$1" ]]; }

move_leader_to() {
  is_leader "$1" || client raft-elect-leader "$1" >/dev/null
  await is_leader "$1"
}

restart() { on "$1" "systemctl restart $2"; }

# The package's scripts stop and start the server, as in an unattended upgrade.
REINSTALL='apt-get install -qq --reinstall /srv/mariadb-server*.deb >/dev/null 2>&1'

# ---- Scenarios -------------------------------------------------------------------------------------------------------

restart_replica() {
  begin
  restart "$(a_replica)" mariadb
}

restart_master() {
  begin
  restart "$(master)" mariadb
}

restart_leader() {
  begin
  restart "$(leader)" orchestrator
}

restart_haproxy() {
  begin
  restart app haproxy
}

reboot_replica() {
  move_leader_to "$(master)"
  begin
  reboot_host "$(a_replica)"
}

reboot_master_and_leader() {
  move_leader_to "$(master)"
  begin
  reboot_host "$(master)"
}

power_off_replica_and_leader() {
  move_leader_to "$(a_replica)"
  begin
  lose_host "$(leader)"
}

# The leader's /etc/hosts gives the successor a loopback address.
power_off_master_with_successor_on_leader() {
  local successor
  successor=$(a_replica)
  client register-candidate "$successor" prefer >/dev/null
  move_leader_to "$successor"
  begin
  lose_host "$(master)"
  [[ $(master) == "$successor" ]] || fail "$(master) was promoted instead of $successor"
  client register-candidate "$successor" neutral >/dev/null
}

power_off_master_and_leader() {
  move_leader_to "$(master)"
  begin
  lose_host "$(master)"
}

has_waiting_commit() { [[ $(sql "$1" "SHOW STATUS LIKE 'Rpl_semi_sync_master_wait_sessions'") != *$'\t'0 ]]; }

# With MariaDB's default binlog_format, this INSERT would be logged as a statement, which no rewind can undo.
cut_off_master_and_rewind() {
  local old id
  old=$(master) id=$(</proc/sys/kernel/random/uuid)
  move_leader_to "$(a_replica)"
  begin
  ip link set "to-$old" nomaster
  sql "$old" "INSERT shop.orders VALUES ('$id')" 2>/dev/null &
  await has_waiting_commit "$old"
  await_writes
  ip link set "to-$old" master lan
  ! wait $! || fail "$old has acknowledged a commit without a replica"
  await needs_rebuild "$old"
  await client rebuild "$old" --method rewind
  [[ -z $(sql "$old" "SELECT id FROM shop.orders WHERE id = '$id'") ]] || fail "$old has kept its extra row"
  commands="rebuild $old"
}

patch_master_without_drain() {
  begin
  on "$(master)" "$REINSTALL"
}

# The loop of routine.md, with the master last.
patch_all_with_drain() {
  local order loop
  order=$(printf '%s\n' "${NODES[@]}" | grep -vxF "$(master)" | xargs)" $(master)"
  loop=$(example routine.md 'Restart or patch a server' text 3)
  loop=${loop/db3 db2 db1/$order} loop=${loop/systemctl restart mariadb/"'$REINSTALL'"}
  begin
  on app "${loop//break/exit}" >"$work/output" 2>&1 </dev/null || fail "$loop"$'\n'"$(<"$work/output")"
  commands='drain, undrain'
}

add_replica() {
  begin
  add_db4
  servers+=(db4)
  commands=add-replica
}

SCENARIOS=(restart_replica restart_master restart_leader restart_haproxy reboot_replica reboot_master_and_leader
  power_off_replica_and_leader power_off_master_with_successor_on_leader power_off_master_and_leader
  cut_off_master_and_rewind patch_master_without_drain patch_all_with_drain add_replica)

trap report EXIT
create_site
follow_readme
follow_setup_for_copies
create_server db4
boot db4
start_writer
await is_healthy
run_scenarios
