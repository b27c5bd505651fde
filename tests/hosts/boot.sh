#!/usr/bin/env bash
# The first process of a host: mounts its file systems, and starts systemd.
#   boot.sh HOST ROOT_DIRECTORY
set -euo pipefail
hostname "$1"
cd "$2"

# The kernel's settings belong to this machine.
mount -t proc proc proc
for file in proc/sys proc/sysrq-trigger; do
  [[ ! -e $file ]] || mount --bind -o ro $file $file
done
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs run

mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/{null,zero,full,random,urandom,tty} dev
mkdir dev/pts dev/shm
mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts dev/pts
ln -s pts/ptmx dev/ptmx

pivot_root . mnt
umount --lazy /mnt
mount --make-rshared /
exec setpriv --bounding-set -sys_module,-sys_time,-sys_rawio,-syslog env -i container=other /sbin/init
