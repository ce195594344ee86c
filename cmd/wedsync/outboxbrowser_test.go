package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// couplePage is the product's page for the wedding c1. Its query has the node's address and a token.
const couplePage = `<!doctype html>
<title>Our wedding</title>
<p id="status"></p>
<script src="/centrifuge.js"></script>
<script>
  const query = new URLSearchParams(location.search);
  const show = (text) => { document.getElementById('status').textContent = text; };
  const client = new Centrifuge(query.get('node'), { token: query.get('token') });
  client.newSubscription('couple:updates:c1')
    .on('subscribed', () => show('Watching for changes'))
    .on('publication', ({ data: { payload } }) =>
      show('Ceremony at ' + new Date(payload.ceremonyTime).toLocaleTimeString('en-GB', { timeZone: 'Asia/Tokyo', timeStyle: 'short' })))
    .subscribe();
  client.connect();
</script>`

// TestLongACommitReachesABrowserAndGoogleCalendar changes a row of the product's own table, which has the example trigger.
func TestLongACommitReachesABrowserAndGoogleCalendar(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	db := startOutbox(t)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	google, err := vendors.StartGoogle(t.Context(), vendors.Config{})
	must(err)
	t.Cleanup(func() { _ = google.Close() })
	product := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, couplePage) }))
	t.Cleanup(product.Close)

	tokenKey := strings.Repeat("k", 32)
	c := testConfig(t, postgresTime)
	c.Outbox.DSN, c.WS.TokenKeys = node.Credential(db.nodeDSN()), []event.Secret{event.SecretOf(tokenKey)}
	c.Delivery.AllowPrivate = []string{"127.0.0.1/32"}
	c.Portal.Google = node.GoogleConfig{ClientID: vendors.GoogleClientID, ClientSecret: event.SecretOf(vendors.GoogleClientSecret), URL: google.URL()}
	n := startNode(t, c)
	admin := nodeproc.NewClient(n.URL(), n.APIKey().Reveal())
	t.Cleanup(admin.Close)

	day := time.Now().AddDate(0, 0, 30).Format(time.DateOnly)
	db.exec(`INSERT INTO weddings VALUES ('c1', $1::text::timestamptz, 'Asia/Tokyo')`, day+"T15:00:00+09:00")
	db.waitDrained()
	var portal struct{ URL string }
	must(admin.Call(t.Context(), http.MethodPatch, "/api/weddings/c1", map[string]string{"couple": "Amélie & Jonas"}, nil))
	must(admin.Call(t.Context(), http.MethodPut, "/api/weddings/c1/participants/pia", map[string]string{"name": "Pia"}, nil))
	must(admin.Call(t.Context(), http.MethodPost, "/api/portal-links", map[string]any{"owner": map[string]string{"supplierId": "pia"}}, &portal))
	token, err := api.Claims{User: "amelie", Channels: []string{"couple:updates:c1"}}.Token(tokenKey)
	must(err)

	waitPage := startBrowser(t, portal.URL, product.URL+"/?node=ws"+strings.TrimPrefix(n.URL(), "http")+ws.Path+"&token="+token)
	waitCalendar := func(clock string) {
		t.Helper()
		testkit.EventuallyEqual(t, "the calendar's only entry", "Amélie & Jonas "+day+"T"+clock+":00+09:00", func() string {
			return strings.Join(cli.Convert(google.Entries(), func(e vendors.GoogleEntry) string { return e.Summary + " " + e.Start.DateTime }), ", ")
		})
	}
	waitPage("Watching for changes")
	waitCalendar("15:00")

	db.exec(`UPDATE weddings SET ceremony_time = ceremony_time + interval '90 minutes' WHERE id = 'c1'`)
	waitPage("Ceremony at 16:30")
	waitCalendar("16:30")
}

// startBrowser runs loadtest/js/outbox.mjs until the test ends. It returns a function that waits for a text on the product's page.
func startBrowser(t *testing.T, portal, product string) (waitPage func(text string)) {
	t.Helper()
	testkit.Need(t, testkit.NodeJS, testkit.Chromium)
	output, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	defer output.Close()
	cmd := exec.Command("node", "../../loadtest/js/outbox.mjs", portal, product)
	cmd.Stdout, cmd.Stderr = output, output
	input, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	browser, err := nodeproc.StartProcess(cmd)
	if err != nil {
		t.Fatalf(`%v; run "make deps"`, err)
	}
	t.Cleanup(func() {
		_ = input.Close()
		<-browser.Done()
	})
	return func(text string) {
		t.Helper()
		testkit.EventuallyWithin(t, 2*time.Minute, "the page to show "+text, func() (string, bool) {
			shown, _ := os.ReadFile(output.Name())
			select {
			case <-browser.Done():
				t.Fatalf("the browser has exited:\n%s", shown)
			default:
			}
			return string(shown), strings.Contains(string(shown), text)
		})
	}
}
