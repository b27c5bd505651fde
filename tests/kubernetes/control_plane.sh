# shellcheck shell=bash disable=SC2154 # the variables of network.sh
# A real Kubernetes control plane without a kubelet, at 192.0.2.1:6443 in the private network, and the chart in it.

needs kube-apiserver './dev setup --kubernetes'
needs etcd './dev setup --kubernetes'
export KUBECONFIG="$work/kubeconfig" KUBECACHEDIR="$work/cache" HELM_{CACHE,CONFIG,DATA}_HOME="$work/helm"
unset "${!KUBERNETES_@}" "${!HELM_KUBE@}"
api_ca=$work/pki/apiserver.crt
chart=$ROOT/apps/orchestrator/deploy/chart

quietly() { "$@" >/dev/null 2>&1; }

start_control_plane() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,1,system:masters" >"$work/tokens.csv"
  openssl genrsa -out "$work/accounts.key" 2048 2>/dev/null
  start etcd etcd --data-dir "$work/etcd"
  start apiserver kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=192.0.2.1 \
    --cert-dir="$work/pki" --service-cluster-ip-range=198.51.100.0/24 --authorization-mode=RBAC \
    --token-auth-file="$work/tokens.csv" --service-account-issuer=test --kubelet-preferred-address-types=InternalIP \
    --service-account-{key,signing-key}-file="$work/accounts.key"
  wait_for 120 test -s "$api_ca" || fail 'the API server has no certificate'
  {
    kubectl config set-cluster test --server=https://192.0.2.1:6443 --certificate-authority="$api_ca"
    kubectl config set-credentials test --token="$token"
    kubectl config set-context test --cluster=test --user=test --namespace=shop
    kubectl config use-context test
  } >/dev/null
  wait_for 300 quietly kubectl get --raw /readyz || fail 'the API server is not ready'
  start controllers kube-controller-manager --kubeconfig="$KUBECONFIG" --secure-port=0 --leader-elect=false \
    --flex-volume-plugin-dir="$work/flex" --root-ca-file="$api_ca" \
    --controllers="${controllers:-statefulset,garbagecollector,disruption,endpointslicemirroring}"
  kubectl create namespace shop
  kubectl label namespace shop pod-security.kubernetes.io/enforce=restricted
  kubectl create secret generic mysql --from-literal=password=probing
}

# install_chart [HELM-OPTION…]: or upgrades it. The Services shop and shop-read follow the cluster shop.
install_chart() {
  helm upgrade --install orchestrator "$chart" --set image.repository=orchestrator,topology.existingSecret=mysql \
    --set services.clusters.shop.master=shop,services.clusters.shop.replicas=shop-read --set-json "config=$SHOP" \
    --no-hooks="${lacks_kubelet:-true}" "$@"
}

# endpoints_of SERVICE: the addresses of its slice, separated by blanks.
endpoints_of() { kubectl get endpointslice "$1-ipv4" -o 'jsonpath={.endpoints[*].addresses[0]}'; }
