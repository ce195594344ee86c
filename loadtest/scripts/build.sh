#!/usr/bin/env bash
# Builds the Go program $2 as the file $1, and reports how many packages it has reached.
set -euo pipefail
file=$1 program=$2

# count_packages TOTAL reads the output of "go build -v". It counts the names of packages, and passes errors on.
count_packages() {
	local started=0 reported=$SECONDS line
	while IFS= read -r line; do
		if [[ $line == *[[:space:]]* ]]; then
			echo "$line" >&2
			continue
		fi
		started=$((started + 1))
		if [ $((SECONDS - reported)) -ge 10 ]; then
			echo "  compiling package $started of $1 ($SECONDS s)"
			reported=$SECONDS
		fi
	done
}

echo "building $file"
total=$(go list -e -deps -f '{{if .Stale}}{{.ImportPath}}{{end}}' "$program" | awk 'END { print NR }')
if [ "$total" -gt 100 ]; then
	echo "  $total packages to compile; a first build takes about 4 minutes on two cores"
fi
go build -v -o "$file" "$program" 2>&1 | count_packages "$total"
