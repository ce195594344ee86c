package main

import (
	"encoding/base64"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// BenchmarkOutbox measures the path from PostgreSQL through PgBouncer and a node to a webhook.
func BenchmarkOutbox(b *testing.B) {
	const backlog = 10_000
	db := startOutbox(b)
	delivered := make(chan struct{}, backlog)
	vendor := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		delivered <- struct{}{}
	}))
	b.Cleanup(vendor.Close)
	c := node.Config{}.WithDefaults()
	c.Data, c.HTTP.Addr, c.ClickHouse.DSN = b.TempDir(), "127.0.0.1:0", node.ClickHouseOff
	c.Outbox.DSN, c.Delivery.AllowPrivate = node.Credential(db.nodeDSN()), []string{"127.0.0.1/32"}
	n, err := node.Start(b.Context(), c)
	must := func(b *testing.B, err error) {
		b.Helper()
		if err != nil {
			b.Fatal(err)
		}
	}
	must(b, err)
	b.Cleanup(func() { must(b, n.Close()) })
	must(b, n.Ready(b.Context()))
	admin := nodeproc.NewClient(n.URL(), n.APIKey().Reveal())
	b.Cleanup(admin.Close)
	must(b, admin.Call(b.Context(), http.MethodPut, "/api/integrations/hook", map[string]any{
		"id": "hook", "vendor": "webhook", "category": "project-management", "everybody": true, "settings": map[string]string{"url": vendor.URL},
	}, nil))
	secrets := map[string]string{"signing": "whsec_" + base64.StdEncoding.EncodeToString(make([]byte, 32))}
	must(b, admin.Call(b.Context(), http.MethodPut, "/api/integrations/hook/secrets", secrets, nil))
	must(b, admin.Map(b.Context(), event.Mapping{ID: "all", Pattern: "bench:*", Targets: []event.Target{{Integration: "hook"}}}))

	conn := db.connect()
	// deliver commits rows of about 512 bytes on up to 100 channels, and waits for their deliveries.
	deliver := func(b *testing.B, rows int) {
		b.Helper()
		_, err := conn.Exec(b.Context(), `INSERT INTO wedsync.outbox (event)
			SELECT jsonb_build_object('channels', ARRAY['bench:' || i % 100], 'type', 'note.added', 'payload', jsonb_build_object('n', i, 'text', repeat('x', 490)))
			FROM generate_series(1, $1::int) i`, rows)
		must(b, err)
		for range rows {
			select {
			case <-delivered:
			case <-time.After(testkit.Timeout):
				b.Fatal("a row was not delivered")
			}
		}
	}
	b.Run("latency", func(b *testing.B) {
		var took []time.Duration
		for b.Loop() {
			<-time.After(rand.N(100 * time.Millisecond)) // so that commits are not in step with the polls
			begun := time.Now()
			deliver(b, 1)
			took = append(took, time.Since(begun))
		}
		slices.Sort(took)
		b.ReportMetric(0, "ns/op")
		b.ReportMetric(took[len(took)/2].Seconds()*1000, "p50-ms")
		b.ReportMetric(took[len(took)*99/100].Seconds()*1000, "p99-ms")
	})
	b.Run("throughput", func(b *testing.B) {
		for b.Loop() {
			deliver(b, backlog)
		}
		b.ReportMetric(float64(b.N*backlog)/b.Elapsed().Seconds(), "rows/s")
	})
}
