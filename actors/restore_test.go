package actors_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// restore restarts the node an hour later, with the gap that a restore would leave. It writes the gap itself, because
// a real restore reads the real clock.
func (c *chasing) restore() {
	c.t.Helper()
	now := c.now()
	data, err := json.Marshal([]journal.Gap{{From: now, To: now.Add(time.Hour)}})
	c.check(err)
	config, err := c.journal.KV(c.t.Context(), "config")
	c.check(err)
	_, err = config.Put(c.t.Context(), "restores", data)
	c.check(err)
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
	c := newChasing(t, wedding.Reminders{Enabled: true})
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
	c.elapse("k1", 0)
	c.florist("k1", reminded(1))
}

func TestReminderInABackupIsNotSent(t *testing.T) {
	t.Parallel()
	c := newChasing(t, wedding.Reminders{})
	c.change("k1", "15:00")
	c.florist("k1", func(r wedding.Row) bool { return r.State == wedding.Delivered })
	c.check(c.registry.Pause(t.Context(), "mail", event.Pause{Reason: "outage", By: "test", At: c.now()}))
	c.check(c.Weddings().AskAgain(t.Context(), "k1", "1"))
	c.florist("k1", func(r wedding.Row) bool { return r.Reminders == 1 })
	c.restore()
	c.check(c.registry.Resume(t.Context(), "mail"))
	c.emptied()

	c.change("k1", "17:30")
	c.mailed(2)
	c.check(c.Weddings().AskAgain(t.Context(), "k1", "1")) // the planner may ask before the review
	if text, _ := c.mailed(3); !strings.Contains(text, "Reminder") || !strings.Contains(text, "17:30") {
		t.Errorf("the third mail is %s", text)
	}
}
