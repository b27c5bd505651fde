# shellcheck shell=bash
# A private network with its own host names and real database servers, for the tests of this folder.
# Source it first, with the arguments SOURCE BUILD. It runs the test again in new namespaces; when that ends, so does
# every process in them.
set -euo pipefail
ROOT=$1 build=$2
servers=${XDG_CACHE_HOME:-$HOME/.cache}/orchestrator/servers
PATH=$build/bin:$servers/kubernetes/bin:$servers/etcd/usr/bin:$PATH:/usr/sbin

skip() {
  echo "SKIPPED: $1"
  exit 77
}

# needs PROGRAM REMEDY
needs() { command -v "$1" >/dev/null || skip "$1 is not there: $2"; }

if [[ -z ${work:-} || $$ != 1 ]]; then
  needs ip 'apt-get install iproute2'
  unshare --net --mount true 2>/dev/null || skip 'A private network cannot be made here'
  work=$(mktemp -d)
  export work
  trap 'rm -rf "$work"' EXIT
  unshare --net --mount --pid --fork --kill-child --mount-proc bash "$0" "$@"
  exit
fi

# shellcheck source=tests/package/checks.sh
source "$ROOT/tests/package/checks.sh"
show_logs() { (($? == 0)) || find "$work" -name '*.log' -type f -not -path '*/var-lib/*' -exec tail -vn 25 {} + | cut -c 1-400; }
trap show_logs EXIT

chmod 755 "$work"
mkdir "$work/etc"
mount -t tmpfs none "$work/etc"
mkdir "$work/etc"/{upper,work}
mount -t overlay -o "lowerdir=/etc,upperdir=$work/etc/upper,workdir=$work/etc/work" none /etc
mount -t tmpfs none /run
echo 'hosts: files' >/etc/nsswitch.conf
echo '127.0.0.1 localhost' >/etc/hosts
ip link set lo up
ip link add pods type bridge
ip address add 192.0.2.1/24 dev pods
ip link set pods up

# resolve NAME [ADDRESS]: without an address, the name is gone.
resolve() {
  awk -v name="$1" '$2 != name' /etc/hosts >/etc/hosts.new
  [[ -z ${2:-} ]] || echo "$2 $1" >>/etc/hosts.new
  mv /etc/hosts.new /etc/hosts
}

declare -A pids

# start NAME COMMAND…
start() {
  "${@:2}" >>"$work/$1.log" 2>&1 </dev/null &
  pids[$1]=$!
}

# stop NAME [SIGNAL]
stop() {
  kill "-${2:-TERM}" "${pids[$1]}"
  wait "${pids[$1]}" 2>/dev/null || [[ ${2:-} == KILL ]]
}

# eventually DESCRIPTION COMMAND…
eventually() { expect "$1" wait_for 90 "${@:2}"; }

# is VALUE COMMAND…: whether the command prints it.
is() { [[ $("${@:2}" 2>/dev/null) == "$1" ]]; }

# mentions TEXT COMMAND…
mentions() { [[ $("${@:2}" 2>&1) == *"$1"* ]]; }

# sql HOST STATEMENTS: as root.
sql() { mariadb --no-defaults -uroot -S "$work/${1%%.*}/socket" -N -e "$2"; }
answers() { sql "$1" 'DO 1' 2>/dev/null; }

# start_database HOST ADDRESS [MYSQL-VERSION]: MariaDB without a version. It listens on port 3306 and is read-only.
start_database() {
  local host=$1 name=${1%%.*} version=${3:-} grants='SUPER, PROCESS, RELOAD, REPLICATION SLAVE, REPLICATION CLIENT'
  local -a program=(mariadbd) options=(--innodb-log-file-size=8M --innodb-buffer-pool-size=16M --user=root)
  [[ -z $version ]] || program=("$servers/conda/$version/bin/mysqld")
  needs "${program[0]}" "./dev setup ${version:+--mysql $version}"
  if [[ ! -d $work/template ]]; then
    if [[ -n $version ]]; then
      "${program[@]}" --no-defaults "${options[@]}" --datadir="$work/template" --initialize-insecure
    else
      mariadb-install-db --no-defaults "${options[@]}" --datadir="$work/template" --skip-test-db --force
    fi >"$work/template.out" 2>&1 || fail "no data directory: $(tail "$work/template.out")"
    rm -f "$work/template/auto.cnf"
  fi
  [[ -z $version ]] || options+=(--gtid-mode=ON --enforce-gtid-consistency=ON --loose-mysqlx=OFF)
  [[ $version != 5.* ]] || options+=(--master-info-repository=TABLE --relay-log-info-repository=TABLE)
  [[ -n $version ]] || grants+=', SLAVE MONITOR, READ_ONLY ADMIN, REPLICATION MASTER ADMIN'
  cp -r "$work/template" "$work/$name"
  ip address add "$2/32" dev lo
  resolve "$host" "$2"
  # shellcheck disable=SC2016 # for the inner shell
  start "$name" unshare --uts sh -c 'hostname "$0" && exec "$@"' "$name" "${program[@]}" --no-defaults "${options[@]}" \
    --datadir="$work/$name" --socket="$work/$name/socket" --pid-file="$work/$name/pid" --tmpdir="$work/$name" \
    --bind-address="$2" --server-id="${2##*.}" --report-host="$host" --skip-name-resolve --read-only \
    --log-bin=binlog --relay-log=relay --log-slave-updates --binlog-format=ROW
  wait_for 120 answers "$host" || fail "$host did not start"
  sql "$host" "SET sql_log_bin = 0; CREATE DATABASE app; CREATE TABLE app.t (id SERIAL);
    CREATE USER orchestrator IDENTIFIED BY 'probing', app IDENTIFIED BY 'app', repl IDENTIFIED BY 'repl';
    GRANT $grants ON *.* TO orchestrator; GRANT SELECT ON mysql.* TO orchestrator;
    GRANT SELECT, INSERT ON app.* TO app; GRANT REPLICATION SLAVE ON *.* TO repl"
}

# replicate REPLICA SOURCE
replicate() {
  local statements="CHANGE MASTER TO MASTER_HOST = '$2', MASTER_USER = 'repl', MASTER_PASSWORD = 'repl',
    MASTER_CONNECT_RETRY = 1, MASTER_AUTO_POSITION = 1; START SLAVE"
  case $(sql "$1" 'SELECT @@version') in
    *MariaDB*) statements=${statements/MASTER_AUTO_POSITION = 1/MASTER_USE_GTID = slave_pos} ;;
    8.*)
      statements=${statements/MASTER TO/REPLICATION SOURCE TO SOURCE_SSL = 1,}
      statements=${statements//MASTER_/SOURCE_}
      statements=${statements/SLAVE/REPLICA}
      ;;
  esac
  sql "$1" "$statements"
}

# MariaDB: db1, and its replicas db2 and db3, at 192.0.2.11 to 192.0.2.13.
start_shop() {
  local number
  for number in 1 2 3; do start_database "db$number" "192.0.2.1$number"; done
  sql db1 'SET GLOBAL read_only = 0; INSERT INTO app.t VALUES (NULL)'
  replicate db2 db1
  replicate db3 db1
}

# shellcheck disable=SC2034 # configuration keys for it, which the tests use
SHOP='{"DiscoverySeeds": ["db1:3306"], "ClusterNameToAlias": {"^db": "shop"}, "RecoverMasterClusterFilters": ["*"],
  "DiscoverByShowSlaveHosts": true, "InstancePollSeconds": 1, "HealthyReplicaAddAfterSeconds": 1,
  "ReplicationCredentialsQuery": "SELECT \"repl\", \"repl\""}'
