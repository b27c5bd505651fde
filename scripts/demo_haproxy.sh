# shellcheck shell=bash
# The part of the demo in which clients write and read through HAProxy while the master is killed; sourced by ./dev.
# shellcheck disable=SC2154 # the variables of demo.sh

HAPROXY_WAYS=(program template) # in which a proxy follows the key: examples/haproxy
demo_read_port=''               # of the first proxy

# The first proxy holds new connections during a switchover.
configure_haproxy_hooks() {
  add_keys "$(jq -n --arg hold "$ROOT/examples/haproxy/hold.sh" --arg proxy "$demo_directory/program/socket" '{
    HealthyReplicaAddAfterSeconds: 1,
    PreTakeoverWindowProcesses: [[$hold, "begin", $proxy] | @sh],
    PostTakeoverWindowProcesses: [[$hold, "end", $proxy] | @sh]
  }')"
}

# sql_through PORT STATEMENTS
sql_through() { app_sql "127.0.0.1:$1" "$2" 2>/dev/null; }

# start_proxy WAY PORT: an HAProxy, and what makes it follow.
start_proxy() {
  local here=$demo_directory/$1 example=$ROOT/examples/haproxy key=$DEMO_KEY consul=$demo_consul
  local -a libraries=("$CACHE_DIR"/servers/haproxy/usr/lib/*-linux-*) files=(-f "$here/haproxy.cfg")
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
  mapfile -t replicas < <(server_addresses | grep -vxFf <(printf '%s\n' "$@"))
  ((${#replicas[@]} > 0)) || replicas=("$1")
  wait_for 30 reads_reach "${replicas[@]}" || demo_failed "HAProxy's read port does not lead to ${replicas[*]}"
  say "reads through HAProxy at 127.0.0.1:$demo_read_port reach ${replicas[*]}"
}

start_haproxy_demo() {
  local way port=6033
  demo_read_port=$(free_port 6233) || die "no free port"
  for way in "${HAPROXY_WAYS[@]}"; do
    port=$(free_port "$port") || die "no free port"
    start_proxy "$way" "$port"
    wait_for 10 sql_through "$port" 'DO 0' || demo_failed "the HAProxy that follows by a $way does not lead to the master"
    start_writer "$way" "HAProxy ($way)" echo "127.0.0.1:$port"
    say "a client writes through HAProxy at 127.0.0.1:$port, which follows Consul by a $way"
    ((++port))
  done
  report_readers "$demo_master"
}

check_held_connections() {
  [[ ! -s $demo_directory/program/writer.log ]] || demo_failed "a connection failed during the switchover"
  say "no connection through the first HAProxy failed"
}
