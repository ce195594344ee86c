package wedding_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/brief"
)

func rehearsal(day int) items {
	return items{"rehearsal": {Title: "Rehearsal", Time: "11:00", Day: day, Participants: only("florist")}}
}

// mailCalendar is a calendar that keeps each entry until an invitation withdraws it.
type mailCalendar struct {
	value   string
	entries map[string]string
}

func (c *mailCalendar) receive(b *brief.Brief) {
	sum := b.Summary("")
	b.Invite(sum, c.value)
	if !sum.Invite {
		return
	}
	c.value = b.CalendarValue()
	for _, e := range append(sum.Calendar(), sum.Duplicates...) {
		uid := fmt.Sprint(e.Wedding, e.Day)
		delete(c.entries, uid)
		if !e.Off && b.Need == brief.Needed {
			c.entries[uid] = e.Start + e.End + e.Place
		}
	}
}

func invited(b *brief.Brief) *mailCalendar {
	c := &mailCalendar{entries: map[string]string{}}
	c.receive(b)
	return c
}

func TestNoCalendarEntryIsLeftOver(t *testing.T) {
	t.Parallel()
	for seed := range uint64(150) {
		random := rand.New(rand.NewPCG(seed, 0))
		s := sheetStage(t, saturday, rehearsal(-1))
		edit := func(all items) {
			if changes, err := s.Schedule().EditItems(all, nil); err == nil { // the item or the florist may be gone
				s.apply(changes, nil)
			}
		}
		steps := []func(){
			func() { edit(rehearsal(random.IntN(3) - 1)) },
			func() { edit(items{"rehearsal": nil}) },
			func() { edit(items{"ceremony": {Title: "Vows", Participants: only("dj")}}) },
			func() { edit(items{"ceremony": {Title: "Vows"}}) },
			func() {
				s.alter(fmt.Sprintf(`{"status":"planned","start":"2027-07-1%dT15:00:00+02:00"}`, random.IntN(9)))
			},
			func() { s.state("wedding.date_changed", `{}`) },
			func() { s.state("wedding.cancelled", `{}`) },
			func() { s.Staffing().Remove("florist", s.now) },
			func() { s.join("florist", "1") },
		}
		hers := invited(s.Snapshot().Brief(florist))
		for step := range 10 {
			steps[random.IntN(len(steps))]()
			if random.IntN(2) == 0 { // the mail is held
				continue
			}
			hers.receive(s.Snapshot().Brief(florist))
			if want := invited(s.Snapshot().Brief(florist)).entries; !maps.Equal(hers.entries, want) {
				t.Fatalf("seed %d, step %d: she has %v, want %v", seed, step, hers.entries, want)
			}
		}
	}
}

func TestDuplicatesEntriesAreWithdrawnOnce(t *testing.T) {
	t.Parallel()
	s, duplicate := sheetStage(t, saturday, nil), sheetStage(t, saturday, rehearsal(-1))
	duplicate.ID = "copy"
	hers := invited(duplicate.Snapshot().Brief(florist))
	hers.receive(s.Snapshot().Brief(florist))
	s.Absorb(duplicate.Wedding, s.now)
	hers.receive(s.Snapshot().Brief(florist))
	if want := invited(s.Snapshot().Brief(florist)).entries; !maps.Equal(hers.entries, want) {
		t.Errorf("she has %v, want %v", hers.entries, want)
	}

	s.alter(`{"place":"Barn"}`)
	var next event.WeddingSummary
	s.Snapshot().Brief(florist).Invite(&next, hers.value)
	if !next.Invite || len(next.Duplicates) > 0 {
		t.Errorf("the next mail has an invitation: %t, and withdraws %v", next.Invite, next.Duplicates)
	}
}
