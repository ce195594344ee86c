#!/usr/bin/env bash
# Runs the tests with a shifted clock, at each of the moments in MOMENTS. docs/develop/testing.md describes them.
# $1 is the commit of the latest release.
set -euo pipefail
scripts=$(dirname "$0")
folder=$PWD/bin/shifted
mkdir -p "$folder"

# PostgreSQL may run as another user, who must be able to read the library.
public=$(mktemp -d)
trap 'rm -r "$public"' EXIT
cc -O2 -Wall -shared -fPIC -o "$public/shift.so" loadtest/shiftclock/native/shift.c
chmod -R a+rX "$public"

go build -o "$folder/shiftclock" ./loadtest/shiftclock
overlay=$("$folder/shiftclock" -moments="${MOMENTS:-}" -overlay "$folder")
export GOFLAGS="${GOFLAGS:-} '-overlay=$overlay'" # also for the programs that tests build
export WEDSYNC_BINARY=$folder/wedsync
"$scripts/build.sh" "$WEDSYNC_BINARY" ./cmd/wedsync
export WEDSYNC_TEST_RELEASED=$folder/released # the kept program has the true clock
"$scripts/install.sh" release "$WEDSYNC_TEST_RELEASED" "$1"

shifted=(-exec "'$folder/shiftclock' '-library=$public/shift.so' '-moments=${MOMENTS:-}'")
echo 'checking that the shift is in force'
PKG=./loadtest/shiftclock RUN=TestLongEveryPartHasTheSameClock TESTFLAGS='' "$scripts/test.sh" shifted-clock "${shifted[@]}"
"$scripts/test.sh" shifted-clock "${shifted[@]}"
