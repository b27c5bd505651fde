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

servers=("${NODES[@]}")
acknowledged=$work/acknowledged
pauses=$work/pauses

# ---- What the client and the operator see ----------------------------------------------------------------------------

# status_column NAME: of the cluster's row in the output of status.
status_column() {
  { client status shop || true; } | awk -F '  +' -v name="$1" '
    $1 == "CLUSTER" { for (i = 1; i <= NF; ++i) if ($i == name) column = i }
    $1 == "shop" { sub(/:3306$/, "", $column); print $column }'
}

master() { status_column MASTER; }

leader() { client raft-leader-hostname; }

a_replica() { printf '%s\n' "${NODES[@]}" | grep -vxF -m 1 "$(master)"; }

can_fail_over() { [[ $(status_column FAILOVER) == yes ]] || { client status shop && false; }; }

# The exit status of status is 0 only if neither the group nor the cluster has a warning.
is_healthy() { client status shop && can_fail_over && [[ $(status_column SERVERS) == "${#servers[@]}" ]]; }

has_written_since() { tail -n 1 "$acknowledged" | awk -v time="$1" '$1 > time { found = 1 } END { exit !found }'; }

await_writes() { await has_written_since "$EPOCHREALTIME"; }

# has_rows SERVER FILE
has_rows() {
  local rows missing
  rows=$(sql "$1" 'SELECT id FROM shop.orders') || return
  missing=$(sort <<<"$rows" | comm -23 "$2" -)
  [[ -z $missing ]] || { echo "$1 lacks acknowledged rows: $missing" && false; }
}

check_rows() {
  local server
  cut -d' ' -f2 "$acknowledged" | sort >"$work/rows"
  for server in "${servers[@]}"; do await has_rows "$server" "$work/rows"; done
}

# longest_pause TIME: in seconds, between two acknowledged rows since then.
longest_pause() {
  awk -v start="$1" '$1 > start && $1 - last > longest { longest = $1 - last } { last = $1 } END { print longest }' \
    "$acknowledged"
}

# ---- Steps that the scenarios share ----------------------------------------------------------------------------------

is_leader() { [[ $(leader) == "$1" ]]; }

move_leader_to() {
  is_leader "$1" || client raft-elect-leader "$1" >/dev/null
  await is_leader "$1"
}

# Each scenario calls this directly before its fault.
begin() {
  await is_healthy
  await_writes
  began=$EPOCHREALTIME
  echo "$SECONDS s: FAILOVER yes; the master is $(master), its successor $(status_column SUCCESSOR), the leader $(leader)"
}

needs_rebuild() { [[ $(client status shop) == *"orchestrator-client rebuild $1"* ]]; }

has_rejoined_or_diverged() { is_healthy || needs_rebuild "$1"; }

# Clients must write again while the host is off. If its server has logged a commit that no replica received, the
# operator then rebuilds the server, as status advises.
lose_host() {
  cut_power "$1"
  await_writes
  boot "$1"
  await has_rejoined_or_diverged "$1"
  if needs_rebuild "$1"; then
    client rebuild "$1" >/dev/null
    commands="rebuild $1"
  fi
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

run_scenario() {
  local began commands=none
  echo "$SECONDS s: $1"
  "$1"
  await_writes
  await is_healthy
  await_writes
  check_rows
  printf '%-42s %7.2f s  %-6s  %s\n' "$1" "$(longest_pause "$began")" "$(master)" "$commands" >>"$pauses"
}

report() {
  local status=$?
  printf '\n%-42s %9s  %-6s  %s\n' SCENARIO PAUSE MASTER "OPERATOR'S COMMANDS"
  cat "$pauses"
  save_journals "$logs"
  ((status == 0)) && return
  client status || true
  echo "The journals of the hosts are in $logs."
}

: >"$pauses"
trap report EXIT
create_site
follow_readme
follow_setup_for_copies
create_server db4
boot db4
on app bash <"$source_dir/tests/hosts/writer.sh" >"$acknowledged" 2>>"$work/app/console" &
await is_healthy

for scenario in "${SCENARIOS[@]}"; do
  [[ ! $scenario =~ ${HOSTS_SCENARIOS:-.} ]] || run_scenario "$scenario"
done
[[ -s $pauses ]] || fail 'HOSTS_SCENARIOS selects no scenario'
echo "ran $(wc -l <"$pauses") scenarios on hosts; each of ${#servers[@]} servers has all $(wc -l <"$work/rows") acknowledged rows"
