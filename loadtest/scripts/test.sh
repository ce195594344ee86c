#!/usr/bin/env bash
# Runs the Go tests of the make target $1, and reports the results. Package loadtest/testkit describes the tiers.
#   PKG, RUN   select packages and tests in place of the target's own
#   TESTFLAGS  further flags for "go test"
# shellcheck disable=SC2046,SC2086 # lists of packages and flags are split into words
set -euo pipefail
target=$1
shift
extra_flags=("$@")
export WEDSYNC_BINARY=${WEDSYNC_BINARY:-$PWD/bin/wedsync} # the program that end-to-end tests start
export GOGC=${GOGC:-400}                                  # tests have small heaps, which would be collected very often

# GOGC would multiply the few large heaps too. Four test programs run at a time, and must fit in 6 GB with their servers.
if [ "$target" = check ] || [ "$target" = package-test ] || [ "$target" = node-test ]; then
	export GOMEMLIMIT=${GOMEMLIMIT:-1000MiB}
fi

slow='^Test(Cluster|Crash|Long)'
mutants='FindsMutations$'

# Shuffling disables Go's test cache.
shuffle=${CI:+-shuffle=on}

# Four programs run at a time, and each gets its share of the cores. With more, its threads would keep waking each other. The steps of
# "make verify" use all cores, so that their goroutines really run in parallel.
shared="-p 4 -cpu $((($(getconf _NPROCESSORS_ONLN) + 3) / 4))"

# The race detector runs on these packages' short tests,
concurrent=(
	./actors ./actors/delivery ./actors/{pipeline/exchange,metrics/observer} ./actors/tree{,/host,/shard,/channel,/wedding,/integration} ./actors/registry
	./analytics/{alerts,live,recording} ./cluster/... ./edge ./edge/{access,access/audit,ingest,webhook,ws} ./loadtest/rig
)
# and on these tests in cmd/wedsync: a whole node with its outbox reader, and a cluster.
race_scenes='^TestScene(OutboxAsDocumented|ThreeNodesCountUpdatesEverywhere)$'

# These packages start first, so that they do not finish alone.
longest='./cmd/wedsync ./cluster/journal ./actors ./analytics ./cmd/wedsync/node ./loadtest/season ./loadtest/e2e ./edge/ws'

# all_packages lists every package except the upgrade tests.
all_packages() {
	echo $longest
	go list ./... | grep -v '/loadtest/upgrade$'
}

slow_packages() {
	git grep --untracked -lE "^func ${slow#^}" -- '*_test.go' | sed 's,^,./,; s,/[^/]*$,,' | sort -u
}

# use_memory puts temporary files in memory if there is room, which makes syncs cheap. The chaos test has real disks.
# The path is fixed because it is part of the key of Go's test cache.
use_memory() {
	local folder=/dev/shm/wedsync-test-$UID free_kb
	free_kb=$(df -Pk /dev/shm 2>/dev/null | awk 'END { print $4 + 0 }') || return 0
	if [ -n "${TMPDIR:-}" ] || [ "$free_kb" -lt 4000000 ]; then
		return
	fi
	if mkdir -p -m 700 "$folder" && [ -O "$folder" ]; then
		export TMPDIR=$folder
	fi
}

# inputs prints a checksum of the program, and of the files that a test's child process might read. Outside a Git repository, it
# differs in every run.
inputs() {
	{
		cksum <"$WEDSYNC_BINARY" &&
			git ls-files -z --cached --others --exclude-standard -- ':!*_test.go' | xargs -0 cksum ||
			echo "$$ $(date)"
	} 2>/dev/null | cksum
}

# go_test PACKAGES TESTS SKIPPED-TESTS FLAG... prints JSON. It leaves vet to the linter.
go_test() {
	local packages=${PKG:-$1} selection=(-run "$2" -skip "$3")
	shift 3
	if [ -n "${RUN:-}" ]; then
		selection=(-run "^$RUN\$")
	fi
	go test -json -vet=off -ldflags=-w $packages "${selection[@]}" "$@" ${TESTFLAGS:-} ${extra_flags+"${extra_flags[@]}"}
}

run_target() {
	case $target in
	check)
		edited=$(loadtest/scripts/edited-packages.sh)
		go_test "${edited:-$(all_packages)}" . "$slow" -short $shared -timeout=10m
		;;
	package-test)
		[ -n "${RUN:-}" ] || export WEDSYNC_TEST_SCENES_ONLY=yes
		go_test "$(all_packages)" . "$slow" $shuffle $shared -timeout=25m
		;;
	node-test)
		if [ -n "${PKG:-}${RUN:-}" ]; then
			go_test "$(all_packages)" . "$slow" $shuffle -p 3 -timeout=25m
		else
			go_test "$longest $(cut -d ' ' -f 1 "$LEFT" | uniq)" "^($(cut -d ' ' -f 2 "$LEFT" | paste -sd '|' -))\$" '' $shuffle -p 3 -timeout=25m
		fi
		;;
	slow-test)
		go_test "$(slow_packages)" "$slow" "$mutants" $shuffle -p 2 -timeout=30m
		;;
	race)
		CGO_ENABLED=1 go_test "${concurrent[*]}" . "$slow" -race -short $shuffle -p 3 -timeout=30m
		;;
	race-nodes)
		CGO_ENABLED=1 go_test ./cmd/wedsync "$race_scenes" '' -race -count=1 -parallel 1 -timeout=20m
		;;
	race-all)
		GOGC=100 # the race detector multiplies the heap's size
		CGO_ENABLED=1 go_test "$(all_packages)" . "$mutants" -race $shuffle -p 2 -timeout=60m
		;;
	upgrade)
		go_test ./loadtest/upgrade . '' -count=1 -timeout=20m
		;;
	shifted-clock) # shifted-clock.sh adds the flag that runs each package at every moment
		go_test "$(all_packages) ./loadtest/upgrade" . "$mutants" -count=1 -p 3 -timeout=3h
		;;
	cover)
		go_test "$(all_packages)" . "$mutants" $shuffle -p 3 -timeout=60m
		;;
	*)
		echo "$0: unknown target $target" >&2
		exit 2
		;;
	esac
}

# "go list -export" compiles the tests without linking them, which Go would not cache.
case $target in
compile-tests)
	echo 'compiling the tests'
	exec go list -e -export -test ${PKG:-$(all_packages)} >/dev/null
	;;
compile-race)
	CGO_ENABLED=1 exec go list -e -export -test -race "${concurrent[@]}" ./cmd/wedsync >/dev/null
	;;
esac

use_memory
WEDSYNC_TEST_INPUTS=$(inputs)
export WEDSYNC_TEST_INPUTS
echo 'running the tests'
report=(-target "$target")
if [ "$target" = package-test ] && [ -z "${PKG:-}${RUN:-}${TESTFLAGS:-}" ]; then
	report+=(-left "$LEFT")
fi
run_target | go run ./loadtest/internal/testreport "${report[@]}"
