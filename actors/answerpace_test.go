package actors_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// wavering returns a node on which the florist has answered 12 times, and the planner has five notices.
func wavering(t *testing.T) (c *chasing, token string) {
	t.Helper()
	c = newChasing(t, messaging.Reminders{})
	c.change("c1", "15:00")
	_, token = c.mailed(1)
	for i := range 12 {
		c.answer(token, answers.Answer{Declined: i%2 == 1, Comment: fmt.Sprint("thought ", i), Via: []string{"link", "portal", "whatsapp", "slack", "calendar"}[i%5]})
	}
	c.florist("c1", func(r messaging.Row) bool { return r.State == tracking.Declined && r.Answer.Comment == "thought 11" })
	c.notices(answers.PaceBurst)
	return c, token
}

// notices checks that the planner has exactly count notices, and returns the last.
func (c *chasing) notices(count int) event.PlannerNotice {
	c.t.Helper()
	all, last := c.told("c1")
	if len(all) != count {
		c.t.Fatalf("the planner has the notices %v, want %d", all, count)
	}
	return last
}

func TestManyAnswersReachThePlannerAsTheLastOne(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c, _ := wavering(t)
	c.restart(c.configure)
	c.advance(time.Minute)
	if last := c.notices(6); last.State != "declined" || last.Comment != "thought 11" {
		t.Errorf("the last notice: %+v", last)
	}
}

func TestThePlannersCallIsNotPaced(t *testing.T) {
	t.Parallel()
	c, token := wavering(t)
	c.answer(token, answers.Answer{Comment: "she comes", Via: "phone"})
	c.notices(6)
	c.advance(time.Minute)
	if last := c.notices(6); last.Via != "phone" {
		t.Errorf("the last notice: %+v", last)
	}
}

func TestAWaitingConfirmationDoesNotVouchForNewValues(t *testing.T) {
	t.Parallel()
	c, token := wavering(t)
	c.answer(token, answers.Answer{Via: "link"})
	c.change("c1", "17:00")
	c.florist("c1", func(r messaging.Row) bool { return r.State == tracking.Delivered })
	c.advance(time.Minute)
	c.notices(answers.PaceBurst)
}
