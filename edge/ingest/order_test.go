package ingest_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/problem"
)

func openJournal(tb testing.TB) *journal.Journal {
	tb.Helper()
	j, err := journal.Open(tb.Context(), journal.Config{Dir: tb.TempDir(), SyncAlways: true})
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = j.Close(context.WithoutCancel(tb.Context())) })
	return j
}

func numbered(prefix string, n int) []string {
	all := make([]string, n)
	for i := range all {
		all[i] = fmt.Sprint(prefix, i)
	}
	return all
}

func TestConcurrentBroadcastsHaveOneOrder(t *testing.T) {
	t.Parallel()
	in := newIngest(t, ingest.Config{Log: openJournal(t)})
	for w := range 200 {
		var both [2]ingest.Outcome
		var running sync.WaitGroup
		for i := range both {
			running.Go(func() {
				both[i] = in.PublishAll(t.Context(), []ingest.Broadcast{broadcast("", fmt.Sprint("couple:updates:", w), fmt.Sprint("venue:", w))})[0]
			})
		}
		running.Wait()
		if both[0].Refused != nil || both[1].Refused != nil {
			t.Fatalf("%+v", both)
		}
		if a, b := both[0].Receipts, both[1].Receipts; a[0].Seq < b[0].Seq != (a[1].Seq < b[1].Seq) {
			t.Fatalf("wedding %d has two orders: %+v", w, both)
		}
	}
}

func TestABatchWithABookingKeepsItsOrderAcrossChannels(t *testing.T) {
	t.Parallel()
	in := newIngest(t, ingest.Config{Log: openJournal(t)})
	var all []ingest.Broadcast
	for i := range 40 {
		all = append(all, broadcast(fmt.Sprint("e", i), fmt.Sprint("a:", i)))
	}
	all[20].Type = "booking.confirmed"
	var last uint64
	for i, o := range in.PublishAll(t.Context(), all) {
		if o.Refused != nil || o.Receipts[0].Seq <= last {
			t.Fatalf("event %d follows sequence %d: %+v", i, last, o)
		}
		last = o.Receipts[0].Seq
	}
}

// orderedLog records the size of each AppendAll, and rejects the event "huge".
type orderedLog struct {
	memoryLog
	sizes []int
}

func (l *orderedLog) AppendAll(ctx context.Context, events []*event.Event) (stored []journal.Appended, err error) {
	l.sizes = append(l.sizes, len(events))
	for _, ev := range events {
		if ev.ID == "huge" {
			return stored, journal.ErrTooLarge
		}
		at, _ := l.Append(ctx, ev)
		stored = append(stored, at)
	}
	return stored, nil
}

func TestABroadcastIsSplitOnlyIfItIsTooLarge(t *testing.T) {
	t.Parallel()
	log := &orderedLog{}
	large := broadcast("", numbered("a:", 50)...)
	large.Payload = fmt.Appendf(nil, `{"notes":[%s""]}`, strings.Repeat(`"`+strings.Repeat("x", 997)+`",`, 200))
	all := []ingest.Broadcast{broadcast("", numbered("a:", 100)...), broadcast("", numbered("a:", 100)...), broadcast("", "a:1", "b:1"), large}
	for _, o := range newIngest(t, ingest.Config{Log: log}).PublishAll(t.Context(), all) {
		if o.Refused != nil {
			t.Fatal(o.Refused)
		}
	}
	if want := []int{200, 2, 41, 9}; !slices.Equal(log.sizes, want) {
		t.Errorf("appended %v events at a time, want %v", log.sizes, want)
	}
}

func TestAPermanentFailureAffectsOnlyItsBroadcast(t *testing.T) {
	t.Parallel()
	log := &orderedLog{}
	o := newIngest(t, ingest.Config{Log: log}).PublishAll(t.Context(), []ingest.Broadcast{
		broadcast("", "a:1", "a:2"), broadcast("huge", "a:1", "a:2"), broadcast("", "a:2", "a:3"),
	})
	if o[0].Refused != nil || o[1].Refused == nil || o[1].Refused.Code != problem.PayloadTooLarge || o[2].Refused != nil || len(log.all()) != 4 {
		t.Errorf("%+v", o)
	}
}

// BenchmarkPublishAllDurably measures lists of 1,000 copies on a single node that syncs.
func BenchmarkPublishAllDurably(b *testing.B) {
	for name, channels := range map[string]func(i int) []string{
		"50 channels":    func(i int) []string { return []string{fmt.Sprint("a:", i%50)} },
		"pairs":          func(i int) []string { return []string{fmt.Sprint("a:", i), fmt.Sprint("b:", i)} },
		"shared channel": func(i int) []string { return []string{fmt.Sprint("a:", i), "b:1"} },
		"one event":      func(int) []string { return numbered("a:", 1000) },
	} {
		b.Run(name, func(b *testing.B) {
			in := newIngest(b, ingest.Config{Log: openJournal(b)})
			all := make([]ingest.Broadcast, 1000/len(channels(0)))
			for i := range all {
				all[i] = broadcast("", channels(i)...)
			}
			for b.Loop() {
				if o := in.PublishAll(b.Context(), all)[0]; o.Refused != nil {
					b.Fatal(o.Refused)
				}
			}
		})
	}
}
