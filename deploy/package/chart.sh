#!/usr/bin/env bash
# Renders the Helm chart from the given release directory and checks the resulting manifests.
# "make install-test" runs this script. HELM is the path of the helm binary.
set -euo pipefail
cd "$1"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

fail() { echo "chart: $*" >&2; exit 1; }
render() { "${HELM}" template wedsync wedsync_*_chart.tgz "$@"; }
settings() { sed -n '/^  wedsync.yaml: /,/^---/s/^    //p' "$work/all.yaml" >"$work/wedsync.yaml"; }
checksums() { render "$@" | sed -n 's/.*checksum\/config: //p' | sort -u; }

tar -xzf wedsync_*_"$(go env GOHOSTOS)_$(go env GOHOSTARCH)".tar.gz --strip-components=1 -C "$work"
key=$("$work/wedsync" cluster-keys new)
image=$(tar -xOf wedsync_*_image.tar index.json | jq -r '.manifests[0].annotations["io.containerd.image.name"]')
for nodes in 1 3 5; do
  render --set core.replicas=$nodes,core.separateMachines=false >"$work/all.yaml"
  [ "$(sed -n 's/^ *image: //p' "$work/all.yaml" | sort -u)" = "${image#docker.io/}" ] || fail "the chart does not use the release's image, $image"
  ! grep -q podAntiAffinity "$work/all.yaml" || fail 'core.separateMachines=false did not remove the anti-affinity rule'
  settings
  cluster=()
  [ $nodes = 1 ] || cluster=(WEDSYNC_CLUSTER_KEY="$key" WEDSYNC_CLUSTER_ADVERTISE='[fd00::1]:7946')
  env "${cluster[@]}" "$work/wedsync" config check --config "$work/wedsync.yaml" >/dev/null || fail "the configuration for $nodes nodes is invalid"
done
external=nats.url=tls://nats:4222,nats.user=wedsync,nats.tlsSecret=tls,nats.clientCertificate=true
for values in core.replicas=5 $external $external,edge.replicas=0; do
  render --set "worker.replicas=2,$values" >"$work/all.yaml"
  settings
  roles=$(sed -n 's/^ *args: \[serve, --roles, "*\(worker[a-z,]*\).*/\1/p' "$work/all.yaml")
  [ -n "$roles" ] || fail "$values has no workers"
  WEDSYNC_CLUSTER_KEY="$key" WEDSYNC_CLUSTER_ADVERTISE='[fd00::1]:7946' WEDSYNC_CLUSTER_ROLES=$roles \
    "$work/wedsync" config check --config "$work/wedsync.yaml" >/dev/null || fail "the workers' configuration for $values is invalid"
done
! grep -q 'kind: StatefulSet' "$work/all.yaml" || fail 'nats.url did not remove the core nodes'
for values in $external core.replicas=1,worker.replicas=1 worker.replicas=1,nats.url=nats://user:password@nats; do
  ! render --set "$values" >/dev/null 2>&1 || fail "$values is accepted"
done
[ "$(checksums)" = "$(checksums --set core.storage=50Gi)" ] || fail 'nodes would restart although the configuration did not change'
[ "$(checksums)" != "$(checksums --set config.logging.level=debug)" ] || fail 'a configuration change would not restart the nodes'
echo 'chart: one, three and five core nodes, workers and an external log can be installed'
