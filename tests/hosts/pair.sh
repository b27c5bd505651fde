#!/usr/bin/env bash
# Powers off the hosts of a pair while a client writes. A single node runs on the application host. run.sh starts this
# script with "pair" for a configuration from setup, or with "migration" for one of the Go program.
# shellcheck disable=SC2154 # source_dir, work and debs, of run.sh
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

NODES=(app)
servers=(db1 db2)

create_pair() {
  create_network
  create_server db1 log_bin log_slave_updates
  create_server db2 log_bin log_slave_updates read_only
  create_host app haproxy
  boot db1 db2 app
  create_shop db2
  sql db1 "CREATE USER dba IDENTIFIED BY 'secret'; GRANT ALL ON *.* TO dba WITH GRANT OPTION"
  await sql db2 'SHOW GRANTS FOR dba'
  printf '[client]\nuser=dba\npassword=secret\n' >"$(disk_of app)/root/.my.cnf"
  install -D -t "$(disk_of app)/root/build/packages" "$debs"/orchestrator{,-client}_*.deb
  follow app protect.md Install 1 '/dev package/d'
}

# apply_setup COMMAND
apply_setup() {
  local host
  on app "$1" >"$work/output" 2>&1 </dev/null || fail "$1"$'\n'"$(<"$work/output")"
  for host in "${servers[@]}"; do add_option_lines "$host"; done
}

install_pair() {
  apply_setup "$(block how-to/protect.md '3. Apply the plan' 1 sh)"
  on app 'install -m 0640 -g orchestrator orchestrator.conf.json /etc/ && systemctl restart orchestrator'
}

names_setup() { { client status shop || true; } | grep -F -- '-> orchestrator setup' >"$work/remedy"; }

# The command that status names must be the last one of the guide.
install_migration() {
  local command
  sql db1 "CREATE USER orc@'192.0.2.%' IDENTIFIED BY 'secret';
    GRANT SUPER, PROCESS, REPLICATION SLAVE, RELOAD, SLAVE MONITOR, BINLOG MONITOR, REPLICATION MASTER ADMIN,
      READ_ONLY ADMIN ON *.* TO orc@'192.0.2.%'"
  jq -n '{ListenAddress: "127.0.0.1:3000", MySQLTopologyUser: "orc", MySQLTopologyPassword: "secret",
    ReplicationUser: "repl", ReplicationPassword: "secret", BackendDB: "sqlite",
    SQLite3DataFile: "/var/lib/orchestrator/go.sqlite3", InstancePollSeconds: 5, ClusterNameToAlias: {"^db": "shop"},
    RecoverMasterClusterFilters: ["*"], ApplyMySQLPromotionAfterMasterFailover: true}' \
    >"$(disk_of app)/etc/orchestrator.conf.json"
  on app 'systemctl restart orchestrator'
  await client discover db1:3306
  await names_setup
  command=$(sed 's/.*-> //' "$work/remedy")
  [[ $command == "$(example migrate.md 'Protect the clusters' text 2)" ]] || fail "status names another command: $command"
  apply_setup "$command"
  [[ $(sql db1 "SELECT COUNT(*) FROM mysql.user WHERE User = 'orc'") == 1 ]] || fail 'setup has widened the account'
}

has_refused_failover() { [[ $(client status shop) == *'the failover waits'* ]]; }

power_off_replica() {
  begin
  lose_host "$(a_replica)"
}

# The replica returns without the commits that the master has made alone, and must not take its place.
power_off_master_that_writes_alone() {
  local old replica
  old=$(master) replica=$(a_replica)
  begin
  cut_power "$replica"
  await_writes
  cut_power "$old"
  boot "$replica"
  await has_refused_failover
  [[ $(sql "$replica" 'SELECT @@read_only') == 1 ]] || fail "$replica was promoted without the last commits"
  boot "$old"
  # The master has not changed, so nothing else ends the connection of a client that has no timeout.
  on app 'systemctl restart haproxy'
}

power_off_master() {
  begin
  lose_host "$(master)"
}

SCENARIOS=(power_off_replica power_off_master_that_writes_alone power_off_master)

trap report EXIT
create_pair
"install_$1"
await can_fail_over
route_clients
start_writer
run_scenarios
