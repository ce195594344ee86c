#!/usr/bin/env bash
# Unpacks Debian's PostgreSQL and PgBouncer in the folder $1, with the libraries that this machine lacks.
# It does nothing if both are on the PATH.
set -euo pipefail
folder=$1
if [ -d "$folder" ] || { command -v initdb && command -v pgbouncer; } >/dev/null; then
	exit
fi

download() {
	local server missing
	server=$(apt-cache depends postgresql | grep -om1 'postgresql-[0-9]\+') || return
	# LLVM is large, and only compiles queries.
	missing=$(apt-get install --simulate --no-install-recommends "$server" pgbouncer | awk '$1 == "Inst" && $2 ~ /^lib/ && $2 !~ /llvm|libz3|perl/ { print $2 }') || return
	# shellcheck disable=SC2086 # one word for each package
	apt-get download -qq -o APT::Sandbox::User=root "$server" pgbouncer $missing
}

rm -rf "$folder.new"
mkdir -p "$folder.new"
(
	cd "$folder.new"
	download || { apt-get update -qq && download; } ||
		{ echo 'PostgreSQL and PgBouncer could not be downloaded; install them, and put initdb, postgres and pgbouncer on the PATH' >&2; exit 1; }
	for package in *.deb; do
		dpkg-deb -x "$package" .
	done
	rm -rf ./*.deb usr/share/{doc,locale,man} usr/share/postgresql/*/man usr/lib/postgresql/*/lib/bitcode
)
mv "$folder.new" "$folder"
