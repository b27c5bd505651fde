#!/usr/bin/env bash
# portable.sh SOURCE BUILD: the portable packages fail over in a root with glibc 2.28 and in one of Debian 13, with host
# names, certificates that the root's own store verifies, and the default authentication of MySQL 8.4.
set -euo pipefail
ROOT=$1 build_dir=$2

skip() {
  echo "SKIPPED: $1"
  exit 77
}

if [[ ${3:-} != inside ]]; then
  for tool in micromamba mmdebstrap patchelf rpmbuild; do command -v "$tool" >/dev/null || skip "$tool is not installed"; done
  unshare --mount --pid --fork true 2>/dev/null || skip 'A private root cannot be made here'
  work=$(mktemp -d -p /var/tmp)
  trap 'rm -rf --one-file-system "$work"' EXIT
  # All mounts and processes end with the namespaces.
  unshare --mount --pid --fork --kill-child --mount-proc bash "$0" "$ROOT" "$build_dir" inside "$work"
  exit
fi
cd "$4"
work=$PWD
export TMPDIR=$work
# shellcheck source=scripts/package.sh
source "$ROOT/scripts/package.sh"
# shellcheck source=scripts/portable.sh
source "$ROOT/scripts/portable.sh"
trap 'echo "FAILED at line $LINENO: $BASH_COMMAND"; tail -n 20 "$work/node.log"' ERR
set -o errtrace

eventually() {
  local end=$((SECONDS + 60))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < end)) || { "$@" && return; return 1; }
    sleep 0.2
  done
}
fact() { jq -er "$1" servers.json; }
address() { echo "db$1:$(fact ".servers[$1].port")"; }
sql() { MYSQL_PWD=$(fact .accounts.root.password) mariadb --no-defaults -N -uroot -h "db$1" -P "$(fact ".servers[$1].port")" -e "$2"; }
inside() { env -i PATH=/opt/orchestrator/bin:/usr/sbin:/usr/bin:/sbin "$(command -v chroot)" "$root" "$@"; }
client() { inside orchestrator-client --api http://node:13000/api "$@"; }

# fail_over SHELL: in $root.
fail_over() {
  local server sandbox node
  "$build_dir/bin/orchestrator-sandbox" --mysql 8.4.2 --servers 2 --layout star --hosts --json </dev/null >servers.json &
  sandbox=$!
  eventually test -s servers.json
  { echo '127.0.0.1 localhost node' && fact '.servers | to_entries[] | "\(.value.host) db\(.key)"'; } | tee "$root/etc/hosts" >hosts
  mount --bind hosts /etc/hosts
  for server in 0 1; do
    sql "$server" "SET GLOBAL ssl_ca = '$work/db.pem', GLOBAL ssl_cert = '$work/db.pem', GLOBAL ssl_key = '$work/db.key';
      SET sql_log_bin = 0; ALTER INSTANCE RELOAD TLS"
  done
  sql 1 "STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'db0'; START REPLICA"
  sql 0 "CREATE USER portable IDENTIFIED WITH caching_sha2_password BY 'Portable-1' REQUIRE SSL; GRANT ALL ON *.* TO portable"
  jq -n --arg shell "$1" '{ListenAddress: "127.0.0.1:13000", SQLite3DataFile: "/tmp/state", InstancePollSeconds: 1,
    MySQLTopologyUser: "portable", MySQLTopologyPassword: "Portable-1", MySQLTopologyUseMutualTLS: true,
    MySQLHostnameResolveMethod: "none", RecoverMasterClusterFilters: ["*"], ProcessesShellCommand: $shell,
    PostMasterFailoverProcesses: ["export >/tmp/environment"]}' >"$root/tmp/node.json"
  mount --rbind /dev "$root/dev"
  mount -t proc proc "$root/proc"
  inside orchestrator -config /tmp/node.json http 2>node.log &
  node=$!
  for server in 1 0; do eventually client discover "$(address "$server")"; done
  eventually client failover-readiness
  kill -KILL "$(fact '.servers[0].pid')"
  eventually grep -q 'ORC_SUCCESSOR_HOST=.db1' "$root/tmp/environment"
  [[ $(sql 1 'SELECT @@read_only') == 0 ]]
  [[ $(<"$root/tmp/environment") != *[\ ]@(LD|SSL|OPENSSL|MARIADB)_* ]]
  pkill --parent "$node"
  kill "$sandbox"
  wait
  umount /etc/hosts
  rm servers.json
  echo "ok: a failover in ${root##*/}"
}

make_portable_packages "$build_dir" "$work/packages"
du -h packages/*
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -addext subjectAltName=DNS:db0,DNS:db1 -keyout db.key -out db.pem 2>/dev/null
micromamba create --quiet --yes --root-prefix "$work/mamba" --prefix "$work/conda" --override-channels --channel conda-forge \
  sysroot_linux-64=2.28 bash || skip 'conda-forge has no glibc 2.28 here'
mmdebstrap --quiet --variant=essential --include=passwd trixie debian-13 || skip 'Debian 13 is not available here'

root=$work/glibc-2.28
mv conda/x86_64-conda-linux-gnu/sysroot "$root"
mv conda "$root/conda"
mkdir -p "$root"/{dev,proc,tmp}
install -D db.pem "$root/etc/pki/tls/cert.pem"
rpm --root "$root" --install --nodeps --noscripts packages/*.rpm
tar -xzf packages/*.tar.gz
diff -r orchestrator "$root/opt/orchestrator"
grep -q 'libmariadb3: Debian source package mariadb' orchestrator/share/licenses/SOURCES
fail_over /conda/bin/bash

root=$work/debian-13
install -D db.pem "$root/etc/ssl/certs/$(openssl x509 -noout -hash -in db.pem).0"
cp packages/*.deb "$root/tmp/portable.deb"
install -D -m 0600 /dev/null "$root/var/lib/orchestrator/earlier"
install -m 0600 /dev/null "$root/etc/orchestrator.conf.json"
inside dpkg --install /tmp/portable.deb
[[ $(inside stat -c %U /var/lib/orchestrator/earlier) == orchestrator ]]
[[ $(inside stat -c %G:%a /etc/orchestrator.conf.json) == orchestrator:640 ]]
inside runuser -u orchestrator -- /usr/bin/orchestrator-client --version
inside test -s /usr/share/man/man8/orchestrator.8 -a -s /usr/share/doc/orchestrator/docs/README.md
inside test -s /usr/share/doc/orchestrator/examples/strict.conf
fail_over bash
echo '{}' >"$root/etc/orchestrator.conf.json"
inside dpkg --install /tmp/portable.deb
inside dpkg --remove orchestrator-portable
[[ $(<"$root/etc/orchestrator.conf.json") == '{}' && ! -L $root/usr/bin/orchestrator && ! -e $root/opt/orchestrator ]]
echo 'ok: an upgrade and a removal keep the configuration'
