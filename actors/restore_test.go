package actors_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// restore restarts the node an hour later, with the gap that a restore would leave. It writes the gap itself, because
// a real restore reads the real clock. The functions change the log after the actors have stopped.
func (c *chasing) restore(changes ...func()) {
	c.t.Helper()
	c.check(c.Stop(c.t.Context()))
	for _, change := range changes {
		change()
	}
	now := c.now()
	data, err := json.Marshal([]layout.Gap{{From: now, To: now.Add(time.Hour)}})
	c.check(err)
	config, err := c.journal.KV(c.t.Context(), "config")
	c.check(err)
	_, err = config.Put(c.t.Context(), "restores", data)
	c.check(err)
	c.check(actors.KeepForReview(c.t.Context(), c.journal))
	c.shut()
	c.advance(time.Hour)
	c.boot(c.configure)
}

func (c *chasing) unreviewed() (ids []string) {
	c.t.Helper()
	all, _, err := c.Weddings().Unreviewed(c.t.Context(), nil)
	c.check(err)
	for _, e := range all {
		ids = append(ids, e.ID)
	}
	return ids
}

func TestRemindersResumeAfterAReview(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	c := newChasing(t, messaging.Reminders{Enabled: true})
	for _, id := range []string{"k1", "k2"} {
		c.change(id, "15:00")
		c.florist(id, reminded(0))
	}
	c.emptied()
	c.restore()
	c.advance(24 * time.Hour) // both reminders are overdue
	c.change("k3", "11:00")
	c.florist("k3", reminded(0))
	testkit.Eventually(t, "both timers to be handled", func() (any, bool) {
		all, err := c.Weddings().Find(t.Context(), wedding.Query{Match: func(e *wedding.Entry) bool { return e.Due == 0 }})
		return all, err == nil && len(all) == 2
	})
	c.emptied()
	c.restart(c.configure)
	if got := fmt.Sprint(c.unreviewed()); got != "[k1 k2]" || len(c.mail.Received()) != 3 {
		t.Errorf("%s await review, after %d mails", got, len(c.mail.Received()))
	}

	reviewed, err := c.Weddings().Review(t.Context(), "k2")
	c.check(err)
	c.settle()
	c.advance(2 * time.Second) // the repeated facts wait for those of her other weddings
	c.elapse("k2", 0)
	c.florist("k2", reminded(1))
	if got := fmt.Sprint(c.unreviewed()); !reviewed || got != "[k1]" || len(c.history(event.RemindersChannel+"k1")) > 0 {
		t.Errorf("%s await review", got)
	}
	// An interrupted review leaves an entry that is ahead of its record.
	c.check(c.journal.Weddings().SaveEntry(t.Context(), "k1", []byte(`{"settled":1}`)))
	for _, want := range []int{1, 0} {
		if n, err := c.Weddings().ReviewAll(t.Context()); n != want || err != nil {
			t.Errorf("reviewed %d weddings, want %d: %v", n, want, err)
		}
	}
	c.settle()
	c.advance(2 * time.Second)
	c.elapse("k1", 0)
	c.florist("k1", reminded(1))
}

func TestReminderInABackupIsNotSent(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasing(t, messaging.Reminders{})
	c.change("k1", "15:00")
	c.florist("k1", func(r messaging.Row) bool { return r.State == tracking.Delivered })
	c.check(c.registry.Pause(t.Context(), "mail", event.Pause{Reason: "outage", By: "test", At: c.now()}))
	c.check(c.Weddings().AskAgain(t.Context(), "k1", "1"))
	c.florist("k1", func(r messaging.Row) bool { return r.Reminders == 1 })
	c.restore()
	c.check(c.registry.Resume(t.Context(), "mail"))
	c.wantWaiting(1, 1)

	c.change("k1", "17:30")
	c.mailed(2)
	c.check(c.Weddings().AskAgain(t.Context(), "k1", "1")) // the planner may ask before the review
	if text, _ := c.mailed(3); !strings.Contains(text, "Reminder") || !strings.Contains(text, "17:30") {
		t.Errorf("the third mail is %s", text)
	}
}

// wantWaiting checks the number of deliveries that wait for a review, and of the mails that have arrived.
func (c *chasing) wantWaiting(deliveries uint64, mails int) {
	c.t.Helper()
	c.advance(time.Minute)
	c.advance(time.Minute)
	got, err := c.Unreviewed(c.t.Context())
	if n := len(c.mail.Received()); got.Deliveries != deliveries || n != mails || err != nil {
		c.t.Fatalf("%+v wait after %d mails, want %d deliveries and %d mails: %v", got, n, deliveries, mails, err)
	}
	var unreviewed, queued uint64
	for _, h := range c.Healths(c.t.Context()) {
		unreviewed, queued = unreviewed+h.Unreviewed, queued+h.Queued
	}
	if unreviewed != deliveries || queued < deliveries {
		c.t.Errorf("the health counts %d pending deliveries, of which %d await a review; want %d", queued, unreviewed, deliveries)
	}
}

func (c *chasing) review(id string) {
	c.t.Helper()
	_, err := c.Weddings().Review(c.t.Context(), id)
	c.check(err)
}

func TestUnroutedEventsInABackupWaitForTheirOwnReviews(t *testing.T) {
	t.Parallel()
	c := newChasing(t, messaging.Reminders{})
	c.change("k1", "15:00")
	c.wantWaiting(0, 1)
	c.restore(func() {
		c.change("k1", "16:00")
		c.change("k2", "11:00") // the backup lacks this wedding
	})
	c.wantWaiting(2, 1)
	var last *event.Event
	c.check(c.journal.Eraser.EachEvent(c.t.Context(), func(ev *event.Event) {
		if ev.Type == "timeline.updated" {
			last = ev
		}
	}))
	all, err := c.Progress(t.Context(), []*event.Event{last}, 0, func(_, _ string) bool { return true })
	if len(all) != 1 || all[0].Ended() || all[0].Reason != "unreviewed" {
		t.Errorf("the event's status is %+v: %v", all, err)
	}

	c.change("k1", "17:30")
	c.wantWaiting(2, 2)
	c.review("k1")
	c.wantWaiting(1, 2)
	c.restart(c.configure)
	c.review("k2")
	c.wantWaiting(0, 3)
	if text, _ := c.mailed(3); !strings.Contains(text, "11:00") {
		t.Errorf("the last mail is %s", text)
	}
}

func TestAnAccountCountsItsAddressesUnreviewedDeliveries(t *testing.T) {
	t.Parallel()
	c := newChasing(t, messaging.Reminders{})
	_, err := c.registry.Put(t.Context(), event.Integration{
		ID: "shop", Vendor: "email", Account: "planner", Owner: map[string]string{"supplierId": "1"}, Settings: []byte(`{"to":"shop@florist.test"}`),
	})
	c.check(err)
	c.route("shop", "supplier:dashboard:{supplierId}", event.Target{})
	c.restore(func() { c.change("k1", "16:00") })
	c.wantWaiting(2, 0)
	if h, err := c.Health(t.Context(), "planner"); err != nil || h.Shared.Pending != 1 {
		t.Errorf("the account counts %+v: %v", h.Shared, err)
	}
}

// A backup copies the weddings after the work queue.
func TestMessagesThatABackupLacksFollowTheReview(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	for want, cause := range map[string]func(*chasing){
		"16:00":            func(c *chasing) { c.change("k1", "16:00") },
		"no longer needed": func(c *chasing) { c.check(c.Weddings().Dismiss(c.t.Context(), "k1", "1", new(true))) },
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			c := newChasing(t, messaging.Reminders{})
			c.change("k1", "15:00")
			c.wantWaiting(0, 1)
			c.check(c.registry.Pause(t.Context(), "mail", event.Pause{Reason: "outage", By: "test", At: c.now()}))
			cause(c)
			c.wantWaiting(0, 1)
			c.restore(func() {
				pending, err := c.journal.Work.Waiting(t.Context(), 0, 10)
				c.check(err)
				for _, e := range pending {
					c.check(c.journal.Work.Remove(t.Context(), e.Seq))
				}
			})
			c.check(c.registry.Resume(t.Context(), "mail"))
			c.wantWaiting(0, 1)
			c.review("k1")
			c.wantWaiting(0, 2)
			if text, _ := c.mailed(2); !strings.Contains(text, want) {
				t.Errorf("the last mail is %s", text)
			}
		})
	}
}

func TestWebhookEndsOnACancellationThatPassedTheReview(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	publishing := func(eventType, fields string) func(*chasing) {
		return func(c *chasing) {
			c.advance(time.Second)
			now := c.now().UTC()
			_, err := c.journal.Append(c.t.Context(), &event.Event{
				V: 1, ID: fmt.Sprint("e", now.Unix()), Channel: "supplier:dashboard:1", Type: eventType, OccurredAt: now, AcceptedAt: now, Source: "api",
				Payload: json.RawMessage(`{"coupleId":"k1"` + fields + `}`),
			})
			c.check(err)
			c.settle()
		}
	}
	cancel := publishing("wedding.cancelled", "")
	reinstate := publishing("wedding.date_changed", `,"ceremonyTime":"2027-06-19T15:00:00+02:00"`)
	remove := func(c *chasing) { c.check(c.Weddings().Dismiss(c.t.Context(), "k1", "1", new(true))) }
	for name, test := range map[string]struct {
		changes      []func(*chasing)
		before, last string
	}{
		"wedding":    {[]func(*chasing){cancel}, "wedding.cancelled", " wedding.cancelled"},
		"booking":    {[]func(*chasing){publishing("booking.cancelled", `,"bookingId":"b1"`)}, "booking.cancelled", " booking.cancelled"},
		"removal":    {[]func(*chasing){remove}, "booking.cancelled", " booking.cancelled"},
		"reinstated": {[]func(*chasing){cancel, reinstate}, "wedding.cancelled wedding.date_changed", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newChasing(t, messaging.Reminders{})
			hook := c.desk("supplier:dashboard:{supplierId}")
			entry, _ := c.registry.Lookup("desk")
			owned := entry.Integration
			owned.Owner, owned.Everybody = map[string]string{"supplierId": "1"}, false
			_, err := c.registry.Put(t.Context(), owned)
			c.check(err)
			c.change("k1", "15:00")
			c.settle()
			c.check(c.registry.Pause(t.Context(), "desk", event.Pause{Reason: "outage", By: "test", At: c.now()}))
			publishing("guest_count.changed", `,"guestCount":80`)(c)
			publishing("guest_count.changed", `,"guestCount":90`)(c)
			c.restore()
			c.check(c.registry.Resume(t.Context(), "desk"))
			expect := func(want string) {
				t.Helper()
				c.advance(time.Minute)
				c.advance(time.Minute)
				hook.mu.Lock()
				defer hook.mu.Unlock()
				if got := strings.Join(hook.accepted, " "); got != want {
					t.Fatalf("the webhook got %q, want %q", got, want)
				}
			}
			for _, change := range test.changes {
				change(c)
			}
			expect("timeline.updated " + test.before)
			c.review("k1")
			expect("timeline.updated " + test.before + " 80 90" + test.last)
		})
	}
}

func TestTheReviewSendsEverybodyTheFactsAgain(t *testing.T) {
	t.Parallel()
	c := newChasing(t, messaging.Reminders{})
	hook, ids := c.desk("supplier:dashboard:{supplierId}"), []string{"k1", "k2"}
	for _, id := range ids {
		c.state("supplier:dashboard:1", "timeline.updated", `"coupleId":"`+id+`","ceremonyTime":"2027-06-12T15:00:00+02:00","venue":"Mill"`)
	}
	_, token := c.mailed(1)
	c.answer(token, answers.Answer{Via: "link"})
	c.restore()
	c.wantWaiting(0, 2)
	for _, id := range ids {
		c.wantRows(id, tracking.NotNotified)
	}
	c.change("k3", "11:00") // it is not from the backup
	c.wantRows("k3", tracking.Delivered)

	for range 2 {
		_, err := c.Weddings().ReviewAll(t.Context())
		c.check(err)
		c.settle()
		c.wantWaiting(0, 4)
	}
	text, _ := c.mailed(4)
	if strings.Count(text, "Mill") < len(ids) || !strings.Contains(text, "15:00") || strings.Contains(text, "11:00") || strings.Contains(text, "New date") {
		t.Errorf("the mail after the review is %s", text)
	}
	hook.wantAccepted("Mill", "Mill", "timeline.updated", "Mill", "Mill")
	c.florist("k1", func(r messaging.Row) bool { return r.State == tracking.StateConfirmed })
	c.wantRows("k2", tracking.Delivered)
}
