package bystander_test

import (
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

var full = flag.Bool("full", false, "run the rows at their full sizes, and measure the bystander's waits; use it with -parallel 1")

// The bystander's longest wait in the benchmark.
const (
	requiredWait = 5 * time.Second
	aimedWait    = time.Second
)

// patience only limits how long a failure takes to report.
const patience = 3 * testkit.Timeout

func TestLongBystander(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	for _, d := range disturbances() {
		play(t, d, 1)
	}
}

func TestClusterBystander(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	for _, d := range disturbances() {
		if d.cluster {
			play(t, d, 3)
		}
	}
}

// play runs one row as a subtest, on its own nodes.
func play(t *testing.T, d disturbance, nodes int) {
	t.Helper()
	t.Run(d.name, func(t *testing.T) {
		row := results.add(t, d.name, nodes)
		t.Parallel()
		newBystander(newStage(t, nodes, d), d).endure(d, row)
	})
}

// endure lets the bystander work during a disturbance, checks how she fared, and fills in the row.
func (b *bystander) endure(d disturbance, row *result) {
	s, t := b.stage, b.t
	defer func() { row.wait, row.refused, row.requests = b.longestWait(), b.refused.Load(), b.requests.Load() }()

	defer b.explainFailure()

	trouble := d.start(s)
	stop := b.start()
	s.await("the disturbance to take effect", func() bool { return s.inEffect(trouble) })
	b.awaitRounds(size(6, 20))
	stop()
	b.awaitArrivals()

	b.checkBlame()
	s.checkLogs()
	for _, f := range b.feeds() {
		f.check(t, trouble)
	}
	if wait := b.longestWait(); *full && wait > requiredWait {
		t.Errorf("the bystander waited %v, want at most %v", wait, requiredWait)
	}
	if trouble.active != nil {
		s.await("the disturbance to be still in effect", trouble.active)
	}
}

func TestMain(m *testing.M) {
	code := m.Run()
	if *full {
		results.write(os.Stdout)
	}
	os.Exit(code)
}

var results resultTable

// resultTable is the benchmark's output.
type resultTable struct {
	mu   sync.Mutex
	rows []*result
}

type result struct {
	name              string
	nodes             int
	wait              time.Duration
	refused, requests int64
	failed            bool
}

// add returns the row of a test, which fills it in.
func (r *resultTable) add(t *testing.T, name string, nodes int) *result {
	t.Helper()
	row := &result{name: name, nodes: nodes}
	t.Cleanup(func() { row.failed = t.Failed() })
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rows = append(r.rows, row)
	return row
}

func (r *resultTable) write(out io.Writer) {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	slices.SortStableFunc(r.rows, func(a, b *result) int { return a.nodes - b.nodes })
	fmt.Fprintf(w, "\ndisturbance\tnodes\tlongest wait\trefused\tresult (required: %v, aim: %v)\n", requiredWait, aimedWait)
	for _, row := range r.rows {
		fmt.Fprintf(w, "%s\t%d\t%.2f s\t%d of %d\t%s\n", row.name, row.nodes, row.wait.Seconds(), row.refused, row.requests, row.verdict())
	}
	w.Flush()
}

func (r *result) verdict() string {
	switch {
	case r.failed:
		return "FAILED"
	case r.wait > aimedWait:
		return "ok, but misses the aim"
	}
	return "ok"
}
