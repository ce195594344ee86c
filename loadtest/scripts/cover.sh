#!/usr/bin/env bash
# Runs the tests and a short chaos campaign, and prints the statement coverage of the code that is not generated.
# It fails if a test fails, or if the coverage is below $1 percent. The other arguments are the campaign's flags.
set -euo pipefail
least=$1
shift
folder=$PWD/coverage
rm -rf "$folder"
mkdir -p "$folder"/{test,child}
go build -coverpkg=./... -o "$folder" ./cmd/wedsync ./loadtest/chaos

export WEDSYNC_BINARY=$folder/wedsync GOCOVERDIR=$folder/child
status=0
loadtest/scripts/test.sh cover -coverpkg=./... -args -test.gocoverdir="$folder/test" || status=1
"$folder/chaos" -binary "$WEDSYNC_BINARY" "$@" || status=1

go tool covdata textfmt -i="$folder/test,$folder/child" -o "$folder/all.out"
grep -Ev '_(templ|gen)\.go:' "$folder/all.out" >"$folder/cover.out"
awk -v least="$least" -f loadtest/scripts/cover.awk "$folder/cover.out"
echo 'by line: go tool cover -html=coverage/cover.out'
exit $status
