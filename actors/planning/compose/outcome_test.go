package compose_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/compose"
)

func TestACoveredDeliveryCopiesNoTextAboutOtherWeddings(t *testing.T) {
	t.Parallel()
	for _, others := range [][]string{nil, {"w2"}} {
		carrier := &event.DeliveryRecord{
			WeddingID: "w1", OtherWeddings: others, Message: &event.Transcript{Subject: "New times"}, Result: &event.Result{Outcome: event.Delivered},
		}
		covered := &event.DeliveryRecord{WeddingID: "w1"}
		compose.Account(covered, carrier, 0)
		if copied := covered.Message != nil; copied != (len(others) == 0) {
			t.Errorf("with the other weddings %q, the covered delivery has the message %+v", others, covered.Message)
		}
	}
}
