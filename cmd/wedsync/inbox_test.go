package main

import (
	"bytes"
	"net/http"
	"strconv"
	"strings"
	"testing"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// A rejected webhook degrades the integration's health until a later webhook is accepted.
func TestRejectedWebhookDegradesHealth(t *testing.T) {
	t.Parallel()
	c := testConfig(t)
	d := &desk{t: t, node: startNode(t, c)}
	secret := protocol.NewSecret().Reveal()
	d.do("apply", "-y", "-f", d.manifest(`
integrations:
  - id: mill
    vendor: venuemaster
    owner: {venueId: 7}
    channel: venue:updates:{venueId}
    settings: {url: "https://venue.example.com/x"}
    secrets: {signing: `+secret+`, webhook: `+secret+`}
`))
	send := func(id, body string) int {
		wh, err := standardwebhooks.NewWebhook(secret)
		if err != nil {
			t.Fatal(err)
		}
		now := d.node.Now()
		signature, err := wh.Sign(id, now, []byte(body))
		if err != nil {
			t.Fatal(err)
		}
		req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, d.node.URL()+"/api/webhooks/venuemaster/mill", bytes.NewReader([]byte(body)))
		if err != nil {
			t.Fatal(err)
		}
		req.Header = http.Header{"Webhook-Id": {id}, "Webhook-Timestamp": {strconv.FormatInt(now.Unix(), 10)}, "Webhook-Signature": {signature}}
		resp, err := d.node.Client().Do(req)
		if err != nil {
			t.Fatal(err)
		}
		_ = resp.Body.Close()
		return resp.StatusCode
	}
	if got := send("one", `{"type":"capacity.changed","data":{"venue_id":"v1","client_id":"c1","capacity":"many"}}`); got != http.StatusUnprocessableEntity {
		t.Fatalf("answered %d", got)
	}
	const why = "webhook_undecodable"
	health := func(args ...string) (h event.Health) {
		var all []event.Health
		d.read(&all, append([]string{"integrations", "health"}, args...)...)
		return all[0]
	}
	for _, args := range [][]string{nil, {"mill"}} {
		testkit.Eventually(t, "the rejection in the health", func() (event.Health, bool) { // the list omits what it cannot read in time
			h := health(args...)
			return h, h.State == event.Degraded && strings.Contains(h.Reason, why) && strings.Contains(h.Reason, "data.capacity")
		})
	}
	if got := send("two", `{"type":"capacity.changed","data":{"venue_id":"v1","client_id":"c1","capacity":90}}`); got != http.StatusAccepted {
		t.Fatalf("answered %d", got)
	}
	if h := health("mill"); h.State == event.Degraded || h.Inbox.Taken != "capacity.changed" || len(h.Inbox.Refused) != 1 {
		t.Errorf("after a good one: %+v", h)
	}
}
