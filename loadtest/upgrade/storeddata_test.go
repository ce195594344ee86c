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
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// TestStoredDataOpens has today's program go on with what the released one stored, and what that left undone.
func TestStoredDataOpens(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*shop, context.Context){
		"stopped": func(s *shop, ctx context.Context) { s.stop(ctx) },
		"killed":  func(s *shop, _ context.Context) { s.Kill() },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := within(t, 5*time.Minute)
			s := newShop(ctx, t)
			s.begin(programs.released, "--clickhouse", "off")
			s.ready(ctx)
			s.store(ctx)
			before, held := s.shown(ctx), s.health(ctx, couple, func(event.Health) bool { return true })
			end(s, ctx)
			s.sims.AnySystem.Faults().Clear()

			s.begin(programs.today, "--clickhouse", "embedded")
			s.ready(ctx)
			now := s.shown(ctx)
			for path, shown := range before {
				for _, what := range missing(path, shown, now[path]) {
					t.Error(what)
				}
			}
			s.health(ctx, couple, func(h event.Health) bool { return h.Held == held.Held && h.HeldUntil.Equal(held.HeldUntil) })
			s.checkAnswers(ctx)
			s.checkSecrets(ctx)
			s.checkWaiting(ctx)
			s.checkDead(ctx)
			s.checkRecords(ctx)
			if got, want := s.taken(ctx, s.sims.Slack, "digest-", 2), []string{eventID("digest", 1), eventID("digest", 2)}; !slices.Equal(got, want) {
				t.Errorf("the digest and what came behind it arrived as %q, want %q", got, want)
			}
			s.stop(ctx)
		})
	}
}

// shown is what the API shows of what is stored, by path.
func (s *shop) shown(ctx context.Context) map[string]any {
	s.t.Helper()
	all := map[string]any{}
	for _, path := range []string{
		"/api/integrations", "/api/mappings", "/api/keys", "/api/dead-letters", "/api/dead-letters/1", "/api/integrations/channel-config/told",
		"/api/channels/told:c1/history", "/api/channels/wait:0/history?limit=1000", "/api/channels/held:digest/history", "/api/channels/couple:updates:c1/history",
		"/api/integrations/" + crm + "/client-profiles/sync/night-1", "/api/integrations/" + crm + "/client-profiles/sync/night-2",
	} {
		var what any
		if err := json.Unmarshal([]byte(s.call(ctx, http.MethodGet, path, "")), &what); err != nil {
			s.t.Fatal(err)
		}
		all[path] = what
	}
	return all
}

// missing says what was shown before and is not any more. What is shown besides is new.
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
	default:
		if before != now {
			all = append(all, fmt.Sprintf("%s: %v, want %v", path, now, before))
		}
	}
	return all
}

// checkAnswers asks for what was answered before, and uses the key that was made.
func (s *shop) checkAnswers(ctx context.Context) {
	s.t.Helper()
	if answer, replayed := s.pause(ctx); answer != s.paused || !replayed {
		s.t.Errorf("pausing again was answered %s, replayed: %t; want %s", answer, replayed, s.paused)
	}
	s.webhook(ctx, true)
	team := nodeproc.NewClient(s.URL(), s.key)
	defer team.Close()
	if _, err := team.Send(ctx, http.MethodGet, "/api/channels/told:c1/history", nil); err != nil {
		s.t.Errorf("the key that was made: %v", err)
	}
	var refused *nodeproc.StatusError
	if _, err := team.Send(ctx, http.MethodGet, "/api/keys", nil); !errors.As(err, &refused) || refused.Status != http.StatusForbidden {
		s.t.Errorf("the key that was made may do more than it was made for: %v", err)
	}
}

// checkSecrets has every vendor sent a sample: each verifies its signature or token.
func (s *shop) checkSecrets(ctx context.Context) {
	s.t.Helper()
	for _, v := range s.connected {
		if said := s.call(ctx, http.MethodPost, "/api/integrations/"+v.Name()+"/test", `{}`); !strings.Contains(said, `"verdict":"delivered"`) {
			s.t.Errorf("a sample for %s: %s", v.Name(), said)
		}
	}
}

// checkWaiting lets go of what waits: it must arrive once and in order, and what is published now behind it.
func (s *shop) checkWaiting(ctx context.Context) {
	s.t.Helper()
	for c := range waitingChannels {
		s.publish(ctx, fmt.Sprintf("wait:%d", c), "timeline.updated", eventID(fmt.Sprintf("wait%d", c), waitingEach))
	}
	s.call(ctx, http.MethodPost, "/api/integrations/"+crm+"/resume", "")
	for c := range waitingChannels {
		prefix := fmt.Sprintf("wait%d", c)
		var want []string
		for n := range waitingEach + 1 {
			want = append(want, eventID(prefix, n))
		}
		if got := s.taken(ctx, s.sims.StudioCloud, prefix, len(want)); !slices.Equal(got, want) {
			s.t.Errorf("what waited arrived as %q", got)
		}
	}
	s.synced(ctx, "night-2", `"pending":0,"created":1`)
}

// checkDead replays the dead letter.
func (s *shop) checkDead(ctx context.Context) {
	s.t.Helper()
	s.call(ctx, http.MethodPost, "/api/dead-letters/replay", `{}`)
	s.taken(ctx, s.sims.AnySystem, "refused-", 1)
	var first, again vendors.Receipt
	for _, r := range s.sims.AnySystem.Received() {
		if r.EventID == "refused-1" && r.Taken {
			again = r
		} else if r.EventID == "refused-1" {
			first = r
		}
	}
	if first.ID != again.ID {
		s.t.Errorf("the dead letter came as delivery %s, and before as %s", again.ID, first.ID)
	}
}

// checkRecords waits until ClickHouse has each delivery that the released program made, once.
func (s *shop) checkRecords(ctx context.Context) {
	s.t.Helper()
	until(ctx, s.t, "records in ClickHouse", func() (bool, string) {
		var found struct {
			Items []struct{ EventID, Outcome string }
		}
		err := s.api.Call(ctx, http.MethodGet, "/api/deliveries?channel=told:c1", nil, &found)
		var events []string
		for _, d := range found.Items {
			events = append(events, d.EventID+" "+d.Outcome)
		}
		slices.Sort(events)
		var want []string
		for n := range deliveredCount {
			want = append(want, eventID("told", n)+" delivered")
		}
		return slices.Equal(events, want), fmt.Sprintf("%q, %v", events, err)
	})
}
