package wedding_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

func TestMessageAfterARemoval(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.remove()
	n.join("florist", "1")
	n.want(tracking.StateConfirmed)
	n.change("place", "Barn")
	n.remove()
	if sent := n.morning(); !slices.Equal(sent, []string{"email1 removal"}) {
		t.Errorf("the messages are %q, want only the removal", sent)
	}
	n.join("florist", "1")
	n.want(tracking.Delivered, "email1 introduction start place")
}

func TestPaymentAfterARemovalKeepsItsText(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	payment := n.state("payment.received", `{"amount":100,"venue":"Mill"}`)
	n.route(payment, "email1")
	n.remove()
	n.morning()
	if l := n.begin(n.methods["florist"][0].Address, payment); l != nil {
		t.Errorf("the payment becomes %+v, want the event as it is", l)
	}
	n.report(payment, "email1", messaging.StepDelivered, "", "")
	n.join("florist", "1")
	n.want(tracking.Delivered, "email1 introduction start place")
}

func TestMessageSaysWhenAPersonWasRemoved(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.now = n.now.Add(time.Millisecond)
	n.remove()
	if l := n.write(n.pending[0].to, n.pending[0].content); !l.Ended.Equal(n.now) {
		t.Errorf("she was removed at %v, want %v", l.Ended, n.now)
	}
}

func TestRemovalIsASystemsLastEvent(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.join("florist", "1", tracking.KindSystem)
	first, second := n.move(ceremony), n.move(ceremony.Add(time.Hour))
	n.route(first, "system1")
	n.route(second, "system1")
	n.now = n.now.Add(time.Second)
	n.remove()
	afterwards := n.move(ceremony)
	for i, step := range []struct {
		event   event.Content
		repeats int
	}{{first, 0}, {second, 1}, {afterwards, 1}} {
		n.deliver(step.event, "system1")
		if got := len(n.updates(0)); got != step.repeats {
			t.Errorf("after event %d, the removal was repeated %d times, want %d", i, got, step.repeats)
		}
	}
}

func TestASystemThatHasReturnedGetsEachChangeOnce(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.join("florist", "1", tracking.KindSystem)
	n.deliver(n.move(ceremony), "system1")
	n.remove()
	n.sendUpdates()
	n.join("florist", "1")
	n.Participants[0].Notify = new(true)
	if len(n.sendUpdates()) == 0 {
		t.Error("the system was not told of the return")
	}
	c := n.move(ceremony.Add(time.Hour))
	n.deliver(c, "system1")
	n.deliver(c, "email1")
	if again := n.sendUpdates(); len(again) > 0 {
		t.Errorf("the change is followed by %+v", again)
	}
}

func TestHeldEventDoesNotCallAPersonBackAtANewAddress(t *testing.T) {
	t.Parallel()
	n := newNight(t, "sms")
	n.change("place", "Barn")
	held := n.pending[0].content
	n.now = n.now.Add(time.Second)
	n.remove()
	n.morning()
	to := []tracking.Address{{Integration: "email1", To: "new@example.org"}}
	if l := n.Messenger().Content(to, held, messaging.PendingMessage{Owner: facts.Owner{"supplierId": "1"}}, n.now); l == nil || l.Skip == "" {
		t.Errorf("the message is %+v, want it skipped", l)
	}
}

func TestRefusedRemovalIsTriedAgainAfterACancellation(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email", "sms")
	n.change("status", facts.Cancelled)
	n.refuse()
	n.morning()
	n.remove()
	n.refuse()
	n.now = n.now.Add(time.Hour)
	if sent := n.morning(); !slices.Equal(sent, []string{"email1 removal"}) {
		t.Errorf("the messages are %q, want the removal that withdraws her invitation", sent)
	}
}

func TestASupplierWhoReturnsDoesNotMissFormerItems(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.publish(facts.Changes{"item:arch": []byte(`{"title":"Arch","time":"11:00","participants":["florist"]}`)}, nil)
	n.morning()
	n.answer(florist, false)
	n.remove()
	n.morning()

	n.join("decor", "1", "email")
	n.Participants.ParticipantByID("decor").Notify = new(true)
	if sent := n.morning(); len(sent) != 1 || !strings.Contains(sent[0], "introduction") {
		t.Errorf("the messages are %q, want one introduction", sent)
	}
	n.wantState("decor", tracking.Delivered)
}

func TestARemovalInDoubtOutdatesOnlyAnEarlierAnswer(t *testing.T) {
	t.Parallel()
	for _, want := range []tracking.State{tracking.Delivered, tracking.StateConfirmed} {
		n := newNight(t, "email")
		n.remove()
		n.Recipients.Doubt()
		n.join("florist", "1")
		if want == tracking.StateConfirmed {
			n.answer(florist, false)
		}
		n.want(want, "email1 introduction start place")
	}
}

func TestARemovalEndsAToken(t *testing.T) {
	t.Parallel()
	s := confirmedStage(t, week, "email")
	token := s.Signer().Token(florist)
	if key, version, err := s.Verify(token); key != florist || version != s.Version || err != nil {
		t.Fatalf("got %q, %d, %v", key, version, err)
	}
	s.Staffing().Remove("florist", s.now)
	if _, _, err := s.Verify(token); !errors.Is(err, facts.ErrNotFound) {
		t.Errorf("after the removal: got %v, want %v", err, facts.ErrNotFound)
	}
}

func TestRemovedSupplierStaysRemoved(t *testing.T) {
	t.Parallel()
	const details, removedAt = `"ceremonyTime":"2027-05-08T15:00:00+02:00","venue":"Orangery"`, 30
	band := facts.Owner{facts.SupplierVar: "band"}
	for name, c := range map[string]struct {
		said   said
		author facts.Owner
		minute int
		back   bool
	}{
		"cancelled booking":    {said: said{kind: "booking.cancelled", payload: details}, minute: 40},
		"cancelled wedding":    {said: said{kind: "wedding.cancelled", payload: details}, minute: 40},
		"message":              {said: said{kind: "client.message", payload: `"message":"Thank you",` + details}, minute: 40},
		"invoice":              {said: said{kind: "invoice.paid", payload: details}, minute: 40},
		"update with no facts": {said: update(`"notes":"Please return the key"`), minute: 40},
		"delayed update":       {said: update(details), minute: 20},
		"the couple's update":  {said: update(details), author: facts.Owner{"coupleId": "w"}, minute: 40},
		"new update":           {said: update(details), minute: 40},
		"delayed booking":      {said: said{kind: "booking.confirmed"}, minute: 20},
		"the couple's booking": {said: said{kind: "booking.confirmed"}, author: facts.Owner{"coupleId": "w"}, minute: 40},
		"new booking":          {said: said{kind: "booking.confirmed"}, minute: 40, back: true},
	} {
		w := mergeAll("w", []*facts.Statement{update(details).onDashboard("band", 1, 1)})
		removed := w.Staffing().Remove("band", merged.Add(removedAt*time.Minute))
		st := c.said.onDashboard("band", 20, c.minute)
		st.Author = c.author
		if w.Merge(merged, st); !removed || w.Admits(band) != c.back {
			t.Errorf("%s: removed is %t, and admitted is %t", name, removed, w.Admits(band))
		}
	}
}
