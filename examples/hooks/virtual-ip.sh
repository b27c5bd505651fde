#!/bin/bash
# For PublishMasterProcesses: moves an IPv4 address to the master of one cluster.
#
#   virtual-ip.sh ALIAS ADDRESS/PREFIX DEVICE HOST...
#
# List every server's host once, by name or address. They share one network segment, and have ip, arping (iputils) and
# flock. VIP_REMOTE HOST COMMAND must run COMMAND as root there, and exit with 255 if it cannot reach the host; the
# default is ssh. The address cannot be taken from a host that is unreachable: it is removed within seconds after the
# host returns, and until then clients on that side may still reach the old master.
set -uo pipefail

(($# >= 4)) || { echo "usage: virtual-ip.sh ALIAS ADDRESS/PREFIX DEVICE HOST..." >&2 && exit 2; }
[[ $ORC_CLUSTER_ALIAS == "$1" ]] || exit 0
address=$2 device=$3
read -ra remote <<<"${VIP_REMOTE:-ssh -o BatchMode=yes -o ConnectTimeout=2 -o ServerAliveInterval=1 -l root}"

# Runs on a server's host: apply add|del ADDRESS/PREFIX DEVICE EPOCH
apply() {
  local file=${VIP_STATE:-/run}/orchestrator-vip-${2%/*} latest
  exec 9>>"$file" && flock 9 || return
  latest=$(<"$file")
  ((${latest:-0} <= $4)) || { echo "the host has seen epoch $latest, which is later than $4" >&2 && return 1; }
  echo "$4" >"$file"
  if [[ $1 == add ]]; then
    ip address replace "$2" dev "$3" && arping -q -U -c 1 -I "$3" "${2%/*}" 9>&-
  elif ! ip link show dev "$3" >/dev/null; then
    return 3
  elif [[ -n $(ip -o address show dev "$3" to "${2%/*}") ]]; then
    ip address del "$2" dev "$3"
  fi
}

# on HOST add|del
on() {
  printf '%s\napply %q %q %q %q\n' "$(declare -f apply)" "$2" "$address" "$device" "$ORC_EPOCH" | "${remote[@]}" "$1" bash
}

# ssh also exits with 255 if a living host refuses the login; that becomes 254.
remove_from() {
  local said status
  said=$(on "$1" del 2>&1)
  status=$?
  [[ -z $said ]] || echo "$1: $said" >&2
  [[ $status != 255 || ! $said =~ (refused|denied|verification|authentication|closed\ by|reset\ by) ]] || return 254
  return "$status"
}

# find_master HOST...: prints the host that has the master's name, or else the master's address.
find_master() {
  local host
  for host; do
    [[ $host != "$ORC_MASTER_HOST" ]] || { echo "$host" && return; }
  done
  for host; do
    [[ $'\n'$(getent ahosts "$host") != *$'\n'"${ORC_MASTER_IPV4:-} "* ]] || { echo "$host" && return; }
  done
  return 1
}

# Nothing is removed unless the master is found, because it may be listed under a name that only ssh knows.
master=$(find_master "${@:4}") ||
  { echo "the master's host $ORC_MASTER_HOST is not listed; add it to the arguments of virtual-ip.sh" >&2 && exit 1; }
declare -A removals
refused='' lacking=''
for host in "${@:4}"; do
  [[ $host != "$master" ]] || continue
  remove_from "$host" &
  removals[$host]=$!
done
for host in "${!removals[@]}"; do
  wait "${removals[$host]}"
  case $? in
    0) ;;
    3) lacking+=" $host" ;;
    254) refused+=" $host" ;;
    255) echo "$host is unreachable, and may still have $address" >&2 && echo 'repeat-after: 5' ;;
    *) echo "cannot remove $address from $host" >&2 && exit 1 ;;
  esac
done
on "$master" add || { echo "cannot add or announce $address on $master" >&2 && exit 1; }
[[ -z $refused ]] || { echo "cannot log in to$refused, which may still have $address" >&2 && exit 1; }
[[ -z $lacking ]] || { echo "there is no device $device on$lacking, so $address could not move there" >&2 && exit 1; }
