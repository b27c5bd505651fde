# shellcheck shell=bash
# The part of the demo in which clients write and read through HAProxy while the master is killed; sourced by ./dev.
# shellcheck disable=SC2154 # the variables of demo.sh

HAPROXY_WAYS=(program template) # in which a proxy follows the key: examples/haproxy
demo_read_port=''               # of the first proxy

# server_program NAME PATH: the installed program, or the one that ./dev setup has fetched.
server_program() {
  command -v "$1" || { [[ -x $CACHE_DIR/servers/$1/$2 ]] && printf '%s\n' "$CACHE_DIR/servers/$1/$2"; }
}

# in_background LOG COMMAND…: until the demo ends.
in_background() {
  setpriv --pdeathsig TERM "${@:2}" >>"$1" 2>&1 </dev/null &
  demo_others+=($!)
}

# sql_through PORT STATEMENTS: as an application, which cannot write to a read-only server.
sql_through() {
  mariadb --defaults-file="$demo_directory/app.cnf" -h 127.0.0.1 -P "$1" --connect-timeout=10 -N -e "$2" 2>/dev/null
}

# keep_writing PORT DIRECTORY: notes when each write was acknowledged, and by which port, until the file "stop" is there.
keep_writing() {
  local master
  while [[ -d $2 && ! -e $2/stop ]]; do
    if master=$(sql_through "$1" 'INSERT INTO app.demo VALUES (NULL); SELECT @@port'); then
      printf '%s %s\n' "$(now)" "$master" >>"$2/writes"
    else
      now >>"$2/failures"
    fi
  done
}

# start_proxy WAY PORT: an HAProxy, and what makes it follow.
start_proxy() {
  local here=$demo_directory/$1 example=$ROOT/examples/haproxy key=$DEMO_PREFIX/$DEMO_ALIAS consul
  local -a libraries=("$CACHE_DIR"/servers/haproxy/usr/lib/*-linux-*) files=(-f "$here/haproxy.cfg")
  consul=$(sandbox_says .consul)
  mkdir "$here"
  cp "$example/haproxy.cfg" "$here/"
  if [[ $1 == program ]]; then
    files+=(-f "$here/readers.cfg")
    {
      grep -v '^ *server db' "$example/readers.cfg"
      sandbox_says '.servers[] | "    server \(.host):\(.port) \(.host):\(.port) check"'
    } >"$here/readers.cfg"
  fi
  in_background "$here/haproxy.log" env LD_LIBRARY_PATH="${libraries[0]:-}" MYSQL_LISTEN="127.0.0.1:$2" \
    MYSQL_READ_LISTEN="127.0.0.1:$demo_read_port" ORCHESTRATOR_ADDRESS=127.0.0.1 ORCHESTRATOR_PORT="${demo_ports[0]}" \
    HOLD_LUA="$example/hold.lua" HAPROXY_SOCKET="$here/socket" "$(server_program haproxy usr/sbin/haproxy)" -W "${files[@]}" -p "$here/pid"
  wait_for 10 grep -qs 'Loading success' "$here/haproxy.log" || demo_failed "HAProxy did not start"
  if [[ $1 == program ]]; then
    in_background "$here/follower.log" "$demo_programs/example_follow_master" "$consul" "$key" "$here/socket"
  else
    in_background "$here/follower.log" "$(server_program consul usr/bin/consul)" watch -http-addr="$consul" -type=key \
      -key="$key" -shell=false "$example/render.sh" "$example/haproxy.cfg" "$here/haproxy.cfg" "$here/pid"
  fi
}

# reads_reach ADDRESS…: whether a round of connections to the read port reaches exactly these servers.
reads_reach() {
  local reached round
  reached=$(for ((round = 0; round < 2 * $#; ++round)); do sql_through "$demo_read_port" 'SELECT @@port' || echo failed; done)
  [[ $(sort -u <<<"$reached") == "$(printf '%s\n' "${@##*:}" | sort)" ]]
}

# report_readers ADDRESS…: all servers but these must get reads.
report_readers() {
  local -a replicas
  mapfile -t replicas < <(sandbox_says '.servers[] | "\(.host):\(.port)"' | grep -vxFf <(printf '%s\n' "$@"))
  ((${#replicas[@]} > 0)) || replicas=("$1")
  wait_for 30 reads_reach "${replicas[@]}" || demo_failed "HAProxy's read port does not lead to ${replicas[*]}"
  say "reads through HAProxy at 127.0.0.1:$demo_read_port reach ${replicas[*]}"
}

start_haproxy_demo() {
  local way port=6033
  demo_read_port=$(free_port 6233) || die "no free port"
  (umask 077 && sandbox_says '.accounts.application | "[client]\nuser=\(.name)\npassword=\"\(.password)\""' >"$demo_directory/app.cnf")
  for way in "${HAPROXY_WAYS[@]}"; do
    port=$(free_port "$port") || die "no free port"
    start_proxy "$way" "$port"
    wait_for 10 sql_through "$port" 'CREATE DATABASE IF NOT EXISTS app; CREATE TABLE IF NOT EXISTS app.demo (id SERIAL)' ||
      demo_failed "the HAProxy that follows by a $way does not lead to the master"
    keep_writing "$port" "$demo_directory/$way" &
    demo_others+=($!)
    wait_for 10 test -s "$demo_directory/$way/writes" || demo_failed "nothing is written through HAProxy"
    say "a client writes through HAProxy at 127.0.0.1:$port, which follows Consul by a $way"
    ((++port))
  done
  report_readers "$(sandbox_says '.servers[0] | "\(.host):\(.port)"')"
}

# Moves the master to a replica and back, while the first proxy holds new connections.
take_over_demo() {
  local number master way
  for number in 1 0; do
    master=$(sandbox_says ".servers[$number]"' | "\(.host):\(.port)"')
    say "a planned switch: orchestrator-client switchover $DEMO_ALIAS $master"
    client switchover "$DEMO_ALIAS" "$master" || demo_failed "the switchover failed"
    for way in "${HAPROXY_WAYS[@]}"; do
      : >"$demo_directory/$way/writes"
      wait_for 10 grep -q " ${master##*:}\$" "$demo_directory/$way/writes" || demo_failed "HAProxy did not follow by a $way"
    done
  done
  [[ ! -e $demo_directory/program/failures ]] || demo_failed "a connection failed during the takeovers"
  say "no connection through the first HAProxy failed"
}

# After the failover: from the last write that the old master acknowledged to the first one of the new master.
report_haproxy_gaps() {
  local way writes gap
  for way in "${HAPROXY_WAYS[@]}"; do
    writes=$demo_directory/$way/writes
    wait_for 10 grep -q " ${successor##*:}\$" "$writes" || demo_failed "HAProxy did not follow to $successor by a $way"
    touch "$demo_directory/$way/stop"
    gap=$(awk -v new="${successor##*:}" '$2 == new { print int(($1 - last) / 1000); exit } { last = $1 }' "$writes")
    say "HAProxy followed by a $way: its client saw a gap of $gap ms between two writes"
  done
  report_readers "$successor" "$(sandbox_says '.servers[0] | "\(.host):\(.port)"')"
}
