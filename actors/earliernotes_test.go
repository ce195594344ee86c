package actors_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

const earlierLabel = "Earlier note, from before the cancellation: "

// notesWithoutFacts are events for the florist that have a note, but say nothing about the wedding.
var notesWithoutFacts = map[string]news{
	"update":  {channel: "supplier:dashboard:1", payload: `"coupleId":"s0","notes":"Boots"`},
	"payment": {channel: "supplier:dashboard:1", kind: "payment.received", payload: `"coupleId":"s0","amount":"480","notes":"Boots"`},
}

// holdNote returns a wedding whose florist has been introduced, and has an event waiting for the morning.
func holdNote(t *testing.T, note news) (c *chasing, id string) {
	t.Helper()
	c = newChasingAt(t, beforeTheNight, messaging.Reminders{})
	id = c.bookQuietly(1, event.Target{QuietHours: night})[0]
	c.advance(2 * time.Hour)
	c.announce(note)
	c.advance(time.Minute)
	c.wantOnlyIntroduction()
	return c, id
}

// mailsAfter returns the florist's mails, except the first n.
func (c *chasing) mailsAfter(n int) (texts []string) {
	c.t.Helper()
	c.settle()
	for ; n < c.mail.Counts().Taken; n++ {
		text, _ := c.mailed(n + 1)
		texts = append(texts, text)
	}
	return texts
}

func (c *chasing) wantOnlyIntroduction() {
	c.t.Helper()
	if early := c.mailsAfter(1); len(early) > 0 {
		c.t.Fatalf("mails have passed her quiet hours:\n%s", strings.Join(early, "\n"))
	}
}

func (c *chasing) wantAny(texts []string, part string) {
	c.t.Helper()
	if !slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(text, part) }) {
		c.t.Errorf("no mail has %q:\n%s", part, strings.Join(texts, "\n"))
	}
}

func (c *chasing) dismissRosa(id string) {
	c.check(c.Weddings().Dismiss(c.t.Context(), id, "rosa", nil))
}

func (c *chasing) moveToTheMill(id string) {
	c.announce(news{channel: "couple:updates:" + id, payload: `"coupleId":"` + id + `","venue":"Mill"`})
}

// deleteWedding settles the clock during the request, which waits for the wedding's jobs.
func (c *chasing) deleteWedding(id string) {
	w, err := c.Weddings().Get(c.t.Context(), id)
	c.check(err)
	done := make(chan error, 1)
	go func() { done <- c.Weddings().Delete(c.t.Context(), w, nil) }()
	for len(done) == 0 {
		c.settle()
	}
	c.check(<-done)
}

func TestNoteWithoutFactsIsMarkedOnceSheIsNoLongerNeeded(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	for kind, note := range notesWithoutFacts {
		for cause, end := range map[string]func(*chasing, string){"removal": (*chasing).dismissRosa, "deletion": (*chasing).deleteWedding} {
			t.Run(kind+" and "+cause, func(t *testing.T) {
				t.Parallel()
				c, id := holdNote(t, note)
				end(c, id)
				c.advance(9 * time.Hour)
				mails := c.mailsAfter(1)
				c.wantAny(mails, "no longer needed")
				c.wantAny(mails, earlierLabel+"Boots")
				if kind == "payment" {
					c.wantAny(mails, "480")
				}
			})
		}
	}
}

func TestNoteWithoutFactsLeavesWithWhateverElseHasWaited(t *testing.T) {
	t.Parallel()
	for want, cause := range map[string]func(*chasing, string){"no longer needed": (*chasing).dismissRosa, "Mill": (*chasing).moveToTheMill} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			c, id := holdNote(t, notesWithoutFacts["update"])
			cause(c, id)
			c.advance(9 * time.Hour)
			c.wantMails(2)
			c.wantAny(c.mailsAfter(1), want)
			c.wantAny(c.mailsAfter(1), "Boots")
		})
	}
}

func TestNoteWithoutFactsIsNotMarkedIfSheReturns(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	for kind, note := range notesWithoutFacts {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			c, id := holdNote(t, note)
			c.dismissRosa(id)
			c.advance(time.Minute)
			c.check(c.Weddings().SetParticipant(t.Context(), id, team.Participant{ID: "rosa", Owner: facts.Owner{"supplierId": "1"}, Notify: new(true)}))
			c.advance(9 * time.Hour)
			c.wantMails(2)
			if text, _ := c.mailed(2); !strings.Contains(text, "Boots") || strings.Contains(text, earlierLabel) || strings.Contains(text, "no longer") {
				t.Errorf("want the note as it was written:\n%s", text)
			}
		})
	}
}
