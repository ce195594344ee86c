package node_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// openCancelled returns a studio that has just cancelled w1. The event stays open until its refused mail is spilled.
func openCancelled(t *testing.T) agency {
	t.Helper()
	a := openStudio(t, testnode.RealTime("settling would close the event before the crash"))
	a.call("PATCH /api/weddings/w2", `{"couple":"Ola & Per","start":%q}`, a.day(41))
	a.call("PUT /api/weddings/w1/participants/baker", `{"owner":{"supplierId":"tuva"},"email":"tuva@studio.test"}`)
	a.wantMail(1, "Boathouse")
	a.refuseMail("tuva", 451)
	a.call("PATCH /api/weddings/w1", `{"status":"cancelled"}`)
	return a
}

// crash kills the node, starts it again, and waits until it has routed the events that were open.
func (a agency) crash() {
	a.t.Helper()
	a.Kill()
	a.StartAgain()
	a.awaitRouting()
}

func TestACrashDoesNotBringADeletedWeddingBack(t *testing.T) {
	t.Parallel()
	a := openCancelled(t)
	a.wantStatus(http.StatusNoContent, "", "DELETE /api/weddings/w1", "")
	a.crash()
	a.wantStatus(http.StatusNotFound, "w1", "GET /api/weddings/w1", "")

	a.emit("couple:wedding:w1", "timeline.updated", 0, `"coupleId":"w1","ceremonyTime":%q`, a.day(50))
	a.awaitRouting()
	a.wantStatus(http.StatusOK, a.day(50), "GET /api/weddings/w1", "")
}

func TestACrashDoesNotPassOnTheCancellationOfAMergedDuplicate(t *testing.T) {
	t.Parallel()
	a := openCancelled(t)
	a.wantStatus(http.StatusNoContent, "", "POST /api/weddings/w2/merge", `{"duplicate":"w1"}`)
	a.crash()
	a.wantStatus(http.StatusOK, `"status":"planned"`, "GET /api/weddings/w2", "")
}

// awaitRouting returns once the events so far have been routed. Their deliveries are then pending or have arrived.
func (a agency) awaitRouting() {
	t, log := a.t, a.Journal
	t.Helper()
	_, last, err := log.Bounds(t.Context())
	a.must(err)
	testkit.Eventually(t, fmt.Sprint("the routing of event ", last), func() (uint64, bool) {
		routed, err := log.Routing.RoutedUpTo(t.Context())
		return routed, err == nil && routed >= last
	})
}
