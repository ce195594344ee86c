package main

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestLoadSurgeAllowsRefusals(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	c := testConfig(t, testnode.RealTime("the load test publishes in real time"))
	c.Delivery.AllowPrivate = []string{"127.0.0.0/8"}
	n := startNode(t, c)
	target, err := url.Parse(n.URL())
	if err != nil {
		t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(target)
	var publishes atomic.Int64
	refusing := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/api/events" && publishes.Add(1)%3 == 0 {
			w.Header().Set("Retry-After", "1")
			w.WriteHeader(http.StatusTooManyRequests)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	defer refusing.Close()
	dir := t.TempDir()
	profile, out := filepath.Join(dir, "surge.yaml"), filepath.Join(dir, "report")
	if err := os.WriteFile(profile, []byte("{lasts: 1s, settle: 5m, surge: {times: 2, weddings: 20, recoverWithin: 1s}}"), 0o600); err != nil {
		t.Fatal(err)
	}

	got := wedsync(t, "load", "--profile", profile, "--addr", refusing.URL, "--data", c.Data, "-o", out)
	r := readReport(t, out, got)
	if p := r.Publishes; !p.Clean() || p.Refused == 0 || p.Accepted == 0 || r.Deliveries.Delivered != 15*p.Accepted || r.Surge.Urgent.Count == 0 {
		t.Errorf("%+v, %+v, %+v", p, r.Deliveries, got)
	}
	for _, extension := range []string{".svg", ".html"} {
		if text, err := os.ReadFile(out + extension); err != nil || !strings.Contains(string(text), ">refused</text>") {
			t.Errorf("the %s file does not plot the refusals: %v", extension, err)
		}
	}
	if got := wedsync(t, "load", "compare", out+".json", out+".json"); !strings.Contains(got.out, "time to recover") {
		t.Errorf("the comparison lacks the surge's figures: %+v", got)
	}
	if left := (&desk{t, n, nil}).run("integrations", "list"); left.code != exitOK || strings.Contains(left.out, "wedsync-load") {
		t.Errorf("the run has left integrations: %+v", left)
	}
}
