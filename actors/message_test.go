package actors_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/waits"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/monitoring/status"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

const beforeTheNight = "2027-05-03T21:00:00+02:00"

// asleep returns Lena in her quiet hours, after one text with 12:00 at the Boathouse.
func asleep(t *testing.T, options ...func(*actors.Config)) *flooded {
	t.Helper()
	f := newFlooded(t, beforeTheNight, event.Target{QuietHours: night}, options...)
	f.advance(2 * time.Hour)
	return f
}

func (f *flooded) wake() {
	f.t.Helper()
	f.advance(9 * time.Hour)
	f.emptied()
}

func (f *flooded) hides(text string, parts ...string) {
	f.t.Helper()
	for _, part := range parts {
		if strings.Contains(text, part) {
			f.t.Errorf("the text has %q: %s", part, text)
		}
	}
}

// statusOf returns the outcomes and reasons that the status of an event lists.
func (f *flooded) statusOf(seq uint64) string {
	f.t.Helper()
	ev, err := f.journal.EventAt(f.t.Context(), seq)
	if err != nil {
		f.t.Fatal(err)
	}
	all, err := f.Progress(f.t.Context(), []*event.Event{ev}, 0, func(_, _ string) bool { return true })
	if err != nil {
		f.t.Fatal(err)
	}
	results := collect.Map(all, func(p status.Progress) string { return cmp.Or(p.Reason, string(p.Outcome)) })
	slices.Sort(results)
	return strings.Join(results, " ")
}

func TestWhatWaitedLeavesAsOneMessage(t *testing.T) {
	t.Parallel()
	f := asleep(t, messagesPerDay(1))
	f.say("", startsAt(13)+`,"notes":"Bring boots"`)
	f.announce(news{channel: lenaPlans, payload: aboutLena + `"guestCount":77,"notes":"Gate 4"`})
	f.settle() // from now on, the wedding passes changes on to that channel too
	last := f.announce(news{payload: aboutLena + startsAt(14)})
	f.say("", startsAt(14)) // it changes nothing
	f.held(4)
	f.restart(messagesPerDay(1))
	f.wake()
	f.shows(f.sent(2), "Ceremony: 14:00 (was 12:00)", "77", "Bring boots", "Gate 4")
	f.hides(f.sent(2), "13:00")
	if got := f.statusOf(last); got != "delivered digested unaffected" {
		t.Errorf("the last event's deliveries are %q", got)
	}
	f.converged("lena4", "Boathouse")
}

func TestTextThatDoesNotFitGetsItsOwnTrueMessage(t *testing.T) {
	t.Parallel()
	f := asleep(t)
	f.say("", startsAt(13)+`,"menu":"Soup"`)
	f.say("", startsAt(14)+`,"menu":"Salad"`)
	f.say("", startsAt(15))
	f.wake()
	f.shows(f.sent(3), "Salad", "15:00")
	f.hides(f.sent(3), "14:00")
}

func TestNoteOfAReversedCancellationIsNotCalledACancellation(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	f := newFlooded(t, beforeTheNight, event.Target{QuietHours: night})
	const booking = aboutLena + `"bookingId":"b1","supplierId":"band"`
	f.announce(news{kind: "booking.confirmed", payload: booking})
	f.advance(2 * time.Hour)
	f.announce(news{kind: "booking.cancelled", payload: booking + `,"reason":"Flu","notes":"Gate 4"`})
	f.announce(news{kind: "booking.confirmed", payload: booking})
	f.wake()
	f.shows(f.sent(3), "Gate 4")
	f.hides(f.sent(3), "cancelled", "Flu")
}

func TestNoteFromBeforeACancellationIsMarked(t *testing.T) {
	t.Parallel()
	f := asleep(t)
	f.say("", startsAt(13)+`,"notes":"Come early"`)
	f.advance(time.Minute)
	f.announce(news{kind: "wedding.cancelled", payload: aboutLena + `"notes":"Sorry"`})
	f.advance(time.Minute)
	f.announce(news{kind: "wedding.cancelled", payload: aboutLena + `"notes":"Send your bill"`})
	f.wake()
	f.shows(f.sent(2), "Earlier note, from before the cancellation: Come early", "Sorry", "Send your bill")
	f.hides(f.sent(2), "cancellation: Sorry", "cancellation: Send")
}

func TestChangesThatCancelOutCostNothing(t *testing.T) {
	t.Parallel()
	f := asleep(t, messagesPerDay(1))
	f.say("", startsAt(13))
	f.say("", startsAt(12)+`,"room":null,"formId":"f1"`)
	f.wake()
	f.sent(1)
	f.say("", startsAt(16))
	f.shows(f.sent(2), "Ceremony: 16:00 (was 12:00)")
}

func TestHeldChangeThatSaysCancelledPassesTheBudget(t *testing.T) {
	t.Parallel()
	siesta := &event.QuietHours{From: "11:00", To: "13:00", TimeZone: "Europe/Paris"}
	f := newFlooded(t, inMay, event.Target{QuietHours: siesta}, messagesPerDay(1))
	f.advance(90 * time.Minute)
	f.say("", startsAt(13))
	f.announce(news{kind: "wedding.cancelled", payload: aboutLena + `"reason":"Storm"`})
	f.advance(2 * time.Hour)
	f.shows(f.sent(2), "cancelled", "Storm")
	for _, r := range f.results(3) {
		if r.Result.Outcome == event.Dead {
			t.Errorf("%s is a dead letter: %s", r.EventType, r.Result.Reason)
		}
	}
}

func TestMappingsFieldsSeeTheCurrentFacts(t *testing.T) {
	t.Parallel()
	f := asleep(t)
	if _, err := f.registry.PutMapping(t.Context(), event.Mapping{
		ID: "hers", Pattern: "couple:*:*", Targets: []event.Target{{Integration: "hers", QuietHours: night}},
		Fields: map[string]string{"notes": `"Meet at the " + payload.venue`},
	}); err != nil {
		t.Fatal(err)
	}
	f.say("", `"venue":"Barn","notes":"internal"`)
	f.say("", `"venue":"Mill","notes":"internal"`)
	f.wake()
	f.shows(f.sent(2), "Meet at the Mill")
	f.hides(f.sent(2), "Barn", "internal")
}

func TestEveryDeliveryThatAnOutageDelayedCountsAsLate(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	f := newFlooded(t, inMay, event.Target{}, func(cfg *actors.Config) { cfg.Retry.Waits = []time.Duration{time.Minute} })
	f.account.failures.Store(1)
	const changes = 20 // more than a wedding remembers
	for i := range changes {
		f.say("", fmt.Sprint(`"guestCount":`, 101+i))
	}
	f.advance(2 * time.Minute)
	f.shows(f.sent(2), "120")
	late := 0
	for _, r := range f.results(1 + changes) {
		if r.Excluded() == "" && r.Result.FinishedAt.Sub(r.CountsFrom()) > model.LatencyLimit {
			late++
		}
	}
	if late != changes {
		t.Errorf("%d deliveries count as late, want %d", late, changes)
	}
	f.converged("lena4", "Boathouse")
}

func TestDeadLetterHasTheLastBodyAndItsReplayTheCurrentFacts(t *testing.T) {
	t.Parallel()
	f := newFlooded(t, inMay, event.Target{}, messagesPerDay(1))
	f.say("", `"venue":"Barn","notes":"Gate 4"`)
	f.say("", `"venue":"Mill"`)
	first := f.letters(2)[0]
	f.shows(string(first.Letter.Delivery.Body), "Barn")
	f.advance(24 * time.Hour)
	if _, err := f.Replay(t.Context(), first.Seq); err != nil {
		t.Fatal(err)
	}
	f.shows(f.sent(2), "Mill", "Gate 4")
	f.hides(f.sent(2), "Barn")
}

func TestOnlyTheNotesOfADeletedWeddingAreSent(t *testing.T) {
	t.Parallel()
	f := asleep(t)
	f.say("", startsAt(13)+`,"notes":"Gate 4"`)
	f.say("", startsAt(14))
	if _, err := f.AskWedding(t.Context(), "lena4", &keeper.Delete{}); err != nil {
		t.Fatal(err)
	}
	f.wake()
	f.shows(f.sent(2), "Gate 4")
	f.hides(f.sent(2), "13:00")
}

func TestHeldRemovalOutlivesItsWedding(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasingAt(t, beforeTheNight, messaging.Reminders{})
	id := c.bookQuietly(1, event.Target{QuietHours: night})[0]
	c.advance(2 * time.Hour)
	c.check(c.Weddings().Dismiss(t.Context(), id, "rosa", nil))
	c.settle()
	_, err := c.AskWedding(t.Context(), id, &keeper.Delete{})
	c.check(err)
	c.release(1, 9*time.Hour)
	c.wantMails(2)
	if text := string(c.mail.Received()[1].Body); !strings.Contains(text, "no longer needed") {
		t.Errorf("the second mail:\n%s", text)
	}
}

func TestRemovalTakesTheNotesThatWaitedWithIt(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasingAt(t, beforeTheNight, messaging.Reminders{})
	id := c.bookQuietly(1, event.Target{QuietHours: night})[0]
	c.advance(2 * time.Hour)
	c.announce(news{channel: "supplier:dashboard:1", payload: `"coupleId":"s0","venue":"Mill","notes":"Boots"`})
	c.announce(news{channel: "supplier:dashboard:1", payload: `"coupleId":"s0","venue":"Barn","notes":"Gloves"`})
	c.advance(time.Minute)
	c.check(c.Weddings().Dismiss(t.Context(), id, "rosa", nil))
	c.advance(9 * time.Hour)
	c.wantMails(2)
	text := strings.ReplaceAll(string(c.mail.Received()[1].Body), "=\r\n", "")
	for _, part := range []string{"no longer needed", "Earlier note", "Boots", "Gloves"} {
		if !strings.Contains(text, part) {
			t.Errorf("the second mail lacks %q:\n%s", part, text)
		}
	}
}

func TestChangeThatIsRoutedAfterHerRemovalIsNotSent(t *testing.T) {
	t.Parallel()
	c := newChasingAt(t, beforeTheNight, messaging.Reminders{})
	id := c.bookQuietly(1, event.Target{})[0]
	c.advance(time.Minute)
	before := c.now().UTC()
	c.advance(time.Minute)
	c.check(c.Weddings().Dismiss(t.Context(), id, "rosa", nil))
	c.advance(time.Minute)
	c.wantMails(2)
	_, err := c.journal.Append(t.Context(), &event.Event{
		V: event.Version, ID: "slow", Channel: "supplier:dashboard:1", Type: "timeline.updated", Source: "api",
		Payload: json.RawMessage(`{"coupleId":"s0","venue":"Mill"}`), OccurredAt: before, AcceptedAt: before,
	})
	c.check(err)
	c.advance(time.Minute)
	c.wantMails(2)

	c.announce(news{channel: "supplier:dashboard:1", kind: "payment.received", payload: `"coupleId":"s0","amount":120`})
	c.advance(time.Minute)
	c.wantMails(3)
}

func TestUpdateTakesAWaitingNoteAndItsBounceKeepsIt(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasing(t, messaging.Reminders{})
	c.restart(c.configure, func(cfg *actors.Config) { cfg.Retry.Waits = []time.Duration{time.Hour} })
	c.mail.Faults().Add(vendors.Fault{Status: 451, Stage: "data"})
	c.bookQuietly(1, event.Target{})
	c.advance(40 * time.Minute)
	c.announce(news{channel: "supplier:dashboard:1", payload: `"coupleId":"s0","venue":"Mill","notes":"Gate 4"`})
	c.settle()
	c.mail.Faults().Clear()
	c.advance(3 * time.Hour)
	sent := collect.Filter(c.mail.Received(), func(r vendors.Receipt) bool { return r.Taken })
	if len(sent) != 1 || !bytes.Contains(sent[0].Body, []byte("Gate 4")) {
		t.Fatalf("%d mails, want one with the note", len(sent))
	}
	c.bounce(sent[0])
	letters := c.letters(2) // of the update, and of the note's event
	if bodies := slices.Concat(letters[0].Letter.Delivery.Body, letters[1].Letter.Delivery.Body); !bytes.Contains(bodies, []byte("Gate 4")) {
		t.Errorf("the dead letters lack the note: %s", bodies)
	}
}

func TestNoteThatNoMappingRoutesAnyMoreIsADeadLetter(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	f := asleep(t)
	plain := f.announce(news{payload: aboutLena + startsAt(13)})
	f.say("", startsAt(14)+`,"notes":"Gate 4"`)
	f.mapTo("hers", "couple:plans:*", event.Target{Integration: "hers"})
	f.wake()
	f.sent(1)
	if letters := f.letters(1); len(letters) != 1 || letters[0].Letter.EventSeq == plain {
		t.Errorf("the dead letters: %+v", letters)
	}
}

func TestHeldChangeWaitsForAnUnavailableWedding(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasing(t, messaging.Reminders{})
	var failures atomic.Int64
	c.RewriteCommands(func(command keeper.Command) (keeper.Command, error) {
		if _, ok := command.(*keeper.Report); ok && failures.Add(1) <= 4 {
			return nil, context.DeadlineExceeded
		}
		return command, nil
	})
	c.book(1, false)
	c.route("mail", "supplier:dashboard:{supplierId}", event.Target{QuietHours: night})
	for _, place := range []string{"Barn", "Mill"} {
		c.announce(news{channel: "supplier:dashboard:1", payload: `"coupleId":"s0","venue":"` + place + `"`})
	}
	c.advance(9 * time.Hour)
	c.wantMails(1)
	if text, _ := c.mailed(1); strings.Contains(text, "Barn") {
		t.Errorf("the mail:\n%s", text)
	}
}

func TestTemplateHidesNothingThatWaitedWithIt(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startAt(t, "2027-05-03T23:00:00+02:00")
	sim := n.whatsapp(func(_ *event.Integration, settings map[string]any) {
		settings["templates"] = json.RawMessage(`{
			"guest_count.changed": {"name": "guests", "parameters": ["guestCount"]},
			"timeline.updated": {"name": "place", "parameters": ["venue"]},
			"event.details": {"name": "details", "parameters": ["notes"]}}`)
	})
	n.rules("wa", event.Target{Recipients: []string{couple}, QuietHours: night})
	n.announce(news{kind: "guest_count.changed", payload: aboutLena + `"guestCount":777`})
	n.announce(news{payload: aboutLena + `"venue":"Mill"`})
	n.announce(news{kind: "event.details", payload: aboutLena + `"guestCount":777,"notes":"Gate 4"`})
	n.advance(9 * time.Hour)
	all := strings.Join(collect.Map(sim.Received(), func(r vendors.Receipt) string { return string(r.Body) }), "\n")
	for _, want := range []string{"777", "Mill", "Gate 4"} {
		if !strings.Contains(all, want) {
			t.Errorf("no message has %q:\n%s", want, all)
		}
	}
}

// stallingCaller holds the calls that mention the Barn until open is closed.
type stallingCaller struct {
	actors.Caller
	stalled atomic.Int64
	open    chan struct{}
}

func (c *stallingCaller) Do(ctx context.Context, call *event.Call) *event.Answer {
	if bytes.Contains(call.HTTP.Body, []byte("Barn")) && c.stalled.Add(1) == 1 {
		_ = waits.Await(ctx, c.open)
	}
	return c.Caller.Do(ctx, call)
}

func TestOneMessageIsInFlightForAnAddressAndWedding(t *testing.T) {
	t.Parallel()
	caller := &stallingCaller{open: make(chan struct{})}
	f := newFlooded(t, inMay, event.Target{}, func(cfg *actors.Config) {
		caller.Caller, cfg.Caller = cfg.Caller, caller
		cfg.Timeout = testkit.Timeout
	})
	f.announce(news{payload: aboutLena + `"venue":"Barn"`})
	testkit.EventuallyEqual(t, "the stalled calls", 1, caller.stalled.Load)
	f.announce(news{channel: lenaPlans, payload: aboutLena + `"venue":"Mill"`})
	f.health("hers", func(h event.Health) bool { return h.Waiting == 1 && h.InFlight == 1 })
	close(caller.open)
	f.shows(f.sent(3), "Mill (was Barn)")
}

// storedBy84fabde1 is a held text as that release wrote it. Its event has left the log.
const storedBy84fabde1 = `{"v":1,"id":"dlv_416a26aadbd636c83cf4c25d98bc3545","eventId":"old","eventSeq":9000,"eventType":"timeline.updated",
	"channel":"couple:plans:lena4","integration":"hers","vendor":"sms","category":%q,"weddingId":"lena4",
	"acceptedAt":"2027-05-03T07:00:00Z","routedAt":"2027-05-03T07:00:00Z","notBefore":"2027-05-03T09:00:00Z","sequenced":true,
	"contents":[{"wedding":"lena4","events":[9000],"facts":[{"n":"place","v":"Barn","s":"1.0.6y0"}],"keep":true}],"body":{"text":"Now at the Barn"}}`

func TestStoredMessageOfAnEarlierReleaseIsSentAndThenCorrected(t *testing.T) {
	t.Parallel()
	f := newFlooded(t, inMay, event.Target{})
	entry, _ := f.registry.Lookup("hers")
	var d event.Delivery
	if err := event.Decode(fmt.Appendf(nil, storedBy84fabde1, entry.Integration.Category), &d); err != nil {
		t.Fatal(err)
	}
	if err := f.journal.Work.Enqueue(t.Context(), &d); err != nil {
		t.Fatal(err)
	}
	f.advance(2 * time.Hour)
	f.shows(f.sent(3), "Boathouse (was Barn)")
}

// Another writer has stored its index entry, which says that the wedding is due, and is about to store its record. A visit replaces that
// entry, so the writer must be made to start again.
func TestVisitThatRewritesTheIndexEntryConflictsWithAnotherWriter(t *testing.T) {
	t.Parallel()
	c := newChasing(t, messaging.Reminders{})
	id := c.book(1, false)[0]
	c.settle()
	read, err := c.journal.Weddings().Get(t.Context(), id)
	c.check(err)
	_, err = c.AskWedding(t.Context(), id, &keeper.Wake{})
	c.check(err)
	if _, err := c.journal.Weddings().Save(t.Context(), id, read.Data, read.Revision); !errors.Is(err, journal.ErrConflict) {
		t.Errorf("the other writer's record: %v, want a conflict", err)
	}
}
