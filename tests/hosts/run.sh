#!/usr/bin/env bash
# Tests the Debian packages of a build on hosts that boot with systemd: run.sh SOURCE BUILD
#   HOSTS_SITES      the sites to run: any of group, pair and migration
#   HOSTS_SCENARIOS  a regular expression that selects their scenarios by name
#   HOSTS_PACKAGES   a directory with packages to test instead
set -euo pipefail
ROOT=$(realpath "$1") build=$(realpath "$2") PROGRAM=hosts PATH=$PATH:/usr/sbin
# shellcheck source=scripts/say.sh
source "$ROOT/scripts/say.sh"
# shellcheck source=scripts/servers.sh
source "$ROOT/scripts/servers.sh"
# shellcheck source=scripts/packages.sh
source "$ROOT/scripts/packages.sh"
# shellcheck source=scripts/package.sh
source "$ROOT/scripts/package.sh"
# shellcheck source=tests/hosts/image.sh
source "$ROOT/tests/hosts/image.sh"

skip() {
  echo "SKIPPED: $1"
  exit 77
}

# The test is the first process of these namespaces, so all hosts end with it.
private=(unshare --net --mount --pid --fork --kill-child --mount-proc)

clean_up() {
  jobs -pr | xargs -r kill -KILL
  wait
  if [[ -n $cgroup ]]; then
    while grep -q 'populated 1' "$cgroup/cgroup.events"; do sleep 0.1; done
    find "$cgroup" -depth -type d -delete
  fi
  rm -rf --one-file-system "$work"
}

((EUID == 0)) || skip 'only root can boot the hosts'
[[ $DISTRIBUTION == bookworm ]] || skip 'the hosts run Debian 12, so the packages must be built there'
have mmdebstrap || skip 'mmdebstrap is not installed'
have dh || skip 'debhelper is not installed'
have ip || skip 'iproute2 is not installed'
have jq || skip 'jq is not installed'
hierarchy=$(findmnt --first-only --noheadings --types cgroup2 --output TARGET) || skip 'cgroup2 is not mounted'

work=$(mktemp -d) cgroup=''
trap clean_up EXIT
trap 'exit 1' INT TERM HUP
cgroup=$(mktemp -d "$hierarchy$(sed -n 's/^0:://p' /proc/self/cgroup)/orchestrator-hosts.XXXXXX") ||
  skip 'a cgroup cannot be created'
mkdir "$work"/{lower,upper,work}
# shellcheck disable=SC2016 # the inner shell expands it
"${private[@]}" sh -ec 'ip link add lan type bridge; ip link add type veth
  mount -t overlay overlay -o "lowerdir=$0/lower,upperdir=$0/upper,workdir=$0/work" "$0/lower"' "$work" ||
  skip 'namespaces, a bridge or an overlay file system cannot be created'

debs=${HOSTS_PACKAGES:-$work/packages}
[[ -n ${HOSTS_PACKAGES:-} ]] || DPKG_DEB_COMPRESSOR_LEVEL=1 make_packages "$build" "$debs"
prepare_image "$debs"/orchestrator{,-client}_*.deb

logs=$build/hosts-logs
rm -rf "$logs"
for site in ${HOSTS_SITES:-group pair migration}; do
  [[ $site == group ]] && script=site.sh || script=pair.sh
  echo "Site: $site"
  mkdir "$work/$site" "$cgroup/$site"
  # In the background, so that a signal does not wait for the end of the test.
  source_dir=$ROOT work=$work/$site cgroup=$cgroup/$site image=$image debs=$debs logs=$logs/$site \
    "${private[@]}" "$ROOT/tests/hosts/$script" "$site" &
  wait $!
done
