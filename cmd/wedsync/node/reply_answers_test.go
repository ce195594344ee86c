package node_test

import (
	"net/http"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

func TestPlannerRecordsWhatAReplyMeans(t *testing.T) {
	t.Parallel()
	a := openStudioWithLinks(t)
	a.call("PATCH /api/settings", `{"reminders":true}`)
	a.call("PUT /api/weddings/w1/participants/rosa", `{"name":"Rosa","email":%q}`, rosaMail)
	old := a.received(a.sims.Email, 1)
	a.call("PATCH /api/weddings/w1", `{"place":"Lake House"}`)
	current := a.received(a.sims.Email, 2)
	a.awaitRow("rosa", inState(tracking.Delivered))
	const confirm, signed = "POST /api/weddings/w1/recipients/rosa/confirm", "Confirmed\n\nPetal & Stem Ltd"

	a.reply(old, rosaMail, signed)
	a.wantStatus(http.StatusPreconditionFailed, "current details", confirm, `{"reply":1}`)
	a.wantStatus(http.StatusUnprocessableEntity, "remark 7", confirm, `{"reply":7}`)
	a.advanceTo(a.now().Add(10 * day))
	a.wantMailCount(2)
	a.call("POST /api/weddings/w1/remarks/read", `{}`)
	a.advanceTo(a.now().Add(2 * day))
	a.wantMailCount(3)

	a.reply(current, rosaMail, signed)
	a.reply(current, rosaMail, "Sadly we are double booked")
	a.call(confirm, `{"reply":2}`)
	if row := a.wantState("rosa", tracking.StateConfirmed); row.Unread != 1 || row.Answer.Via != "reply" {
		t.Errorf("after the yes: %+v", row)
	}
	a.call(confirm, `{"reply":3,"declined":true}`)
	a.wantStatus(http.StatusPreconditionFailed, "already", confirm, `{"reply":2}`)
	a.wantState("rosa", tracking.Declined)

	a.reply(current, rosaMail, "The other couple has cancelled, so count us in")
	a.call(confirm, `{"reply":4}`)
	a.wantState("rosa", tracking.StateConfirmed)
}
