package season_test

import (
	"cmp"
	"flag"
	"fmt"
	"math"
	"os"
	"runtime/debug"
	"sync/atomic"
	"testing"

	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

var (
	featuresFlag = flag.String("features", "", "play one combination, such as items,quiet or all,-slo, instead of the table")
	mixFlag      = flag.Bool("mix", false, "let each seed choose about half of the features")
	fromFlag     = flag.Uint64("from", 1, "the first seed")
	seedsFlag    = flag.Uint64("seeds", 0, "the number of seeds for each combination (default: as in the table)")
	nodesFlag    = flag.Int("nodes", 1, "the number of nodes: 1 or 3")
	shrinkFlag   = flag.Int64("shrink", 1, "how many failures of each combination to shrink")
	omitFlag     stepList
)

func TestMain(m *testing.M) {
	embedded.MaybeRunChild()
	flag.Var(&omitFlag, "omit", "the steps to leave out, such as 2,3,7")
	debug.SetGCPercent(400) // each seed's node is garbage within a second
	os.Exit(m.Run())
}

func TestSeason(t *testing.T) {
	t.Parallel()
	testkit.WholeNode(t)
	for _, c := range selectCombinations() {
		t.Run(c.features, func(t *testing.T) {
			t.Parallel()
			c.run(t, *nodesFlag)
		})
	}
}

func TestClusterSeason(t *testing.T) {
	t.Parallel()
	for _, c := range onThreeNodes {
		t.Run(c.features, func(t *testing.T) {
			t.Parallel()
			c.run(t, 3)
		})
	}
}

func selectCombinations() []combination {
	if *featuresFlag != "" {
		return []combination{{features: *featuresFlag, seeds: 1}}
	}
	return combinations
}

// run plays each seed as a parallel subtest.
func (c combination) run(t *testing.T, nodes int) {
	t.Helper()
	features, err := parseFeatures(c.features)
	if err != nil {
		t.Fatal(err)
	}
	if nodes > 1 || features.has(slo) {
		testkit.Integration(t)
	}
	if features.has(slo) {
		testkit.Need(t, testkit.ClickHouse)
	}
	var played, failed atomic.Int64
	t.Cleanup(func() { t.Logf("%s: %d of %d seeds clean", c.features, played.Load()-failed.Load(), played.Load()) })
	for i := range cmp.Or(*seedsFlag, c.seeds) {
		s := script{features: features, seed: *fromFlag + i, nodes: nodes, omitted: omitFlag}
		if *mixFlag {
			s.features = features.mix(s.dice(math.MaxInt32))
		}
		t.Run(fmt.Sprint(s.seed), func(t *testing.T) {
			t.Parallel()
			result := s.play(t.Context())
			played.Add(1)
			if result.clean() {
				return
			}
			if failed.Add(1) <= *shrinkFlag && result.worthShrinking() {
				result = result.shrink(t.Context())
			}
			t.Error(result)
		})
	}
}
