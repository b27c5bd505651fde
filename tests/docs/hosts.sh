# shellcheck shell=bash
# The hosts of the manual's examples, in private namespaces: MariaDB on db1 to db3, and nodes on orc1 to orc3.
# shellcheck disable=SC2154 # work and stock_options, of the script that sources this file

# await COMMAND…: repeats the command until it succeeds.
await() {
  local end=$((SECONDS + 90))
  until "$@"; do
    ((SECONDS < end)) || { echo "timed out: $*"; return 1; }
    sleep 0.2
  done
}

# sql SERVER STATEMENTS
sql() { mariadb --no-defaults -u root -S "$work/$1/socket" -Nse "$2"; }

answers() { sql "$1" 'DO 1' 2>/dev/null; }

has_ended() { ! kill -0 "$1" 2>/dev/null; }

# start_on HOST COMMAND…: in the host's directory, and under its name.
start_on() {
  # shellcheck disable=SC2016 # the inner shell expands them
  env -C "$work/$1" unshare --uts sh -c 'hostname "$0" && exec "$@"' "$@" >>"$work/$1/log" 2>&1 </dev/null &
  echo $! >"$work/$1/process"
  disown
}

# crash HOST…: kills their processes.
crash() {
  local host
  for host; do kill -KILL "$(<"$work/$host/process")"; done
  for host; do await has_ended "$(<"$work/$host/process")"; done
}

start_server() {
  start_on "$1" nsenter --net=network mariadbd --defaults-file="$work/$1/my.cnf"
  await answers "$1"
}

# The nodes share the test's network. Each server has its own, because a master lists a replica by its address.
create_hosts() {
  local number
  ip link set lo up
  ip link add lan up type bridge
  echo '127.0.0.1 localhost' >"$work/hosts"
  for number in 1 2 3; do
    mkdir "$work/db$number"
    touch "$work/db$number/network"
    unshare --net="$work/db$number/network" ip link add eth0 type veth peer "to-db$number" netns $$
    nsenter --net="$work/db$number/network" ip -batch - <<<"link set lo up
      link set eth0 up
      address add 192.0.2.$number/24 dev eth0"
    ip link set "to-db$number" up master lan
    ip address add "192.0.2.1$number/24" dev lan
    printf '%s\n' "192.0.2.$number db$number" "192.0.2.1$number orc$number" >>"$work/hosts"
  done
  mount --bind "$work/hosts" /etc/hosts
}

# create_server NUMBER: with the option file of Debian's package, the places of its files, and what replication needs.
create_server() {
  local home=$work/db$1
  cp "$stock_options" "$home/my.cnf"
  printf '%s\n' '[mysqld]' "datadir=$home/data" "socket=$home/socket" "pid_file=$home/pid" "tmpdir=$home" user=root \
    bind_address=0.0.0.0 "server_id=$1" log_bin=binlog >>"$home/my.cnf"
  mariadb-install-db --defaults-file="$home/my.cnf" --auth-root-authentication-method=normal --skip-test-db --force \
    >"$home/log" 2>&1
  start_server "db$1"
  sql "db$1" "CREATE USER admin IDENTIFIED BY 'secret'; GRANT ALL ON *.* TO admin WITH GRANT OPTION; RESET MASTER"
}

# db1 is the master of db2 and db3, and ~/.my.cnf has an administrator's login.
create_cluster() {
  local number
  for number in 1 2 3; do create_server "$number"; done
  printf '[client]\nuser=admin\npassword=secret\n' >"$HOME/.my.cnf"
  sql db1 'CREATE DATABASE shop; CREATE TABLE shop.orders (id INT PRIMARY KEY)'
  for number in 2 3; do
    sql "db$number" "CHANGE MASTER TO MASTER_HOST = 'db1', MASTER_USER = 'admin', MASTER_PASSWORD = 'secret',
      MASTER_USE_GTID = slave_pos; START SLAVE"
    await sql "db$number" 'SELECT * FROM shop.orders' 2>/dev/null
  done
}

# add_option_lines FILE: those that setup has printed there, with the restarts that it asks for.
add_option_lines() {
  local server
  for server in db1 db2 db3; do
    sed -n "/^Add to the option file of $server:/,/^\$/s/^  //p" "$1" >>"$work/$server/my.cnf"
    if grep -q "^Add to the option file of $server:3306 (then restart it)" "$1"; then
      sql "$server" SHUTDOWN
      await has_ended "$(<"$work/$server/process")"
      start_server "$server"
    fi
  done
}

# localize_node HOST: the nodes share a network and a file system, so each gets its own address and directory.
localize_node() {
  sed -i -E "s#/(etc|var/lib)/orchestrator/#$work/$1/#; s#0\.0\.0\.0#$1#" "$work/$1/orchestrator.conf.json"
}

start_node() {
  localize_node "$1"
  start_on "$1" orchestrator -config orchestrator.conf.json http
}
