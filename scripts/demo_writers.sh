# shellcheck shell=bash
# The clients of the demo, which insert rows and note those that were acknowledged; sourced by ./dev.
# shellcheck disable=SC2154 # the variables of demo_processes.sh

demo_writers=() # their names
writer_processes=()
declare -A writer_routes=() # for people, by writer
declare -A writer_marks=()  # the last line of its file "writes" that a report has covered

# app_sql ADDRESS STATEMENTS: as an application, which cannot write to a read-only server.
app_sql() {
  mariadb --defaults-file="$demo_directory/app.cnf" -h "${1%:*}" -P "${1##*:}" --connect-timeout=10 -N -e "$2"
}

create_demo_table() {
  sandbox_says '.accounts.application | "[client]\nuser=\(.name)\npassword=\"\(.password)\""' >"$demo_directory/app.cnf"
  app_sql "$1" 'CREATE DATABASE app; CREATE TABLE app.demo (id VARCHAR(40) PRIMARY KEY)' ||
    demo_failed "cannot create a table on $1"
}

# keep_writing NAME LOOKUP…: until the file "stop" exists. LOOKUP prints the address, and is run again after an error.
# Each line of the file "writes" has the time, the port of the server and the row.
keep_writing() {
  local here=$demo_directory/$1 address='' port count=0
  exec 8>"$here/commit.lock"
  while [[ -d $here && ! -e $demo_directory/stop ]]; do
    [[ -n $address ]] || address=$("${@:2}" 2>>"$here/writer.log") || continue
    ((++count))
    flock 8
    if port=$(app_sql "$address" "SELECT @@port; INSERT INTO app.demo VALUES ('$1-$count')" 2>>"$here/writer.log"); then
      printf '%s %s %s\n' "${EPOCHREALTIME/[.,]/}" "$port" "$1-$count" >>"$here/writes"
    else
      address=''
    fi
    flock --unlock 8
  done
}

# start_writer NAME ROUTE LOOKUP…
start_writer() {
  mkdir -p "$demo_directory/$1"
  keep_writing "$1" "${@:3}" &
  demo_others+=($!) demo_writers+=("$1") writer_processes+=($!)
  writer_routes[$1]=$2
  wait_for 20 test -s "$demo_directory/$1/writes" || demo_failed "nothing is written through $2"
}

# between_commits COMMAND…: runs it right after a commit has been acknowledged, before any client begins the next.
between_commits() {
  local name
  for name in "${demo_writers[@]}"; do set -- flock "$demo_directory/$name/commit.lock" "$@"; done
  "$@"
}

# mark_writes: the next report begins here.
mark_writes() {
  local name
  for name in "${demo_writers[@]}"; do writer_marks[$name]=$(wc -l <"$demo_directory/$name/writes"); done
}

# report_gaps MASTER: waits until each client has written 50 rows there, and prints its longest time between two.
report_gaps() {
  local name gap port=${1##*:}
  measure_gap() {
    gap=$(tail -n "+${writer_marks[$name]}" "$demo_directory/$name/writes" | awk -v port="$port" '
      last && $1 - last > gap { gap = $1 - last }
      { last = $1; rows += $2 == port }
      END { print int(gap / 1000); exit rows < 50 }')
  }
  for name in "${demo_writers[@]}"; do
    wait_for 30 measure_gap || demo_failed "the writes through ${writer_routes[$name]} do not reach $1"
    say "writes through ${writer_routes[$name]} go to $1, after a gap of $gap ms"
  done
}

# check_rows: stops the clients, and fails unless every server has every acknowledged row.
check_rows() {
  local server acknowledged found rows=$demo_directory/acknowledged
  touch "$demo_directory/stop"
  wait "${writer_processes[@]}"
  cut -d ' ' -f 3 "$demo_directory"/*/writes >"$rows"
  acknowledged=$(wc -l <"$rows")
  has_all_rows() {
    found=$(app_sql "$server" 'SELECT id FROM app.demo' | grep -cxFf "$rows")
    ((found == acknowledged))
  }
  for server in $(server_addresses); do
    wait_for 10 has_all_rows || demo_failed "rows acknowledged: $acknowledged; found on $server: only $found"
  done
  say "rows acknowledged: $acknowledged; found on every server: $found"
}
