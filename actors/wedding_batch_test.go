package actors_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/mail"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// edit changes the place of a wedding, as one of many changes. The wedding with number n is n days after 1 July.
func (c *chasing) edit(n int, place string) string {
	c.t.Helper()
	return c.editAs(weddings.Edit{Combine: true}, n, place, nil)
}

// editAs is like edit, with the options in e and some further changes.
func (c *chasing) editAs(e weddings.Edit, n int, place string, more facts.Changes) string {
	c.t.Helper()
	id, start := fmt.Sprint("s", n), time.Date(2027, 7, 1+n, 14, 0, 0, 0, time.UTC)
	w, err := c.Weddings().Get(c.t.Context(), id)
	if errors.Is(err, facts.ErrNotFound) {
		w, err = &wedding.Wedding{ID: id}, nil
	}
	c.check(err)
	text := func(s string) json.RawMessage { return fmt.Appendf(nil, "%q", s) }
	e.ID = id
	e.Changes = facts.Changes{facts.Couple: text("Pair " + id), facts.Start: text(start.Format(time.RFC3339)), facts.Place: text(place)}
	maps.Copy(e.Changes, more)
	e.Prepare = func(channel, eventType string, payload json.RawMessage) (*event.Event, error) {
		now := c.now().UTC()
		return &event.Event{
			V: 1, ID: fmt.Sprint("e", now.UnixNano(), eventType), Channel: channel, Type: eventType, Payload: payload,
			OccurredAt: now, AcceptedAt: now, Source: "api",
		}, nil
	}
	draft, err := c.Weddings().Draft(w, e)
	c.check(err)
	_, err = c.Weddings().Publish(c.t.Context(), id, w.Version, draft)
	c.check(err)
	return id
}

// bounce reports that a mail to the florist has not arrived.
func (c *chasing) bounce(sent vendors.Receipt) {
	c.t.Helper()
	m, err := mail.ReadMessage(bytes.NewReader(sent.Body))
	c.check(err)
	reference, _, _ := strings.Cut(strings.ReplaceAll(m.Header.Get("X-Wedsync-Reference"), " ", ""), "@")
	now := c.now().UTC()
	_, err = c.journal.Append(c.t.Context(), &event.Event{
		V: 1, ID: "late", Channel: "status", Type: "delivery.status", Source: "webhook:mail", OccurredAt: now, AcceptedAt: now,
		Payload: fmt.Appendf(nil, `{"status":"failed","reason":"rejected","integration":"mail","recipient":%q,"reference":%q}`, floristMail, reference),
	})
	c.check(err)
}

// book adds the florist to n weddings.
func (c *chasing) book(n int, notify bool) (ids []string) {
	c.t.Helper()
	for i := range n {
		ids = append(ids, c.edit(i, "Boathouse"))
		c.check(c.Weddings().SetParticipant(c.t.Context(), ids[i], team.Participant{ID: "rosa", Owner: facts.Owner{"supplierId": "1"}, Notify: &notify}))
	}
	return ids
}

// bookQuietly is like book, but the florist has no address until all weddings have her.
func (c *chasing) bookQuietly(n int, target event.Target) []string {
	c.t.Helper()
	c.route("mail", "supplier:elsewhere", event.Target{})
	ids := c.book(n, true)
	c.settle()
	c.route("mail", "supplier:dashboard:{supplierId}", target)
	return ids
}

// release checks that some deliveries are held for the florist, and restarts the node after a while.
func (c *chasing) release(held uint64, after time.Duration) {
	c.t.Helper()
	c.settle()
	if all, err := c.journal.Work.Scheduled.Counts(c.t.Context(), "mail"); all["mail"].Count != held {
		c.t.Fatalf("%d deliveries are held, want %d: %v", all["mail"].Count, held, err)
	}
	c.shut()
	c.advance(after)
	c.boot(c.configure)
	c.settle()
}

// covers checks that the nth mail has a link of its own for each of the weddings and no other, and that they count as delivered.
func (c *chasing) covers(n int, ids []string) string {
	c.t.Helper()
	text, _ := c.mailed(n)
	var linked []string
	for _, m := range regexp.MustCompile(`confirm: https://sync\.test/c/([\w.-]+)`).FindAllStringSubmatch(text, -1) {
		w, _, _, err := c.Weddings().Open(c.t.Context(), m[1])
		c.check(err)
		linked = append(linked, w.ID)
	}
	if !slices.Equal(linked, ids) {
		c.t.Fatalf("mail %d has links for %v, want %v:\n%.3000s", n, linked, ids, text)
	}
	c.allIn(tracking.Delivered, ids)
	return text
}

func (c *chasing) allIn(state tracking.State, ids []string) {
	c.t.Helper()
	for _, id := range ids {
		c.florist(id, func(r messaging.Row) bool { return r.State == state })
	}
}

func (c *chasing) wantMails(n int) {
	c.t.Helper()
	c.settle()
	c.emptied()
	if got := c.mail.Counts().Taken; got != n {
		c.t.Errorf("the florist has %d mails, want %d", got, n)
	}
}

func TestBatchForANewAddressIsSplitAndBouncesForEachWedding(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	c := newChasing(t, messaging.Reminders{})
	ids := c.bookQuietly(27, event.Target{})
	c.release(27, 2*time.Second)
	first, second := 1, 2 // they are in different lanes
	if text, _ := c.mailed(1); !strings.Contains(text, "Pair s0") {
		first, second = 2, 1
	}
	c.covers(first, ids[:25])
	c.covers(second, ids[25:])
	c.wantMails(2)

	c.bounce(c.mail.Received()[first-1])
	c.allIn(tracking.Failed, ids[:25])
	c.allIn(tracking.Delivered, ids[25:])
}

func TestBatchWaitsForTheMorningAndLeavesOutWhatIsNoLongerNeeded(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	c := newChasing(t, messaging.Reminders{})
	ids := c.bookQuietly(4, event.Target{QuietHours: night})
	c.allIn(tracking.StatePending, ids)
	c.check(c.Weddings().Dismiss(t.Context(), ids[1], "rosa", nil))
	c.check(c.Weddings().Dismiss(t.Context(), ids[2], "rosa", new(false)))
	c.release(4, time.Hour)
	c.release(4, 9*time.Hour)
	c.covers(1, []string{ids[0], ids[3]})
	c.wantMails(1)

	c.check(c.Weddings().SetParticipant(t.Context(), ids[2], team.Participant{ID: "rosa", Owner: facts.Owner{"supplierId": "1"}, Notify: new(true)}))
	c.release(1, 2*time.Second)
	c.covers(2, ids[2:3])
}

func TestBatchDoesNotHoldANearWedding(t *testing.T) {
	t.Parallel()
	c := newChasingAt(t, "2027-07-01T05:00:00+02:00", messaging.Reminders{})
	ids := c.bookQuietly(3, event.Target{QuietHours: night})
	c.covers(1, ids[:1])
	c.release(2, 3*time.Hour)
	c.covers(2, ids[1:])
}

func TestBatchOfImportedChangesCanBeReplayed(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasing(t, messaging.Reminders{})
	c.mail.Faults().Add(vendors.Fault{Status: 554, Stage: "data"})
	ids := c.bookQuietly(3, event.Target{})
	c.release(3, time.Minute)
	letter := c.letters(1)[0]
	c.allIn(tracking.Failed, ids)
	c.mail.Faults().Clear()
	_, err := c.Replay(t.Context(), letter.Seq)
	c.check(err)
	c.covers(1, ids)

	for i := range ids {
		c.edit(i, fmt.Sprint("Orangery ", i))
	}
	c.release(3, time.Minute)
	text := c.covers(2, ids)
	if !strings.Contains(text, "Orangery 0") || !strings.Contains(text, "Orangery 2") || !strings.Contains(text, "Boathouse") {
		t.Errorf("the changes are missing:\n%s", text)
	}
	c.wantMails(2)
}

func TestBatchFollowsACorrectedAddress(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasing(t, messaging.Reminders{})
	ids := c.book(3, false)
	w, err := c.Weddings().Get(t.Context(), ids[1])
	c.check(err)
	c.check(c.Contacts().Correct(t.Context(), contacts.Editor{}, w, w.Participants.Active()[0], contacts.Correction{Address: "rosa@blooms.test", Integration: "mail"}))
	c.release(3, 2*time.Second)
	if text := c.covers(1, ids); !strings.Contains(text, "rosa@blooms.test") {
		t.Errorf("the mail has the wrong recipient:\n%.600s", text)
	}
	c.wantMails(1)
}

func TestASingleChangeDoesNotWaitForABatch(t *testing.T) {
	t.Parallel()
	c := newChasing(t, messaging.Reminders{})
	const weddingCount = 6
	for n := range weddingCount { // the first two introductions leave quickly, and the others begin a long batch
		id := c.edit(n, "Boathouse")
		c.check(c.Weddings().SetParticipant(t.Context(), id, team.Participant{ID: "rosa", Owner: facts.Owner{"supplierId": "1"}, Notify: new(true)}))
		c.settle()
		c.advance(2 * time.Second)
	}
	sent := 2
	if got := c.mail.Counts().Taken; got != sent {
		t.Fatalf("the florist has %d mails, want %d", got, sent)
	}
	arrives := func(text string) {
		t.Helper()
		c.settle()
		c.advance(3 * time.Second)
		sent++
		if got, _ := c.mailed(sent); !strings.Contains(got, text) || strings.Contains(got, "Pair s5") {
			t.Errorf("mail %d should have only the change to %q:\n%s", sent, text, got)
		}
	}
	c.state("couple:updates:s0", "timeline.updated", `"venue":"Orangery"`)
	arrives("Orangery")
	for n := range 3 { // the last of these weddings has its introduction in the batch
		c.editAs(weddings.Edit{Together: true}, n, "Granary", facts.Changes{facts.GuestCount: json.RawMessage("90")})
		arrives("Granary")
	}

	c.advance(time.Minute)
	c.covers(sent+1, []string{"s3", "s4", "s5"})
	c.wantMails(sent + 1)
}
