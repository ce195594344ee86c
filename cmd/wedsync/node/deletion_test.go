package node_test

import (
	"net/http"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/cmd/wedsync/node/nodetest"
)

func TestACrashDoesNotBringADeletedWeddingBack(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/participants/baker", `{"owner":{"supplierId":"tuva"},"email":"tuva@studio.test"}`)
	a.wantMail(1, "Boathouse")
	a.refuseMail("tuva", 451) // her event stays open until its delivery is spilled
	a.call("PATCH /api/weddings/w1", `{"status":"cancelled"}`)
	a.wantStatus(http.StatusNoContent, "", "DELETE /api/weddings/w1", "")

	a.Kill()
	a.Node = nodetest.Start(t, func(c *node.Config) { *c = a.Config() })
	a.awaitRouting()
	a.wantStatus(http.StatusNotFound, "w1", "GET /api/weddings/w1", "")

	a.emit("couple:wedding:w1", "timeline.updated", 0, `"coupleId":"w1","ceremonyTime":%q`, a.day(50))
	a.awaitRouting()
	a.wantStatus(http.StatusOK, a.day(50), "GET /api/weddings/w1", "")
}
