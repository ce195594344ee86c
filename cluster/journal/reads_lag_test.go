package journal_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/clientsync"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// laggingLog is an edge node whose direct reads can go to a mirror of a stream. A mirror gets no deletions, so it responds as a
// lagging replica does.
type laggingLog struct {
	*journal.Journal
	js jetstream.JetStream

	mu    sync.Mutex
	reads map[string]int // by stream, how many more reads go to its mirror
}

const directGet = "$JS.API.DIRECT.GET."

func openLaggingLog(t *testing.T) *laggingLog {
	t.Helper()
	n := startTrio(t, smallBlocks)
	js, err := jetstream.New(n.client(0))
	must(t, err)
	l := &laggingLog{js: js, reads: map[string]int{}}
	cfg := n.edgeConfig()
	cfg.Cluster.Servers = nil
	for _, core := range &n.cfgs {
		relay := natstest.Between(t, core.Cluster.Clients)
		relay.Reroute(l.route)
		cfg.Cluster.Servers = append(cfg.Cluster.Servers, strings.TrimPrefix(relay.URL(), "nats://"))
	}
	l.Journal = openWith(t, cfg)
	return l
}

func (l *laggingLog) route(subject string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if name, ok := strings.CutPrefix(subject, directGet); ok && l.reads[name] > 0 {
		l.reads[name]--
		return subject + "_mirror"
	}
	return subject
}

// mirror copies the n messages of a stream that match filter, and follows later ones.
func (l *laggingLog) mirror(t *testing.T, name, filter string, n uint64) {
	t.Helper()
	var s jetstream.Stream
	awaitSuccess(t, "the mirror of "+name, func() (err error) {
		s, err = l.js.CreateStream(t.Context(), jetstream.StreamConfig{
			Name: name + "_mirror", Mirror: &jetstream.StreamSource{Name: name, FilterSubject: filter}, AllowDirect: true,
		})
		return err
	})
	testkit.EventuallyWithin(t, within, "the messages in the mirror of "+name, func() (error, bool) {
		info, err := s.Info(t.Context())
		return err, err == nil && info.State.Msgs == n
	})
}

// lag sends the next reads of a stream to its mirror.
func (l *laggingLog) lag(name string, reads int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.reads[name] = reads
}

// Each check uses a different stream, so they can share one cluster.
func TestClusterIsNotMisledByALaggingReplica(t *testing.T) {
	t.Parallel()
	l := openLaggingLog(t)
	checkUsageRecovers(t, l)
	checkErasedRecordStaysErased(t, l)
	checkFinishedDeliveryIsNotReviewed(t, l)
	checkNewEventIsFoundByTime(t, l)
	checkReplacedSyncResultCountsOnce(t, l)
}

func checkUsageRecovers(t *testing.T, l *laggingLog) {
	t.Helper()
	addLetter(t, l.Journal, 1, "crm", 10)
	size := addLetter(t, l.Journal, 2, "crm", 500)
	l.mirror(t, layout.Dead, "", 2)
	must(t, l.RemoveDeadLetter(t.Context(), 1))
	l.lag(layout.Dead, 1)
	awaitUsage(t, l.Work.DeadUsage(), map[string]int64{"crm": size}, "crm")
}

// An erasure stores the other records of a message again, so it must not work from a message that was already erased.
func checkErasedRecordStaysErased(t *testing.T, l *laggingLog) {
	t.Helper()
	var records []*event.Record
	for _, id := range []string{"first", "second", "kept"} {
		records = append(records, &event.Record{V: event.Version, Delivery: &event.DeliveryRecord{ID: id, Result: &event.Result{Outcome: event.Delivered}}})
	}
	recordAll(t, l.Journal, records...)
	l.mirror(t, layout.Records, "", 1)
	for _, id := range []string{"first", "second"} {
		s := selectNothing()
		s.Record = func(r *event.Record) bool { return r.Delivery.ID == id }
		must(t, errorOf(l.Eraser.Erase(t.Context(), s, false)))
		l.lag(layout.Records, 100)
	}
	l.lag(layout.Records, 0)
	testkit.EventuallyEqual(t, "the remaining records", "[kept]", func() string {
		entries, err := l.Records(t.Context(), 0, 10, 0)
		must(t, err)
		var ids []string
		for _, e := range entries {
			ids = append(ids, e.Record.Delivery.ID)
		}
		return fmt.Sprint(slices.Compact(ids))
	})
}

func checkFinishedDeliveryIsNotReviewed(t *testing.T, l *laggingLog) {
	t.Helper()
	enqueueRange(t, l.Journal, 1, 2)
	l.mirror(t, layout.Work, "", 2)
	must(t, l.Work.Remove(t.Context(), 1))
	l.lag(layout.Work, 100)
	review := l.Work.ReviewQueue()
	must(t, review.Collect(t.Context(), func(*event.Delivery) (string, error) { return "w", nil }))
	if held, err := review.Read(t.Context(), review.Group("w")); err != nil || !slices.Equal(queueItems(held), []item{2}) {
		t.Errorf("the deliveries %v wait for the review, error %v; want 2", queueItems(held), err)
	}
}

func checkNewEventIsFoundByTime(t *testing.T, l *laggingLog) {
	t.Helper()
	l.mirror(t, layout.Events, "ev.0.none", 0)
	ev, before := newEvent("a:b"), time.Now()
	at := mustAppend(t, l.Journal, ev)
	l.lag(layout.Events, 1)
	if seq, err := l.AppendedSince(t.Context(), ev.Channel, ev.ID, before); seq != at.Seq || err != nil {
		t.Errorf("the event is found at %d, error %v; want %d", seq, err, at.Seq)
	}
}

func checkReplacedSyncResultCountsOnce(t *testing.T, l *laggingLog) {
	t.Helper()
	name := layout.StreamOf(layout.BucketSyncs)
	must(t, l.Clients.PutSynced(t.Context(), "crm", "s", clientsync.Synced{ID: "c", Outcome: event.ProfilePending}))
	l.mirror(t, name, "", 1)
	must(t, l.Clients.PutSynced(t.Context(), "crm", "s", clientsync.Synced{ID: "c", Outcome: event.ProfileCreated}))
	l.lag(name, 1)
	if got, err := l.Clients.Synced(t.Context(), "crm", "s"); err != nil || len(got) != 1 || got[0].Outcome != event.ProfileCreated {
		t.Errorf("the results are %+v, error %v; want only the newer one", got, err)
	}
}
