#!/usr/bin/env bash
# Runs the image and the chart under a kubelet, through the events of docs/how-to/kubernetes.md:
#   pods.sh SOURCE BUILD [DIRECTORY-WITH-IMAGES]
# shellcheck source=tests/kubernetes/with_images.sh
source "$(dirname "$0")/with_images.sh"
# shellcheck source=tests/kubernetes/kubelet.sh
source "$(dirname "$0")/kubelet.sh"

upgrade() { install_chart --set image.repository=localhost/orchestrator,image.tag=latest,antiAffinity=preferred "$@"; }
client() { kubectl exec orchestrator-0 -- orchestrator-client "$@"; }
has_voters() { mentions "$1 of $1 voters" client raft-status; }
is_rolled_out() { quietly kubectl rollout status statefulset orchestrator --timeout=5m; }
first_pods() { kubectl get pods orchestrator-{0,1,2} -o 'jsonpath={.items[*].metadata.uid}'; }
writer() {
  mariadb --no-defaults --connect-timeout=1 -uapp -papp -h shop.shop.svc.cluster.local -N \
    -e 'INSERT INTO app.t VALUES (NULL); SELECT @@hostname'
}

# Prints a line whenever the Service finds no leader twice, a second apart. During a handover a node answers with 503.
watch_leader() {
  local password
  password=$(kubectl get secret orchestrator-auth -o 'jsonpath={.data.password}' | base64 -d)
  kubectl get secret orchestrator-tls -o 'jsonpath={.data.ca\.crt}' | base64 -d >"$work/ca.crt"
  while sleep 0.2; do
    curl --fail-with-body -s -o "$work/answer" --max-time 4 --retry 1 --retry-all-errors --cacert "$work/ca.crt" -u "admin:$password" \
      https://orchestrator.shop.svc.cluster.local:3000/api/routed-leader-check || echo "$(date +%T) $(<"$work/answer")"
  done
}

start_shop
start_node "$3/orchestrator.tar"
upgrade >/dev/null
eventually 'the group forms, and the client works in a pod' has_voters 3
expect 'doctor finds the configuration of the pod' mentions '3 of 3' kubectl exec orchestrator-0 -- orchestrator doctor
eventually 'the Service leads to the master' is db1 writer
eventually 'the cluster is healthy' quietly client status
client register-candidate db2:3306 --promotion-rule prefer
stop db1 KILL
eventually 'the Service follows a failover' is db2 writer

expect 'all pods are ready' is_rolled_out
start leader watch_leader
kubectl delete pod "$(client raft-leader | cut -d . -f 1)"
expect "the leader's pod is replaced" is_rolled_out
eventually 'it is a voter again' has_voters 3
kubectl delete persistentvolumeclaim/data-orchestrator-1 pod/orchestrator-1 --timeout=2m
expect 'a pod without its volume is replaced' is_rolled_out
eventually 'it is a voter again' has_voters 3

before=$(first_pods)
expect 'an upgrade with a wrong value fails' mentions 'pre-upgrade hooks failed' upgrade --set config.RecoveryPeriodBlockSeconds=10m
expect 'the Job names the key' mentions RecoveryPeriodBlockSeconds kubectl logs job/orchestrator-check
upgrade --set replicas=5 >/dev/null
eventually 'the group grows to five' has_voters 5
expect 'all pods are ready' is_rolled_out
client raft-elect-leader -H orchestrator-4
upgrade >/dev/null
kubectl wait --for=delete pods orchestrator-{3,4} --timeout=2m
for pod in 3 4; do client raft-remove-peer -H "orchestrator-$pod.orchestrator-peers.shop.svc.cluster.local:10008"; done
eventually 'the group shrinks to three' has_voters 3
expect 'none of this has restarted a pod' is "$before" first_pods

upgrade --set config.RecoveryPeriodBlockSeconds=600 >/dev/null
expect 'an upgrade is rolled out' is_rolled_out
expect 'it has replaced the pods' test "$(first_pods)" != "$before"
eventually 'the group is whole' has_voters 3
stop leader KILL
expect 'there was a leader throughout' test ! -s "$work/leader.log"
expect 'the history has survived' mentions db1 client audit-recovery
expect 'the Service still leads to the master' is db2 writer
