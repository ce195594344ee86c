package simulation_test

import (
	"bytes"
	"crypto/sha256"
	"maps"
	"reflect"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/tree/simulation"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// occurrences lists what the fixed seeds must reach, so that a fault or a transition cannot become idle unnoticed.
var occurrences = []string{
	"event: settled delivery left out", "inbox: passivated", "link: no owner", "link: refused",
	"inbox: fetched early", "log: held", "log: hold ended",
	"log: retry state saved", "log: write deduplicated", "log: write refused", "mark: ahead of the log",
	"run: no duplicates allowed", "shard: handed over", "shard: lease renewed",

	"fault: acknowledged events lost", "fault: dead letter replayed", "fault: effect after its sender stopped",
	"fault: handover", "fault: integration paused", "fault: kill",
	"fault: lease lapsed", "fault: lease lost", "fault: marks lost", "fault: message delayed out of order",
	"fault: message lost", "fault: panic", "fault: power cut", "fault: queue full", "fault: removals lost",
	"fault: request stalled", "fault: reservation refused", "fault: owner's share of the queue full",
	"fault: response of the log lost", "fault: response of the vendor lost", "fault: retry state lost",
	"fault: unacknowledged events lost", "fault: vendor failed", "fault: vendor sent Retry-After", "fault: vendor slow",

	"state: Ending -> Finished", "state: Finished -> Released", "state: Offered -> Received", "state: Received -> Stored",
	"state: Sending -> Ending", "state: Sending -> Finished", "state: Sending -> Waiting", "state: Stored -> Waiting",
	"state: Waiting -> Ending", "state: Waiting -> Finished (duplicate)", "state: Waiting -> Sending", "state: spilled",
	"state: Waiting -> Ending (passed)", "fault: vendor refused",

	"fault: call timed out", "fault: unsaved reports lost", "wedding: lost report repeated", "state: Sending -> Finished (superseded)", "wedding: corrected",
}

func TestFirstSeeds(t *testing.T) {
	t.Parallel()
	for seed := uint64(1); seed <= 40; seed++ {
		if result := simulation.Run(seed); len(result.Findings) > 0 {
			t.Fatal(simulation.Failure(seed, result.Findings))
		}
	}
}

func TestFixedSeeds(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	seen := map[string]int{}
	for seed := uint64(1); seed <= 500; seed++ {
		result := simulation.Run(seed)
		if len(result.Findings) > 0 {
			t.Fatal(simulation.Failure(seed, result.Findings))
		}
		maps.Copy(seen, result.Counts)
	}
	for _, name := range occurrences {
		if _, ok := seen[name]; !ok {
			t.Errorf("no seed reached %q", name)
		}
	}
}

func TestSeedReplaysExactly(t *testing.T) {
	t.Parallel()
	checkReplays(t, 1, 4)
}

func TestFurtherSeedsReplayExactly(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	checkReplays(t, 5, 30)
}

func checkReplays(t *testing.T, from, to uint64) {
	t.Helper()
	for seed := from; seed <= to; seed++ {
		first, second := sha256.New(), sha256.New()
		traced := simulation.Trace(seed, first)
		simulation.Trace(seed, second)
		if !bytes.Equal(first.Sum(nil), second.Sum(nil)) {
			t.Errorf("seed %d has two different traces", seed)
		}
		if plain := simulation.Run(seed); !reflect.DeepEqual(plain, traced) {
			t.Errorf("tracing changes the result of seed %d from %v to %v", seed, plain, traced)
		}
	}
}

func TestFailureNamesTheReplayCommand(t *testing.T) {
	t.Parallel()
	text := simulation.Failure(7, strings.Split("abcdefghijkl", ""))
	for _, want := range []string{"seed 7 failed:\n  a\n", "and 2 more findings", "simulate -seed 7"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q does not contain %q", text, want)
		}
	}
}
