package migration_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/keeper/keepertest"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/actors/migration"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/journal/shards"
	"github.com/wedsync/wedsync/cluster/progress"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// installation is a log whose migration has not run.
type installation struct {
	migration.Migration
	t       *testing.T
	now     time.Time
	lastSeq uint64
	imports int // calls of ImportCalendars
}

func newInstallation(t *testing.T) *installation {
	t.Helper()
	in := &installation{t: t, now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)}
	s := keepertest.ServiceWithOneWedding(t, &in.now, "")
	s.Suppressions = suppression.NewList(s.Common)
	s.Erased = func(event.Delivery) bool { return false }
	s.Leads = func() bool { return true }
	s.Ask = func(context.Context, string, keeper.Request) (keeper.Result, error) {
		return keeper.Result{}, keeper.ErrNoActor
	}
	in.Weddings, in.Contacts = s, contacts.New(s.Registry, nil)
	in.OfferedTypes = func() []string { return nil }
	in.ImportCalendars = func(context.Context) (bool, error) {
		in.imports++
		return false, nil
	}
	lease, err := s.Journal.Leases().Claim(t.Context(), shards.ShardLease(0))
	in.must(err)
	shard, err := s.Journal.Shard(t.Context(), 0, lease) // only a takeover shows whether events must be replayed
	in.must(err)
	t.Cleanup(shard.Close)
	return in
}

func (in *installation) must(err error) {
	in.t.Helper()
	if err != nil {
		in.t.Fatal(err)
	}
}

// apply adds an event on a supplier's channel to the wedding k7.
func (in *installation) apply(eventType, payload string, author map[string]string) {
	in.t.Helper()
	in.now = in.now.Add(time.Second)
	in.lastSeq++
	st := in.Weddings.Statement(&event.Event{
		ID: fmt.Sprint("e", in.lastSeq), Seq: in.lastSeq, Channel: "supplier:dashboard:6", Type: eventType, Payload: []byte(payload),
		Source: "api", Author: author, OccurredAt: in.now, AcceptedAt: in.now,
	})
	_, err := in.Weddings.Do(in.t.Context(), "k7", &keeper.Apply{Statement: st})
	in.must(err)
}

func (in *installation) entry() *wedding.Entry {
	in.t.Helper()
	in.must(in.Weddings.Index.Await(in.t.Context()))
	return in.Weddings.Index.At("k7")
}

// cancelAsRelease16 stores a wedding with a cancelled booking, whose entry does not say that it needs the planner.
func (in *installation) cancelAsRelease16() {
	in.t.Helper()
	in.apply("timeline.updated", `{"coupleId":"k7","ceremonyTime":"2027-01-20"}`, map[string]string{})
	unmarked, err := event.Encode(in.entry())
	in.must(err)
	in.apply("booking.cancelled", `{"coupleId":"k7"}`, map[string]string{"supplierId": "6"})
	in.must(in.Weddings.Journal.Weddings().SaveEntry(in.t.Context(), "k7", unmarked))
	if in.entry().Attention {
		in.t.Fatal("the entry is marked already")
	}
}

func TestAnEarlierCancellationIsListed(t *testing.T) {
	t.Parallel()
	in := newInstallation(t)
	in.cancelAsRelease16()
	in.Run(t.Context())
	if e := in.entry(); !e.Attention {
		t.Errorf("the entry is %+v", e)
	}
}

func TestFinishedStepsDoNotRunAgain(t *testing.T) {
	t.Parallel()
	in := newInstallation(t)
	in.Run(t.Context())
	in.cancelAsRelease16()
	in.Run(t.Context())
	if in.entry().Attention || in.imports != 1 {
		t.Errorf("after the second start, the entry is %+v, and the calendars were imported %d times", in.entry(), in.imports)
	}
}

func TestAnInterruptedStepRunsAgainBeforeTheNext(t *testing.T) {
	t.Parallel()
	in := newInstallation(t)
	in.cancelAsRelease16()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	interrupted := in.Migration
	interrupted.ImportCalendars = func(context.Context) (bool, error) {
		stop()
		return false, errors.New("the node is stopping")
	}
	interrupted.Run(ctx)
	if in.entry().Attention {
		t.Error("a step has run although its predecessor has not finished")
	}
	in.Run(t.Context())
	if !in.entry().Attention || in.imports != 1 {
		t.Errorf("the entry is %+v, and the calendars were imported %d times", in.entry(), in.imports)
	}
}

func TestCalendarsAreImportedAtEachStartUntilTheirEntriesHaveExpired(t *testing.T) {
	t.Parallel()
	in := newInstallation(t)
	in.cancelAsRelease16()
	in.ImportCalendars = func(context.Context) (bool, error) {
		in.imports++
		return in.imports < 2, nil
	}
	for start, want := range []int{1, 2, 2} {
		if in.Run(t.Context()); in.imports != want || !in.entry().Attention {
			t.Errorf("after start %d, the entry is %+v, and the calendars were imported %d times", start, in.entry(), in.imports)
		}
	}
}

func TestCalendarsWaitForTheRetainedEvents(t *testing.T) {
	t.Parallel()
	in := newInstallation(t)
	store, span := in.Weddings.Journal.Routing, progress.Span{From: 1, To: 1, Cause: progress.Earlier}
	in.must(store.AddToBacklog(t.Context(), span))
	in.ImportCalendars = func(ctx context.Context) (bool, error) {
		if backlog, err := store.Backlog(ctx); err != nil || len(backlog) > 0 {
			t.Errorf("the import has begun with the backlog %v, %v", backlog, err)
		}
		return false, nil
	}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { in.Run(t.Context()) })
	testkit.Eventually(t, "the step before the import", func() (error, bool) {
		_, err := in.Weddings.ConfigBucket().Get(t.Context(), "contacts-adopted")
		return err, err == nil
	})
	in.must(store.ChangeBacklog(t.Context(), func(b progress.Backlog) progress.Backlog { return b.Remove(span) }))
	running.Wait()
}

func TestOnlyTheLeaderMigrates(t *testing.T) {
	t.Parallel()
	in := newInstallation(t)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	polls := 0
	in.Weddings.Leads = func() bool {
		if polls++; polls > 1 {
			stop()
		}
		return false
	}
	in.Run(ctx)
	if keys, err := in.Weddings.ConfigBucket().List(t.Context(), ">"); err != nil || len(keys) > 0 {
		t.Errorf("a follower has recorded %v, %v", keys, err)
	}
}
