package wedding_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

func TestAMergeKeepsTheRevocationsOfBothStoredWeddings(t *testing.T) {
	t.Parallel()
	for answered := range 2 {
		records := []*night{newNight(t, "email"), newNight(t, "email")}
		right := tracking.Address{Integration: "email1", To: "fern@flowers.test"}
		valid := map[string]bool{}
		for i, typo := range []string{"fren@flowers.test", "fern@flower.test"} {
			n := records[i]
			n.Secrets = []string{typo}
			valid[n.Signer().TokenAt(florist, typo)] = false
			if err := n.Reminder().Readdress("florist", messaging.AddressChange{Wrong: tracking.Address{Integration: "email1", To: typo}, Right: right}, n.now); err != nil {
				t.Fatal(err)
			}
			valid[n.Signer().TokenAt(florist, right.To)] = true
		}
		records[answered].answer(florist, true)
		merged := records[0]
		merged.Absorb(records[1].Wedding, merged.now)
		for token, want := range valid {
			if _, _, err := merged.Verify(token); (err == nil) != want {
				t.Errorf("with the later answer in record %d, Verify(%s) returns %v; want valid=%t", answered, token, err, want)
			}
		}
	}
}

func TestAChangeThatReachesANewAddressFirstRevokesTheOldLinks(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	old := n.Signer().Token(florist)
	n.methods["florist"][0].To = "fern@flowers.test"
	n.change("place", "Barn")
	n.write(n.pending[0].to, n.pending[0].content)
	n.wake()
	if _, _, err := n.Verify(old); err == nil {
		t.Error("the old address's link still works")
	}
}

func TestAnAddressThatTheWeddingHasFoundByItselfIsNotSentTwice(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		delivered, isNew bool
		later            time.Duration
		want             int
	}{
		"pending":              {isNew: true},
		"delivered":            {isNew: true, delivered: true},
		"delivered long ago":   {isNew: true, delivered: true, later: time.Hour, want: 1},
		"entered another time": {delivered: true, want: 1},
	} {
		n := newNight(t, "email")
		mailbox := &n.methods["florist"][0].Address
		correction := messaging.AddressChange{Wrong: *mailbox, New: c.isNew}
		mailbox.To = "fern@flowers.test"
		correction.Right = *mailbox
		if n.wake(); len(n.pending) != 1 {
			t.Fatalf("%s: %d messages go to the new address, want 1", name, len(n.pending))
		}
		if c.delivered {
			n.morning()
		}
		if err := n.Reminder().Readdress("florist", correction, n.now.Add(c.later)); err != nil || len(n.Notices) != c.want {
			t.Errorf("%s: the correction returns %v and adds %+v, want %d notices", name, err, n.Notices, c.want)
		}
	}
}

func TestHeldEventCountsAtANewAddress(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.change("status", facts.Cancelled)
	mailbox := &n.methods["florist"][0].Address
	mailbox.To = "new@example.org"
	m := messaging.Report{Step: messaging.StepBegin, To: []tracking.Address{*mailbox}, Content: n.pending[0].content}
	m.Turn = &messaging.PendingMessage{Owner: facts.Owner{"supplierId": "1"}}
	m.Said = &n.Report(&m, n.now).Letter.SentValues
	m.Step = messaging.StepDelivered
	n.Report(&m, n.now)
	n.wantState("florist", tracking.Delivered)
}

func TestANewMailboxTakesBackWhatOnlyTheWrongOneHasCorrected(t *testing.T) {
	t.Parallel()
	n := newNight(t, "sms", "email")
	n.change("place", "Barn")
	n.morning()
	sms, mailbox := &n.methods["florist"][0], &n.methods["florist"][1]
	sms.Preferred, mailbox.Preferred = false, true
	n.publish(facts.Changes{"place": []byte("null")}, nil)
	n.want(tracking.Delivered, "email1 change place Barn>")

	wrong := mailbox.Address
	mailbox.Integration = "email2"
	n.Reminder().Follow(facts.Owner{"supplierId": "1"}, wrong, *mailbox, n.now)
	n.want(tracking.Delivered, "email2 introduction start place")
}

func TestAnEventThatIsRoutedAgainKeepsItsMessageAtACorrectedAddress(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	route := func(st *facts.Statement) string {
		return n.Route(n.stage, []tracking.Address{n.methods["florist"][0].Address}, facts.Owner{"supplierId": "1"}, st, n.now).Skip
	}
	held := n.apply(facts.Changes{"place": []byte(`"Barn"`)}, nil)[0]
	route(held)
	unrouted := n.apply(facts.Changes{"place": []byte(`"Hall"`)}, nil)[0]
	n.methods["florist"][0].To = "new@blooms.test"
	n.remove()
	if again, first := route(held), route(unrouted); again != "" || first != event.ReasonUnaffected {
		t.Errorf("the held event is skipped as %q, and the other as %q", again, first)
	}
}

func TestReaddressForgetsTheWrongAddress(t *testing.T) {
	t.Parallel()
	w, address := staffed(t, "a", update(""), "silent", "other"), tracking.Address{Integration: "silent"}
	for _, wrong := range []tracking.Address{address, {Integration: "other"}} {
		if err := w.Reminder().Readdress("silent", messaging.AddressChange{Wrong: wrong, Right: address}, merged); err != nil {
			t.Fatal(err)
		}
	}
	rows := w.Rows(addressBook{})
	if rows[0].State != tracking.NotNotified || rows[1].State != tracking.Delivered || len(w.Notices) != 1 || w.Notices[0].To != address {
		t.Errorf("%+v %+v", rows, w.Notices)
	}
}
