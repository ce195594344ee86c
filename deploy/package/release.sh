#!/usr/bin/env bash
# Builds the files of a release: archives, packages, a container image, a Helm chart, CycloneDX SBOMs and checksums.
# "make release" runs this script. The build is reproducible: the same commit always gives the same files.
# goreleaser builds the binaries, archives and packages from .goreleaser.yaml. This script builds the rest, because
# goreleaser does not build charts, needs Docker or a registry for images, and needs a scanner for SBOMs.
#   DIST        output directory, emptied first
#   GORELEASER  path of goreleaser
#   REGCTL      path of regctl, which builds the image
#   PLATFORMS   for example "linux/amd64 darwin/arm64"
#   VERSION     for example v1.2.3-rc.1; defaults to the version in the source
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
repository=$PWD
: "${DIST:=dist}" "${GORELEASER:=goreleaser}" "${REGCTL:=regctl}" "${VERSION:=}"
: "${PLATFORMS:=linux/amd64 linux/arm64 darwin/amd64 darwin/arm64}"

fail() { echo "release: $*" >&2; exit 1; }
tar --version 2>/dev/null | grep -q GNU || fail 'GNU tar is missing; it is required for reproducible archives'
command -v jq >/dev/null || fail 'jq is missing; install the package jq'
for tool in "$GORELEASER" "$REGCTL"; do
  command -v "$tool" >/dev/null || fail "$tool is missing; \"make release\" installs it"
done
revision=$(git rev-parse HEAD) || fail 'this is not a git repository; a release is built from a commit'
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
COMMITTED=$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y-%m-%dT%H:%M:%SZ)
export SOURCE_DATE_EPOCH COMMITTED CGO_ENABLED=0
unset GOFLAGS # the Makefile gives up some optimizations for faster builds
export SOURCE_DATE_EPOC=$SOURCE_DATE_EPOCH # regctl's spelling

source=$(sed -n 's/^const source = "\(.*\)"$/\1/p' cmd/wedsync/node/version.go)
if [ -z "$VERSION" ]; then
  VERSION=$source
  tagged=$(git rev-parse --quiet --verify "refs/tags/$source^{commit}") || tagged=$revision
  # Later commits and uncommitted changes get a development version.
  [ "$tagged" = "$revision" ] && [ -z "$(git status --porcelain)" ] || VERSION+=+dev.$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y%m%d%H%M%S)
fi
[[ $VERSION =~ ^$source([-+]|$) ]] || fail "the source is for $source, not for $VERSION; change it in cmd/wedsync/node/version.go"
export VERSION GORELEASER_CURRENT_TAG=$VERSION

pack() { # tar with reproducible output
  tar --sort=name --owner=0 --group=0 --numeric-owner --mode='u+rw,go+r,go-w,a+X' --mtime="@$SOURCE_DATE_EPOCH" "$@"
}

# copy_tracked copies a folder without the files that git does not track, such as installed npm packages.
copy_tracked() { # source, destination
  mkdir -p "$2"
  git -C "$1" ls-files -z | tar -C "$1" --null --files-from=- -c | tar -C "$2" -x
}

# programs runs goreleaser for the platforms in PLATFORMS.
programs() {
  local config target
  config=$(<.goreleaser.yaml)
  for target in linux_amd64 linux_arm64 darwin_amd64 darwin_arm64; do
    [[ " $PLATFORMS " == *" ${target/_//} "* ]] || config=$(sed "s/, $target\>//; s/\<$target, //" <<<"$config")
  done
  # goreleaser requires a git remote, but never contacts it.
  GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=remote.origin.url GIT_CONFIG_VALUE_0=https://github.com/wedsync/wedsync \
    "$GORELEASER" release --config - --clean --skip=announce,publish,validate <<<"$config"
}

# image builds the container image for one platform. It contains only the binary and the license, and no C library.
# Its environment variables come from the Dockerfile.
image() { # platform, program
  local files=$WORK/files name=ocidir://$WORK/image:${1#*/} variable settings=()
  mkdir -p "$files"/{usr/local/bin,data,tmp}
  cp "$2" "$files/usr/local/bin/wedsync"
  cp LICENSE "$files"
  pack -C "$files" -cf "$WORK/layer.tar" LICENSE usr
  pack -C "$files" --owner=10001 --group=10001 --mode=0750 -rf "$WORK/layer.tar" data
  pack -C "$files" --mode=1777 -rf "$WORK/layer.tar" tmp
  for variable in PATH=/usr/local/bin $(sed -n 's/^ENV //p' cmd/wedsync/Dockerfile); do settings+=(--env "$variable"); done
  "$REGCTL" image create "$name" --platform "$1" --created "$COMMITTED" \
    --label "org.opencontainers.image.version=${VERSION#v}" --label "org.opencontainers.image.revision=$revision"
  "$REGCTL" image mod "$name" --replace --layer-add "tar=$WORK/layer.tar" "${settings[@]}" --user 10001 \
    --config-entrypoint '["wedsync"]' --config-cmd '["serve"]' --expose-add 8080/tcp --volume-add /data >/dev/null
  images+=(--ref "$name")
}

sbom() { # program, file
  go version -m -json "$1" | jq --arg version "$VERSION" --arg time "$COMMITTED" '
    def part($path; $version): "pkg:golang/\($path)@\($version)" as $purl | {type: "library", name: $path, version: $version, purl: $purl, "bom-ref": $purl};
    {
      bomFormat: "CycloneDX", specVersion: "1.6", version: 1,
      metadata: {timestamp: $time, component: (part(.Main.Path; $version) + {type: "application"})},
      components: ([part("std"; .GoVersion | ltrimstr("go"))] + [.Deps[] | (.Replace // .) | part(.Path; .Version)])
    }' >"$2"
}

rm -rf "$DIST"
mkdir -p "$DIST"
WORK=$(mktemp -d)
mkdir -p bin
DOCS=$(mktemp -d bin/docs.XXXXXX) # goreleaser's archives accept only relative paths
export WORK DOCS
trap 'rm -rf "$WORK" "$repository/$DOCS"' EXIT

go run -trimpath -buildvcs=false ./cmd/wedsync man "$WORK/man"
copy_tracked docs "$DOCS"
chmod -R u=rwX,go=rX "$DOCS" "$WORK/man"
find "$DOCS" "$WORK/man" -exec touch -d "$COMMITTED" {} +
programs
mv bin/goreleaser/*.{tar.gz,deb,rpm} "$DIST"

images=()
for platform in $PLATFORMS; do
  built=$(echo bin/goreleaser/wedsync_"${platform/\//_}"_*/wedsync)
  sbom "$built" "$DIST/wedsync_${VERSION#v}_${platform/\//_}.cdx.json"
  [[ $platform != linux/* ]] || image "$platform" "$(echo bin/goreleaser/image_"${platform/\//_}"_*/wedsync)"
done
tag=$(tr + _ <<<"${VERSION#v}") # image tags cannot contain "+"
if [ ${#images[@]} != 0 ]; then
  "$REGCTL" index create "ocidir://$WORK/image:all" "${images[@]}"
  "$REGCTL" image export --name "wedsync/wedsync:$tag" "ocidir://$WORK/image:all" "$DIST/wedsync_${VERSION#v}_image.tar"
fi

copy_tracked deploy/chart "$WORK/chart/wedsync"
sed -i -e "s/^version: .*/version: ${VERSION#v}/" -e "s/^appVersion: .*/appVersion: \"$tag\"/" "$WORK/chart/wedsync/Chart.yaml"
pack -C "$WORK/chart" -c wedsync | gzip -n >"$DIST/wedsync_${VERSION#v}_chart.tgz"

cd "$DIST"
sha256sum -- * >"$WORK/SHA256SUMS"
mv "$WORK/SHA256SUMS" .
ls
