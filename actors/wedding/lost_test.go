package wedding_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

func TestBounceThatOvertakesTheResponse(t *testing.T) {
	t.Parallel()
	c := event.Content{Events: []uint64{7}, Facts: []event.Fact{{Name: wedding.FactPlace, Value: "Barn", Stamp: event.Stamp{At: 1, Accepted: 1, Seq: 7}}}}
	var r wedding.Recipient
	r.Begin(c)
	r.Lost(c)
	if r.Delivered(c, time.Time{}); len(r.Holds)+len(r.Pending) > 0 {
		t.Errorf("after the bounce: %+v", r)
	}
	r.Begin(c)
	if r.Delivered(c, time.Time{}); r.Holds[wedding.FactPlace].Value != "Barn" {
		t.Errorf("after sending it again: %+v", r)
	}
}

func TestARetryOutlastsTheResponseToItsLostAttempt(t *testing.T) {
	t.Parallel()
	n := newNight(t, "sms")
	n.change("place", "Barn")
	turn := n.turns[0]
	l := n.begin(turn.to, turn.content)
	n.Peek(turn.to).Lost(turn.content)
	n.Peek(turn.to).Expect(turn.content)
	n.Report(&wedding.Report{Step: wedding.StepDelivered, To: []wedding.Address{turn.to}, Content: turn.content, Said: &l.Said}, n.now)
	n.wantState("florist", wedding.StatePending)
	n.want(wedding.Delivered, "sms1 change start place Mill>Barn") // the lost message had restated the start
}
