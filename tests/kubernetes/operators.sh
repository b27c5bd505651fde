#!/usr/bin/env bash
# Makes the calls of a Kubernetes operator for MySQL, with its settings, from an empty cluster to a scale-down:
#   operators.sh SOURCE BUILD percona|bitpoke
# Sources: pkg/orchestrator and the configuration of percona/percona-server-mysql-operator and bitpoke/mysql-operator.
# shellcheck source=tests/kubernetes/network.sh
source "$(dirname "$0")/network.sh"
export ORCHESTRATOR_PROFILE=operator
node=0 # that gets the calls

host() { echo "c1-mysql-$1.c1-mysql.ns"; }
api() { curl -s --max-time 60 -u orchestrator:probing "http://c1-orc-$node.ns:3000/api/$1"; }
# has PATH FILTER
has() { api "$1" | jq -e "$2" >/dev/null 2>&1; }
call() {
  local answer
  answer=$(api "$1")
  [[ $(jq -r .Code <<<"$answer") == OK ]] || fail "$1: $answer"
}
status() { curl -s --max-time 5 -u readonly: -o /dev/null -w '%{http_code}' "http://c1-orc-$1.ns:3000/api/$2"; }
has_master() { has master/c1.ns ".InstanceAlias == \"c1-mysql-$1\" and .ReadOnly == false"; }
has_replicas() { has cluster/c1.ns "map(select(.Slave_IO_Running and .Slave_SQL_Running and .IsLastCheckValid)) | length == $1"; }

settings=$(jq -n --arg work "$work" '{
  BackendDB: "sqlite", RaftEnabled: true, InstancePollSeconds: 5, UnseenInstanceForgetHours: 1,
  MySQLTopologyCredentialsConfigFile: "\($work)/orc-topology.cnf",
  HostnameResolveMethod: "none", MySQLHostnameResolveMethod: "@@report_host", RemoveTextFromHostnameDisplay: ":3306",
  DetectInstanceAliasQuery: "SELECT @@hostname",
  DetectClusterAliasQuery: "SELECT CONCAT(SUBSTRING_INDEX(@@hostname, \"-\", 1), \".\", SUBSTRING_INDEX(@@report_host, \".\", -1))",
  RecoverMasterClusterFilters: [".*"], RecoverIntermediateMasterClusterFilters: [".*"], RecoveryIgnoreHostnameFilters: [],
  ApplyMySQLPromotionAfterMasterFailover: true, DetachLostReplicasAfterMasterFailover: true, ProcessesShellCommand: "sh",
  PostMasterFailoverProcesses: ["echo {failureClusterAlias} {successorHost} >>\($work)/hooks"]}')
(umask 077 && printf '[client]\nuser=orchestrator\npassword="probing"\n' >"$work/orc-topology.cnf")

# start_node NUMBER KEYS
start_node() {
  local directory=$work/orc$1 name
  for name in "c1-orc-$1".{ns,ns.svc,c1-orc.ns}; do resolve "$name" "127.0.0.6$1"; done
  mkdir -p "$directory"
  jq --arg directory "$directory" --arg pod "c1-orc-$1" --arg address "127.0.0.6$1" ". + $2"' + {
    ListenAddress: "\($address):3000", HTTPAdvertise: "http://\($pod).ns:3000", RaftBind: "\($pod).c1-orc.ns",
    RaftAdvertise: "\($pod).ns", RaftDataDir: $directory, SQLite3DataFile: "\($directory)/orc.db"}' \
    <<<"$settings" >"$directory/orchestrator.conf.json"
  start "orc$1" orchestrator -quiet -config "$directory/orchestrator.conf.json" http
}

# start_mysql VERSION: both operators start every server read-only, and keep a heartbeat table.
start_mysql() {
  local number
  for number in 0 1 2; do
    start_database "$(host "$number")" "192.0.2.1$((number + 1))" "$1"
    sql "$(host "$number")" 'SET sql_log_bin = 0; CREATE DATABASE sys_operator;
      CREATE VIEW sys_operator.heartbeat AS SELECT NOW() AS ts; GRANT SELECT ON sys_operator.* TO orchestrator;
      SET GLOBAL super_read_only = 1'
    ((number == 0)) || replicate "$(host "$number")" "$(host 0)"
  done
  lag='"SELECT TIMESTAMPDIFF(SECOND, ts, NOW()) FROM sys_operator.heartbeat"'
}

# fail_master NUMBER: its pod vanishes, with its name. Sets `successor`.
fail_master() {
  stop "c1-mysql-$1" KILL
  resolve "$(host "$1")"
  eventually 'the failover succeeds' has audit-recovery/c1.ns '.[0] | .IsSuccessful and .RecoveryEndTimestamp != ""'
  successor=$(api audit-recovery/c1.ns | jq -r '.[0].SuccessorKey.Hostname | .[9:10]')
  eventually 'the successor is the writable master' has_master "$successor"
  eventually 'the hook has run' grep -qs "c1.ns $(host "$successor")" "$work/hooks"
}

percona() {
  local keys number other
  start_mysql 8.4.2
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=c1 -keyout "$work/tls.key" -out "$work/tls.crt" 2>/dev/null
  # The operator's servers trust its client certificate.
  for number in 0 1 2; do
    sql "$(host "$number")" "SET sql_log_bin = 0; SET GLOBAL ssl_ca = '$work/tls.crt', GLOBAL ssl_cert = '$work/tls.crt',
      GLOBAL ssl_key = '$work/tls.key', GLOBAL super_read_only = 0; ALTER INSTANCE RELOAD TLS; SET GLOBAL super_read_only = 1"
  done
  keys="{RaftNodes: [range(3) | \"c1-orc-\(.).ns.svc:10008\"], RaftEnabledSingleNode: true, DiscoverByShowSlaveHosts: true,
    AuthenticationMethod: \"multi\", HTTPAuthUser: \"orchestrator\", HTTPAuthPassword: \"probing\", StatusEndpoint: \"/api/status\",
    MySQLTopologyUseMutualTLS: true, MySQLTopologySSLSkipVerify: true, MySQLTopologySSLCAFile: \"$work/tls.crt\",
    MySQLTopologySSLCertFile: \"$work/tls.crt\", MySQLTopologySSLPrivateKeyFile: \"$work/tls.key\",
    RecoverNonWriteableMaster: true, UseSuperReadOnly: true, ReplicationLagQuery: $lag, FailMasterPromotionOnLagMinutes: 0,
    MasterFailoverDetachReplicaMasterHost: true, RecoveryPeriodBlockSeconds: 7200}"
  for number in 0 1 2; do
    start_node "$number" "$keys"
    eventually "pod $number is ready before the next one is created" is 200 status "$number" health
    ((number == 2)) || expect 'raft-health still needs a quorum' is 500 status "$number" raft-health
  done
  eventually 'the group has a leader' has raft-leader 'startswith("c1-orc")'
  eventually 'a cluster that is not there yet' has master/c1.ns '.Message | contains("Unable to determine cluster name")'
  expect 'a pod without a name' has "discover/$(host 9)/3306" '.Message | contains("no such host")'
  kill -STOP "${pids[c1-mysql-2]}"
  expect 'a pod that does not answer' has "discover/$(host 2)/3306" '.Message | contains("i/o timeout")'
  kill -CONT "${pids[c1-mysql-2]}"
  expect 'the user readonly changes nothing' is Unauthorized \
    jq -r .Message < <(curl -s -u readonly: "http://c1-orc-0.ns:3000/api/forget/$(host 0)/3306")

  resolve c1-mysql.ns 192.0.2.11
  call discover/c1-mysql.ns/3306
  eventually 'discovery by the name of the Service finds the replicas' has_replicas 2
  call "set-writeable/$(host 0)/3306"
  eventually 'the new cluster takes writes' has_master 0
  sql "$(host 0)" 'INSERT INTO app.t VALUES (NULL)'
  call "stop-replica/$(host 2)/3306"
  call "start-replica/$(host 2)/3306"

  call "begin-downtime/$(host 0)/3306/percona-server-mysql-operator/graceful-switchover/240s"
  expect 'the downtime is shown' has "instance/$(host 0)/3306" \
    '.IsDowntimed and .DowntimeReason == "graceful-switchover" and (.ElapsedDowntime | type) == "number"'
  call graceful-master-takeover-auto/c1.ns/c1-mysql-1/3306
  call "end-downtime/$(host 0)/3306"
  eventually 'the takeover has moved the master' has_master 1
  eventually 'the old master replicates' has_replicas 2

  fail_master 1
  call "ack-recovery/uid/$(api audit-recovery | jq -r '.[0].UID')?comment=done"
  call forget/c1-mysql-1/3306
  other=$((2 - successor))
  stop "c1-mysql-$other"
  call "forget/c1-mysql-$other/3306"
  eventually 'the scale-down leaves the master' has cluster/c1.ns 'length == 1'

  # Two blank nodes cannot prove that their predecessors are gone; docs/how-to/operator.md has the manual step.
  for number in 1 2; do stop "orc$number" KILL && rm -r "$work/orc$number"; done
  eventually 'one node of three does not lead' is 500 status 0 raft-health
  for number in 1 2; do start_node "$number" "$keys"; done
  for number in 1 2; do eventually "the new pod $number is ready" is 200 status "$number" health; done
  for number in 0 1 2; do expect "pod $number does not lead" is 404 status "$number" leader-check; done
  stop orc0 KILL && rm -r "$work/orc0"
  start_node 0 "$keys"
  eventually 'with the third pod replaced too, a new group discovers' has "discover/$(host "$successor")/3306" '.Code == "OK"'
  eventually 'it has three members' has raft-peers 'length == 3'
  node=$(api raft-leader | jq -r '.[7:8]')
  expect 'a node is removed by its name' has "raft-remove-peer/c1-orc-$(((node + 1) % 3)).ns.svc:10008" 'type == "string"'
}

bitpoke() {
  local keys number other
  needs sqlite3 'apt-get install sqlite3'
  start_mysql 5.7.20
  keys="{RaftNodes: [], SlaveLagQuery: $lag, DiscoverByShowSlaveHosts: false, RecoveryPeriodBlockSeconds: 300,
    FailMasterPromotionIfSQLThreadNotUpToDate: true, MasterFailoverLostInstancesDowntimeMinutes: 10}"
  # What the Go program has left on the volume.
  mkdir -p "$work/orc0/snapshots/2-8-1700000000000"
  touch "$work"/orc0/{raft_store.db,snapshots/2-8-1700000000000/{meta.json,state.bin}}
  sqlite3 "$work/orc0/orc.db" "CREATE TABLE orchestrator_db_deployments (deployed_version);
    CREATE TABLE database_instance (hostname, port, master_host, master_port, cluster_name, read_only, last_seen);
    INSERT INTO database_instance VALUES ('gone.ns', 3306, '', 0, 'gone.ns:3306', 0, datetime('now'))"
  start_node 0 "$keys"
  eventually 'the pod is ready' is 200 status 0 raft-health
  eventually "the Go program's instances are imported" has all-instances 'any(.Key.Hostname == "gone.ns")'
  call forget/gone.ns/3306
  stop orc0
  start_node 0 "$keys"
  eventually 'they are imported only once' has all-instances '. == []'
  expect 'a cluster that is not there yet' has cluster/c1.ns '.Message | contains("Unable to determine cluster name")'
  expect 'an instance that is not there yet' has "instance/$(host 0)/3306" '.Message | contains("Cannot read instance")'

  for number in 0 1 2; do call "discover/$(host "$number")/3306"; done
  eventually 'the replicas are known' has_replicas 2
  expect 'instances have the fields that it reads' has cluster/c1.ns 'all(keys_unsorted[0] == "Key" and
    (["MasterKey", "ReadOnly", "Uptime", "IsUpToDate", "IsRecentlyChecked", "IsCoMaster", "IsDetachedMaster"] - keys == []) and
    (.SlaveLagSeconds | has("Valid")) and .SecondsSinceLastSeen.Valid)'
  call "set-writeable/$(host 0)/3306"
  for number in 1 2; do call "set-read-only/$(host "$number")/3306"; done
  eventually 'the new cluster takes writes' has_master 0
  sql "$(host 0)" 'INSERT INTO app.t VALUES (NULL)'
  call "begin-maintenance/$(host 2)/3306/operator/test"
  expect 'the maintenance is listed' has maintenance 'length == 1'
  call "end-maintenance/$(host 2)/3306"

  fail_master 0
  expect 'the start of the recovery is in RFC 3339' has audit-recovery/cluster/c1.ns \
    '.[0] | (.RecoveryStartTimestamp | fromdate) > now - 600 and (.Acknowledged | not)'
  call "ack-recovery/$(api audit-recovery/cluster/c1.ns | jq '.[0].Id')?comment=ready"
  call "forget/$(host 0)/3306"
  eventually 'the other replica follows' has_replicas 1
  other=$((3 - successor))
  call graceful-master-takeover-auto/c1.ns
  eventually 'the takeover has moved the master' has_master "$other"
  stop "c1-mysql-$successor"
  call "forget/$(host "$successor")/3306"
  eventually 'the scale-down leaves the master' has cluster/c1.ns 'length == 1'
}

"$3"
