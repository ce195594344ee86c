package access_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// Unauthenticated senders share one limit, and each address gets only part of it. Authenticating releases the
// sender's bytes.
func TestUnauthenticatedSendersShareALimit(t *testing.T) {
	t.Parallel()
	reg := prometheus.NewRegistry()
	all := access.NewStrangers(access.Source(nil), reg)
	const mib = 1 << 20
	arrive := func(from, body string) (*http.Request, *access.Stranger) {
		r := httptest.NewRequest(http.MethodPost, "/", strings.NewReader(body))
		r.RemoteAddr = from + ":1234"
		return r, all.Receive(r)
	}
	var strangers []*access.Stranger
	for _, from := range []string{"192.0.2.1", "192.0.2.2", "192.0.2.3", "192.0.2.4"} {
		_, s := arrive(from, "")
		if err := s.Take(16 * mib); err != nil {
			t.Fatalf("%s: %v", from, err)
		}
		if from == "192.0.2.1" {
			if _, other := arrive(from, ""); other.Take(1) == nil {
				t.Error("one address may have more than its part")
			}
		}
		strangers = append(strangers, s)
	}
	r, late := arrive("192.0.2.5", "hello")
	_, err := io.ReadAll(r.Body)
	if p := problem.Of(err); p.Code != problem.StrangersLimited || p.Status != 503 || p.GetHeaders().Get("Retry-After") == "" {
		t.Errorf("beyond the bound: %+v", p)
	}
	late.Known()
	if err := late.Take(100 * mib); err != nil {
		t.Errorf("who is known: %v", err)
	}
	for _, s := range strangers {
		s.Known()
		s.Known() // changes nothing
	}
	r, _ = arrive("192.0.2.1", "hello")
	if text, err := io.ReadAll(r.Body); string(text) != "hello" || err != nil {
		t.Errorf("when there is room again: %q, %v", text, err)
	}
	if n, err := testutil.GatherAndCount(reg, "wedsync_strangers_refused_total", "wedsync_strangers_bytes"); n != 2 || err != nil {
		t.Errorf("%d metrics, %v", n, err)
	}
}
