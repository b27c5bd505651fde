#!/usr/bin/env bash
# The first process of a host: boot.sh NAME DIRECTORY SHARED…
# The host has a private copy of the machine's files. It shares the SHARED folders, and logs to DIRECTORY/log.
set -euo pipefail
name=$1 directory=$2
root=$directory/layers/root

hostname "$name"
mkdir -p "$directory"/{layers,log}
mount -t tmpfs none "$directory/layers"
mkdir "$directory"/layers/{changes,work,root}
mount -t overlay -o "lowerdir=/,upperdir=$directory/layers/changes,workdir=$directory/layers/work" none "$root"
mount -t proc none "$root/proc"
mount -t tmpfs -o mode=755 none "$root/run"
mount --rbind /dev "$root/dev"
mount --bind "$directory/log" "$root/var/log"
for shared in "${@:3}"; do
  mkdir -p "$root$shared"
  # The services do not run as root, and the folder may be in root's home.
  parent=${shared%/*}
  while [[ -n $parent ]]; do
    chmod o+x "$root$parent"
    parent=${parent%/*}
  done
  mount --bind -o ro "$shared" "$root$shared"
done
install -m 0755 "$(dirname "$0")/systemctl.sh" "$root/usr/local/bin/systemctl"
mkdir -p "$root"/{etc/services.d,home/dba}
cd "$root"
pivot_root . mnt
umount --lazy /mnt
touch "/run/$name.booted"

# Orphans become children of this process, which must reap them.
while true; do
  sleep infinity &
  wait
done
