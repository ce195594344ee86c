package node_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/ingest"
)

// suppliersPublish is the request with which the supplier tuva publishes.
const suppliersPublish = "POST /api/channels/supplier:dashboard:tuva/publish"

func TestASupplierOnlyProposesTheWeddingsFacts(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.engage("w1", "dj", "tuva")
	a.engage("w1", "florist", "rosa")
	tuva, rosa := a.asSupplier("tuva"), a.asSupplier("rosa")
	before, mails := a.get("weddings/w1"), len(a.mailsTo("rosa@studio.test"))
	hours := strings.Replace(a.day(40), "T14", "T20", 1)
	for eventType, fields := range map[string]string{
		"booking.confirmed":   `"ceremonyTime":"` + hours + `"`,
		"booking.updated":     `"venue":"The Boathouse","coupleName":"Job 12"`,
		"guest_count.changed": `"guestCount":12`,
		"capacity.changed":    `"capacity":12`,
	} {
		if r := tuva.emit("supplier:dashboard:tuva", eventType, 0, `"coupleId":"w1",%s`, fields); !strings.Contains(r.text, "only proposed") {
			t.Errorf("%s: the response is %s", eventType, r.text)
		}
	}
	if r := rosa.emit("supplier:dashboard:rosa", "event.details", 0, `"coupleId":"w1","ceremonyTime":%q`, a.day(40)); strings.Contains(r.text, "warnings") {
		t.Errorf("the response to a repeated start is %s", r.text)
	}
	w := a.get("weddings/w1")
	unchanged := w.Start == before.Start && w.Room == "Deck" && w.Couple == before.Couple && *w.GuestCount == 64 && w.Capacity == nil
	if !unchanged || !strings.Contains(w.text, `"confirmed"`) || len(a.mailsTo("rosa@studio.test")) != mails {
		t.Errorf("the florist has %d mails, and the wedding is %s", len(a.mailsTo("rosa@studio.test")), w.text)
	}
	a.wantNeedsYou("tuva proposes to change the start to "+hours, "guest count to 12", "place to The Boathouse")
	if w := a.call("POST /api/weddings/w1/conflicts/guestCount/accept", ""); *w.GuestCount != 12 || w.Start != before.Start {
		t.Errorf("accepting one proposal gave %s", w.text)
	}
	a.wantNeedsYou("!guest count")
}

func TestAVenueDecidesWhatItProvides(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.engage("w1", "venue", "tuva")
	a.engage("w1", "caterer", "rosa")
	a.call("PUT /api/weddings/w1/couple", `{"addresses":["noor@couple.test"]}`)
	tuva := a.asSupplier("tuva")
	tuva.emit("supplier:dashboard:tuva", "capacity.changed", 0, `"coupleId":"w1","capacity":137`)
	tuva.emit("supplier:dashboard:tuva", "setup.changed", 0, `"coupleId":"w1","room":"Jetty","layout":"Long tables"`)
	for _, address := range []string{"noor@couple.test", "rosa@studio.test"} {
		a.awaitMail(address, "137")
		a.awaitMail(address, "Jetty")
	}
	tuva.emit("supplier:dashboard:tuva", "wedding.date_changed", 0, `"coupleId":"w1","weddingDate":%q`, a.day(47)[:10])
	a.wantNeedsYou("proposes to change the start to "+a.day(47), "!capacity", "!room")
}

func TestASupplierWithoutABookingChangesNothing(t *testing.T) {
	t.Parallel()
	const confirm, list = `{"type":"booking.confirmed","payload":{"coupleId":"w1"}}`, `{"type":"timeline.updated","payload":{"coupleId":"w1","schedule":["18:00 Sound check"]}}`
	a := openStudio(t)
	tuva := a.asSupplier("tuva")
	tuva.wantStatus(http.StatusForbidden, "must add or book", suppliersPublish, confirm)
	tuva.wantStatus(http.StatusForbidden, "must add or book", suppliersPublish, strings.Replace(confirm, "w1", "unknown1", 1))

	// The booking need not have been routed yet.
	a.tryUnsettled(suppliersPublish, `{"type":"booking.confirmed","payload":{"coupleId":"w1","supplierId":"tuva"}}`)
	tuva.wantStatus(http.StatusAccepted, "", suppliersPublish, list)
	tuva.wantStatus(http.StatusUnprocessableEntity, "their own bookings", suppliersPublish, `{"type":"booking.cancelled","payload":{"coupleId":"w1","supplierId":"rosa"}}`)

	step := func(sender agency, eventType string) {
		sender.emit("supplier:dashboard:tuva", eventType, 0, `"coupleId":"w1"`)
		a.advanceTo(a.now().Add(time.Minute))
	}
	step(tuva, "booking.cancelled")
	tuva.wantStatus(http.StatusForbidden, "is cancelled", suppliersPublish, list)
	step(tuva, "booking.confirmed")
	step(a, "booking.cancelled")
	step(tuva, "booking.cancelled")
	for _, body := range []string{confirm, list, `{"type":"wedding.cancelled","payload":{"coupleId":"w1"}}`} {
		tuva.wantStatus(http.StatusForbidden, "is cancelled", suppliersPublish, body)
	}
	tuva.wantStatus(http.StatusForbidden, "is cancelled", "PATCH /api/weddings/w1", `{"guestCount":3}`)
}

func TestUndoAtAConflictRestoresWhatTheChangeTookAlong(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PATCH /api/settings", `{"movedBy":"anyone"}`)
	a.call("PATCH /api/weddings/w1", `{"address":"1 Quay","capacity":90}`)
	a.engage("w1", "dj", "tuva")
	tuva, before := a.asSupplier("tuva"), a.get("weddings/w1")
	for _, fields := range []string{`"venue":"Barn"`, `"ceremonyTime":"` + strings.Replace(a.day(40), "T14", "T23", 1) + `"`} {
		tuva.emit("supplier:dashboard:tuva", "timeline.updated", 0, `"coupleId":"w1",%s`, fields)
	}
	if w := a.get("weddings/w1"); w.Place != "Barn" || w.Room != "" || w.End == before.End {
		t.Fatalf("the supplier may decide, but the wedding is %s", w.text)
	}
	a.call("POST /api/weddings/w1/conflicts/place/undo", "")
	w := a.call("POST /api/weddings/w1/conflicts/start/undo", "")
	if w.Place != "Boathouse" || w.Room != "Deck" || w.Address != "1 Quay" || w.Start != before.Start || w.End != before.End || w.Capacity == nil {
		t.Errorf("the undone wedding is %s", w.text)
	}
}

// letSuppliersDecide is the configuration of an installation in which suppliers and their systems move weddings.
func letSuppliersDecide(c *node.Config) {
	const anyone = "anyone"
	c.Weddings.FactOwners = node.FactOwnersConfig{Start: anyone, End: anyone, Status: anyone, Place: anyone, Room: anyone, GuestCount: anyone}
}

// systemOf is the author of the webhooks of a supplier's system.
type systemOf string

func (s systemOf) Author(string, []string) map[string]string {
	return map[string]string{"supplierId": string(s)}
}

// reportAs publishes an update on a supplier's channel, as a webhook of the supplier's system does.
func (a agency) reportAs(supplier, fields string, args ...any) {
	a.t.Helper()
	a.Do(func() {
		_, err := a.Ingest.Publish(a.t.Context(), ingest.Draft{
			Channel: "supplier:dashboard:" + supplier, Type: "timeline.updated", Payload: fmt.Appendf(nil, "{"+fields+"}", args...),
			Source: event.WebhookSource + "diary", Author: systemOf(supplier), Unattended: true,
		})
		a.must(err)
	})
}
