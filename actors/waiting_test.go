package actors_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// These tests change something while a message waits for the morning.

func TestRepeatedNoteComesLast(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	for name, target := range map[string]event.Target{"quiet hours": {QuietHours: night}, "digest": {Digest: every(time.Hour)}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFlooded(t, beforeTheNight, target)
			f.advance(2 * time.Hour)
			for i, note := range []string{"North gate", "South gate", "North gate"} {
				f.say("", startsAt(13+i)+`,"notes":"`+note+`"`)
			}
			f.wake()
			f.shows(f.sent(2), "South gate North gate")
		})
	}
}

func TestEarlyNoteLeavesWithManyLaterChanges(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasingAt(t, beforeTheNight, messaging.Reminders{})
	c.bookQuietly(1, event.Target{QuietHours: night})
	c.advance(2 * time.Hour)
	for i := range 20 { // more than a wedding remembers
		change := fmt.Sprint(`"ceremonyTime":"2027-07-01T15:`, 10+i, `:00Z"`)
		if i == 1 {
			change += `,"venue":"Boathouse","room":null,"notes":"Boots"`
		}
		c.announce(news{channel: "supplier:dashboard:1", payload: `"coupleId":"s0",` + change})
	}
	c.advance(9 * time.Hour)
	c.wantMails(2)
	if text, _ := c.mailed(2); !strings.Contains(text, "Boots") {
		t.Errorf("the mail lacks the note:\n%s", text)
	}
}

func TestBatchIsSplitIfAWeddingMovesToAnAgency(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasing(t, messaging.Reminders{})
	ids := c.bookQuietly(2, event.Target{QuietHours: night})
	c.settle()
	c.check(c.Weddings().Assign(t.Context(), ids[1], "iris"))
	c.release(2, 9*time.Hour)
	c.wantMails(2)
	c.allIn(tracking.Delivered, ids)
}

func TestShardsStartOnlyAfterTheWeddingsAreLoaded(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	for _, slow := range []string{"wedding-index", "unreachable-addresses"} {
		t.Run(slow, func(t *testing.T) {
			t.Parallel()
			c := newChasing(t, messaging.Reminders{})
			ids := c.bookQuietly(2, event.Target{QuietHours: night})
			c.settle()
			c.check(c.Weddings().Assign(t.Context(), ids[1], "iris"))
			c.settle()
			c.shut()
			c.advance(9 * time.Hour)

			var loading atomic.Bool
			delay := func(name string, run job.Func) job.Func {
				return func(ctx context.Context) error {
					if name == slow {
						backoff.Sleep(ctx, 500*time.Millisecond)
						loading.Store(true)
					}
					if strings.HasPrefix(name, "shard-") && !loading.Load() {
						t.Errorf("%s has started before %s", name, slow)
					}
					return run(ctx)
				}
			}
			c.boot(c.configure, func(cfg *actors.Config) { cfg.Jobs = job.NewSupervisor(job.Config{Wrap: delay}) })
			c.wantMails(2)
		})
	}
}

func TestEndingQuietHoursReleasesAWeddingsOwnMessages(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	for name, test := range map[string]struct {
		cause func(*chasing, string)
		want  string
	}{
		"update":   {(*chasing).moveToTheMill, "Mill"},
		"removal":  {(*chasing).dismissRosa, "no longer needed"},
		"deletion": {(*chasing).deleteWedding, "no longer needed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newChasingAt(t, beforeTheNight, messaging.Reminders{})
			id := c.bookQuietly(1, event.Target{QuietHours: night})[0]
			c.advance(2 * time.Hour)
			test.cause(c, id)
			c.advance(time.Minute)

			c.route("planner", "wedsync:planner:*", event.Target{}) // another's quiet hours
			c.advance(time.Minute)
			c.wantOnlyIntroduction()

			c.route("mail", "supplier:dashboard:{supplierId}", event.Target{})
			c.advance(time.Minute)
			c.wantAny(c.mailsAfter(1), test.want)
			c.advance(9 * time.Hour)
			c.wantMails(2)
		})
	}
}

func TestReversedRemovalIsNotSentWhileItsWeddingIsUnavailable(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasingAt(t, beforeTheNight, messaging.Reminders{})
	var failures atomic.Int64
	c.RewriteCommands(func(command keeper.Command) (keeper.Command, error) {
		if _, ok := command.(*keeper.Report); ok && failures.Add(-1) >= 0 {
			return nil, context.DeadlineExceeded
		}
		return command, nil
	})
	id := c.bookQuietly(1, event.Target{QuietHours: night})[0]
	c.advance(2 * time.Hour)
	c.check(c.Weddings().Dismiss(t.Context(), id, "rosa", nil))
	c.advance(time.Minute)
	c.check(c.Weddings().SetParticipant(t.Context(), id, team.Participant{ID: "rosa", Owner: facts.Owner{"supplierId": "1"}, Notify: new(true)}))
	c.settle()
	failures.Store(4)
	c.advance(9 * time.Hour)
	c.wantMails(1)
	if failures.Load() == 4 {
		t.Error("no removal was waiting")
	}
}

func TestIntroductionAtANewAddressTakesTheWaitingNotes(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	for want, last := range map[string]string{"Barn": `"venue":"Barn"`, "Wedding details": `"cleared":["venue"]`} {
		c := newChasingAt(t, beforeTheNight, messaging.Reminders{})
		id := c.bookQuietly(1, event.Target{QuietHours: night})[0]
		c.advance(2 * time.Hour)
		c.announce(news{channel: "supplier:dashboard:1", payload: `"coupleId":"s0","venue":"Mill","notes":"Boots"`})
		c.announce(news{channel: "supplier:dashboard:1", payload: `"coupleId":"s0",` + last + `,"notes":"Gloves"`})
		c.advance(time.Minute)
		w, err := c.Weddings().Get(t.Context(), id)
		c.check(err)
		c.check(c.Contacts().Correct(t.Context(), contacts.Editor{}, w, w.Participants.Active()[0], contacts.Correction{Address: "rosa@blooms.test", Integration: "mail"}))
		c.advance(9 * time.Hour)
		c.wantMails(2)
		text, _ := c.mailed(2)
		for _, part := range []string{"rosa@blooms.test", want, "Boots", "Gloves"} {
			if !strings.Contains(text, part) {
				t.Errorf("after %s, the second mail lacks %q:\n%s", last, part, text)
			}
		}
	}
}

func TestBatchTakesAWaitingNote(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasing(t, messaging.Reminders{})
	ids := c.bookQuietly(2, event.Target{QuietHours: night})
	c.advance(time.Minute)
	c.announce(news{channel: "supplier:dashboard:1", payload: `"coupleId":"s1","venue":"Mill","notes":"Boots"`})
	c.advance(10 * time.Hour)
	c.allIn(tracking.Delivered, ids)
	var all string
	for n := range c.mail.Counts().Taken { // there are two if the note leaves first
		text, _ := c.mailed(n + 1)
		all += text
	}
	if links := strings.Count(all, "confirm: https://"); links != len(ids) || !strings.Contains(all, "Boots") {
		t.Errorf("want the note, and one link for each wedding:\n%s", all)
	}
}

func TestFullMailboxLaterGetsAllThatWaited(t *testing.T) {
	t.Parallel()
	n := startAt(t, "2027-05-03T23:00:00+02:00")
	sim, err := vendors.StartEmail(t.Context(), vendors.Config{})
	if err != nil {
		t.Fatal(err)
	}
	n.simulated("mail", sim, func(*event.Integration, map[string]any) {})
	n.rules("mail", event.Target{QuietHours: night})
	sim.Faults().Add(vendors.Fault{Status: 452, Stage: "rcpt", Contains: jonas, Times: 1})
	n.announce(news{payload: aboutLena + `"venue":"Mill"`})
	n.announce(news{payload: aboutLena + `"layout":"Horseshoe"`})
	n.announce(news{payload: aboutLena + `"guestCount":77,"notes":"Gate 4"`})
	n.advance(9 * time.Hour)
	for _, address := range []string{amelie, jonas} {
		mails := collect.Filter(sim.Received(), func(r vendors.Receipt) bool { return r.Taken && slices.Contains(r.Header["Delivered-To"], address) })
		if len(mails) != 1 {
			t.Fatalf("%s has %d mails, want 1", address, len(mails))
		}
		text := strings.ReplaceAll(string(mails[0].Body), "=\r\n", "")
		for _, part := range []string{"Mill", "Horseshoe", "Gate 4"} {
			if !strings.Contains(text, part) {
				t.Errorf("the mail to %s lacks %q:\n%s", address, part, text)
			}
		}
	}
}
