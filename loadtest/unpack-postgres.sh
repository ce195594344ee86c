#!/usr/bin/env bash
# Unpacks Debian's PostgreSQL and PgBouncer in the folder $1, with the libraries that this machine lacks.
# It does nothing if both are on the PATH, and does not need root.
set -euo pipefail
folder=$1
if [ -d "$folder" ] || { command -v initdb && command -v pgbouncer; } >/dev/null; then
	exit
fi

# download passes its arguments to apt.
download() {
	local server missing
	server=$(apt-cache "$@" depends postgresql | awk '$1 ~ /Depends:/ && $2 ~ /^postgresql-[0-9]+$/ { print $2 }') && [ -n "$server" ] || return
	# LLVM is large, and only compiles queries.
	missing=$(apt-get "$@" install --simulate --no-install-recommends "$server" pgbouncer |
		awk '$1 == "Inst" && $2 ~ /^lib/ && $2 !~ /llvm|libz3|perl/ { print $2 }') || return
	# shellcheck disable=SC2086 # one word for each package
	apt-get "$@" download -qq "$server" pgbouncer $missing
}

rm -rf "$folder.new"
mkdir -p "$folder.new/apt/lists/partial"
(
	cd "$folder.new"
	export LC_ALL=C
	# The machine's package lists may be missing or outdated, and only root can update them, so the second attempt has its own.
	as_is=(-o APT::Sandbox::User="$(id -un)")
	own=("${as_is[@]}" -o Dir::State::Lists="$PWD/apt/lists" -o Dir::Cache="$PWD/apt")
	download "${as_is[@]}" 2>/dev/null || { rm -f ./*.deb && apt-get "${own[@]}" update -qq && download "${own[@]}"; } ||
		{ echo 'PostgreSQL and PgBouncer could not be downloaded; install them, and put initdb, postgres and pgbouncer on the PATH' >&2; exit 1; }
	for package in *.deb; do
		dpkg-deb -x "$package" .
	done
	rm -rf apt ./*.deb usr/share/{doc,locale,man} usr/share/postgresql/*/man usr/lib/postgresql/*/lib/bitcode
)
mv "$folder.new" "$folder"
