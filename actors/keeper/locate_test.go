package keeper_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/keeper/keepertest"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

var rounds = flag.Int("rounds", 150, "the number of seeds for the tests of racing events")

// firstRounds is how many of them "make test" runs.
const firstRounds = 20

// wrongEntries returns the keys of some numbers whose index entries differ from their weddings.
func wrongEntries(t *testing.T, s *keeper.Service, numbers ...int) (wrong []string) {
	t.Helper()
	if err := s.Index.Await(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, number := range numbers {
		for _, key := range keeper.KeysOf(fmt.Sprint(number)) {
			w, stored, err := s.Read(t.Context(), key)
			if err != nil {
				t.Fatal(err)
			}
			if w != nil && !s.Index.Agrees(key, w, stored.Data) {
				wrong = append(wrong, key)
			}
		}
	}
	return wrong
}

func serviceWithoutActors(t *testing.T, now *time.Time) *keeper.Service {
	t.Helper()
	s := keepertest.ServiceWithOneWedding(t, now, "")
	s.Log, s.Suppressions = zerolog.New(t.Output()), suppression.NewList(s.Common)
	s.Unapplied = prometheus.NewCounter(prometheus.CounterOpts{Name: "unapplied"})
	s.Ask = func(context.Context, string, keeper.Request) (keeper.Result, error) {
		return keeper.Result{}, keeper.ErrNoActor
	}
	s.Erased = func(event.Delivery) bool { return false }
	s.Correct = func(context.Context, string, string, []tracking.Correction) error { return nil }
	return s
}

func TestRacingEventsKeepNumberedWeddingsApart(t *testing.T) {
	t.Parallel()
	raceNumberedWeddings(t, 0, firstRounds)
}

func TestRacingEventsOfFurtherSeeds(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	raceNumberedWeddings(t, firstRounds, *rounds)
}

// Each seed numbers three weddings and their couples from the same three numbers. No wedding has an actor, so nothing
// but compare-and-swap orders the events.
func raceNumberedWeddings(t *testing.T, from, until int) {
	t.Helper()
	now := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	s, ctx := serviceWithoutActors(t, &now), t.Context()
	for seed := from; seed < until; seed++ {
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		var payloads []string
		want := map[string]string{}
		for i, j := range r.Perm(3) {
			w, c := 10*(seed+1)+i, 10*(seed+1)+j
			payloads = append(payloads, fmt.Sprintf(`{"weddingId":%d,"venue":"Hall %d"}`, w, i), fmt.Sprintf(`{"coupleId":%d,"guestCount":%d}`, c, 20+i),
				fmt.Sprintf(`{"weddingId":%d,"coupleId":%d,"coupleName":"Pair%d"}`, w, c, i))
			for _, name := range []string{fmt.Sprint(w), fmt.Sprint("wedding:", w), fmt.Sprint("couple:", c)} {
				want[name] = fmt.Sprintf("%d [%d] Pair%d Hall %[3]d %d", w, c, i, 20+i)
			}
		}
		var routing sync.WaitGroup
		for _, i := range r.Perm(len(payloads)) {
			routing.Go(func() {
				ev := &event.Event{
					ID: fmt.Sprint(seed, "-", i), Channel: "desk:north", Type: "timeline.updated", Payload: []byte(payloads[i]),
					Source: "api", Author: map[string]string{}, OccurredAt: now, AcceptedAt: now,
				}
				if err := s.Intake().Route(ctx, []keeper.Routing{{Event: ev, Statement: s.Statement(ev)}}); err != nil {
					t.Error(err)
				}
			})
		}
		routing.Wait()
		if wrong := wrongEntries(t, s, seed*10+10, seed*10+11, seed*10+12); len(wrong) > 0 {
			t.Errorf("seed %d: the index is wrong about %q", seed, wrong)
		}
		for name, want := range want {
			w, err := s.Get(ctx, name)
			if err != nil {
				t.Fatalf("seed %d: %s: %v", seed, name, err)
			}
			v := w.View(nil)
			if got := fmt.Sprintf("%s %v %s %s %s", v.WeddingID, v.CoupleIDs, v.Couple, v.Place, v.Facts["guestCount"].Value); got != want {
				t.Errorf("seed %d: %s is %s, want %s; the events were %s", seed, name, got, want, payloads)
			}
		}
	}
}

func TestWeddingsCreatedInQuickSuccessionGetTheirOwnRecordKeys(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	s := serviceWithoutActors(t, &now)
	for i := range 50 {
		upper, lower := fmt.Sprint("K", i), fmt.Sprint("k", i)
		for _, id := range []string{upper, lower} {
			p := team.Participant{ID: "harp", Owner: map[string]string{"supplierId": "harp"}}
			if err := s.Command(t.Context(), id, &keeper.SetParticipant{Participant: p}); err != nil {
				t.Fatal(err)
			}
		}
		for id, want := range map[string]string{upper: upper, lower: "wedding:" + lower} {
			w, err := s.Get(t.Context(), id)
			if err != nil {
				t.Fatal(err)
			}
			if got := w.Entry().RecordKey(); got != want {
				t.Errorf("%s has the record key %q, want %q", id, got, want)
			}
		}
	}
}
