#!/usr/bin/env bash
# Installs one dependency of the build or the tests, or says how to install it. The first argument names a function below.
set -euo pipefail
# shellcheck source=loadtest/scripts/progress.sh
. "$(dirname "$0")/progress.sh"

fail() {
	echo "make: $*" >&2
	exit 1
}

has() { command -v "$1" >/dev/null; }
has_node() { has npm && has node && node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)'; }
quietly() { "$@" >/dev/null; }
may_install() { [ "$(id -u)" = 0 ] && has apt-get; }

apt_install() {
	may_install || return
	with_progress "updating apt's package lists" apt-get update -qq || return
	with_progress "installing $* with apt-get" quietly env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@"
}

go_modules() {
	has go || fail 'the go command is missing; install Go (go.mod says which version)'
	go build net/http encoding/json/v2 html/template & # most of the standard library, which needs no module
	with_progress 'downloading the Go modules' go mod download ||
		fail 'could not download the Go modules; is the module proxy reachable (go env GOPROXY)?'
	wait
}

# npm_modules FOLDER installs the packages in the folder's lock file.
npm_modules() {
	has_node || fail "the npm packages in $1 need Node.js 26 or newer"
	with_progress "installing the npm packages in $1" npm --prefix "$1" ci --no-audit --no-fund --loglevel=error ||
		fail 'could not install the npm packages; is the npm registry reachable (npm ping)?'
	touch "$1/node_modules/.installed"
}

# browser prefers the headless shell, which needs a third of the CPU time of the full browser.
browser() {
	has chromium-headless-shell || apt_install chromium-headless-shell || has chromium ||
		fail 'Chromium is missing; put chromium on the PATH (Debian: apt-get install chromium-headless-shell)'
}

# packages PROGRAM PACKAGE... installs Debian packages if the program is missing.
packages() {
	local program=$1
	shift
	has "$program" || apt_install "$@" || fail "$program is missing; as root, run: apt-get install $*"
}

# unpacked FOLDER PROGRAM... unpacks the Debian package of each missing program in the folder.
unpacked() {
	local download=(apt-get download -qq -o APT::Sandbox::User=root) program
	mkdir -p "$1"
	cd "$1"
	shift
	for program; do
		has "$program" && continue
		"${download[@]}" "$program" || { apt-get update -qq && "${download[@]}" "$program"; } ||
			fail "$program is missing and could not be downloaded; run: apt-get install $program"
		dpkg-deb -x "$program"_*.deb .
		rm "$program"_*.deb
	done
}

# stage PATH creates the folder $staging beside a kept program. The program is moved from there once it is complete, because other
# clones may be looking for it.
stage() {
	mkdir -p "$(dirname "$1")"
	staging=$(mktemp -d "$1.XXXXXX")
	trap 'rm -rf "$staging"' EXIT
}

# go_tool FILE PACKAGE@VERSION builds a program outside go.mod.
go_tool() {
	echo "installing $2"
	stage "$1"
	GOBIN=$staging go install "$2" || fail "$2 could not be installed; is the module proxy reachable?"
	mv "$staging"/* "$1"
}

# npm_tool FOLDER PACKAGE@VERSION...
npm_tool() {
	local folder=$1
	shift
	stage "$folder"
	npm install --prefix "$staging" --no-audit --no-fund --loglevel=error "$@"
	[ -d "$folder" ] || mv "$staging" "$folder"
}

# release FILE COMMIT builds wedsync as it was at the commit.
release() {
	echo "building wedsync at $2"
	stage "$1"
	git archive "$2" | tar -x -C "$staging"
	CGO_ENABLED=0 go build -C "$staging" -buildvcs=false -o wedsync ./cmd/wedsync
	mv "$staging/wedsync" "$1"
}

# kubernetes FOLDER installs the API server and its clients with micromamba. Without micromamba, they must be on the PATH.
kubernetes() {
	if [ ! -x "$1/bin/kubectl" ] && has micromamba; then
		micromamba create -qy -p "$1" --override-channels -c conda-forge etcd kubernetes-server kubernetes-client docker-compose
	fi
}

"$@"
