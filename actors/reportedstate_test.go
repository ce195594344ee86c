package actors_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// product is a webhook handler that lists the changes of participants that it receives.
type product struct {
	t        *testing.T
	settle   func()
	mu       sync.Mutex
	changes  []string
	sequence int64
}

// connectProduct maps the planner's channels to a product. It gets the given types, or all that need no request.
func (c *chasing) connectProduct(t *testing.T, id string, types ...string) *product {
	t.Helper()
	p := &product{t: t, settle: c.settle}
	server := httptest.NewServer(p)
	t.Cleanup(server.Close)
	settings := json.RawMessage(fmt.Sprintf(`{"url":%q,"signature":"none"}`, server.URL))
	_, err := c.registry.Put(t.Context(), event.Integration{ID: id, Vendor: "webhook", Category: event.VenueManagement, Settings: settings})
	c.check(err)
	_, err = c.registry.PutMapping(t.Context(), event.Mapping{ID: id, Pattern: "wedsync:planner:**", Types: types, Targets: []event.Target{{Integration: id}}})
	c.check(err)
	return p
}

func (p *product) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	var body struct {
		Type string
		Data struct {
			WeddingID, Participant, State, Need, Comment string
			Sequence                                     int64
		}
	}
	if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
		p.t.Error(err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	d := body.Data
	if body.Type != event.ParticipantChanged {
		p.changes = append(p.changes, body.Type)
		return
	}
	if d.Sequence <= p.sequence {
		p.t.Errorf("the sequence %d follows %d", d.Sequence, p.sequence)
	}
	p.sequence = d.Sequence
	p.changes = append(p.changes, strings.TrimSpace(strings.Join([]string{d.WeddingID, d.Participant, d.State, d.Need, d.Comment}, " ")))
}

// receives waits for the given changes, which must be all since the last call.
func (p *product) receives(changes ...string) {
	p.t.Helper()
	p.settle()
	testkit.EventuallyEqual(p.t, "the product's events", strings.Join(changes, "; "), func() string {
		p.mu.Lock()
		defer p.mu.Unlock()
		return strings.Join(p.changes, "; ")
	})
	p.mu.Lock()
	defer p.mu.Unlock()
	p.changes = p.changes[len(changes):]
}

func (c *chasing) bookRosa(id string) {
	c.t.Helper()
	c.check(c.Weddings().SetParticipant(c.t.Context(), id, team.Participant{ID: "rosa", Name: "Rosa", Owner: facts.Owner{"supplierId": "1"}}))
}

func TestEachChangeOfAParticipantIsReported(t *testing.T) {
	t.Parallel()
	c := newChasingAt(t, "2027-06-05T12:00:00+02:00", messaging.Reminders{})
	asking, silent := c.connectProduct(t, "asking", event.ParticipantChanged), c.connectProduct(t, "silent")
	c.bookRosa("c1")
	c.change("c1", "15:00")
	_, token := c.mailed(1)
	asking.receives("c1 rosa unconfirmed needed")

	c.answer(token, answers.Answer{Via: "link"})
	asking.receives("c1 rosa confirmed needed")
	c.change("c1", "16:00")
	_, token = c.mailed(2)
	asking.receives("c1 rosa unconfirmed needed")

	c.answer(token, answers.Answer{Declined: true, Comment: "I am ill", Via: "link"})
	asking.receives("c1 rosa declined needed I am ill")
	c.emptied()
	c.restart(c.configure)
	c.check(c.Weddings().WithdrawDecline(t.Context(), "c1", floristPerson))
	asking.receives("c1 rosa unconfirmed needed")

	c.check(c.Weddings().Dismiss(t.Context(), "c1", "rosa", nil))
	asking.receives("c1 rosa removed removed")
	c.bookRosa("c1")
	asking.receives("c1 rosa unconfirmed needed")
	w, deleted := c.record("c1", func(*wedding.Wedding) bool { return true }), make(chan error, 1)
	go func() { deleted <- c.Weddings().Delete(t.Context(), w, nil) }()
	testkit.Eventually(t, "the deletion, which waits for the notices", func() (int, bool) {
		c.settle()
		return len(deleted), len(deleted) > 0
	})
	c.check(<-deleted)
	asking.receives("c1 rosa removed removed")
	silent.receives(event.WeddingConfirmed, event.WeddingDeclined)
}

// Nothing is stored or published until a mapping asks, and that mapping then gets the current states.
func TestReportingBeginsAndEndsWithItsMapping(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasing(t, messaging.Reminders{})
	c.bookRosa("c1")
	c.change("c1", "15:00")
	_, token := c.mailed(1)
	c.answer(token, answers.Answer{Via: "link"})
	if types, _ := c.told("c1"); len(types) != 1 || c.record("c1", func(*wedding.Wedding) bool { return true }).Reported != nil {
		t.Errorf("without a mapping, the planner's channel has %v, or the wedding has reported states", types)
	}
	asking := c.connectProduct(t, "asking", event.ParticipantChanged)
	c.advance(time.Minute)
	asking.receives("c1 rosa confirmed needed")

	c.route("mail", "nothing:*", event.Target{})
	c.change("c1", "16:00")
	asking.receives("c1 rosa unreachable needed")
	c.route("mail", "supplier:dashboard:{supplierId}", event.Target{})
	c.advance(time.Minute)
	asking.receives("c1 rosa unconfirmed needed")

	c.route("asking", "nothing:*", event.Target{})
	c.advance(time.Minute)
	c.record("c1", func(w *wedding.Wedding) bool { return w.Reported == nil })
}

func TestErasedSupplierLeavesTheReportedStates(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c, _ := declined(t)
	asking := c.connectProduct(t, "asking", event.ParticipantChanged)
	c.advance(time.Minute)
	asking.receives("c1 flowers declined needed my son is ill")
	c.eraseAll(erasure.Erase{Person: floristMail})
	c.settle()
	checkWords(t, "the log", c.everythingStored(), []string{"Jonas"}, []string{"Okafor", "my son", "234 56"})
}

func TestSupplierWithACancelledBookingIsNotChased(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasingAt(t, "2027-06-08T10:00:00+02:00", messaging.Reminders{Enabled: true})
	booking := func(kind string) {
		c.advance(time.Second)
		c.announce(news{channel: "supplier:dashboard:1", kind: kind, payload: `"coupleId":"c1","bookingId":"flowers"`})
	}
	findings := func() (kinds []string) {
		p, err := c.Weddings().Checker().Check(t.Context(), 7, c.HealthsOf)
		c.check(err)
		for _, f := range p.Weddings[0].Problems {
			kinds = append(kinds, f.Kind)
		}
		return kinds
	}
	c.change("c1", "15:00")
	booking("booking.confirmed")
	c.florist("c1", reminded(0))
	booking("booking.cancelled")
	c.advance(time.Minute)
	c.florist("c1", func(r messaging.Row) bool {
		return r.State == tracking.BookingCancelled && r.Untold == "" && r.NextReminder.IsZero()
	})
	mails := len(c.mail.Received())
	c.advance(48 * time.Hour)
	if got := findings(); fmt.Sprint(got) != "[no_participants]" || len(c.mail.Received()) != mails || len(c.history(event.PlannerChannel+"c1")) > 0 {
		t.Errorf("preflight finds %v, and she has %d more mails", got, len(c.mail.Received())-mails)
	}

	booking("booking.confirmed")
	c.advance(time.Minute)
	c.florist("c1", reminded(0))
	if got := findings(); fmt.Sprint(got) != "[unconfirmed]" {
		t.Errorf("after she is booked again, preflight finds %v", got)
	}
}
