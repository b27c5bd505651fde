#!/usr/bin/env bash
# Runs the commands of docs/how-to/rescue.md as they are written, over sshd and sudo:  rescue_manual.sh SOURCE BUILD
# shellcheck source=tests/kubernetes/network.sh
source "$1/tests/kubernetes/network.sh"
for program in "$servers/sshd/usr/sbin/sshd" ssh sudo; do needs "$program" './dev test --full fetches it'; done

# block TEXT: the page's code block that has it.
block() {
  awk -v RS='```[a-z]*\n' -v text="$1" 'NR % 2 == 0 && index($0, text)' "$ROOT/docs/how-to/rescue.md" | sed 's/^   //'
}
as_node() { setpriv --reuid orchestrator --regid nogroup --clear-groups env -C /run/home HOME=/run/home "$@"; }

start_shop
for directory in /var/lib /var/log /usr/local/bin; do mount -t tmpfs none "$directory"; done
install "$ROOT/examples/hooks/donor.sh" "$build/bin/orchestrator" /usr/local/bin
printf '%s\n' root:*:0:0::/root:/bin/sh {sshd:*:4240,mysql:*:4241,orchestrator:*:4242}:65534::/run/home:/bin/bash >/etc/passwd
printf '%s\n' 'Defaults !fqdn, !pam_acct_mgmt, !pam_session' 'root ALL=(ALL) ALL' "$(block NOPASSWD)" >/etc/sudoers
chown -R mysql "$work/db1"
mount --mkdir --bind "$work/db1" /var/lib/mysql
install -d -m 700 -o orchestrator /run/home{,/.ssh}
mkdir /run/sshd
ssh-keygen -q -t ed25519 -N '' -f /run/host_key
as_node ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519
as_node cp .ssh/id_ed25519.pub .ssh/authorized_keys
echo "db1 $(</run/host_key.pub)" >/run/home/.ssh/known_hosts
start sshd env LD_LIBRARY_PATH="$(echo "$servers"/sshd/usr/lib/*-linux-*)" "$servers/sshd/usr/sbin/sshd" -De -f /dev/null -h /run/host_key

account='s/orchestrator_repl/repl/; s/…/repl/; s/REPLICATION-PASSWORD/repl/'
expect 'the donor is prepared' bash -ec "$(block 'donor.sh prepare' | sed "$account")"
block RescueProcesses | sed "$account" | jq --argjson shop "$SHOP" '. + ($shop | del(.ReplicationCredentialsQuery)) +
  {MySQLTopologyUser: "orchestrator", MySQLTopologyPassword: "probing"}' >/run/home/config.json
start node as_node /usr/local/bin/orchestrator -config config.json http
eventually 'the cluster is discovered' is 3 eval 'orchestrator-client topology shop | grep -c ,ok,'
expect 'the rehearsal works' bash -ec "$(block rehearse-rescue)"

orchestrator-client disable-global-recoveries
for replica in db2 db3; do sql "$replica" 'STOP SLAVE IO_THREAD'; done
sql db1 'INSERT INTO app.t VALUES (NULL), (NULL)'
stop db1 KILL
for replica in db2 db3; do sql "$replica" 'START SLAVE'; done
orchestrator-client enable-global-recoveries
for replica in db2 db3; do eventually "$replica has the rescued rows" is 3 sql "$replica" 'SELECT COUNT(*) FROM app.t'; done
