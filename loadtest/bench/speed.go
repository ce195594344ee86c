package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/latency"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// webhooks sends 1,000 signed webhooks a second, and measures the time until each event is stored durably.
func webhooks(n *node) []row {
	must.Do(n.API.Connect(n.Ctx, event.Integration{
		ID: "venue", Vendor: "venuemaster", Settings: json.RawMessage(`{"url":"http://127.0.0.1:1"}`), Channel: "couple:updates:{coupleId}",
		Limits: event.Limits{WebhooksPerHour: 1_000_000},
	}, secrets()))
	signer := must.Get(standardwebhooks.NewWebhook(signing))
	send := func(prefix string, count int) latency.Samples {
		return n.atRate(1000, count, func(i int, _ time.Time) { n.sendWebhook(signer, prefix+strconv.Itoa(i)) })
	}
	send("w", 3_000) // a warm-up
	took := send("e", 15_000)
	return []row{
		{"webhooks at 1,000/s: scheduled to verified, cleaned and durable, p50", took.Percentile(50).String(), ""},
		{"webhooks at 1,000/s: scheduled to verified, cleaned and durable, p99", took.Percentile(99).String(), "< 10 ms"},
	}
}

func (n *node) sendWebhook(signer *standardwebhooks.Webhook, id string) {
	now := time.Now()
	body := fmt.Sprintf(`{"type":"capacity.changed","timestamp":%q,"data":{"venue_id":"ven_1","client_id":"c7","capacity":90,`+
		`"reason":"<b>Fire inspection</b>: the west door stays closed"}}`, now.UTC().Format(time.RFC3339))
	req := must.Get(http.NewRequestWithContext(n.Ctx, http.MethodPost, n.API.URL+"/api/webhooks/venuemaster/venue", strings.NewReader(body)))
	req.Header = http.Header{
		"Content-Type": {"application/json"}, "Webhook-Id": {id},
		"Webhook-Timestamp": {strconv.FormatInt(now.Unix(), 10)}, "Webhook-Signature": {must.Get(signer.Sign(id, now, []byte(body)))},
	}
	resp := must.Get(n.API.HTTP.Do(req))
	defer func() { _ = resp.Body.Close() }()
	must.Get(io.Copy(io.Discard, resp.Body)) // drain the body so that the connection is reused
	if resp.StatusCode != http.StatusAccepted {
		must.Failf("webhook %s got status %d", id, resp.StatusCode)
	}
}

// transformation encodes every vendor's samples in this process.
func transformation(b *bench) []row {
	set := must.Get(vendors.StartAll(b.Ctx, vendors.Config{}))
	defer func() { _ = set.Close() }()
	var took latency.Samples
	for _, v := range set.All() {
		a := must.Get(adapter.Lookup(v.Name()))
		conn, samples := must.Get(a.Connect(v.Integration(v.Name()))), a.Describe().Samples
		took = append(took, timings(10_000, func(i int) { must.Get(conn.Encode(&samples[i%len(samples)])) })...)
	}
	return []row{{"encoding an event for a vendor, all vendors, p99", took.Percentile(99).String(), "< 1 ms"}}
}

// notification measures the time from publishing until the photographer's CRM, WhatsApp, Slack and the mail
// server have the event. The vendors respond immediately and there is no other load.
func notification(n *node) []row {
	taken := newCounter(1)
	set := must.Get(vendors.StartAll(n.Ctx, vendors.Config{Notify: func(r vendors.Receipt) {
		if r.Taken {
			taken.increment()
		}
	}}))
	defer func() { _ = set.Close() }()
	four := []vendors.Vendor{set.StudioCloud, set.WhatsApp, set.Slack, set.Email}
	m := event.Mapping{ID: "four", Pattern: "supplier:dashboard:*"}
	for _, v := range four {
		in, secrets := v.Integration(v.Name())
		in.Limits = event.Limits{PerSecond: 1000, Burst: 1000, PerRecipient: event.Duration(time.Millisecond)} // keep the vendors' rate limits out of the result
		must.Do(n.API.Connect(n.Ctx, in, secrets))
		m.Targets = append(m.Targets, event.Target{Integration: in.ID})
	}
	must.Do(n.API.Map(n.Ctx, m))
	const warm, events = 50, 1_000
	year := time.Now().Year() + 1
	took := timings(warm+events, func(i int) {
		body := fmt.Sprintf(`{"id":"n%d","type":"timeline.updated","payload":{"coupleId":"c1","ceremonyTime":"%d-06-12T16:00:00+02:00",
			"venue":"Old Mill","notes":"No flash"}}`, i, year) // without a note, the CRM would get only the first
		must.Do(n.API.Publish(n.Ctx, "supplier:dashboard:42", []byte(body)))
		must.Do(must.Within(n.Ctx, 10*time.Second, func(ctx context.Context) error { return taken.await(ctx, int64((i+1)*len(four))) }))
	})[warm:]
	return []row{{"published to delivered at CRM, WhatsApp, Slack and email, p99", took.Percentile(99).String(), "< 100 ms"}}
}

// health measures a request for the health of 10,000 integrations.
func health(n *node) []row {
	const integrations, rounds = 10_000, 20
	n.connectMany(integrations, "http://127.0.0.1:1")
	var slowest time.Duration
	for range rounds {
		var text string
		slowest = max(slowest, timed(func() { text = n.get("/api/integrations/health?limit=" + strconv.Itoa(integrations)) }))
		if got := strings.Count(text, `"integration":`); got != integrations {
			must.Failf("the response has %d integrations", got)
		}
	}
	return []row{{"health of 10,000 integrations, in one response, the slowest of 20", slowest.Round(time.Microsecond).String(), "< 100 ms"}}
}
