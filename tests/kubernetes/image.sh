#!/usr/bin/env bash
# Makes the images, unpacks them, and performs a failover from a read-only root, as the image's user and entrypoint:
#   image.sh SOURCE BUILD [DIRECTORY-WITH-IMAGES]
# shellcheck source=tests/kubernetes/with_images.sh
source "$(dirname "$0")/with_images.sh"
# shellcheck source=tests/kubernetes/network.sh
source "$(dirname "$0")/network.sh"
export ORCHESTRATOR_API=http://127.0.0.1:3000/api

# run_image NAME [COMMAND…]: as PID 1, with an empty volume. A command replaces the entrypoint.
run_image() {
  local bundle=$work/$1-bundle root user
  local -a command=("${@:2}") environment
  root=$bundle/rootfs
  mkdir "$work/$1-oci"
  tar -C "$work/$1-oci" -xf "$images/$1.tar"
  umoci unpack --image "$work/$1-oci:latest" "$bundle"
  user=$(jq -r '.process.user | "\(.uid):\(.gid)"' "$bundle/config.json")
  expect "$1 does not run as root" test "$user" = 65532:65532
  expect "its volume belongs to that user" is "$user" stat -c %u:%g "$root/var/lib/orchestrator"
  ((${#command[@]})) || mapfile -t command < <(jq -r '.process.args[]' "$bundle/config.json")
  mapfile -t environment < <(jq -r '.process.env[]' "$bundle/config.json")
  cp /etc/hosts "$root/etc/"
  cp "$work/config.json" "$root/etc/orchestrator.conf.json"
  mount --bind -o ro "$root" "$root"
  mount --rbind /dev "$root/dev"
  mount -t tmpfs -o uid=65532 none "$root/var/lib/orchestrator"
  start "$1" unshare --pid --fork --kill-child --mount-proc="$root/proc" \
    env -i "${environment[@]}" "$(command -v chroot)" --userspec="$user" "$root" "${command[@]}"
}

# stop_image NAME: sends SIGTERM to its PID 1.
stop_image() {
  kill -TERM "$(pgrep -P "${pids[$1]}")"
  wait "${pids[$1]}"
}

master() { orchestrator-client -c which-cluster-master -alias shop; }
has_no_orphan() { ! pgrep -x tail >/dev/null; }

images=$3
for name in orchestrator orchestrator-operator; do
  size=$(stat -c %s "$images/$name.tar")
  echo "RESULT: $name.tar has $size bytes"
  expect "$name is at most 60 MB" test "$size" -le 60000000
done

start_shop
# The hook leaves an orphan, which ends with the hook's shell.
jq '. + {MySQLTopologyUser: "orchestrator", MySQLTopologyPassword: "probing", SQLite3DataFile: "/var/lib/orchestrator/state",
  PostMasterFailoverProcesses: ["(setsid tail -f --pid=$$ /dev/null >/dev/null 2>&1 &); curl --version | jq -R . >/var/lib/orchestrator/hook"]}' \
  <<<"$SHOP" >"$work/config.json"
run_image orchestrator
eventually 'it discovers the cluster' is 3 eval 'orchestrator-client -c topology -alias shop | grep -c ,ok,'
orchestrator-client -c register-candidate -i db2:3306 --promotion-rule prefer
stop db1 KILL
eventually 'it replaces the master' is db2:3306 master
expect 'the new master is writable' is 0 sql db2 'SELECT @@read_only'
eventually 'a hook runs, with curl and jq' grep -qs curl "$work/orchestrator-bundle/rootfs/var/lib/orchestrator/hook"
eventually 'the orphan is reaped' has_no_orphan
expect 'it ends on SIGTERM with status 0' stop_image orchestrator

echo '{"RaftEnabled": true, "RaftDataDir": "/var/lib/orchestrator", "SQLite3DataFile": "/var/lib/orchestrator/orc.db",
  "RaftNodes": ["127.0.0.1", "127.0.0.2", "127.0.0.3"]}' >"$work/config.json"
run_image orchestrator-operator /usr/local/orchestrator/orchestrator -config /etc/orchestrator.conf.json http
eventually "the variant runs at the operators' path, and is healthy without a quorum" curl -sfo /dev/null "$ORCHESTRATOR_API/health"
expect "it has the file that Percona's entrypoint fills in" grep -q ^password= "$work/orchestrator-operator-bundle/rootfs/etc/orchestrator/orc-topology.cnf"
expect 'it ends on SIGTERM with status 0' stop_image orchestrator-operator
