# shellcheck shell=bash
# One Kubernetes node with a kubelet, containerd, kube-proxy and CoreDNS, in the private network of network.sh, which
# has no route out. Its cgroups are below the caller's, and it cannot write the machine's kernel settings.
# Source it in place of network.sh and control_plane.sh.
set -euo pipefail

# They stay busy for a moment after their processes have ended.
remove_cgroups() {
  # shellcheck disable=SC2016 # for the inner shell
  ((${#cgroups[@]} == 0)) || timeout 30 sh -c 'for group; do
    until find "$group" -depth -type d -delete 2>/dev/null; do sleep 0.2; done; done' sh "${cgroups[@]}"
}

if [[ -z ${has_own_cgroups:-} ]]; then
  cgroups=()
  trap remove_cgroups EXIT
  while IFS=: read -r _ controller path; do
    parent=/sys/fs/cgroup/${controller#name=}$path
    [[ -n $controller ]] || parent=/sys/fs/cgroup/unified$path
    if [[ ! -e /sys/fs/cgroup/memory/tasks ]] || ! mkdir "$parent/orchestrator-$$"; then
      echo 'SKIPPED: A kubelet cannot run here: it needs root and a writable cgroup v1'
      exit 77
    fi
    cgroups+=("$parent/orchestrator-$$")
    [[ $controller != cpuset ]] || cp "$parent"/cpuset.{cpus,mems} "${cgroups[-1]}"
  done </proc/self/cgroup
  (
    for group in "${cgroups[@]}"; do echo "$BASHPID" >"$group/cgroup.procs"; done
    has_own_cgroups=1 exec unshare --cgroup --uts --ipc bash "$0" "$@"
  )
  exit
fi

# shellcheck source=tests/kubernetes/network.sh
source "$1/tests/kubernetes/network.sh"
# shellcheck source=tests/kubernetes/control_plane.sh
source "$ROOT/tests/kubernetes/control_plane.sh"
PATH=$servers/containerd/usr/bin:$servers/containerd/usr/sbin:$PATH
controllers='*' lacks_kubelet=false
for program in kubelet containerd coredns; do needs "$program" './dev setup --kubernetes'; done
needs nft 'apt-get install nftables'

shield_machine() {
  local name
  hostname node
  for name in lib log; do mkdir "$work/var-$name" && mount --bind "$work/var-$name" "/var/$name"; done
  mount --bind /dev/null /dev/kmsg
  umount --lazy /sys
  mount -t sysfs none /sys
  mount -o remount,bind,ro /sys
  mount -t tmpfs none /sys/fs/cgroup
  while IFS=: read -r _ name _; do
    [[ -z $name ]] || mount --mkdir -t cgroup -o "${name/name=/none,name=}" none "/sys/fs/cgroup/${name#name=}"
  done </proc/self/cgroup
  for name in /proc/sys /proc/sys/net; do mount --bind "$name" "$name"; done
  mount -o remount,bind,ro /proc/sys
  # The kubelet insists on writing these, so it gets copies.
  for name in /proc/sys/{vm/{overcommit_memory,panic_on_oom},kernel/{panic,panic_on_oops,keys/root_max{keys,bytes}}}; do
    cat "$name" >"$work/${name##*/}" && mount --bind "$work/${name##*/}" "$name"
  done
}

# start_runtime ARCHIVE: the image is localhost/orchestrator:latest, and also holds each pod's sandbox.
start_runtime() {
  mkdir "$work"/{cni,oci}
  jq -n '{cniVersion: "0.4.0", name: "pods", plugins: [{type: "bridge", bridge: "pods", hairpinMode: true,
    ipam: {type: "host-local", subnet: "192.0.2.0/24", rangeStart: "192.0.2.100",
      routes: [{dst: "198.51.100.0/24", gw: "192.0.2.1"}]}}]}' >"$work/cni/pods.conflist"
  cat >"$work/containerd.toml" <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/orchestrator:sandbox"
restrict_oom_score_adj = true
disable_apparmor = true
cni = { bin_dir = "$servers/containerd/usr/lib/cni", conf_dir = "$work/cni" }
END
  start containerd containerd --config "$work/containerd.toml"
  wait_for 60 quietly ctr version || fail 'containerd did not start'
  tar -C "$work/oci" -xf "$1"
  umoci config --image "$work/oci:latest" --tag sandbox --config.cmd sleep --config.cmd infinity
  tar -C "$work/oci" -c . | ctr -n k8s.io images import --base-name localhost/orchestrator -
}

# Names that are not the cluster's come from `resolve`.
start_services() {
  ip link set pods address 02:00:00:00:00:01 # else it changes with the pods
  ip route add 198.51.100.0/24 dev pods
  sysctl -qw net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1 || skip 'The kernel lacks br_netfilter'
  start proxy kube-proxy --kubeconfig="$KUBECONFIG" --proxy-mode=nftables --oom-score-adj="$(</proc/self/oom_score_adj)" \
    --conntrack-max-per-core=0 --conntrack-tcp-timeout-{established,close-wait}=0
  printf '%s\n' 'cluster.local {' 'kubernetes {' "kubeconfig $KUBECONFIG test" 'ttl 0' '}' '}' '. {' hosts '}' >"$work/Corefile"
  start coredns coredns -conf "$work/Corefile"
  rm -f /etc/resolv.conf
  echo 'nameserver 192.0.2.1' >/etc/resolv.conf
  echo 'hosts: files dns' >/etc/nsswitch.conf
}

# start_node ARCHIVE: with eight empty volumes.
start_node() {
  shield_machine
  start_runtime "$1"
  start_control_plane
  start scheduler kube-scheduler --kubeconfig="$KUBECONFIG" --secure-port=0 --leader-elect=false
  start kubelet kubelet --kubeconfig="$KUBECONFIG" --node-ip=192.0.2.1 --cluster-dns=192.0.2.1 \
    --cluster-domain=cluster.local --volume-plugin-dir="$work/flex" --oom-score-adj="$(</proc/self/oom_score_adj)" \
    --max-open-files="$(ulimit -Hn)" --fail-swap-on=false --make-iptables-util-chains=false \
    --image-gc-high-threshold=100 --eviction-hard='memory.available<10Mi'
  start_services
  mkdir "$work"/volume{0..7}
  jq -n --arg work "$work" 'range(8) | {apiVersion: "v1", kind: "PersistentVolume", metadata: {name: "volume\(.)"},
    spec: {capacity: {storage: "1Gi"}, accessModes: ["ReadWriteOnce"], local: {path: "\($work)/volume\(.)"}, nodeAffinity:
      {required: {nodeSelectorTerms: [{matchExpressions: [{key: "kubernetes.io/os", operator: "Exists"}]}]}}}}' |
    kubectl create -f - >/dev/null
  eventually 'the node is ready' quietly kubectl wait --for=condition=Ready node/node
}
