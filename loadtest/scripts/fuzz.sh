#!/usr/bin/env bash
# Runs each fuzz target for the duration $1. The other arguments are packages.
set -euo pipefail
duration=$1
shift
for folder in $(go list -f '{{if or .TestGoFiles .XTestGoFiles}}{{.Dir}}{{end}}' "$@"); do
	for target in $(sed -n 's/^func \(Fuzz[A-Za-z0-9_]*\)(.*/\1/p' "$folder"/*_test.go); do
		echo "== ${folder#"$PWD"/} $target"
		go test -vet=off -run '^$' -fuzz "^$target\$" -fuzztime "$duration" "$folder"
	done
done
