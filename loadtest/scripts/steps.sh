#!/usr/bin/env bash
# Runs the make targets that its arguments name, one after the other, and prints the time of each.
# A failure does not stop the later steps, so that one run shows every problem.
set -uo pipefail
timing=$(mktemp)
trap 'rm "$timing"' EXIT
TIMEFORMAT='%0R %0U %0S'

status=0
results=()
for target; do
	echo "=== make $target"
	result=ok
	if ! { time make "$target" 2>&3; } 3>&2 2>"$timing"; then
		result=FAIL
		status=1
	fi
	read -r elapsed user system <"$timing"
	printf -v line '=== %-4s %-16s %4d s, %4d s of CPU' "$result" "$target" "$elapsed" $((user + system))
	echo "$line"
	results+=("$line")
done
if [ $# -gt 1 ]; then
	printf '%s\n' '' "${results[@]}"
fi
exit $status
