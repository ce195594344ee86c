package e2e_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// TestLongNewEventsArriveAfterALostTail simulates a power cut in which some streams lose their last writes and
// the others do not. New events can then get the sequences of lost events, and must still be delivered.
func TestLongNewEventsArriveAfterALostTail(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	const lastKept, lastLost, last = 3, 8, 20 // event numbers
	for name, c := range map[string]struct {
		streams []string // the streams that lose their tails
		pending bool     // the lost events still have deliveries in the work queue
	}{
		"the routing offset is ahead":                     {streams: []string{eventStream}},
		"the routing offset and the work queue are ahead": {streams: []string{eventStream}, pending: true},
		"the work queue is ahead":                         {streams: []string{eventStream, routedStream}, pending: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := within(t, 5*time.Minute)
			node := newTestNode(t, "--clickhouse", "off", "--set", "log.syncAlways=false")
			crm, witness := newSink(t, "crm"), newSink(t, "witness")
			// publish returns when the witness has the last event, so all of them have been routed.
			publish := func(from, to int) {
				for n := from; n <= to; n++ {
					node.publishNumber(ctx, 0, n)
				}
				awaitArrival(t, witness, uint64(to))
			}
			node.start(ctx)
			connect(ctx, t, node.API, crm, witness)
			publish(1, lastKept)
			node.awaitDelivery(ctx, crm, 0, lastKept, deliveryStatus.finished)
			node.stop(ctx)
			restore := saveStreams(t, node.Dir, c.streams)

			node.start(ctx)
			if c.pending {
				node.control(ctx, crm.id, "pause", map[string]string{"reason": "maintenance"})
			}
			publish(lastKept+1, lastLost)
			if !c.pending {
				node.awaitDelivery(ctx, crm, 0, lastLost, deliveryStatus.finished)
			}
			node.stop(ctx)
			restore()

			node.start(ctx)
			publish(lastLost+1, last)
			if c.pending {
				node.control(ctx, crm.id, "resume", nil)
			}
			awaitArrival(t, crm, last)
			for _, s := range []*sink{crm, witness} {
				s.verifyRepeats(t, 0)
				lane := s.lane(0)
				for n := uint64(lastLost + 1); n <= last; n++ {
					if !slices.Contains(lane, n) {
						t.Errorf("%s never got event %d, which was accepted after the power cut; it got %v", s.id, n, lane)
						break
					}
				}
			}
		})
	}
}

// awaitArrival waits until a sink has accepted the numbered event of the first channel.
func awaitArrival(t *testing.T, s *sink, number uint64) {
	t.Helper()
	testkit.Eventually(t, s.id+" to get the last event", func() ([]uint64, bool) {
		lane := s.lane(0)
		return lane, slices.Contains(lane, number)
	})
}

// saveStreams copies the files of a stopped node's streams. Calling restore discards all later writes to them.
func saveStreams(t *testing.T, data string, names []string) (restore func()) {
	t.Helper()
	copies := map[string]string{} // by the stream's directory
	err := filepath.WalkDir(data, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Base(filepath.Dir(path)) != "streams" || !slices.Contains(names, filepath.Base(path)) {
			return err
		}
		copies[path] = filepath.Join(t.TempDir(), "stream")
		return os.CopyFS(copies[path], os.DirFS(path))
	})
	if err != nil || len(copies) != len(names) {
		t.Fatalf("saving the streams %v: found %v, %v", names, copies, err)
	}
	return func() {
		for dir, saved := range copies {
			if err := os.RemoveAll(dir); err != nil {
				t.Fatal(err)
			}
			if err := os.CopyFS(dir, os.DirFS(saved)); err != nil {
				t.Fatal(err)
			}
		}
	}
}
