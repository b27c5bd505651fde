#!/bin/bash
# For PublishMasterProcesses: points a server of HAProxy 2.6 or later at the master of one cluster. Needs socat.
#
#   haproxy.sh ALIAS BACKEND/SERVER SOCKET...
#
# Each SOCKET is a `stats socket` of level admin: a path, or HOST:PORT. Declare the server as
#   server master 0.0.0.0:3306 disabled
# so that a proxy that has restarted sends no client to an old master. It is set again within seconds.
set -uo pipefail

(($# >= 3)) || { echo "usage: haproxy.sh ALIAS BACKEND/SERVER SOCKET..." >&2 && exit 2; }
[[ $ORC_CLUSTER_ALIAS == "$1" ]] || exit 0
server=$2
variable=proc.epoch_${server//[^A-Za-z0-9]/_}
address=${ORC_MASTER_IPV4:-$ORC_MASTER_IPV6}
[[ $address =~ ^[0-9A-Fa-f.:]+$ ]] || { echo "$ORC_MASTER_HOST has no address" >&2 && exit 1; }

# ask SOCKET COMMAND
ask() {
  local target=TCP:$1,connect-timeout=2
  [[ $1 != /* ]] || target=UNIX-CONNECT:$1
  printf '%s\n' "$2" | socat -t 2 -T 2 - "$target"
}

# The answer to "set server" differs between versions. Columns: "show servers state" in HAProxy's management guide.
is_set() {
  [[ $(ask "$1" "show servers state ${server%/*}" | awk -v name="${server#*/}" '$4 == name { print $5, $19 }') == \
    "$address $ORC_MASTER_PORT" ]]
}

update() {
  local answer
  answer=$(ask "$1" "get var $variable") || return
  if [[ $answer =~ value=\<([0-9]+)\> ]] && ((BASH_REMATCH[1] > ORC_EPOCH)); then
    echo "$1 has epoch ${BASH_REMATCH[1]}, which is later than $ORC_EPOCH; if no other orchestrator sets it, reload the proxy" >&2
    return 1
  fi
  answer=$(ask "$1" "experimental-mode on; set var $variable int($ORC_EPOCH)") || return
  [[ -z $answer ]] || { echo "$1: $answer" >&2 && return 1; }
  answer=$(ask "$1" "set server $server addr $address port $ORC_MASTER_PORT") || return
  case $answer in
    *"changed from"*) answer=$(ask "$1" "shutdown sessions server $server; enable server $server") ;;
    *) if is_set "$1"; then answer=$(ask "$1" "enable server $server"); else answer="not updated: $answer"; fi ;;
  esac || return
  [[ -z $answer ]] || { echo "$1: $answer" >&2 && return 1; }
}

# A proxy that does not answer must not delay the others.
jobs=()
for socket in "${@:3}"; do
  update "$socket" &
  jobs+=($!)
done
status=0
for job in "${jobs[@]}"; do wait "$job" || status=1; done
echo 'repeat-after: 2' # a reload forgets the address
exit "$status"
