package journal_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
)

func TestAReusedIDIsRefused(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		checkReusedID(t, j, j)
	})
}

// checkReusedID appends an event through one node, and others with its ID through the second.
func checkReusedID(t *testing.T, first, second *journal.Journal) {
	t.Helper()
	ctx := t.Context()
	with := func(eventType, payload string, channels ...string) []*event.Event {
		all := copies("reused", channels...)
		for _, ev := range all {
			ev.Type, ev.Payload = eventType, []byte(payload)
			ev.UniqueID = true
		}
		return all
	}
	const kind, payload = "guest_count.changed", `{"coupleId":"c1","guestCount":100}`
	_, err := first.AppendAll(ctx, with(kind, payload, "a:1", "a:2"))
	must(t, err)

	otherWedding := with(kind, payload, "a:1")
	otherWedding[0].WeddingID = "w2"
	for name, events := range map[string][]*event.Event{
		"type":                 with("wedding.cancelled", payload, "a:1"),
		"payload":              with(kind, `{"coupleId":"c1","guestCount":110}`, "a:1", "a:2"),
		"wedding":              otherWedding,
		"payload and channels": with(kind, `{}`, "new:1", "new:2", "a:2", "new:3"),
	} {
		stored, err := second.AppendAll(ctx, events)
		if _, reused := errors.AsType[*eventlog.ReusedIDError](err); !reused || len(stored) > 0 {
			t.Errorf("another %s: got %v, %v; want a ReusedIDError", name, stored, err)
		}
	}
	if events, err := first.HistoryOf(ctx, "new:*", 10); len(events) > 0 || err != nil {
		t.Errorf("a refused event is on %d channels: %v", len(events), err)
	}

	stored, err := second.AppendAll(ctx, with(kind, `{ "guestCount": 100, "coupleId": "c1" }`, "new:1", "new:2", "a:2"))
	must(t, err)
	if got := []bool{stored[0].Duplicate, stored[1].Duplicate, stored[2].Duplicate}; !slices.Equal(got, []bool{false, false, true}) {
		t.Errorf("a repeat on further channels has the duplicates %v", got)
	}
	other := with(kind, `{}`, "a:1")[0]
	other.UniqueID = false
	if at, err := second.Append(ctx, other); err != nil || !at.Duplicate {
		t.Errorf("without UniqueID: got %+v, %v; want a duplicate", at, err)
	}
}
