package api_test

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestRequestBodyEncodingAndSyntax(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	for path, body := range map[string]string{
		"PUT /api/integrations/studio":                `{"vendor":"slack","name":"Zoë"}`,
		"POST /api/channels/couple:updates:1/publish": `{"type":"note.added","payload":{"text":"Zoë"}}`,
	} {
		method, path, _ := strings.Cut(path, " ")
		if got := n.do(t, method, path, "\uFEFF"+body); got.status >= http.StatusBadRequest {
			t.Errorf("%s with a byte-order mark: %d %s", path, got.status, got.body)
		}
		if got := n.do(t, method, path, strings.ReplaceAll(body, "ë", "\xeb")); got.code(t) != problem.UTF8Invalid {
			t.Errorf("%s in Windows-1252: %s", path, got.body)
		}
	}
	for body, want := range map[string]string{
		"{\"vendor\":\"slack\",\n\"name\":\"a\",}":           "line 2: remove the comma",
		"{\"vendor\":\"slack\",\"limits\":{\"burst\":1e40}}": "line 1: limits.burst: must be a whole number",
	} {
		if got := n.do(t, http.MethodPut, "/api/integrations/other", body); !strings.Contains(got.body, want) || strings.Contains(got.body, "Go ") {
			t.Errorf("%s: %s", body, got.body)
		}
	}
}

type engineAPI = api.Engine

// slowSync takes longer than the timeout for reading a request body.
type slowSync struct{ engineAPI }

func (slowSync) SyncClientProfiles(ctx context.Context, _, syncID string, _ []event.Profile) (event.ProfileSync, error) {
	select {
	case <-time.After(5500 * time.Millisecond):
		return event.ProfileSync{SyncID: syncID}, nil
	case <-ctx.Done():
		return event.ProfileSync{}, ctx.Err()
	}
}

func TestLongHandlerOutlastsTheBodyTimeout(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	n := start(t, func(c *api.Config) { c.Engine = slowSync{c.Engine} })
	into[integration](t, n.do(t, http.MethodPut, "/api/integrations/crm", crm))
	if got := n.do(t, http.MethodPost, syncPath, `{"syncId":"s1","profiles":[{"clientId":"c1","name":"A"}]}`); got.status != http.StatusAccepted {
		t.Errorf("%d %s", got.status, got.body)
	}
}
