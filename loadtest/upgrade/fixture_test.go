package upgrade_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// The integrations that receive events. Each is named after its vendor.
const (
	crm    = "studiocloud" // paused, so that its deliveries stay pending
	system = "webhook"     // accepts all deliveries except one
	office = "slack"       // receives digests
	couple = "email"       // in quiet hours throughout the test
)

// How much the release stores. An integration keeps 256 deliveries in memory and parks the rest in the log.
const (
	waitingChannels = 3
	waitingEach     = 100
	deliveredCount  = 5
)

// parkLimit keeps the pending deliveries in an archive for fifty years.
const parkLimit = 50 * 365 * 24 * time.Hour

// digestWindow is usually longer than a restart takes, but the test does not depend on that.
const digestWindow = 20 * time.Second

// fixture is a node that stores one of everything, and the simulated vendors that it calls.
type fixture struct {
	*place
	sims      *vendors.Set
	connected []vendors.Vendor // the vendors that the release supports
	key       string           // an API key that the release created
	paused    string           // the response to the pause request
}

func newFixture(ctx context.Context, t *testing.T) *fixture {
	t.Helper()
	return newFixtureWith(ctx, t, vendors.Config{})
}

func newFixtureWith(ctx context.Context, t *testing.T, simulators vendors.Config) *fixture {
	t.Helper()
	var sims *vendors.Set
	// A child process that is being started keeps the previous test's fixed ports open for a moment.
	testkit.Eventually(t, "the simulators to start", func() (string, bool) {
		var err error
		sims, err = vendors.StartAll(ctx, simulators)
		return fmt.Sprint(err), err == nil
	})
	t.Cleanup(func() {
		if err := sims.Close(); err != nil {
			t.Error(err)
		}
	})
	return &fixture{place: newPlace(t), sims: sims}
}

// call sends a request that must succeed. The body is literal JSON, as a user of the release would write it.
func (s *fixture) call(ctx context.Context, method, path, body string) string {
	s.t.Helper()
	answer, err := s.API.Send(ctx, method, path, []byte(body))
	if err != nil {
		s.t.Fatal(err)
	}
	return string(answer)
}

func (s *fixture) publish(ctx context.Context, channel, kind, id string) {
	s.t.Helper()
	note := ""
	if strings.HasPrefix(channel, "wait:") { // otherwise the CRM's equal writes would be skipped
		note = `"notes":"No flash",`
	}
	s.call(ctx, http.MethodPost, "/api/channels/"+channel+"/publish", fmt.Sprintf(`{"id":%q,"type":%q,"payload":{"coupleId":"c1",%s
		"coupleName":"Amélie & Jonas","venue":"Old Mill","guestCount":120,"ceremonyTime":"2091-06-12T16:00:00+02:00"}}`, id, kind, note))
}

// health waits until an integration's health satisfies wanted.
func (s *fixture) health(ctx context.Context, integration string, wanted func(event.Health) bool) event.Health {
	s.t.Helper()
	var h event.Health
	testkit.Eventually(s.t, "the health of "+integration, func() (string, bool) {
		var err error
		h, err = s.API.Health(ctx, integration)
		return fmt.Sprintf("%+v, %v", h, err), err == nil && wanted(h)
	})
	return h
}

// routed waits until the node has marked all events as routed.
func (s *fixture) routed(ctx context.Context) {
	s.t.Helper()
	testkit.Eventually(s.t, "all events to be routed", func() (string, bool) {
		var status struct {
			Log struct{ Shards []struct{ RouteLag int } }
		}
		err := s.API.Call(ctx, http.MethodGet, "/api/status", nil, &status)
		lag := 0
		for _, shard := range status.Log.Shards {
			lag += shard.RouteLag
		}
		return fmt.Sprintf("%+v, %v", status, err), err == nil && len(status.Log.Shards) > 0 && lag == 0
	})
}

// taken waits until a vendor has accepted count events whose ids have the prefix, and returns the ids in order of arrival.
func (s *fixture) taken(v vendors.Vendor, prefix string, count int) (ids []string) {
	s.t.Helper()
	testkit.Eventually(s.t, v.Name()+" to accept "+prefix, func() (string, bool) {
		ids = nil
		for _, r := range v.Received() {
			if r.Taken && strings.HasPrefix(r.EventID, prefix) {
				ids = append(ids, r.EventID)
			}
		}
		return fmt.Sprintf("%d of %d", len(ids), count), len(ids) >= count
	})
	return ids
}

// store makes the release store one of everything.
func (s *fixture) store(ctx context.Context) {
	s.t.Helper()
	s.connect(ctx)
	s.addOwner(ctx)
	var made struct{ Key string }
	if err := json.Unmarshal([]byte(s.call(ctx, http.MethodPost, "/api/keys", `{"name":"season-team","scopes":["channels:read"]}`)), &made); err != nil {
		s.t.Fatal(err)
	}
	s.key = made.Key

	s.sims.AnySystem.Faults().Add(vendors.Fault{Status: http.StatusUnprocessableEntity, Contains: "refused"})
	s.publish(ctx, "told:refused", "timeline.updated", "refused-1")
	for n := range deliveredCount {
		s.publish(ctx, "told:c1", "timeline.updated", eventID("told", n))
	}
	s.taken(s.sims.AnySystem, "told-", deliveredCount)
	testkit.Eventually(s.t, "a dead letter", func() (string, bool) {
		body := s.call(ctx, http.MethodGet, "/api/dead-letters", "")
		return body, strings.Contains(body, "refused-1")
	})
	s.webhook(ctx, false)
	s.sync(ctx, "night-1", 1)
	s.synced(ctx, "night-1", `"created":1`)

	s.paused, _ = s.pause(ctx)
	s.sync(ctx, "night-2", 2)
	for c := range waitingChannels {
		for n := range waitingEach {
			s.publish(ctx, fmt.Sprintf("wait:%d", c), "timeline.updated", eventID(fmt.Sprintf("wait%d", c), n))
		}
	}
	s.health(ctx, crm, func(h event.Health) bool {
		const all = waitingChannels*waitingEach + 1
		// A delivery that is in memory and in the work queue can count as both waiting and parked.
		return h.Parked > 0 && (h.Waiting+int(h.Parked) == all || h.Queued == all) // #nosec G115 -- few
	})
	s.publish(ctx, "held:night", "timeline.updated", "night-1")
	s.health(ctx, couple, func(h event.Health) bool { return h.Scheduled == 1 })
	// The last event states no facts, because a message that only repeats them is skipped.
	for n, kind := range []string{"timeline.updated", "timeline.updated", "client.message"} {
		s.publish(ctx, "held:digest", kind, eventID("digest", n))
	}
	s.health(ctx, office, func(h event.Health) bool { return h.Scheduled == 3 || len(s.sims.Slack.Received()) > 0 })
}

func eventID(prefix string, n int) string { return fmt.Sprintf("%s-%03d", prefix, n) }

// connect stores an integration with each vendor, and the mappings.
func (s *fixture) connect(ctx context.Context) {
	s.t.Helper()
	for _, v := range s.sims.All() {
		in, secrets := v.Integration(v.Name())
		plain := map[string]string{}
		for name := range secrets {
			plain[name] = secrets.Current(name).Reveal()
		}
		entered, err := json.Marshal(plain)
		if err != nil {
			s.t.Fatal(err)
		}
		s.call(ctx, http.MethodPut, "/api/integrations/"+in.ID, fmt.Sprintf(`{"vendor":%q,"category":%q,"name":"Alice's","owner":{"supplierId":"42"},"settings":%s,
			"channel":"couple:updates:{coupleId}","limits":{"parkLimit":%q}}`, in.Vendor, in.Category, in.Settings, parkLimit))
		s.call(ctx, http.MethodPut, "/api/integrations/"+in.ID+"/secrets", string(entered))
		s.connected = append(s.connected, v)
	}
	now := time.Now().UTC()
	for id, mapping := range map[string]string{
		"waiting": `{"pattern":"wait:*","targets":[{"integration":"studiocloud"}],"when":"payload.guestCount > 100","fields":{"venue":"payload.venue + ', hall'"}}`,
		"told":    `{"pattern":"told:{coupleId}","types":["timeline.updated"],"targets":[{"integration":"webhook"}]}`,
		"digests": fmt.Sprintf(`{"pattern":"held:digest","types":["timeline.updated"],"targets":[{"integration":"slack","digest":{"window":%q}}]}`, digestWindow),
		"each":    `{"pattern":"held:digest","types":["client.message"],"targets":[{"integration":"slack"}]}`,
		"nights": fmt.Sprintf(`{"pattern":"held:night","targets":[{"integration":"email","quietHours":{"from":%q,"to":%q,"timeZone":"UTC"}}]}`,
			now.Add(-time.Hour).Format("15:04"), now.Add(12*time.Hour).Format("15:04")),
	} {
		s.call(ctx, http.MethodPut, "/api/mappings/"+id, mapping)
	}
}

// addOwner books the supplier whose integrations get channels that are not the supplier's own. Releases before 1.8 did not need that.
func (s *fixture) addOwner(ctx context.Context) {
	s.t.Helper()
	s.call(ctx, http.MethodPatch, "/api/weddings/c1", `{"couple":"Amélie & Jonas"}`) // the first release has stored no weddings
	s.call(ctx, http.MethodPut, "/api/weddings/c1/participants/42?notify=false", `{}`)
}

// webhook sends the same webhook on every call. again says whether the node must report it as a duplicate.
func (s *fixture) webhook(ctx context.Context, again bool) {
	s.t.Helper()
	sent, err := s.sims.StudioCloud.Send(ctx, s.URL()+"/api/webhooks/studiocloud/"+crm, vendors.Webhook{
		ID: "msg_1", Type: "booking.confirmed", Data: map[string]any{"client_id": "c1", "booking_id": "b7"},
	})
	if err != nil {
		s.t.Fatal(err)
	}
	if known := strings.Contains(string(sent[0].Body), `"duplicate":true`); sent[0].Status >= http.StatusMultipleChoices || known != again {
		s.t.Errorf("webhook: got %d %s, want duplicate = %t", sent[0].Status, sent[0].Body, again)
	}
}

// pause pauses the CRM with an idempotency key and returns the response.
func (s *fixture) pause(ctx context.Context) (answer string, replayed bool) {
	s.t.Helper()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, s.URL()+"/api/integrations/"+crm+"/pause", strings.NewReader(`{"reason":"holiday"}`))
	if err != nil {
		s.t.Fatal(err)
	}
	for name, value := range map[string]string{"Authorization": "Bearer " + s.API.Key, "Content-Type": "application/json", "Idempotency-Key": "holiday-1"} {
		req.Header.Set(name, value)
	}
	resp, err := s.API.HTTP.Do(req)
	if err != nil {
		s.t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	body, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		s.t.Fatalf("pausing: %d %s, %v", resp.StatusCode, body, err)
	}
	return string(body), resp.Header.Get("Idempotent-Replayed") == "true"
}

// sync sends client profiles to the CRM.
func (s *fixture) sync(ctx context.Context, id string, clients int) {
	s.t.Helper()
	var profiles []string
	for n := range clients {
		profiles = append(profiles, fmt.Sprintf(`{"clientId":"c%d","name":"Amélie & Jonas"}`, n))
	}
	s.call(ctx, http.MethodPost, "/api/integrations/"+crm+"/client-profiles/sync", fmt.Sprintf(`{"syncId":%q,"profiles":[%s]}`, id, strings.Join(profiles, ",")))
}

// synced waits until the status of a sync contains wanted.
func (s *fixture) synced(ctx context.Context, id, wanted string) {
	s.t.Helper()
	testkit.Eventually(s.t, "the sync "+id, func() (string, bool) {
		body := s.call(ctx, http.MethodGet, "/api/integrations/"+crm+"/client-profiles/sync/"+id, "")
		return body, strings.Contains(body, wanted)
	})
}
