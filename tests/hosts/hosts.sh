# shellcheck shell=bash
# Boots and stops hosts. Each has an overlay of the image as its disk, and its own processes, cgroup and network.
# shellcheck disable=SC2154 # source_dir, work, image and cgroup, of run.sh

# The last byte of each address. The manual's HAProxy example has 192.0.2.5.
declare -A NUMBER_OF=([db1]=1 [db2]=2 [db3]=3 [db4]=4 [app]=5)

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

# await COMMAND…: repeats the command until it succeeds. After a timeout, it shows the last output.
await() {
  local end=$((SECONDS + 120)) output
  until output=$("$@" 2>&1); do
    ((SECONDS < end)) || fail "timed out: $*"$'\n'"$output"
    sleep 0.3
  done
}

init_of() { pgrep --parent "$(<"$work/$1/process")"; }

is_off() { ! kill -0 "$(<"$work/$1/process")" 2>/dev/null; }

# on HOST COMMANDS: runs shell commands as root, in root's home directory, with the variables of ~/.environment.
on() {
  # shellcheck disable=SC2016 # the host's shell expands it
  nsenter --target "$(init_of "$1")" --all env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin LANG=C.UTF-8 \
    bash -ec 'export HOME=~; cd; [[ ! -e .environment ]] || . .environment; eval "$0"' "$2"
}

# disk_of HOST: its root directory.
disk_of() { echo "$work/$1/root"; }

create_network() {
  mount -t tmpfs tmpfs /run # for ip netns
  ip link add lan up type bridge
}

# create_host HOST SERVICE: with this service enabled.
create_host() {
  local host=$1 disk other
  disk=$(disk_of "$host")
  mkdir -p "$work/$host"/{upper,work,root}
  mount -t overlay overlay -o "lowerdir=$image,upperdir=$work/$host/upper,workdir=$work/$host/work" "$disk"
  tr -d - </proc/sys/kernel/random/uuid >"$disk/etc/machine-id"
  echo "$host" >"$disk/etc/hostname"
  # Debian's installer writes the second line.
  printf '%s\n' '127.0.0.1 localhost' "127.0.1.1 $host" >"$disk/etc/hosts"
  for other in "${!NUMBER_OF[@]}"; do
    [[ $other == "$host" ]] || echo "192.0.2.${NUMBER_OF[$other]} $other" >>"$disk/etc/hosts"
  done
  chroot "$disk" systemctl --quiet enable "$2"
}

power_on() {
  local host=$1 number=${NUMBER_OF[$1]}
  ip netns add "$host"
  ip link add "to-$host" master lan up type veth peer name eth0 address "02:00:00:00:00:0$number" netns "$host"
  ip -netns "$host" link set eth0 up
  ip -netns "$host" address add "192.0.2.$number/24" dev eth0
  mkdir "$cgroup/$host"
  (
    echo $BASHPID >"$cgroup/$host/cgroup.procs"
    exec nsenter --net="/run/netns/$host" unshare --mount --uts --ipc --cgroup --pid --fork \
      "$source_dir/tests/hosts/boot.sh" "$host" "$(disk_of "$host")"
  ) </dev/null >>"$work/$host/console" 2>&1 &
  echo $! >"$work/$host/process"
  disown
}

# Commands must not enter a host before its systemd runs.
has_booted() { [[ $(<"/proc/$(init_of "$1")/comm") == systemd ]] && on "$1" 'systemctl is-system-running'; }

# boot HOST…: returns when all their services have started.
boot() {
  local host
  for host; do power_on "$host"; done
  for host; do await has_booted "$host"; done
}

release_host() {
  await is_off "$1"
  ip netns delete "$1"
  await find "$cgroup/$1" -depth -type d -delete
}

# The host sends no more packets, not even a TCP reset. Unlike in a real power failure, its unflushed writes survive.
cut_power() {
  ip link delete "to-$1"
  kill -KILL "$(init_of "$1")"
  release_host "$1"
}

reboot_host() {
  # In a container, systemd shuts down on this signal, as it does for systemctl reboot.
  kill -s RTMIN+5 "$(init_of "$1")"
  await is_off "$1"
  ip link delete "to-$1"
  release_host "$1"
  boot "$1"
}

# save_journals DIRECTORY
save_journals() {
  local host
  mkdir -p "$1"
  for host in "${!NUMBER_OF[@]}"; do
    [[ -e $work/$host/process ]] || continue
    chroot "$(disk_of "$host")" journalctl --directory /var/log/journal --output short-precise >"$1/$host.log" 2>&1 || true
    cat "$work/$host/console" >>"$1/$host.log"
  done
}
