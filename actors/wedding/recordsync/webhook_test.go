package recordsync_test

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/brief/brieftest"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wedding/recordsync"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// venue is a wedding with a booking that holds one fact, and reports each change.
type venue struct {
	*brieftest.Wedding
	t         *testing.T
	fact      string
	recipient tracking.Recipient
	booked    string
	lane      []event.Content // the unfinished deliveries
	retry     bool            // the first of them has had an attempt
	echoes    []string        // not yet sent
	story     []string
}

func newVenue(t *testing.T, fact string) *venue {
	t.Helper()
	return &venue{Wedding: brieftest.NewPlanned(nil), t: t, fact: fact}
}

func (v *venue) plan(value string) {
	v.story = append(v.story, "plan "+value)
	c := v.Set(v.fact, value).Content(v.Key())
	v.recipient.Routed(c)
	v.lane = append(v.lane, c)
}

// attempt writes the current value for the oldest delivery. That stays unfinished unless the response arrives.
func (v *venue) attempt(responded bool) {
	v.story = append(v.story, fmt.Sprint("attempt, responded: ", responded))
	v.recipient.Begin(v.lane[0])
	current := v.Snapshot().Current(v.fact)
	written := &tracking.Written{
		Facts:     []event.Fact{{Name: v.fact, Value: current.Value, Stamp: current.Stamp}},
		Untouched: map[string]bool{facts.Start: true, v.fact: v.booked == current.Value},
		Version:   v.Version, TwoWay: true, Retry: v.retry, Compared: &tracking.Comparison{},
	}
	if v.booked != current.Value {
		v.booked = current.Value
		v.echoes = append(v.echoes, v.booked)
	}
	v.retry = !responded
	if responded {
		tracking.RecordWritten(&v.recipient, v.lane[0], written, v.Snapshot().History, v.Now)
		v.lane = v.lane[1:]
	}
}

func (v *venue) write(values ...string) {
	for _, value := range values {
		v.plan(value)
		v.attempt(true)
	}
}

func (v *venue) screen(values map[string]string) recordsync.Screening {
	hook := recordsync.Webhook{Values: values, Change: &record.Change{Facts: []string{v.fact, facts.End}}}
	return recordsync.System{Recipient: &v.recipient, Snapshot: v.Snapshot()}.Screen(hook, v.Now)
}

// report sends a webhook, and checks whether it would change the wedding.
func (v *venue) report(value string, wantChange bool) {
	v.t.Helper()
	v.story = append(v.story, "report "+value)
	changes := v.screen(map[string]string{v.fact: value}).Changes
	if changed := len(changes) > 0; changed != wantChange {
		v.t.Fatalf("changed: %t, want %t, after %q", changed, wantChange, v.story)
	}
}

func (v *venue) echo() {
	v.t.Helper()
	v.report(v.echoes[0], false)
	v.echoes = v.echoes[1:]
}

func TestOnlyTheVenuesOwnEditsAreChanges(t *testing.T) {
	t.Parallel()
	for seed := range uint64(2000) {
		v, dice := newVenue(t, facts.GuestCount), rand.New(rand.NewPCG(seed, 0))
		for range 16 {
			switch n := dice.IntN(6); {
			case n < 3 && len(v.lane) > 0:
				v.attempt(dice.IntN(2) == 0)
			case n == 3 && len(v.echoes) > 0:
				v.echo()
			default:
				v.plan(strconv.Itoa(70 + dice.IntN(4)))
			}
		}
		for len(v.lane) > 0 {
			v.attempt(true)
		}
		for len(v.echoes) > 0 {
			v.echo()
		}
		edit := "90"
		if earlier := strconv.Itoa(70 + dice.IntN(4)); earlier != v.booked {
			edit = earlier
			v.Now = v.Now.Add(time.Hour)
		}
		v.report(edit, true)
	}
}

func TestABookingsEchoIsAwaitedForADay(t *testing.T) {
	t.Parallel()
	for delay, wantChange := range map[time.Duration]bool{23 * time.Hour: false, 25 * time.Hour: true} {
		v := newVenue(t, facts.GuestCount)
		v.write("80")
		v.Now = v.Now.Add(delay)
		v.write("78")
		v.report("80", wantChange)
	}
}

func TestAVenueCanReturnToAValueAfterItsEcho(t *testing.T) {
	t.Parallel()
	v := newVenue(t, facts.GuestCount)
	v.write("80", "78")
	v.echo()
	v.echo()
	v.report("80", true)
}

func TestATimeWithAnotherOffsetIsAnEchoOnlyWhileOneIsAwaited(t *testing.T) {
	t.Parallel()
	const meant, shifted = "2027-06-19T16:00:00+02:00", "2027-06-19T16:00:00+01:00"
	for _, responded := range []bool{true, false} {
		for _, echoed := range []bool{true, false} {
			v := newVenue(t, facts.Start)
			v.write(brieftest.Saturday)
			v.echo()
			v.plan(meant)
			v.attempt(responded)
			if echoed {
				v.echo()
			}
			v.report(shifted, echoed)
		}
	}
}

func TestTheEchoOfAFormerDateLeavesTheEndAlone(t *testing.T) {
	t.Parallel()
	const end = "2027-06-26T23:00:00+02:00"
	for day, want := range map[string]int{"2027-06-19": 0, "2027-06-26": 1} {
		v := newVenue(t, facts.Start)
		v.write("2027-06-19T15:00:00+02:00", "2027-06-26T15:00:00+02:00")
		v.recipient.Stated(v.Set(facts.End, end).Content(v.Key()))
		got := v.screen(map[string]string{facts.Start: day + "T15:00:00+02:00", facts.End: day + "T22:00:00+02:00"})
		if len(got.Changes) != want {
			t.Errorf("a webhook about %s changes %q, want %d facts", day, got.Changes, want)
		}
	}
}

func TestAnEditOfACancelledWeddingsBookingIsOnlyProposed(t *testing.T) {
	t.Parallel()
	for name, values := range map[string][2]string{facts.Start: {brieftest.Saturday, "2027-06-12T19:00:00+02:00"}, facts.GuestCount: {"80", "10"}} {
		v := newVenue(t, name)
		v.write(values[0])
		v.Set(facts.Status, facts.Cancelled)
		v.echo()
		if v.Facts[name].Dissent != nil {
			t.Errorf("an echo proposes %+v", v.Facts[name].Dissent)
		}
		v.report(values[1], false)
		if got := v.Facts[name].Dissent; got == nil || got.Value != values[1] {
			t.Errorf("the proposal is %+v, want %s", got, values[1])
		}
	}
}

func TestACancelledWeddingsOwnValueIsNotProposed(t *testing.T) {
	t.Parallel()
	v := newVenue(t, facts.GuestCount)
	v.Set(facts.GuestCount, "80")
	v.Set(facts.Status, facts.Cancelled)
	v.report("80", false)
	if got := v.Facts[facts.GuestCount].Dissent; got != nil {
		t.Errorf("the proposal is %+v", got)
	}
}
