package journal_test

import (
	"errors"
	"sync/atomic"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// A replica fails when the disk is too full to finish work, and recovers when there is room for new events.
func TestFailedWithAFullDisk(t *testing.T) {
	t.Parallel()
	j := open(t)
	var free atomic.Int64
	j.SetDiskFree(&free)
	for _, step := range []struct {
		free   int64
		failed bool
	}{
		{j.DiskReserve() / 2, false},
		{j.DiskReserve()/2 - 1, true},
		{j.DiskReserve() - 1, true},
		{j.DiskReserve(), false},
		{j.DiskReserve() - 1, false},
	} {
		free.Store(step.free)
		j.LookAgain()
		j.Examine()
		if err := j.Health.Failed(); (err != nil) != step.failed || step.failed && !errors.Is(err, journal.ErrFull) {
			t.Errorf("with %d bytes left: %v, failed %t", step.free, err, step.failed)
		}
		if err := j.Health.Refuses(); (err != nil) != (step.free < j.DiskReserve()) {
			t.Errorf("with %d bytes left new events are refused with %v", step.free, err)
		}
	}
}

// A node fails when its JetStream stops.
func TestClusterNodeReportsStoppedLog(t *testing.T) {
	t.Parallel()
	n := startTrio(t, func(c *journal.Config) { c.Logger = c.Logger.Level(zerolog.Disabled) })
	j := n.nodes[0]
	if err := j.Health.Failed(); err != nil {
		t.Fatal(err)
	}
	must(t, j.Disable())
	testkit.EventuallyEqual(t, "the node has failed", true, func() bool { return j.Health.Failed() != nil })
	if err := j.Health.Failed(); !errors.Is(err, logerr.ErrStopped) || n.nodes[1].Health.Failed() != nil {
		t.Errorf("%v, want ErrStopped", err)
	}
}
