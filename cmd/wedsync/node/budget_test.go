package node_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

func TestFormsLeaveTheBudgetToChanges(t *testing.T) {
	t.Parallel()
	product := openStudio(t, func(c *node.Config) { c.Owners.MessagesPerDay = 3 })
	product.call("PUT /api/weddings/w1/participants/kim", `{"name":"Kim","email":"kim@cakes.test"}`)
	product.awaitRowOf("w1", tracking.Delivered)
	for guest := range 4 {
		product.emit("supplier:dashboard:kim", "form.submitted", 0, `"weddingId":"w1","name":"Guest %d"`, guest)
	}
	product.awaitDeadLetters(2, "owners.messagesPerDay")
	for _, place := range []string{"Barn", "Orangery"} {
		product.call("PATCH /api/weddings/w1", `{"place":%q}`, place)
		product.awaitMail("kim@cakes.test", place)
	}
	product.call("PATCH /api/weddings/w1", `{"place":"Tent"}`) // changes still have a limit
	product.awaitRowOf("w1", tracking.Failed)
}
