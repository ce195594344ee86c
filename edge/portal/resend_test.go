package portal_test

import (
	"fmt"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// book gives a supplier a wedding in a month.
func (n *node) book(t *testing.T, supplier, couple string) {
	t.Helper()
	start := time.Now().AddDate(0, 1, 0).Format(time.RFC3339)
	payload := fmt.Appendf(nil, `{"coupleId":%q,"coupleName":"Couple %[1]s","ceremonyTime":%q}`, couple, start)
	_, err := n.ingest.Publish(t.Context(), ingest.Draft{Channel: "supplier:dashboard:" + supplier, Type: "booking.confirmed", Payload: payload, Source: "api"})
	must(t, err)
}

func TestCorrectedAddressGetsAllWeddingsAgain(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	const weddings = 101 // more than one part
	n := start(t)
	wrong, right, others := newEndpoint(t), newEndpoint(t), newEndpoint(t)
	alice := n.visitor(t, "42", "")
	page := alice.connect(url.Values{"settings.url": {wrong.url}})
	n.visitor(t, "7", "").connect(url.Values{"settings.url": {others.url}})
	n.book(t, "7", "bobs")
	for i := range weddings {
		n.book(t, "42", fmt.Sprint("c", i))
	}
	wrong.await(t, weddings)
	others.await(t, 1)

	const offer = "The new address receives only new updates"
	alice.post(page, url.Values{"name": {"CRM"}}).hides(t, offer)
	alice.post(page, url.Values{"settings.url": {right.url}}).shows(t, offer, page+"/resend")
	first := alice.post(page+"/resend", nil)
	first.shows(t, "<progress", "data-now", "sending again: 100.")
	after := regexp.MustCompile(`name="after" value="([\w-]+)"`).FindStringSubmatch(first.body)[1]
	last := alice.post(page+"/resend", url.Values{"after": {after}})
	last.shows(t, "sending again: 101.", updates+"?system=")
	last.hides(t, "data-now", "<progress")
	couples, id := map[string]bool{}, regexp.MustCompile(`"weddingId":"(\w+)"`)
	testkit.Eventually(t, "every wedding to arrive", func() (int, bool) {
		for _, r := range right.received() {
			couples[id.FindStringSubmatch(r.body)[1]] = true
		}
		return len(couples), len(couples) >= weddings
	})
	if couples["bobs"] || len(others.received()) != 1 {
		t.Errorf("another supplier is affected: she got %v, and the new address %v", others.received(), couples)
	}
}

func TestSupplierGetsEarlierUpdatesAgain(t *testing.T) {
	t.Parallel()
	n := start(t)
	crm, alice := newEndpoint(t), n.visitor(t, "42", "")
	page := alice.connect(url.Values{"settings.url": {crm.url}})
	const channel = "supplier:dashboard:42"
	_, err := n.ingest.Publish(t.Context(), ingest.Draft{Channel: channel, ID: "e1", Type: "invoice.paid", Payload: []byte(`{"number":"R-1"}`), Source: event.SystemSource})
	must(t, err)
	id := crm.await(t, 1)[0].header.Get("Webhook-Id")
	delivered := analytics.DeliveryRow{ID: id, Outcome: event.Delivered, Integration: path.Base(page), Channel: channel, EventID: "e1", EventType: "invoice.paid"}
	expired := delivered
	expired.ID, expired.EventID = "dlv_expired", "e0"
	n.mu.Lock()
	n.rows = []analytics.DeliveryRow{delivered, expired}
	n.mu.Unlock()

	details := updates + "/" + id
	alice.await(details, details+"/resend")
	if got := n.visitor(t, "7", "").post(details+"/resend", nil); got.status != http.StatusNotFound {
		t.Errorf("another supplier gets %d", got.status)
	}
	alice.post(details+"/resend", nil).shows(t, "We are sending it again")
	again := delivered
	again.ID = crm.await(t, 2)[1].header.Get("Webhook-Id")
	n.mu.Lock()
	n.rows = append(n.rows, again)
	n.mu.Unlock()
	alice.get(updates+"/"+again.ID).shows(t, "Webhook-Id: "+again.ID)
	alice.get(updates+"/dlv_expired").shows(t, "cannot rebuild this one")
	alice.post(updates+"/dlv_expired/resend", nil).shows(t, "We did not resend it")
	alice.post(page+"/resend", url.Values{"since": {"24h"}}).shows(t, "sending again: 0.", "Earlier updates: 1.")
	for _, r := range crm.await(t, 3) {
		if !strings.Contains(r.body, "R-1") {
			t.Errorf("the system got %s", r.body)
		}
	}
}
