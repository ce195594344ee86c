#!/usr/bin/env bash
# Renders the Helm chart from the given release directory and checks the resulting manifests.
# "make install-test" runs this script. HELM is the path of the helm binary.
set -euo pipefail
cd "$1"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

fail() { echo "chart: $*" >&2; exit 1; }
render() { "${HELM}" template wedsync wedsync_*_chart.tgz "$@"; }
checksums() { render "$@" | sed -n 's/.*checksum\/config: //p' | sort -u; }

tar -xzf wedsync_*_"$(go env GOHOSTOS)_$(go env GOHOSTARCH)".tar.gz --strip-components=1 -C "$work"
key=$("$work/wedsync" cluster-keys new)
image=$(tar -xOf wedsync_*_image.tar index.json | jq -r '.manifests[0].annotations["io.containerd.image.name"]')
for nodes in 1 3 5; do
  render --set core.replicas=$nodes,core.separateMachines=false >"$work/all.yaml"
  [ "$(sed -n 's/^ *image: //p' "$work/all.yaml" | sort -u)" = "${image#docker.io/}" ] || fail "the chart does not use the release's image, $image"
  ! grep -q podAntiAffinity "$work/all.yaml" || fail 'core.separateMachines=false did not remove the anti-affinity rule'
  sed -n '/^  wedsync.yaml: /,/^---/s/^    //p' "$work/all.yaml" >"$work/wedsync.yaml"
  cluster=()
  [ $nodes = 1 ] || cluster=(WEDSYNC_CLUSTER_KEY="$key" WEDSYNC_CLUSTER_ADVERTISE='[fd00::1]:7946')
  env "${cluster[@]}" "$work/wedsync" config check --config "$work/wedsync.yaml" >/dev/null || fail "the configuration for $nodes nodes is invalid"
done
[ "$(checksums)" = "$(checksums --set core.storage=50Gi)" ] || fail 'nodes would restart although the configuration did not change'
[ "$(checksums)" != "$(checksums --set config.logging.level=debug)" ] || fail 'a configuration change would not restart the nodes'
echo 'chart: one, three and five nodes can be installed'
