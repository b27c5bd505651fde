#!/usr/bin/env bash
# Installs the package over a stand-in for the Go program's: succession.sh DIRECTORY
# DIRECTORY has the packages and start_unit.pl. Replaces systemctl, so it runs only in the root of in_private_root.sh.
set -euo pipefail
directory=$(cd "$1" && pwd)
# shellcheck source=tests/package/checks.sh
source "$directory/checks.sh"
[[ ${IN_PRIVATE_ROOT:-} == yes ]] || fail "this test needs a private root"
work=$(mktemp -d)
chmod 0755 "$work"
configuration=/etc/orchestrator.conf.json
go=/usr/local/orchestrator
go_unit=/etc/systemd/system/orchestrator.service
link=/etc/systemd/system/multi-user.target.wants/orchestrator.service
trap '(($? == 0)) || tail -n 30 "$work/dpkg" /run/orchestrator.log' EXIT

# The layout of the Go program's build.sh. Its server only waits.
make_go_package() {
  local root=$work/go
  mkdir -p "$root"/{DEBIAN,etc/systemd/system} "$root$go/resources/templates"
  printf '%s\n' 'Package: orchestrator' 'Version: 1:3.2.6' 'Architecture: all' 'Maintainer: nobody <nobody@localhost>' \
    'Description: stands for the Go program' >"$root/DEBIAN/control"
  printf '[Service]\nExecStart=%s/orchestrator http\n[Install]\nWantedBy=multi-user.target\n' "$go" >"$root$go_unit"
  printf '#!/bin/sh\nexec sleep 600\n' >"$root$go/orchestrator"
  chmod 0755 "$root$go/orchestrator"
  echo page >"$root$go/resources/templates/layout.tmpl"
  dpkg-deb -b "$root" "$work/go.deb" >/dev/null
}

# No systemd can boot here. This has its order of unit files, and waits for readiness as it does for Type=notify.
make_systemctl() {
  mkdir -p /run/systemd/system
  rm -f /usr/sbin/policy-rc.d /bin/systemctl /usr/bin/systemctl
  cat >/usr/bin/systemctl <<END
#!/bin/bash
runs() { [[ -s /run/orchestrator.pid && \$(ps -o stat= -p "\$(</run/orchestrator.pid)") == [^Z]* ]]; }
stop() { if runs; then kill "\$(</run/orchestrator.pid)"; fi; while runs; do sleep 0.05; done; }
case " \$* " in
  *' is-active '*) runs ;;
  *' is-enabled '*) echo enabled ;;
  *' stop '*) stop ;;
  *' restart '* | *' start '*)
    stop
    : >/run/notified
    command=(perl "$directory/start_unit.pl" /lib/systemd/system/orchestrator.service /run/notified)
    if [[ -e $go_unit ]]; then command=("$go/orchestrator" http) && echo READY=1 >/run/notified; fi
    "\${command[@]}" >>/run/orchestrator.log 2>&1 </dev/null &
    echo \$! >/run/orchestrator.pid
    until grep -q READY=1 /run/notified; do runs || exit 1; sleep 0.05; done ;;
esac
END
  chmod 0755 /usr/bin/systemctl
  [[ -e /bin/systemctl ]] || ln -s /usr/bin/systemctl /bin/systemctl
}

configure() {
  jq -n --argjson more "$1" '{MySQLTopologyUser: "kept", MySQLTopologyPassword: "${TOPOLOGY_PASSWORD}",
    ListenAddress: "127.0.0.1:3000", SQLite3DataFile: "/var/lib/orchestrator/state.db"} + $more' >"$configuration"
}

# refused DESCRIPTION TEXT DPKG_ARGUMENT…
refused() {
  if dpkg "${@:3}" >"$work/dpkg" 2>&1 </dev/null; then fail "$1: dpkg succeeded"; fi
  expect "$1" grep -qF -- "$2" "$work/dpkg"
  expect "  the Go server runs" says "ps -o comm= -p $(</run/orchestrator.pid)" sleep
  expect "  and can start again" test -f "$go_unit" -a ! -L "$go/orchestrator" -a -x "$go/orchestrator" \
    -a -s "$go/resources/templates/layout.tmpl" -a "$(readlink "$link")" = "$go_unit"
  expect "  with its files as they were" says "stat -c '%U:%G %a' $configuration" "daemon:root 600"
}

make_go_package
make_systemctl
dpkg_does --install "$work/go.deb"
mkdir -p "${link%/*}" /etc/sysconfig
ln -s "$go_unit" "$link"
# shellcheck disable=SC2016
echo 'TOPOLOGY_PASSWORD="a $(touch /run/expanded) b"' >/etc/sysconfig/orchestrator
configure "{\"SQLite3DataFile\": \"$go/orchestrator.sqlite3\"}"
chown daemon:root "$configuration"
chmod 0600 "$configuration"
systemctl start orchestrator.service
first=$(</run/orchestrator.pid)

refused "a state below /usr is refused, with the unit's setting" "ReadWritePaths=$go" \
  --force-confold --install "$directory"/orchestrator_*.deb
configure '{"DefaultInstancePort": "many"}'
refused "so is a bad key" DefaultInstancePort --configure orchestrator
configure '{"SQLite3DataFile": "/var/lib/orchestrator/go.db"}'
echo 'not the state of this program, and longer than the header of an SQLite file' >/var/lib/orchestrator/go.db
refused "and a foreign state" go.db --configure orchestrator
configure '{}'
echo '{}' >"$go/orchestrator.conf.json"
refused "and a configuration file that the service would not read" "$go/orchestrator.conf.json" --configure orchestrator
rm "$go/orchestrator.conf.json"
expect "the Go server was never stopped" says "cat /run/orchestrator.pid" "$first"

# No check can see this one: until it stops, the Go server may hold the port.
configure '{"ListenAddress": "192.0.2.1:3000"}'
refused "a server that fails to start is rolled back" "was started again" --configure orchestrator

mkdir -p /usr/local/state "$go_unit.d"
chown orchestrator /usr/local/state
printf '[Service]\nReadWritePaths=/usr/local/state\n' >"$go_unit.d/override.conf"
configure '{"SQLite3DataFile": "/usr/local/state/state.db"}'
dpkg_does --configure orchestrator
expect "with the advice followed, the new server takes over" grep -q '^STATUS=leader' /run/notified
expect "the Go server's files are gone" test ! -e "$go_unit" -a ! -e "$go/resources" -a ! -e /var/backups/orchestrator-go-package.tar
expect "the service stays enabled" says "readlink $link" /lib/systemd/system/orchestrator.service
expect "the old path leads to the new program" says "$go/orchestrator -version" "$(orchestrator -version)"
expect "the configuration is kept" grep -q kept "$configuration"
expect "and read by the service only" says "stat -c '%U:%G %a' $configuration" "root:orchestrator 640"
expect "the environment file was not run" test ! -e /run/expanded
dpkg_does --purge orchestrator
expect "removing takes the old path away" test ! -L "$go/orchestrator"
