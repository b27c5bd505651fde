#!/bin/sh
# Runs `orchestrator check-start` under the conditions of orchestrator.service: its user, its environment files and its
# read-only directories. For root. Exit status 1 if the service could not start.
set -eu

# Where mount namespaces are forbidden, systemd cannot protect the directories either.
if [ "${1:-}" != --in-namespace ] && unshare --mount true 2>/dev/null; then
  exec unshare --mount "$0" --in-namespace
fi

# The values of a setting in the administrator's drop-in files, one a line.
overridden() {
  cat /etc/systemd/system/orchestrator.service.d/*.conf 2>/dev/null | sed -n "s/^[[:space:]]*$1=//p"
}

# ProtectSystem=full and ProtectHome=read-only, with the exceptions of ReadWritePaths=; see systemd.exec(5).
protect_directories() {
  for path in $(overridden ReadWritePaths); do
    path=${path#-}
    if [ -e "$path" ]; then mount --rbind "$path" "$path"; fi
  done
  for path in /usr /boot /etc /home /root; do
    if [ -d "$path" ]; then mount --rbind "$path" "$path" && mount -o remount,bind,ro "$path"; fi
  done
}

# NAME=VALUE lines. They are not sourced: systemd expands nothing in them, and a password may contain anything.
read_environment() {
  [ -r "$1" ] || return 0
  while IFS= read -r line || [ -n "$line" ]; do
    name=${line%%=*} value=${line#*=}
    case $name in "$line" | '' | [0-9]* | *[!A-Za-z0-9_]*) continue ;; esac
    case $value in \"*\" | \'*\') value=${value#?} value=${value%?} ;; esac
    export "$name=$value"
  done <"$1"
}

if [ "${1:-}" = --in-namespace ]; then protect_directories; fi
setpriv=$(command -v setpriv)
for environment_file in /etc/sysconfig/orchestrator /etc/default/orchestrator $(overridden EnvironmentFile); do
  read_environment "${environment_file#-}"
done
cd /var/lib/orchestrator
exec "$setpriv" --reuid=orchestrator --regid=orchestrator --init-groups \
  /usr/bin/orchestrator -config /etc/orchestrator.conf.json check-start
