package tracking_test

import (
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

func TestEarlierEventSetsACancellationBack(t *testing.T) {
	t.Parallel()
	content := func(seq uint64, name, value string) event.Content {
		stamp := event.Stamp{At: int64(seq), Accepted: int64(seq), Seq: seq}
		return event.Content{Events: []uint64{seq}, Facts: []event.Fact{{Name: name, Value: value, Stamp: stamp}}}
	}
	events := map[string]event.Content{
		"earlier": content(1, facts.Place, "Barn"),
		"booking": content(2, facts.BookingPrefix+"7", facts.Cancelled),
		"cancel":  content(3, facts.Status, facts.Cancelled),
		"later":   content(4, facts.Place, "Mill"),
	}
	for steps, want := range map[string]bool{ // "+" only begins an attempt, and "-" only finishes it
		"earlier cancel":                    false,
		"cancel later":                      false,
		"cancel booking":                    false,
		"cancel earlier":                    true,
		"cancel earlier cancel":             false,
		"+earlier +cancel -earlier -cancel": true,
		"+later +cancel -later -cancel":     false,
	} {
		var r tracking.Recipient
		for step := range strings.FieldsSeq(steps) {
			c := events[strings.TrimLeft(step, "+-")]
			if step[0] != '-' {
				r.Begin(c)
			}
			if step[0] != '+' {
				r.NoteDelivered(c, time.Time{})
				tracking.OweCancellations(&r, c)
			}
		}
		if got := r.Owed[facts.Status].Value == facts.Cancelled; got != want {
			t.Errorf("%q: the cancellation is owed: %t, want %t", steps, got, want)
		}
	}
}
