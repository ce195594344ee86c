package upgrade_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// TestStoredDataOpens checks that the current program opens a release's data and finishes its pending work.
func TestStoredDataOpens(t *testing.T) {
	t.Parallel()
	t.Run("stopped with records in ClickHouse", func(t *testing.T) {
		t.Parallel()
		testStoredData(t, "embedded", func(ctx context.Context, s *fixture) {
			s.checkRecords(ctx)
			s.stop(ctx)
		})
	})
	t.Run("killed with records in the log", func(t *testing.T) {
		t.Parallel()
		testStoredData(t, "off", func(ctx context.Context, s *fixture) {
			s.routed(ctx) // otherwise the last deliveries are repeated, and the test expects each once
			s.Kill()
		})
	})
}

func testStoredData(t *testing.T, clickhouse string, end func(context.Context, *fixture)) {
	t.Helper()
	ctx := within(t, 5*time.Minute)
	s := newFixture(ctx, t)
	s.AddFlags("--clickhouse", clickhouse)
	s.start(ctx, released)
	s.store(ctx)
	s.storeWeddings(ctx)
	before, held := s.shown(ctx), s.health(ctx, couple, func(event.Health) bool { return true })
	end(ctx, s)
	s.sims.AnySystem.Faults().Clear()

	s.AddFlags("--clickhouse", "embedded")
	s.start(ctx, current)
	s.checkResponses(ctx, before)
	s.health(ctx, couple, func(h event.Health) bool { return h.Scheduled == held.Scheduled && h.NextDue.Equal(held.NextDue) })
	s.checkWeddings(ctx)
	s.checkAnswers(ctx)
	s.checkKey(ctx)
	s.checkSecrets(ctx)
	s.checkWaiting(ctx)
	s.synced(ctx, "night-2", `"pending":0,"created":1`)
	s.checkDead(ctx)
	s.checkRecords(ctx)
	s.checkDigest()
	s.stop(ctx)
}

// checkDigest waits for the digest that the release was collecting.
func (s *fixture) checkDigest() {
	s.t.Helper()
	if got, want := s.taken(s.sims.Slack, "digest-", 2), []string{eventID("digest", 1), eventID("digest", 2)}; !slices.Equal(got, want) {
		s.t.Errorf("the digest and the next event arrived as %q, want %q", got, want)
	}
}

// checkResponses checks that the API still shows everything in a release's responses.
func (s *fixture) checkResponses(ctx context.Context, before map[string]any) {
	s.t.Helper()
	for path, shown := range before {
		for _, difference := range missing(path, shown, s.responses(ctx, path)[path]) {
			s.t.Error(difference)
		}
	}
}

// shown returns the API's responses about the stored data, by path.
func (s *fixture) shown(ctx context.Context) map[string]any {
	s.t.Helper()
	return s.responses(ctx,
		"/api/integrations", "/api/mappings", "/api/keys", "/api/dead-letters", "/api/dead-letters/1", "/api/integrations/channel-config/told",
		"/api/channels/told:c1/history", "/api/channels/wait:0/history?limit=1000", "/api/channels/held:digest/history", "/api/channels/couple:updates:c1/history",
		"/api/integrations/"+crm+"/client-profiles/sync/night-1", "/api/integrations/"+crm+"/client-profiles/sync/night-2",
	)
}

// responses returns the decoded response for each path.
func (s *fixture) responses(ctx context.Context, paths ...string) map[string]any {
	s.t.Helper()
	all := map[string]any{}
	for _, path := range paths {
		var what any
		if err := json.Unmarshal([]byte(s.call(ctx, http.MethodGet, path, "")), &what); err != nil {
			s.t.Fatal(err)
		}
		all[path] = what
	}
	return all
}

// missing lists the values in before that now lacks or has changed. It ignores new fields.
func missing(path string, before, now any) (all []string) {
	switch before := before.(type) {
	case map[string]any:
		now, _ := now.(map[string]any)
		for name, value := range before {
			all = append(all, missing(path+" "+name, value, now[name])...)
		}
	case []any:
		now, _ := now.([]any)
		if len(now) != len(before) {
			return []string{fmt.Sprintf("%s: %d items, want %d", path, len(now), len(before))}
		}
		for i, value := range before {
			all = append(all, missing(fmt.Sprintf("%s[%d]", path, i), value, now[i])...)
		}
	case float64:
		// A history's offset is the end of the log, to which the release can still add a notice about its dead letter.
		if n, ok := now.(float64); !ok || n != before && (n < before || !strings.HasSuffix(path, " offset")) {
			all = append(all, fmt.Sprintf("%s: %v, want %v", path, now, before))
		}
	default:
		if before != now {
			all = append(all, fmt.Sprintf("%s: %v, want %v", path, now, before))
		}
	}
	return all
}

// checkAnswers repeats an idempotent request and a webhook.
func (s *fixture) checkAnswers(ctx context.Context) {
	s.t.Helper()
	if answer, replayed := s.pause(ctx); answer != s.paused || !replayed {
		s.t.Errorf("pausing again returned %s, replayed: %t; want %s", answer, replayed, s.paused)
	}
	s.webhook(ctx, true)
}

// checkKey uses the API key that the release created.
func (s *fixture) checkKey(ctx context.Context) {
	s.t.Helper()
	team := nodeproc.NewClient(s.URL(), s.key)
	defer team.Close()
	if _, err := team.Send(ctx, http.MethodGet, "/api/channels/told:c1/history", nil); err != nil {
		s.t.Errorf("the release's key: %v", err)
	}
	var refused *nodeproc.StatusError
	if _, err := team.Send(ctx, http.MethodGet, "/api/keys", nil); !errors.As(err, &refused) || refused.Status != http.StatusForbidden {
		s.t.Errorf("the release's key gained a scope: %v", err)
	}
}

// checkSecrets sends a test message to every vendor, which verifies the signature or token.
func (s *fixture) checkSecrets(ctx context.Context) {
	s.t.Helper()
	for _, v := range s.connected {
		s.sendSample(ctx, v.Name())
	}
}

// resumeWaiting publishes a new event behind each channel's pending deliveries, and resumes the CRM.
func (s *fixture) resumeWaiting(ctx context.Context) {
	s.t.Helper()
	for c := range waitingChannels {
		s.publish(ctx, fmt.Sprintf("wait:%d", c), "timeline.updated", eventID(fmt.Sprintf("wait%d", c), waitingEach))
	}
	s.call(ctx, http.MethodPost, "/api/integrations/"+crm+"/resume", "")
}

// checkWaiting resumes the CRM. The pending deliveries must arrive once and in order, followed by new events.
func (s *fixture) checkWaiting(ctx context.Context) {
	s.t.Helper()
	s.resumeWaiting(ctx)
	for c := range waitingChannels {
		prefix := fmt.Sprintf("wait%d", c)
		var want []string
		for n := range waitingEach + 1 {
			want = append(want, eventID(prefix, n))
		}
		if got := s.taken(s.sims.StudioCloud, prefix, len(want)); !slices.Equal(got, want) {
			s.t.Errorf("the pending deliveries arrived as %q", got)
		}
	}
}

// checkDead replays the dead letter.
func (s *fixture) checkDead(ctx context.Context) {
	s.t.Helper()
	s.call(ctx, http.MethodPost, "/api/dead-letters/replay", `{}`)
	s.taken(s.sims.AnySystem, "refused-", 1)
	var first, again vendors.Receipt
	for _, r := range s.sims.AnySystem.Received() {
		if r.EventID == "refused-1" && r.Taken {
			again = r
		} else if r.EventID == "refused-1" {
			first = r
		}
	}
	if first.ID != again.ID {
		s.t.Errorf("the replay has the delivery id %s, want %s", again.ID, first.ID)
	}
}

// checkRecords waits until ClickHouse has exactly one row for each delivery that the release sent.
func (s *fixture) checkRecords(ctx context.Context) {
	s.t.Helper()
	testkit.Eventually(s.t, "records in ClickHouse", func() (string, bool) {
		var found struct {
			Items []struct{ EventID, Outcome string }
		}
		err := s.API.Call(ctx, http.MethodGet, "/api/deliveries?channel=told:c1", nil, &found)
		var events []string
		for _, d := range found.Items {
			events = append(events, d.EventID+" "+d.Outcome)
		}
		slices.Sort(events)
		var want []string
		for n := range deliveredCount {
			want = append(want, eventID("told", n)+" delivered")
		}
		return fmt.Sprintf("%q, %v", events, err), slices.Equal(events, want)
	})
}
