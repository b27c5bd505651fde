#!/usr/bin/env bash
# The service manager of a host: systemctl start|stop|restart|is-active NAME, or systemctl kill NAME SIGNAL.
# /etc/services.d/NAME sets `port`, and defines the function `serve`, which executes the program.
set -euo pipefail
verb=$1 port=''
[[ $2 != --quiet ]] || shift
name=$2
# shellcheck source=/dev/null
source "/etc/services.d/$name"
pid_file=/run/$name.supervisor

is_active() { [[ -s $pid_file ]] && kill -0 -- "-$(<"$pid_file")" 2>/dev/null; }

start() {
  if ! is_active; then
    setsid "$0" supervise "$name" >>"/var/log/$name.log" 2>&1 </dev/null &
    echo $! >"$pid_file"
  fi
  until [[ -z $port || -n $(ss -Htln "sport = :$port") ]]; do
    sleep 0.2
    is_active || { echo "$name has not started:" && tail -n 15 "/var/log/$name.log" && exit 1; } >&2
  done
}

stop() {
  is_active || return 0
  local supervisor
  supervisor=$(<"$pid_file")
  pkill -TERM --parent "$supervisor" || true
  while kill -0 "$supervisor" 2>/dev/null && ((SECONDS < 90)); do sleep 0.1; done
  send KILL
}

# send SIGNAL
send() {
  is_active || return 0
  kill "-$1" -- "-$(<"$pid_file")" || true
  while [[ $1 == KILL ]] && is_active; do sleep 0.02; done
}

case $verb in
  start) start ;;
  stop) stop ;;
  restart) stop && start ;;
  is-active) is_active ;;
  kill) send "$3" ;;
  # MySQL asks for a restart with the exit status 16 ("RESTART Statement" in its manual).
  supervise) until (serve) || (($? != 16)); do :; done ;;
  *) echo "systemctl does not know $verb" >&2 && exit 2 ;;
esac
