#!/bin/bash
# Replaces the data of a MariaDB server with a copy from mariadb-backup, for orchestrator's rebuild command.
#
#   "RebuildCheckProcesses": ["orchestrator-rebuild-mariadb check"],
#   "RebuildProcesses": ["orchestrator-rebuild-mariadb copy"]
#
# The copy streams through orchestrator's host, and is prepared beside the old data. Only then is the server stopped.
#
# Each database host needs mariadb-backup, this file in /usr/local/sbin, an account that orchestrator's user can enter
# with an SSH key and a known host key, and this line in /etc/sudoers.d/orchestrator:
#   orchestrator ALL=(root) NOPASSWD: /usr/local/sbin/orchestrator-rebuild-mariadb host *
# On a host that also runs a node, that user is the service's, which cannot log in. Then use another account on all
# hosts, with REBUILD_SSH='ssh -l ACCOUNT'.
# root must be able to run mariadb there without typing a password, as on Debian. `orchestrator setup --apply` prints
# the commands for all this, and `orchestrator doctor` tests it on a node.
#
# Settings on orchestrator's host, from the environment or /etc/default/orchestrator-rebuild:
#   REBUILD_SSH      default: ssh
#   REBUILD_REMOTE   default: sudo -n /usr/local/sbin/orchestrator-rebuild-mariadb
# Settings on a database host, from that file, where $port is the port of the server:
#   REBUILD_STOP     default: systemctl stop mariadb
#   REBUILD_START    default: systemctl start mariadb
#   REBUILD_OPTIONS  the first options of mariadb and mariadb-backup, such as --defaults-file=FILE
#   REBUILD_STALL_SECONDS  for which the stream may stand still before the copy is given up; default: 30
set -euo pipefail
umask 077

role=${1:-} step=${2:-} port=${3:-0} argument=${4:-0}
readonly outside='leads out of the data directory, which this script does not support'
readonly unchanged=75 # the exit status of a step that has failed, and has left the old data

fail() {
  echo "$1" >&2
  exit "${2:-1}"
}

# sudo passes any arguments.
[[ $port =~ ^[0-9]+$ && $argument =~ ^[0-9,-]+$ ]] || fail "bad arguments; see --help"
# shellcheck source=/dev/null
[[ ! -r /etc/default/orchestrator-rebuild ]] || . /etc/default/orchestrator-rebuild
read -ra options <<<"${REBUILD_OPTIONS:-}"

# ---- On a database host ----------------------------------------------------------------------------------------------

sql() {
  mariadb "${options[@]}" --batch --raw --skip-column-names --execute "$1" </dev/null 9>&-
}

find_server() {
  local program found
  for program in mariadb mariadb-backup mbstream flock; do
    command -v $program >/dev/null || fail "$program is not installed"
  done
  found=$(sql 'SELECT @@port')
  [[ $found == "$port" ]] || fail "mariadb reaches the server on port $found, not $port; set REBUILD_OPTIONS"
  data=$(realpath "$(sql 'SELECT @@datadir')")
  work=$data/.rebuild
  [[ -d $data/mysql ]] || fail "$data is not a data directory"
  ulimit -n hard # mariadb-backup keeps every table file open
}

# In KiB, without binary and relay logs.
host_size() {
  { du -sk --exclude='*.[0-9][0-9][0-9][0-9][0-9][0-9]' --exclude=.rebuild "$data" 2>/dev/null || true; } | cut -f1
}

host_series() {
  sql "SELECT SUBSTRING_INDEX(@@version, '.', 2)"
}

host_history() {
  sql 'SELECT @@gtid_binlog_state'
}

# The copy starts with the option files of its new host, and is prepared with the key file that the donor names.
host_settings() {
  sql "SELECT 'setting', CONCAT(LOWER(VARIABLE_NAME), '=', VARIABLE_VALUE) FROM information_schema.GLOBAL_VARIABLES
    WHERE VARIABLE_NAME IN ('innodb_page_size', 'innodb_data_file_path', 'aria_block_size', 'lower_case_table_names',
      'file_key_management_filename');
    SELECT 'setting', CONCAT('plugin ', PLUGIN_NAME) FROM information_schema.PLUGINS
    WHERE PLUGIN_TYPE = 'ENCRYPTION' AND PLUGIN_STATUS = 'ACTIVE'"
}

# Why this server cannot be a donor. mariadb-backup copies the files of the first seven engines (datafile_copy_backup in
# its source, and "Mariabackup Overview"); the others keep no rows here through a restart.
host_obstacles() {
  local files
  sql "SELECT 'obstacle', CONCAT('mariadb-backup leaves out the rows of ', TABLE_SCHEMA, '.', TABLE_NAME, ' (', ENGINE,
      '); convert that table to InnoDB') FROM information_schema.TABLES
    WHERE TABLE_SCHEMA NOT IN ('information_schema', 'performance_schema') AND ENGINE NOT IN ('InnoDB', 'Aria', 'MyISAM',
      'MRG_MyISAM', 'CSV', 'ARCHIVE', 'ROCKSDB', 'BLACKHOLE', 'FEDERATED', 'SPIDER', 'S3', 'SPHINX', 'OQGRAPH',
      'MEMORY') LIMIT 1"
  find -L "$data" -maxdepth 2 -name '*.isl' -printf "obstacle %P on the donor $outside\n" -quit 2>/dev/null || true
  files=$({ find -L "$data" -maxdepth 2 -name '*.ibd' 2>/dev/null || true; } | wc -l)
  ((files + 50 < $(ulimit -n))) ||
    echo "obstacle mariadb-backup must open $files files on the donor; raise the hard limit of $(ulimit -n) for root"
}

check_backup_program() {
  local series
  series=$(host_series)
  [[ $(mariadb-backup --no-defaults --version 2>&1) == *" $series."* ]] ||
    fail "mariadb-backup is not of the series $series, like the server"
}

# A copy would bring such tables into the data directory, beside their old files.
check_links() {
  local link
  link=$(find "$data" -maxdepth 2 ! -path "$work/*" \( -name '*.isl' -o -type l -name '*.M[AY][DI]' \
    -o -type l -exec test -e '{}/db.opt' \; \) -print -quit)
  [[ -z $link ]] || fail "$link $outside"
}

# The argument is the size of the copy.
host_check() {
  local variable path free needed=$((10#$argument * 11 / 10))
  for variable in innodb_data_home_dir innodb_log_group_home_dir innodb_undo_directory aria_log_dir_path; do
    path=$(sql "SELECT IFNULL(VARIABLE_VALUE, '') FROM information_schema.GLOBAL_VARIABLES WHERE VARIABLE_NAME = '$variable'")
    [[ $(cd "$data" && realpath "${path:-.}") == "$data" ]] ||
      fail "$variable is not the data directory, which this script does not support"
  done
  check_links
  [[ -n ${REBUILD_STOP:-} ]] || systemctl is-active --quiet mariadb ||
    fail "systemd does not run the service mariadb; set REBUILD_STOP and REBUILD_START"
  free=$(df -k --output=avail "$data" | tail -n 1)
  ((free >= needed)) || fail "$data has $((free / 1024)) MiB free, and the copy needs $((needed / 1024)) MiB"
}

# relay [KIB]: copies its input, and fails if that stands still, as when a host is frozen or cut off. With a total it
# shows the progress. The first byte may take longer, since mariadb-backup opens all tables before it.
relay() {
  local sent before=0 moved_at=$SECONDS shown_at=$SECONDS limit=${REBUILD_STALL_SECONDS:-30}
  dd bs=1M status=none <&0 &
  while sent=$(awk '$1 == "wchar:" { print $2 }' "/proc/$!/io" 2>/dev/null); do
    ((sent == before)) || before=$sent moved_at=$SECONDS
    if ((SECONDS - moved_at > (sent > 0 ? limit : 4 * limit))); then
      kill $!
      fail "the stream has stood still for more than $limit s"
    fi
    if (($# > 0 && SECONDS - shown_at >= 2)); then
      echo "copied $((sent >> 20)) of about $(($1 >> 10)) MiB" >&2
      shown_at=$SECONDS
    fi
    sleep 0.2
  done
  wait $! || fail "the other end of the stream has gone"
}

# mariadb-backup blocks commits near its end, so it must not outlive the stream.
host_send() {
  local total backup user
  user=$(sql 'SELECT USER()')
  user=${user%@*}
  total=$(host_size)
  scratch=$(mktemp -d)
  mkfifo "$scratch/stream"
  trap 'exec 2>/dev/null; jobs -pr | xargs -r kill -KILL; rm -rf "$scratch"' EXIT
  # Unlike the client, version 10.5 has no default user, and 11.4 and later demand TLS even of this host's own server.
  mariadb-backup "${options[@]}" "--user=$user" --loose-skip-ssl-verify-server-cert --backup --stream=xbstream \
    "--target-dir=$scratch" >"$scratch/stream" 2>"$scratch/log" &
  backup=$!
  relay "$total" <"$scratch/stream"
  wait "$backup" || fail "mariadb-backup has failed: $(tail -n 3 "$scratch/log")"
}

# The command of a former leader may arrive late, when the server is back in service.
check_isolated() {
  [[ $(sql 'SELECT @@read_only') =~ ^(1|ON|NO_LOCK.*)$ && -z $(sql 'SHOW ALL SLAVES STATUS') ]] ||
    fail "the server is writable or has a source; its data is left as it is"
}

# The last transaction of each earlier master, then the position. Without the former, their own transactions would
# count as errant once this server is the master.
history_at() {
  tr , '\n' <<<"$1,$argument" | awk -F- -v own="$(tr , '\n' <<<"$1" | wc -l)" '
    NR <= own { writer[$1] = $2; last[$1] = $3; next }
    NF == 3 && $2 != writer[$1] && $3 < last[$1] { printf "%s,", $0 }'
  echo "$1"
}

# The directory mysql goes first and comes last, so that the server does not start with a mixture.
swap_data() {
  mkdir "$work/old"
  mv "$data/mysql" "$work/old/"
  find "$data" -mindepth 1 -maxdepth 1 \( -type d -o -name 'ib*' -o -name 'undo*' -o -name 'aria_log*' -o -name 'ddl_recovery*' \) \
    ! -name '.*' ! -name lost+found ! -name '*.index' ! -name '*.[0-9][0-9][0-9][0-9][0-9][0-9]' -print0 |
    while IFS= read -rd '' entry; do
      # A directory without tables may hold logs, keys or certificates.
      if [[ ! -d $entry || -e $work/new/${entry##*/} || -n $(find "$entry" -name db.opt -o -name '*.frm') ]]; then
        mv "$entry" "$work/old/"
      fi
    done
  find "$work/new" -mindepth 1 -maxdepth 1 -printf '%f\0' >"$work/entries"
  find "$work/new" -mindepth 1 -maxdepth 1 ! -name mysql -exec mv -t "$data" {} +
  sync -f "$data"
  mv "$work/new/mysql" "$data/"
  sync -f "$data"
}

start_server() {
  local deadline=$((SECONDS + 300))
  eval "${REBUILD_START:-systemctl start mariadb}" </dev/null 9>&-
  until sql 'SET GLOBAL read_only = ON' 2>/dev/null; do
    ((SECONDS < deadline)) || fail "the server does not answer after its start; see its error log"
    sleep 0.2
  done
}

# The server logs a statement when it first opens such a table (MariaDB Knowledge Base, "MEMORY Storage Engine").
empty_memory_tables() {
  sql "SELECT SUM(TABLE_ROWS) FROM information_schema.TABLES WHERE ENGINE = 'MEMORY'" >/dev/null
}

has_only_emptied_tables() {
  sql "SHOW BINLOG EVENTS IN '$(sql 'SHOW MASTER STATUS' | cut -f1)' LIMIT 10000" | awk -F '\t' '
    $3 == "Query" && $6 ~ /` \/\* generated by server[^*]*memory table[^*]*\*\/$/ { emptied = 1; next }
    $3 !~ /^(Format_desc|Start_encryption|Gtid_list|Binlog_checkpoint|Gtid)$/ { other = 1 }
    END { exit other || !emptied || NR == 10000 }'
}

# Reverses swap_data, however far it has come. The server holds its InnoDB files open for as long as it runs.
restore_old_data() {
  local entry
  echo "putting back the old data from $work/old" >&2 || true
  (eval "${REBUILD_STOP:-systemctl stop mariadb}") </dev/null 9>&- || true
  [[ -z $(find /proc/[0-9]*/fd -lname "$data/ib*" -print -quit 2>/dev/null) ]] || fail "the server still runs"
  if [[ -e $work/entries ]]; then
    while IFS= read -rd '' entry; do
      [[ -e $work/new/$entry || ! -e $data/$entry ]] || mv "$data/$entry" "$work/new/"
    done < <(printf 'mysql\0' && cat "$work/entries")
  fi
  # The copy's server may have created logs, which do not fit the old data.
  [[ ! -e $work/entries ]] || rm -f "$data"/aria_log* "$data"/ib_logfile*
  find "$work/old" -mindepth 1 -maxdepth 1 ! -name mysql -exec mv -t "$data" {} +
  sync -f "$data"
  [[ ! -e $work/old/mysql ]] || mv "$work/old/mysql" "$data/"
  sync -f "$data"
  rm -rf "$work"
  start_server
  fail "the copy could not be put in place; the server runs with its old data" $unchanged
}

# The donor's events would write as soon as the copy starts. If this fails, host_receive notices such a write.
disable_events() {
  "${as_owner[@]}" env "PATH=$PATH:/usr/sbin:/usr/libexec" mariadbd --no-defaults --bootstrap "--datadir=$work/new" \
    "--user=$(stat -c %U "$data/mysql")" "--tmpdir=$work" --skip-innodb --default-storage-engine=Aria >/dev/null 2>&1 \
    <<<"UPDATE mysql.event SET status = 'SLAVESIDE_DISABLED', modified = modified, created = created WHERE status = 'ENABLED';" ||
    echo "the events of the copy cannot be disabled before its start"
}

# backup-my.cnf has the page size and the encryption settings.
prepare_copy() {
  local output
  output=$(find "$work/new" -name '*.isl' -printf %P -quit)
  [[ -z $output ]] || fail "$output on the donor $outside"
  output=$(cd / && "${as_owner[@]}" mariadb-backup "--defaults-file=$work/new/backup-my.cnf" --prepare \
    "--target-dir=$work/new" 2>&1) || fail "the copy cannot be prepared: $(tail -n 3 <<<"$output")"
  (cd / && disable_events)
  rm -rf "$work/new/lost+found"
  find "$work/new" -mindepth 1 -maxdepth 1 \( -empty -type d -o -type f \( -name 'xtrabackup_*' -o -name 'mariadb_backup_*' \
    -o -name backup-my.cnf -o -name '*.index' -o -name '*.[0-9][0-9][0-9][0-9][0-9][0-9]' \) \) -delete
}

# Reads the stream; the argument is the donor's history. The files are unpacked with the rights of the server.
host_receive() {
  local position before
  local -a as_owner=(setpriv "--reuid=$(stat -c %u "$data/mysql")" "--regid=$(stat -c %g "$data/mysql")" --clear-groups)
  exec 9<"$data"
  flock -w 60 9 || fail "another copy is running"
  check_isolated
  before=$(host_history)
  rm -rf "$work"
  trap 'rm -rf "$work"; exit $unchanged' EXIT
  "${as_owner[@]}" mkdir -p "$work/new"
  relay | "${as_owner[@]}" mbstream -x -C "$work/new"
  # This file is the last of the stream.
  [[ -s $work/new/xtrabackup_info || -s $work/new/mariadb_backup_info ]] || fail "the copy is incomplete"
  echo "preparing the copy"
  position=$(cat "$work"/new/*_binlog_info | cut -f3)
  [[ $position =~ ^[0-9,-]+$ ]] || fail "the copy has no GTID position"
  prepare_copy
  echo "restarting the server with the copy"
  check_isolated
  [[ $(host_history) == "$before" ]] || fail "the server has taken writes during the copy; its data is left as it is"

  trap '' HUP PIPE # from here on it ends its work, even if the connection is lost
  eval "${REBUILD_STOP:-systemctl stop mariadb}" </dev/null 9>&-
  ! sql 'DO 0' 2>/dev/null || fail "the server still runs; check REBUILD_STOP"
  trap restore_old_data EXIT
  swap_data
  start_server
  empty_memory_tables
  [[ $(host_history) == "$before" ]] || has_only_emptied_tables || fail "the copy has taken writes since its start"
  trap 'echo "the old data is in $work/old" >&2' EXIT # its binary logs are about to go
  sql "RESET MASTER; SET GLOBAL gtid_binlog_state = '$(history_at "$position")'; SET GLOBAL gtid_slave_pos = '$position'"
  trap 'rm -rf "$work"' EXIT
}

# ---- On orchestrator's host ------------------------------------------------------------------------------------------

# remote HOST PORT STEP [ARGUMENT]
remote() {
  local -a ssh
  read -ra ssh <<<"${REBUILD_SSH:-ssh}"
  [[ $2${4:-} =~ ^[0-9,-]+$ ]] || fail "unexpected answer from the donor: ${4:-}"
  "${ssh[@]}" -o BatchMode=yes -o ConnectTimeout=10 -o ServerAliveInterval=10 -- "$1" \
    "${REBUILD_REMOTE:-sudo -n /usr/local/sbin/orchestrator-rebuild-mariadb} host $3 $2 ${4:-}" ||
    fail "step '$3' has failed on $1; see orchestrator-rebuild-mariadb --help" $?
}

on_donor() {
  remote "${ORC_SUCCESSOR_HOST:?is set by orchestrator}" "$ORC_SUCCESSOR_PORT" "$@" </dev/null
}

on_server() {
  remote "${ORC_FAILED_HOST:?is set by orchestrator}" "$ORC_FAILED_PORT" "$@"
}

# compare_hosts DONOR SERVER: their descriptions. That of an earlier release has only the first line.
compare_hosts() {
  local kind text
  while read -r kind text; do
    [[ $kind != obstacle ]] || fail "$text"
    [[ $kind != setting || $2 != *setting* ]] || grep -qxF "setting"$'\t'"$text" <<<"$2" ||
      fail "the server needs $text, as on the donor"
  done <<<"$1"
}

# orchestrator reconnects the replica if this is the last line.
fail_unchanged() {
  fail "the old data is unchanged"
}

case "$role $step" in
  "check ")
    facts=$(on_donor describe)
    read -r series size _ <<<"$facts"
    own=$(on_server check "$size" </dev/null)
    [[ $own == "$series" ]] || fail "the donor is MariaDB $series and the server $own; a physical copy needs the same series"
    own=$(on_server describe </dev/null)
    compare_hosts "$facts" "$own"
    ;;
  "copy ")
    facts=$(on_donor describe) || fail_unchanged
    read -r _ size history <<<"$facts"
    on_donor send | on_server receive "$history" || {
      ((PIPESTATUS[1] != unchanged)) || fail_unchanged
      exit 1
    }
    ;;
  "host describe")
    find_server
    check_backup_program
    echo "$(host_series) $(host_size) $(host_history)"
    host_settings
    host_obstacles
    ;;
  "host check")
    find_server
    host_check
    host_series
    ;;
  "host send" | "host receive")
    find_server
    "host_$step"
    ;;
  *)
    sed -n '2,/^set /s/^# \?//p' "$0"
    [[ $role == --help || $role == -h ]]
    ;;
esac
