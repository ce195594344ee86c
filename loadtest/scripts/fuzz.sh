#!/usr/bin/env bash
# Runs each fuzz target up to the limit $1, such as 20000x or 1m. The other arguments are packages.
# Prefer a number of inputs: Go 1.26 sometimes reports the end of a duration as a failure.
# Minimizing is limited too, because by default one new input may take a minute.
set -euo pipefail
limit=$1
shift
status=0
for folder in $(go list -f '{{if or .TestGoFiles .XTestGoFiles}}{{.Dir}}{{end}}' "$@"); do
	for target in $(sed -n 's/^func \(Fuzz[A-Za-z0-9_]*\)(.*/\1/p' "$folder"/*_test.go); do
		echo "== ${folder#"$PWD"/} $target"
		go test -vet=off -run '^$' -fuzz "^$target\$" -fuzztime "$limit" -fuzzminimizetime 100x "$folder" || status=1
	done
done
exit $status
