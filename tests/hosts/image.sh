# shellcheck shell=bash
# Builds the root file system that all hosts share, from this machine's Debian mirror.
# shellcheck disable=SC2154 # work, of run.sh

IMAGE_PACKAGES=(systemd systemd-sysv dbus iproute2 procps openssh-server sudo ca-certificates
  mariadb-server mariadb-backup haproxy socat)

# These units would act on the kernel, which the hosts share with this machine, or need a terminal or a mirror.
MASKED_UNITS=(systemd-{sysctl,binfmt,modules-load,pstore,random-seed}.service console-getty.service
  proc-sys-fs-binfmt_misc.{auto,}mount sys-kernel-{debug,tracing,config}.mount sys-fs-fuse-connections.mount
  dev-hugepages.mount {apt-daily,apt-daily-upgrade,fstrim,e2scrub_all}.timer e2scrub_reap.service)

# dependencies_of PACKAGE_FILE…: one name a line.
dependencies_of() {
  local file
  for file; do dpkg-deb --field "$file" Depends; done | tr , '\n' | awk '{ print $1 }' | sort -u
}

# build_image DIRECTORY PACKAGE…
build_image() {
  local root=$1 suite uri options
  shift
  for suite in bookworm bookworm-security; do
    IFS=$'\t' read -r uri options < <(find_mirror $suite) || continue
    echo "deb ${options:+[$options] }$uri $suite main"
  done >"$work/sources.list"
  [[ -s $work/sources.list ]] || die "no Debian archive in this machine's apt sources"
  apt-config dump Acquire::http Acquire::https Acquire::Check-Valid-Until >"$work/apt.conf"
  # In a PID namespace, the scripts of the MariaDB package do not see this machine's database servers.
  # shellcheck disable=SC2016 # mmdebstrap passes the root directory
  run_logged "$CACHE_DIR/logs/hosts-image.log" unshare --mount --pid --fork --kill-child --mount-proc \
    mmdebstrap --variant=minbase --include="$*" --aptopt="$work/apt.conf" \
    --customize-hook='chroot "$1" sh -c "cd /srv && apt-get download mariadb-server mariadb-server-core"' \
    bookworm "$root" "$work/sources.list"
  rm -f "$root"/etc/apt/{sources.list,sources.list.d/*,apt.conf.d/99mmdebstrap}
  chroot "$root" systemctl --quiet mask "${MASKED_UNITS[@]}"
  # Each host enables its own service. Only the package of 10.11.18 enables the socket.
  chroot "$root" systemctl --quiet disable mariadb.service mariadb.socket haproxy.service
  : >"$root/etc/machine-id"
  : >"$root/etc/resolv.conf"
  sed -i 's/^hosts:.*/hosts: files/' "$root/etc/nsswitch.conf"
  # root can log in from each host to the others.
  # shellcheck disable=SC2016 # the inner shell expands it
  chroot "$root" sh -ec 'ssh-keygen -q -t ed25519 -N "" -f ~root/.ssh/id_ed25519; cd ~root/.ssh
    cp id_ed25519.pub authorized_keys; echo "* $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >known_hosts'
}

# prepare_image PACKAGE_FILE…: sets $image to a cached image that has the dependencies of these packages, because the hosts
# reach no mirror.
prepare_image() {
  local -a dependencies
  mapfile -t dependencies < <(dependencies_of "$@")
  image=$CACHE_DIR/hosts/$(cat "${BASH_SOURCE[0]}" - <<<"${dependencies[*]}" | cksum | cut -d' ' -f1)
  [[ ! -d $image ]] || return 0
  say "building the hosts' image in $image"
  rm -rf --one-file-system "$image.partial"
  install -d -m 0700 "$CACHE_DIR/hosts"
  build_image "$image.partial" "${IMAGE_PACKAGES[@]}" "${dependencies[@]}"
  mv "$image.partial" "$image"
}
