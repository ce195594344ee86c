package e2e_test

import (
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// TestLongGoogleConsentInTheBrowser runs loadtest/js/admin/google.mjs, with the portal in its own tab and in a product's frame.
func TestLongGoogleConsentInTheBrowser(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	for _, suite := range []string{"google", "googleInFrame"} {
		t.Run(suite, func(t *testing.T) {
			t.Parallel()
			ctx := within(t, browserTimeout)
			google, err := vendors.StartGoogle(ctx, vendors.Config{})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = google.Close() })
			product := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				fmt.Fprintf(w, `<!doctype html><title>Product</title><link rel="icon" href="data:,"><iframe width="900" height="800" src="%s"></iframe>`, html.EscapeString(r.FormValue("link")))
			}))
			t.Cleanup(product.Close)
			// For a browser, localhost is another site than the node's 127.0.0.1, so its rules for cookies apply.
			elsewhere := strings.NewReplacer("127.0.0.1", "localhost").Replace
			flags := []string{
				"--clickhouse", "off", "--set", "portal.google.url=" + elsewhere(google.URL()),
				"--set", "portal.google.clientId=" + vendors.GoogleClientID, "--set", "portal.google.clientSecret=" + vendors.GoogleClientSecret,
			}
			if suite == "googleInFrame" {
				flags = append(flags, "--set", "portal.frames="+elsewhere(product.URL))
			}
			node := newTestNode(t, flags...)
			node.start(ctx)
			runBrowserSuite(ctx, t, node, map[string]any{"suite": suite, "vendors": map[string]string{"google": google.URL(), "product": elsewhere(product.URL)}})
			node.stop(ctx)
		})
	}
}
