# shellcheck shell=bash
# Installs and operates the site with the commands of the manual. The nodes run on db1 to db3, and HAProxy on app.
# shellcheck disable=SC2154 # source_dir, work and debs, of run.sh

NODES=(db1 db2 db3)
OPTION_FILE=/etc/mysql/mariadb.conf.d/60-site.cnf

# sql HOST STATEMENTS
sql() { on "$1" 'mariadb --batch --skip-column-names' <<<"$2"; }

client() { on app "orchestrator-client $*"; }

# example PAGE HEADING KIND [NUMBER]: a block of that kind in the section.
example() {
  awk -v heading="$2" -v fence='```'"$3" -v number="${4:-1}" '
    /^ *```/ { inside = !inside; if (selected) exit; selected = inside && in_section && $1 == fence && ++count == number; next }
    selected { print }
    !inside && sub(/^#+ /, "") { in_section = $0 == heading }
  ' "$source_dir/docs/how-to/$1" | grep . || fail "$1 has no $3 block under $2"
}

# follow HOST PAGE HEADING [NUMBER [SED_SCRIPT]]: runs a block of commands, and compares the output with the page. The
# script adapts both to this site.
follow() {
  local commands shown
  commands=$(block "how-to/$2" "$3" "${4:-1}" sh | sed "${5:-}")
  shown=$(block "how-to/$2" "$3" "${4:-1}" text | sed "${5:-}")
  echo "$SECONDS s: on $1: $2, $3"
  [[ -n $commands ]] || fail "$2 has no such commands under $3"
  { on "$1" "$commands" >"$work/output" 2>&1 </dev/null && is_shown "$(<"$work/output")" "${shown:-...}"; } ||
    fail "$2, $3: on $1, this command has failed or has printed something else:"$'\n'"$commands"$'\n'"$(<"$work/output")"
}

# copy SOURCE_HOST TARGET_HOST FILE…: between the home directories of root.
copy() { on "$1" "scp -qpr ${*:3} $2:"; }

# Debian's MariaDB, with only the changes that any replication setup needs.
create_server() {
  create_host "$1" mariadb
  printf '%s\n' '[mysqld]' bind_address=0.0.0.0 "server_id=${NUMBER_OF[$1]}" "${@:2}" >"$(disk_of "$1")$OPTION_FILE"
}

# create_shop REPLICA…: they replicate from db1 by file and position.
create_shop() {
  local replica
  sql db1 "CREATE USER repl IDENTIFIED BY 'secret'; GRANT REPLICATION SLAVE ON *.* TO repl;
    CREATE DATABASE shop; CREATE TABLE shop.orders (id UUID PRIMARY KEY);
    CREATE USER shop; GRANT SELECT, INSERT ON shop.* TO shop"
  for replica; do
    sql "$replica" "CHANGE MASTER TO MASTER_HOST = 'db1', MASTER_USER = 'repl', MASTER_PASSWORD = 'secret',
      MASTER_USE_GTID = no; START SLAVE"
  done
}

# The site before orchestrator. The replicas have no binary log.
create_site() {
  create_network
  create_server db1 log_bin
  create_server db2
  create_server db3
  create_host app haproxy
  boot "${NODES[@]}" app
  create_shop db2 db3
}

install_packages() {
  local host
  for host in "${NODES[@]}" app; do
    install -D -t "$(disk_of "$host")/root/build/packages" "$debs"/orchestrator{,-client}_*.deb
  done
  for host in "${NODES[@]}"; do follow "$host" protect.md Install 1 '/dev package/d'; done
  follow app protect.md Install 1 '/dev package/d; s#[^ ]*/orchestrator_[^ ]*##'
}

# root cannot log in over the network, so setup prints the statements that create an administrator.
create_administrator() {
  local replica password
  password=$(</proc/sys/kernel/random/uuid)
  ! on db1 "$(block how-to/protect.md '1. Read the plan' 1 sh)" >"$work/output" 2>&1 </dev/null ||
    fail 'setup has logged in without an administrator'
  administrator=$(grep -E '^  (CREATE USER|GRANT) ' "$work/output") || fail "setup gives no advice: $(<"$work/output")"
  administrator=${administrator//ADDRESS/192.0.2.1} administrator=${administrator//PASSWORD/$password}
  sql db1 "$administrator"
  printf '[client]\nuser=dba\npassword=%s\n' "$password" >"$(disk_of db1)/root/dba.cnf"
  for replica in db2 db3; do await sql $replica "SHOW GRANTS FOR dba@'192.0.2.1'"; done
}

# add_option_lines HOST: those that the last command has printed for its server.
add_option_lines() {
  sed -n "/^Add to the option file of $1:/,/^\$/s/^  //p" "$work/output" | grep . >>"$(disk_of "$1")$OPTION_FILE" ||
    fail "no option lines for $1 in: $(<"$work/output")"
}

protect_cluster() {
  local host site='s/orc1,orc2,orc3/db1,db2,db3/; s/--alias shop/& --login-file dba.cnf/'
  # The page shows the plan for servers that need no restart.
  on db1 "$(block how-to/protect.md '1. Read the plan' 1 sh | sed "$site")" >"$work/output" </dev/null
  for host in "${NODES[@]}"; do add_option_lines "$host"; done
  for host in db2 db3; do on $host 'systemctl restart mariadb'; done
  follow db1 group.md 'Set up' 1 "$site"
  ! grep 'option file of db[23]' "$work/output" || fail 'setup asks again for the lines that the replicas have started with'
  cp "$work/output" "$work/setup_output"
  for host in db2 db3; do copy db1 $host $host; done
  for host in "${NODES[@]}"; do follow "$host" group.md 'Set up' 2 "1i cd $host"; done
  copy db1 app client.env ca.pem
  for host in db1 app; do on $host 'ln -s client.env .environment'; done
}

# configure_nodes JSON: adds the keys of this object to each node's configuration.
configure_nodes() {
  local host file
  for host in "${NODES[@]}"; do
    file=$(disk_of "$host")/etc/orchestrator.conf.json
    jq --argjson added "$1" '. + $added' "$file" >"$work/configuration"
    cat "$work/configuration" >"$file"
  done
  client reload >/dev/null
}

route_clients() {
  example route.md HAProxy text >"$(disk_of app)/etc/haproxy/haproxy.cfg"
  on app 'systemctl restart haproxy'
  configure_nodes "$(example route.md HAProxy json | sed 's/ 192.0.2.6:9999//')"
  await client kv-status
}

# printed_commands HEADING: those that the last command has printed below the line that begins with it.
printed_commands() {
  awk -v heading="$1" '!/^  / { selected = index($0, heading) == 1; next } selected' "$work/output" | grep . ||
    fail "no commands for \"$1\" in: $(<"$work/output")"
}

# prepare_copies HOST…: runs the commands that the last command has printed, for these database hosts and all nodes.
prepare_copies() {
  local host on_nodes on_hosts
  on_nodes=$(printed_commands 'On each node')
  on_hosts=$(printed_commands 'On each database host')
  for host in "${NODES[@]}"; do on "$host" "$on_nodes" </dev/null; done >"$work/nodes.pub"
  for host; do
    cp "$work/nodes.pub" "$(disk_of db1)/usr/bin/orchestrator-rebuild-mariadb" "$(disk_of "$host")/root"
    on "$host" "$on_hosts" >/dev/null </dev/null
  done
}

can_copy() { [[ $(on "$1" 'orchestrator doctor' </dev/null) == *'this node could copy the master'* ]]; }

# with_drain HOST COMMAND…: runs the command while the server is drained.
with_drain() {
  follow app routine.md 'Restart or patch a server' 1 "s/db3/$1/"
  "${@:2}"
  follow app routine.md 'Restart or patch a server' 2 "s/db3/$1/"
}

# The first attempt only prints the option lines for a stock server, and the second one the commands for SSH.
add_db4() {
  local login='s/--apply/& --login-file dba.cnf/' command
  command=$(block how-to/rebuild.md 'Add a replica' 1 sh | sed "$login")
  sql db4 "$administrator"
  ! on db1 "$command" >"$work/output" 2>&1 </dev/null || fail 'add-replica has accepted a server without a binary log'
  add_option_lines db4
  on db4 'systemctl restart mariadb'
  ! on db1 "$command" >"$work/output" 2>&1 </dev/null || fail 'add-replica has accepted a host without SSH access'
  prepare_copies db4
  follow db1 rebuild.md 'Add a replica' 1 "$login; s/db1:/$(master):/g"
}

# The steps of "Protect your own cluster" in the README.
follow_readme() {
  install_packages
  create_administrator
  protect_cluster
  await can_fail_over
  with_drain db1 on db1 'systemctl restart mariadb'
  route_clients
}

# What setup has printed about SSH.
follow_setup_for_copies() {
  local node
  cp "$work/setup_output" "$work/output"
  prepare_copies "${NODES[@]}"
  for node in "${NODES[@]}"; do await can_copy "$node"; done
}
