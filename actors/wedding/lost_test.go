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
