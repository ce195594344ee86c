package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// publisher publishes numbered events on one channel, waiting for each response before it sends the next.
type publisher struct {
	channel string
	publish func(i int) error
	id      func(i int) string // the ID of the resulting event
}

// While the log is down, publishers wait. Subscribers then receive every event once and in order.
func TestPublishersWaitThroughLogOutage(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	log := natstest.Serve(t)
	d := newDesk(t, brokenLogTime, func(c *node.Config) {
		c.Log.URL, c.WS.Insecure, c.Delivery.WebhooksPerHour = log.URL(), true, 1_000_000
	})
	client := dial(t, d.node)
	hook := d.sims.VenueMaster.Webhooks()[0]
	publishers := []publisher{
		{"ride:http", func(i int) error {
			return d.post("ride:http", fmt.Sprintf(`{"type":"a.b","id":"h%d","payload":{}}`, i), nil)
		}, func(i int) string { return fmt.Sprint("h", i) }},
		{"ride:once", func(i int) error {
			return d.post("ride:once", fmt.Sprintf(`{"type":"a.b","id":"o%d","payload":{}}`, i), http.Header{"Idempotency-Key": {fmt.Sprint(i)}})
		}, func(i int) string { return fmt.Sprint("o", i) }},
		{"ride:ws", func(i int) error {
			return client.Publish(t.Context(), "ride:ws", wsclient.Event{Type: "a.b", ID: fmt.Sprint("w", i), Payload: json.RawMessage(`{}`)})
		}, func(i int) string { return fmt.Sprint("w", i) }},
		{"couple:updates:cpl_7Qm2x", func(i int) error {
			w := hook
			w.ID = fmt.Sprint("msg_", i)
			answers, err := d.sims.VenueMaster.Send(t.Context(), d.node.URL()+"/api/webhooks/venuemaster/sim-venuemaster", w)
			if err == nil && answers[0].Status != http.StatusAccepted {
				err = fmt.Errorf("answered %d %s", answers[0].Status, answers[0].Body)
			}
			return err
		}, func(i int) string {
			sum := sha256.Sum256(fmt.Appendf(nil, "sim-venuemaster\x00msg_%d", i))
			return "whk_" + hex.EncodeToString(sum[:16])
		}},
	}
	heard := make(map[string]*subscriber)
	for _, r := range publishers {
		heard[r.channel] = listen(t, client, r.channel)
	}
	var riding sync.WaitGroup
	var over atomic.Bool
	published := make([][]string, len(publishers))
	for n, r := range publishers {
		riding.Go(func() {
			tick := time.NewTicker(2 * time.Millisecond)
			defer tick.Stop()
			for i := 0; !over.Load(); i++ {
				if err := r.publish(i); err != nil {
					t.Errorf("%s, number %d: %v", r.channel, i, err)
					return
				}
				published[n] = append(published[n], r.id(i))
				<-tick.C
			}
		})
	}
	for _, r := range publishers {
		heard[r.channel].wait(t, 20)
	}
	log.Stop()
	d.waiting(len(publishers) - 1) // the webhook may be waiting to read its wedding, and the gauge counts only writes
	log.Start()
	d.waiting(0)
	over.Store(true)
	riding.Wait()
	for n, r := range publishers {
		if got := heard[r.channel].wait(t, len(published[n])); !slices.Equal(got, published[n]) {
			t.Errorf("%s: heard %v, want %v", r.channel, got, published[n])
		}
	}
}

// A request that is waiting for the log during shutdown succeeds if the log returns soon.
func TestShutdownServesWaitingRequests(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	log := natstest.Serve(t)
	d := newDesk(t, brokenLogTime, func(c *node.Config) { c.Log.URL, c.WS.Insecure, c.Shutdown = log.URL(), true, time.Minute })
	client := dial(t, d.node)
	log.Stop()
	answer := make(chan error, 1)
	go func() { answer <- d.post("ride:http", `{"type":"a.b","payload":{}}`, nil) }()
	d.waiting(1)
	go func() { _ = d.node.Close() }()
	// Disconnecting clients is the first step of a shutdown.
	testkit.EventuallyEqual(t, "the client to be disconnected", false, client.Connected)
	log.Start()
	if err := <-answer; err != nil {
		t.Error(err)
	}
	<-d.node.Done()
}

// A cancelled request stops waiting for the log. A node that is shutting down rejects the requests that still
// wait.
func TestLongShutdownRejectsWaitingRequests(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	log := natstest.Serve(t)
	d := newDesk(t, brokenLogTime, func(c *node.Config) { c.Log.URL, c.WS.Insecure, c.Shutdown = log.URL(), true, 30*time.Second })
	client := dial(t, d.node)
	log.Stop()
	ctx, leave := context.WithCancel(t.Context())
	gone := make(chan struct{})
	go func() {
		defer close(gone)
		r, err := http.NewRequestWithContext(ctx, http.MethodPost, d.node.URL()+"/api/channels/ride:http/publish", strings.NewReader(`{"type":"a.b","payload":{}}`))
		if err != nil {
			t.Error(err)
			return
		}
		r.Header.Set("Authorization", "Bearer "+d.node.APIKey().Reveal())
		if resp, err := http.DefaultClient.Do(r); err == nil {
			_ = resp.Body.Close()
			t.Errorf("answered %d", resp.StatusCode)
		}
	}()
	d.waiting(1)
	leave()
	<-gone
	d.waiting(0)
	answers := make(chan error, 2)
	go func() { answers <- d.post("ride:http", `{"type":"a.b","payload":{}}`, nil) }()
	go func() {
		answers <- client.Publish(t.Context(), "ride:ws", wsclient.Event{Type: "a.b", Payload: json.RawMessage(`{}`)})
	}()
	d.waiting(2)
	go func() { _ = d.node.Close() }()
	for range 2 {
		if err := <-answers; err == nil || !strings.Contains(err.Error(), "shutting_down") && !strings.Contains(err.Error(), "3001") {
			t.Errorf("a waiting request got %v", err)
		}
	}
	log.Start()
}

// post publishes over HTTP, and returns an error unless the event is accepted.
func (d *desk) post(channel, body string, header http.Header) error {
	if status, answer := tell(d.t, d.node, "POST /api/channels/"+channel+"/publish", body, header); status != http.StatusAccepted {
		return fmt.Errorf("answered %d %s", status, answer)
	}
	return nil
}

func dial(t *testing.T, n *testnode.Node) *wsclient.Client {
	t.Helper()
	client, err := wsclient.Config{URL: "ws" + strings.TrimPrefix(n.URL(), "http") + "/connection/websocket", CommandTimeout: time.Minute}.Dial(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	return client
}

// waiting blocks until at least n requests are waiting for the log. If n is 0, it blocks until none is.
func (d *desk) waiting(n int) {
	d.t.Helper()
	testkit.Eventually(d.t, fmt.Sprintf("%d requests to be waiting for the log", n), func() (string, bool) {
		value := d.gauge("wedsync_log_waiting")
		got, err := strconv.Atoi(value)
		return value, err == nil && (got == n || n > 0 && got > n)
	})
}

// subscriber collects the IDs of a channel's events in order of arrival.
type subscriber struct {
	mu  sync.Mutex
	ids []string
}

func listen(t *testing.T, c *wsclient.Client, channel string) *subscriber {
	t.Helper()
	e := &subscriber{}
	err := c.Subscribe(t.Context(), wsclient.Subscribe{Channel: channel, Publication: func(p wsclient.Publication) {
		ev, err := p.Event()
		if err != nil {
			t.Error(err)
			return
		}
		e.mu.Lock()
		e.ids = append(e.ids, ev.ID)
		e.mu.Unlock()
	}})
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// wait returns the IDs once there are at least n.
func (e *subscriber) wait(t *testing.T, n int) []string {
	t.Helper()
	return testkit.Eventually(t, fmt.Sprint(n, " events"), func() ([]string, bool) {
		e.mu.Lock()
		defer e.mu.Unlock()
		return slices.Clone(e.ids), len(e.ids) >= n
	})
}
