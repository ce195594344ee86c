package admission_test

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/turns"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/queue/admission"
)

// A machine has one processor, and a delay that any number of deliveries can share.
func TestWindowFitsTheMachine(t *testing.T) {
	t.Parallel()
	for _, machine := range []struct{ each, delay time.Duration }{
		{4 * time.Millisecond, 0},
		{time.Millisecond, 10 * time.Millisecond},
		{100 * time.Microsecond, 100 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			const size, work = 16, 10 * time.Second
			w, processor, began := admission.NewRouting(), make(chan struct{}, 1), time.Now()
			var running sync.WaitGroup
			for range work / (size * machine.each) {
				ticket := w.Enter(admission.Request{Size: size})
				if err := ticket.Wait(t.Context()); err != nil {
					t.Fatal(err)
				}
				running.Go(func() {
					defer ticket.Done()
					admitted := time.Now()
					processor <- struct{}{}
					<-time.After(size * machine.each)
					<-processor
					<-time.After(machine.delay)
					if took := time.Since(admitted); took > time.Second {
						t.Errorf("%+v: admitted work took %v", machine, took)
					}
				})
			}
			running.Wait()
			if took := time.Since(began); took > work+work/10 {
				t.Errorf("%+v: %v of work took %v", machine, work, took)
			}
		})
	}
}

// The usual smallest limit would be four seconds of work on this machine.
func TestWindowShrinksOnAVerySlowMachine(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const size, each, warmUp = 16, 20 * time.Millisecond, 60
		w, processor := admission.NewRouting(), make(chan struct{}, 1)
		idle := w.State().Limit
		var running sync.WaitGroup
		for i := range 2 * warmUp {
			ticket := w.Enter(admission.Request{Size: size})
			if err := ticket.Wait(t.Context()); err != nil {
				t.Fatal(err)
			}
			running.Go(func() {
				defer ticket.Done()
				admitted := time.Now()
				processor <- struct{}{}
				<-time.After(size * each)
				<-processor
				if took := time.Since(admitted); i > warmUp && took > 1500*time.Millisecond {
					t.Errorf("ticket %d took %v", i, took)
				}
			})
		}
		running.Wait()

		for range 20 {
			w.TryEnter(1).Done()
		}
		if got := w.State().Limit; got != idle {
			t.Errorf("when work is fast again, the limit is %d, want %d", got, idle)
		}
	})
}

// fill returns a ticket that uses the whole window.
func fill(w *admission.Window) *admission.Ticket { return w.TryEnter(w.State().Limit) }

func TestWindowAdmitsByRankAndThenByAge(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := admission.NewRouting()
		first := fill(w)
		var got []uint64
		enter := func(class priority.Class, order uint64) *admission.Ticket {
			return w.Enter(admission.Request{Rank: turns.RankOf(class, false), Order: order, Wake: func() { got = append(got, order) }})
		}
		enter(priority.Bulk, 1)
		w.Enter(admission.Request{Rank: turns.RankOf(priority.Normal, true), Wake: func() { got = append(got, 0) }})
		enter(priority.Normal, 4)
		enter(priority.Normal, 2)
		enter(priority.Normal, 3).Cancel()
		enter(priority.Urgent, 6).Promote(turns.RankOf(priority.Normal, false))
		enter(priority.Bulk, 5).Promote(turns.HighestRank)
		if w.TryEnter(1) != nil || len(got) > 0 {
			t.Fatal("a full window admitted work")
		}
		first.Done()
		if want := []uint64{5, 6, 2, 4, 0, 1}; !slices.Equal(got, want) {
			t.Errorf("admitted %v, want %v", got, want)
		}
	})
}

func TestStuckWorkDoesNotKeepTheWindowClosed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := admission.NewRouting()
		idle, stuck := w.State(), fill(w)
		next := w.Enter(admission.Request{})
		if err := next.Wait(t.Context()); err != nil {
			t.Fatal(err)
		}
		next.Cancel()
		stuck.Resize(1000)
		stuck.Advance()
		stuck.Done()
		if got := w.State(); got.Load != 0 || got.Limit != idle.Limit {
			t.Errorf("after the stuck work has ended, the window is %+v, want %+v", got, idle)
		}
	})
}
