#!/usr/bin/env bash
# Installs and upgrades the chart and the manifests on a real Kubernetes API server, and checks docker-compose.yml. No container runs.
# "make kubernetes-test" runs this script. HELM is the path of the helm binary. It listens on 127.0.0.1, ports PORT to PORT+2.
set -euo pipefail
cd "$(dirname "$0")/../.."
fail() { echo "kubernetes: $*" >&2; exit 1; }

missing=()
for tool in etcd kube-apiserver kube-controller-manager kubectl docker-compose openssl; do
  command -v $tool >/dev/null || missing+=("$tool")
done
[ ${#missing[@]} = 0 ] ||
  fail "missing: ${missing[*]}; conda-forge has them in etcd, kubernetes-server, kubernetes-client, docker-compose and openssl"

work=$(mktemp -d) port=${PORT:-23790} servers=()
trap 'kill -KILL "${servers[@]}" 2>/dev/null || true; wait 2>/dev/null; rm -rf "$work"' EXIT
export KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache DOCKER_CONFIG=$work/docker DOCKER_HOST=unix://$work/none

for flags in '' '--profile workers' '--profile load' '--profile alone' '--env-file deploy/compose/five.env' '--env-file deploy/compose/nats.env'; do
  # shellcheck disable=SC2086 # the flags are separate words
  docker-compose $flags config --quiet || fail "docker-compose $flags rejects docker-compose.yml"
done

serve() { "$@" >"$work/$1.log" 2>&1 & servers+=($!); }
# await runs a command until it succeeds. The first argument says what that means.
await() {
  for _ in {1..90}; do "${@:2}" >/dev/null 2>&1 && return; sleep 1; done
  tail -n 5 "$work"/*.log >&2
  fail "waited 90 s for $1"
}

token=$(openssl rand -hex 16) store=http://127.0.0.1:$port peer=http://127.0.0.1:$((port + 1))
echo "$token,tester,tester,system:masters" >"$work/users.csv"
openssl genrsa -out "$work/accounts.key" 2048 2>/dev/null
serve etcd --data-dir="$work/etcd" --listen-client-urls="$store" --advertise-client-urls="$store" --listen-peer-urls="$peer"
serve kube-apiserver --etcd-servers="$store" --cert-dir="$work" --token-auth-file="$work/users.csv" --authorization-mode=RBAC \
  --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port=$((port + 2)) --endpoint-reconciler-type=none \
  --service-cluster-ip-range=10.0.0.0/24 --service-account-issuer=test \
  --service-account-key-file="$work/accounts.key" --service-account-signing-key-file="$work/accounts.key"
(umask 077 && cat >"$KUBECONFIG") <<EOF
current-context: test
contexts: [{name: test, context: {cluster: test, user: test}}]
clusters: [{name: test, cluster: {server: "https://127.0.0.1:$((port + 2))", certificate-authority: "$work/apiserver.crt"}}]
users: [{name: test, user: {token: "$token"}}]
EOF
await 'the API server' kubectl get --raw /readyz
# Pod Security applies to pods, which only the controllers create.
serve kube-controller-manager --kubeconfig="$KUBECONFIG" --secure-port=0 --leader-elect=false \
  --controllers=deployment,replicaset,statefulset,serviceaccount,garbagecollector

# enter switches to a new namespace that enforces the restricted Pod Security level.
enter() {
  kubectl create namespace "$1" >/dev/null
  kubectl label namespace "$1" pod-security.kubernetes.io/enforce=restricted >/dev/null
  kubectl config set-context --current --namespace="$1" >/dev/null
  await 'a service account' kubectl get serviceaccount default
}
has_pods() { [ "$(kubectl get pods -o name "${@:2}" | wc -l)" = "$1" ]; }
deploy() { "$HELM" upgrade --install "$release" deploy/chart --set "$1" >/dev/null; }
# installs checks that a release with a name and values gets a number of pods.
installs() {
  release=$1
  enter "test-$((++namespaces))"
  deploy "$2"
  await "$3 pods of $1 with $2" has_pods "$3"
}
# refuses checks that an upgrade fails with some advice, and leaves the nodes' configuration alone.
refuses() {
  local before said
  before=$(kubectl get configmap "$release" -o yaml)
  ! said=$(deploy "$1,config.logging.level=debug" 2>&1) || fail "the upgrade to $1 is accepted"
  [[ $said == *"$2"* ]] || fail "the upgrade to $1 fails without mentioning $2: $said"
  [ "$before" = "$(kubectl get configmap "$release" -o yaml)" ] || fail "the refused upgrade to $1 changed the configuration"
}
namespaces=0 external=worker.replicas=2,nats.url=tls://nats:4222,nats.tlsSecret=tls,nats.credentialsSecret=creds

enter manifests
kubectl apply --validate=strict -k deploy/kubernetes >/dev/null
await "the manifests' pods" has_pods 5
[[ $(kubectl run unrestricted --image=none 2>&1) == *PodSecurity* ]] || fail 'Pod Security is not enforced'

for name in 2027 true weddings.example "$(printf 'x%.0s' {1..53})"; do
  installs "$name" core.replicas=3 5
  deploy core.replicas=3
done

installs wedsync $external 4
refuses core.replicas=3 backup.md

installs wedsync core.replicas=1,core.storage=1.5Ti 1
deploy core.replicas=1,core.storage=1.5Ti
refuses core.replicas=3,core.storage=1.5Ti backup.md

term='core.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0]'
installs wedsync "$term.topologyKey=rack,$term.labelSelector.matchLabels.app=other,core.nodeSelector.disk=ssd,edge.tolerations[0].operator=Exists" 5
placed=$(kubectl get statefulset,deployment -o jsonpath='{..nodeSelector.disk} {..podAntiAffinity..topologyKey} {..tolerations..operator}')
[ "$placed" = 'ssd rack kubernetes.io/hostname Exists' ] || fail "the pods are placed by: $placed"

installs wedsync core.replicas=3 5
refuses core.replicas=1 backup.md
refuses $external backup.md
refuses core.storageClass=fast backup.md
refuses core.storage=80Gi 'Grow the disks'
kubectl delete statefulset wedsync-core --cascade=orphan >/dev/null
deploy core.storage=80Gi,core.replicas=5
await 'five core nodes' has_pods 5 --selector=app.kubernetes.io/component=core
refuses core.storage=80Gi,core.replicas=3 'one at a time'
kubectl scale statefulset wedsync-core --replicas=3 >/dev/null
deploy core.storage=80Gi,core.replicas=3
deploy $external,logMoved=true

echo 'kubernetes: the pods are admitted under restricted Pod Security, and harmful upgrades are refused'
