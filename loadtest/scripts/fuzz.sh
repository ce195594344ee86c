#!/usr/bin/env bash
# Runs each fuzz target up to the limit $1, such as 20000x or 1m. The other arguments are packages.
# Prefer a number of inputs: Go has sometimes reported the end of a duration as a failure.
set -euo pipefail
limit=$1
shift
module=$(go list -m)
corpus=$(go env GOCACHE)/fuzz
tests=$(mktemp)
trap 'rm -f "$tests"' EXIT

status=0
for package in $(go list -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' "$@"); do
	folder=${package#"$module"/}
	targets=$(sed -n 's/^func \(Fuzz[A-Za-z0-9_]*\)(.*/\1/p' "$folder"/*_test.go)
	if [ -z "$targets" ]; then
		continue
	fi
	# "go test -fuzz" would instrument the dependencies too, and spend most of its time reading their counters.
	go test -c -vet=off -ldflags=-w -gcflags="$module/...=-dwarf=false -d=libfuzzer" -o "$tests" "$package"
	for target in $targets; do
		echo "== $folder $target"
		# By default, minimizing one new input may take a minute.
		flags=(-test.fuzz "^$target\$" -test.fuzztime "$limit" -test.fuzzminimizetime 100x -test.fuzzcachedir "$corpus/$package")
		(cd "$folder" && "$tests" -test.run '^$' "${flags[@]}") || status=1
	done
done
exit $status
