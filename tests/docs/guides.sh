#!/usr/bin/env bash
# Follows the guides and the runbook on three nodes and three servers: guides.sh SOURCE PROGRAMS
set -euo pipefail
source_dir=$(realpath "$1") PATH=$(realpath "$2"):$PATH:/usr/sbin

# All processes end with the namespaces.
if [[ -z ${3:-} ]]; then
  export stock_options=${XDG_CACHE_HOME:-$HOME/.cache}/orchestrator/servers/mariadb-plugins/etc/mysql/mariadb.conf.d/50-server.cnf
  [[ -e $stock_options ]] || { echo "SKIPPED: MariaDB's option file is missing; ./dev setup --mariadb" && exit 77; }
  private=(unshare --map-root-user --net --mount --pid --fork --kill-child --mount-proc)
  "${private[@]}" ip link set lo up || { echo 'SKIPPED: a private network cannot be made here' && exit 77; }
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  "${private[@]}" bash "$0" "$1" "$2" "$work" && exit
  tail -n 30 "$work"/*/log || true
  [[ ! -e $work/difference ]] || cat "$work/difference"
  exit 1
fi

work=$3
export HOME=$work ORCHESTRATOR_CONFIG_FILE=$work/orchestrator.conf.json
umask 077
cd "$work"
# shellcheck source=tests/docs/hosts.sh
source "$source_dir/tests/docs/hosts.sh"
# shellcheck source=tests/docs/reader.sh
source "$source_dir/tests/docs/reader.sh"

client() { orchestrator-client "$@" >/dev/null; }

is_ready() { { orchestrator-client status shop && orchestrator-client failover-readiness shop; } >"$work/difference" 2>&1; }

await_ready() { await is_ready && rm "$work/difference"; }

# Returns to the state in which each guide begins.
make_db1_the_master() {
  await_ready
  client switchover shop db1:3306
  await_ready
  observe how-to/routine.md 'Check the clusters'
}

restore_on_orc2() {
  localize_node orc2
  mv orchestrator.backup orc2
  (cd orc2 && follow how-to/maintain.md Restore)
}

is_listening() { (exec 3<>/dev/tcp/localhost/3000) 2>/dev/null; }

create_token() {
  ORCHESTRATOR_TOKEN=$(cd single && orchestrator -config orchestrator.conf.json -c create-api-token -name root -role admin) &&
    export ORCHESTRATOR_TOKEN
}

protect_cluster() {
  local page=how-to/protect.md
  follow $page '1. Read the plan'
  add_option_lines "$work/output"
  follow $page '3. Apply the plan'
  mkdir single
  cp orchestrator.conf.json single
  start_node single
  # Root of a user namespace needs a token; see security.md. Until the node listens, the command would open its state.
  await is_listening
  await create_token
  await_ready
  observe $page 'Check readiness'
}

replace_node_with_group() {
  local node
  follow how-to/group.md 'Set up'
  unset ORCHESTRATOR_CONFIG_FILE
  follow how-to/maintain.md 'Back up'
  crash single
  unset ORCHESTRATOR_TOKEN
  restore_on_orc2
  for node in orc2 orc1 orc3; do start_node "$node"; done
  observe how-to/group.md 'Set up' 3
  # shellcheck disable=SC1091 # setup has written it
  source client.env
  await_ready
  follow how-to/group.md 'Give others access'
  observe explanation/durability.md 'Simulate a failure'
  (cd orc1 && observe how-to/monitor.md doctor)
}

# The directory still has the single node's file, and the members' configuration has changed since then.
prepare_fourth_node() {
  local file=orc4/orchestrator.conf.json
  sed '1a "raftnodeid": "first", "PostFailoverProcesses": ["echo paged"],' orc1/orchestrator.conf.json >member.json
  orchestrator setup db1:3306 --alias shop --nodes orc1,orc2,orc3,orc4 --config member.json --apply >output
  grep -q 'echo paged' $file
  grep -q '"RaftAdvertise": "orc4:10008"' $file
  if grep -i RaftNodeId $file || grep 'single node' output; then return 1; fi
}

do_routine_work() {
  local page=how-to/routine.md
  # Until its restart, status asks for the master's option lines.
  client drain db1:3306
  crash db1
  start_server db1
  client undrain db1:3306
  make_db1_the_master
  follow $page 'Restart or patch a server'
  crash db3
  start_server db3
  follow $page 'Restart or patch a server' 2
  await_ready
  follow $page 'Change the master'
  follow $page 'Change the master' 2
  await_ready
  follow $page 'Move a replica'
  follow $page 'Pause automatic actions'
  make_db1_the_master
}

break_replication() {
  sql db3 'SET sql_log_bin = 0; INSERT shop.orders VALUES (1)'
  sql db1 'INSERT shop.orders VALUES (1)'
  observe how-to/outage.md 'Replication is broken' 1 1
  sql db3 'SET sql_log_bin = 0; DELETE FROM shop.orders'
  client start-replica db3:3306
  await_ready
}

lose_master_during_pause() {
  local page=how-to/outage.md
  client pause shop -r 'storage migration'
  crash db1
  observe $page 'Outage runbook' 1 2
  observe $page 'No recovery started'
  follow $page 'No recovery started' 2
  client resume shop
  observe $page Afterwards
  start_server db1
  follow $page Afterwards 2
  observe $page Afterwards 3
  make_db1_the_master
}

lose_master_and_replica() {
  local page=how-to/outage.md
  crash db3 db1
  observe $page 'The failover waits' 1 2
  follow $page 'The failover waits' 2
  [[ $(sql db2 'SELECT @@read_only, COUNT(*) FROM shop.orders') == $'0\t1' ]]
  start_server db1
  start_server db3
  follow $page Afterwards 2
  make_db1_the_master
}

has_status() { [[ $(sql "$1" "SHOW GLOBAL STATUS LIKE '$2'" | cut -f2) == "$3" ]]; }

has_same_position() { [[ $(sql "$1" 'SELECT @@gtid_binlog_pos') == "$(sql "$2" 'SELECT @@gtid_binlog_pos')" ]]; }

# The next commit waits for a replica, and completes.
commits_with_semi_sync() {
  local before
  before=$(sql db1 "SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master_yes_tx'" | cut -f2)
  sql db1 'INSERT shop.notes VALUES ()' &
  await has_status db1 Rpl_semi_sync_master_yes_tx $((before + 1))
}

restart_servers_without_leader() {
  local page=how-to/outage.md restore='Restore commits without a leader' host client
  sql db1 'CREATE TABLE shop.notes (id INT AUTO_INCREMENT PRIMARY KEY)'
  crash orc1 orc2 orc3
  for host in db2 db3; do crash $host && start_server $host; done
  sql db1 'INSERT shop.notes VALUES ()' &
  client=$!
  await has_status db1 Rpl_semi_sync_master_wait_sessions 1
  for host in db2 db3; do follow_sql $host $page "$restore"; done
  await has_same_position db1 db2
  follow_sql db1 $page "$restore" 2
  await has_ended $client
  commits_with_semi_sync

  crash db1
  start_server db1
  follow_sql db1 $page 'Make a restarted master writable without a leader'
  for host in db2 db3; do follow_sql $host $page "$restore"; done
  commits_with_semi_sync
  for host in orc1 orc2 orc3; do start_node $host; done
  await_ready
}

lose_nodes() {
  local page=how-to/maintain.md node
  follow $page 'Back up'
  crash orc2 orc3
  rm -r orc[23]/{raft,*.sqlite3*}
  observe how-to/outage.md 'orchestrator is down' 1 2
  crash orc1
  (cd orc1 && follow $page Refound)
  for node in orc1 orc2 orc3; do start_node "$node"; done
  observe $page Upgrade

  crash orc1 orc2 orc3
  rm -r orc[123]/{raft,*.sqlite3*}
  restore_on_orc2
  for node in orc2 orc1 orc3; do start_node "$node"; done
  observe how-to/routine.md 'Check the clusters'
}

rebuild_and_retire() {
  local page=how-to/rebuild.md
  sql db3 'INSERT shop.orders VALUES (2)'
  observe $page 'Rebuild a server'
  client rebuild db3 --accept-data-loss
  await_ready
  follow $page 'Retire a server'
  ORCHESTRATOR_CONFIG_FILE=$work/orc1/orchestrator.conf.json follow $page 'Leave orchestrator'
}

create_hosts
create_cluster
protect_cluster
replace_node_with_group
prepare_fourth_node
do_routine_work
break_replication
lose_master_during_pause
lose_master_and_replica
restart_servers_without_leader
lose_nodes
follow how-to/routine.md 'Prefer a successor'
rebuild_and_retire
follow explanation/durability.md 'Writing alone'
