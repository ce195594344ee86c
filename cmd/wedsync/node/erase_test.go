package node_test

import (
	"context"
	"testing"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

func TestAnUpdateThatFallsDueDuringAnErasureIsErased(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/participants/tuva", `{"email":"tuva@cakes.test"}`)
	a.awaitRow("tuva", inState(wedding.Delivered))
	a.call("POST /api/channels/couple:updates:w1/publish", `{"type":"timeline.updated","payload":{"venue":"Orangery"}}`)

	_, left, err := a.System.Erase(t.Context(), actors.Erase{Wedding: "w1", Records: true, Finish: func(context.Context) error {
		a.flush()
		a.wantTexts("the log during the erasure", a.everythingStored(), event.WeddingUpdate)
		return nil
	}})
	if err != nil || left.Sum() > 0 {
		t.Fatalf("%+v are left: %v", left, err)
	}
	a.wantTexts("the log", a.everythingStored(), "!Orangery", "!"+event.RemindersChannel)
}
