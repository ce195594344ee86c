package keeper_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

func TestAFailedWriteDoesNotListAMergedWeddingAgain(t *testing.T) {
	t.Parallel()
	o, ctx := newOldWedding(t), t.Context()
	duplicate, kept := o.delivering(), o.NewKeeper("c1", 1)
	outdatedEntry, err := event.Encode(o.get().Entry())
	o.must(err)
	merged := o.process(kept, &keeper.Merge{Duplicate: "k7"})
	o.must(merged.Err())

	cut, cancel := context.WithCancel(ctx)
	cancel()
	for _, k := range []*keeper.Keeper{duplicate, kept} {
		if _, err := k.ProcessOne(cut, keeper.Request{Command: &keeper.SetImported{Checksums: map[string]string{"place": "1"}}}); err == nil {
			t.Fatal("the write has not failed")
		}
	}
	o.must(o.Journal.Weddings().SaveEntry(ctx, "k7", outdatedEntry)) // the first half of the duplicate's write

	keeper.CheckSuspects(o.Maintainer(), cut) // a check that fails must be repeated
	o.must(o.Index.Await(ctx))
	if o.Index.At("k7") == nil {
		t.Fatal("the outdated entry is not listed")
	}

	o.maintainAsFollower()
	o.must(o.Index.Await(ctx))
	if o.Index.At("k7") != nil || o.Index.At("c1") == nil {
		t.Errorf("the duplicate has the entry %+v, and the wedding %+v; want only the second", o.Index.At("k7"), o.Index.At("c1"))
	}
}

// statement returns what the product says on a channel.
func (o *oldWedding) statement(channel, payload string) *keeper.Apply {
	o.now = o.now.Add(time.Second)
	o.lastSeq++
	return &keeper.Apply{Statement: o.Statement(&event.Event{
		ID: fmt.Sprint("e", o.lastSeq), Seq: o.lastSeq, Channel: channel, Type: "timeline.updated", Payload: []byte(payload),
		Source: "api", Author: map[string]string{}, OccurredAt: o.now, AcceptedAt: o.now,
	})}
}

// entry returns the current index entry with a key, or nil.
func (o *oldWedding) entry(key string) *wedding.Entry {
	o.t.Helper()
	o.must(o.Index.Await(o.t.Context()))
	return o.Index.At(key)
}

func (o *oldWedding) revision(key string) uint64 {
	o.t.Helper()
	stored, err := o.Journal.Weddings().Get(o.t.Context(), key)
	o.must(err)
	return stored.Revision
}

func TestARedirectedWriterLeavesNoEntry(t *testing.T) {
	t.Parallel()
	o := newOldWedding(t)
	actor := o.NewKeeper("31", 1)
	_, err := actor.ProcessOne(t.Context(), keeper.Request{
		Name:    event.ParseWeddingName("31"),
		Command: &keeper.SetParticipant{Participant: team.Participant{ID: "5", Owner: facts.Owner{"supplierId": "5"}}},
	})
	o.must(err)
	_, err = o.Do(t.Context(), "32", o.statement("desk:north", `{"weddingId":32,"coupleId":31,"ceremonyTime":"2027-09-04"}`))
	o.must(err)

	result := o.process(actor, o.statement("supplier:dashboard:6", `{"coupleId":31,"ceremonyTime":"2027-09-05"}`))
	if result.Redirect != "32" {
		t.Fatalf("the statement about the other wedding's couple has the result %+v", result)
	}
	if e := o.entry("31"); e.Start != "" || !slices.Equal(e.Owners, []string{"supplierId=5"}) {
		t.Errorf("the entry is %+v", e)
	}
}

func TestAnOutdatedWriterDoesNotListADeletedWedding(t *testing.T) {
	t.Parallel()
	o := newOldWedding(t)
	actor := o.delivering()
	actor.StayRecent()
	o.must(o.Command(t.Context(), "k7", &keeper.Delete{}))
	if result := o.process(actor, &keeper.Prune{}); !result.NotFound {
		t.Errorf("the result is %+v", result)
	}
	if e := o.entry("k7"); e != nil {
		t.Errorf("the entry is %+v", e)
	}
}

func TestOnlyWrongEntriesAreRepaired(t *testing.T) {
	t.Parallel()
	for name, repair := range map[string]func(*oldWedding){
		"the sweep": func(o *oldWedding) { o.must(keeper.Sweep(o.Maintainer(), o.t.Context())) },
		"a list": func(o *oldWedding) {
			_, err := o.ReadEach(o.t.Context(), o.Index.Find(wedding.Query{}), func(int, *wedding.Wedding) {})
			o.must(err)
			o.maintainAsFollower()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOldWedding(t)
			o.delivering()
			right, bystander := o.entry("k7"), o.revision("c1")
			o.must(o.Journal.Weddings().SaveEntry(t.Context(), "k7", []byte(`{"start":"2027-09-04","owners":["supplierId=9"]}`)))
			o.must(o.Index.Await(t.Context()))

			repair(o)
			if e := o.entry("k7"); e.Start != right.Start || !slices.Equal(e.Owners, right.Owners) {
				t.Errorf("the entry is %+v, want %+v", e, right)
			}
			repaired := o.revision("k7")
			repair(o)
			if o.revision("k7") != repaired || o.revision("c1") != bystander {
				t.Error("a wedding with a correct entry was rewritten")
			}
		})
	}
}

// maintainAsFollower runs one round of maintenance on a node that does not lead.
func (o *oldWedding) maintainAsFollower() {
	ctx, stop := context.WithCancel(o.t.Context())
	defer stop()
	o.Backlog = prometheus.NewGauge(prometheus.GaugeOpts{Name: "backlog"})
	o.Leads = func() bool {
		stop()
		return false
	}
	o.Maintainer().Run(ctx)
}
