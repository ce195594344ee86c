#!/usr/bin/env bash
# Usage: steps.sh [--beside 'TARGET...'] TARGET...
#
# Runs make targets one after the other, and prints the time of each. A failure does not stop the later steps, so that one run
# shows every problem. The summary repeats the end of each failed step, because CI systems often show only the end of a log.
#
# The targets of --beside run meanwhile, at the lowest priority, so they use the time in which the others wait. They must have no
# timeouts. Their output follows when they have finished.
set -uo pipefail
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
touch "$work/failures"
TIMEFORMAT='%0R %0U %0S'

# step NICENESS TARGET runs a target, and adds its line to the results.
step() {
	local result=ok elapsed user system
	echo "=== make $2"
	if ! (time nice -n "$1" make "$2" 2>&1 | tee "$work/$2.log") 2>"$work/$2.time"; then # a subshell counts only its own children
		result=FAIL
		{ echo "=== the end of make $2" && tail -n 30 "$work/$2.log"; } >>"$work/failures"
	fi
	read -r elapsed user system <"$work/$2.time"
	printf '=== %-4s %-16s %4d s, %4d s of CPU\n' "$result" "$2" "$elapsed" $((user + system)) | tee -a "$work/results"
}

# print_beside prints the output of the other steps, if it is complete.
print_beside() {
	if [ -f "$work/finished" ]; then
		cat "$work/finished"
		rm "$work/finished"
	fi
}

if [ "$1" = --beside ]; then
	set -m # otherwise the steps would ignore an interrupt
	{
		for target in $2; do
			step 19 "$target"
		done >"$work/beside" 2>&1
		mv "$work/beside" "$work/finished"
	} </dev/null &
	set +m
	trap 'kill -- -$!; exit 130' INT TERM
	shift 2
fi
for target; do
	step 0 "$target"
	print_beside
done
wait
print_beside
if [ $# -gt 1 ]; then
	echo
	cat "$work/failures" "$work/results"
fi
[ ! -s "$work/failures" ]
