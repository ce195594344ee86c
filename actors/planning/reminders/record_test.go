package reminders_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/reminders"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
)

func TestAnAcknowledgedCancellationIsNotRecordedAsAConfirmation(t *testing.T) {
	t.Parallel()
	w, now := &wedding.Wedding{V: event.Version, ID: "w1"}, time.Date(2027, 6, 1, 0, 0, 0, 0, time.UTC)
	book := func(supplier, status string) {
		now = now.Add(time.Minute)
		st := &facts.Statement{IDs: []string{"w1"}, Source: "api", ChannelOwner: facts.Owner{"supplierId": supplier}}
		st.Read(&event.Event{Channel: "supplier:dashboard:" + supplier, Type: "booking." + status, Payload: []byte("{}"), OccurredAt: now, AcceptedAt: now}, nil)
		w.Merge(now, st)
	}
	check := func(supplier string, declined bool, kind, state string) {
		t.Helper()
		n := messaging.Notice{Kind: messaging.NoticeAnswered, Person: "supplierId=" + supplier, Answer: &answers.Answer{Via: "link", Declined: declined}}
		if c := reminders.ConfirmationOf(w, n, nil); c.Kind != kind || c.State != state || c.Participant != supplier || c.Method != "link" {
			t.Errorf("the record is %+v, want the kind %q and the state %q", c, kind, state)
		}
	}
	book("1", "confirmed")
	book("2", "confirmed")
	book("1", "cancelled")
	check("1", false, "declined", "booking_cancelled")
	check("2", false, "confirmed", "")
	check("2", true, "declined", "")
	book("1", "confirmed")
	check("1", false, "confirmed", "")
}
