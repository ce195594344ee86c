package e2e_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/imaptest"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// TestLongMailboxInTheBrowser runs loadtest/js/admin/mailbox.mjs. A planner connects her mailbox, and a reply, a calendar decline and
// a bounce each reach their row.
func TestLongMailboxInTheBrowser(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	ctx := within(t, browserTimeout)
	provider := imaptest.StartProvider(t)
	mux := http.NewServeMux()
	mux.HandleFunc("GET /account", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(map[string]any{"settings": provider.Settings(), "password": provider.Password})
	})
	mux.HandleFunc("POST /answer", func(w http.ResponseWriter, r *http.Request) {
		sent, _ := provider.SentTo(r.FormValue("from"))
		raw := map[string]string{"reply": imaptest.Reply(sent, r.FormValue("text")), "decline": imaptest.Decline(sent), "bounce": imaptest.Bounce(sent)}
		if err := provider.Deliver(imaptest.Inbox, []byte(raw[r.FormValue("kind")]), time.Now()); err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
		}
	})
	suppliers := httptest.NewServer(mux)
	t.Cleanup(suppliers.Close)
	node := newTestNode(t, "--clickhouse", "off")
	node.start(ctx)
	runBrowserSuite(ctx, t, node, map[string]any{"suite": "mailbox", "vendors": map[string]string{"email": provider.SMTP.URL(), "mailbox": suppliers.URL}})
	node.stop(ctx)
}

func TestClusterTakesAMailboxOver(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	provider := imaptest.StartProvider(t)
	all := startCluster(ctx, t)
	awaitMembers(ctx, t, all...)
	asked := all[0]
	call := func(request string, in map[string]any) {
		t.Helper()
		method, path, _ := strings.Cut(request, " ")
		if err := asked.API.Call(ctx, method, path, in, nil); err != nil {
			t.Fatal(err)
		}
	}
	call("PUT /api/integrations/mail", map[string]any{"vendor": "email", "everybody": true, "settings": provider.Settings()})
	call("PUT /api/integrations/mail/secrets", map[string]any{"password": provider.Password})
	call("PATCH /api/settings", map[string]any{"accounts": []string{"mail"}})
	call("PATCH /api/weddings/w1", map[string]any{"start": time.Now().AddDate(0, 1, 0).Format(time.RFC3339)})
	call("PUT /api/weddings/w1/participants/rosa", map[string]any{"name": "Rosa", "email": "rosa@suppliers.test"})
	sent := testkit.Eventually(t, "the mail to Rosa", func() (vendors.Receipt, bool) { return provider.SentTo("rosa@suppliers.test") })

	var written []string
	reply := func() {
		written = append(written, fmt.Sprint("Question ", len(written)+1))
		provider.Put(imaptest.Inbox, imaptest.Reply(sent, written[len(written)-1]))
	}
	awaitReplies := func() {
		t.Helper()
		testkit.EventuallyWithin(t, 2*testkit.Timeout, "each reply once", func() (got []string, ok bool) {
			var rows struct {
				Items []struct{ Remarks []struct{ Text string } }
			}
			if err := asked.API.Call(ctx, http.MethodGet, "/api/weddings/w1/recipients", nil, &rows); err != nil {
				return []string{err.Error()}, false
			}
			for _, r := range rows.Items[0].Remarks {
				got = append(got, r.Text)
			}
			slices.Sort(got)
			return got, slices.Equal(got, written)
		})
	}
	reader := func() int {
		t.Helper()
		return testkit.Eventually(t, "exactly one node to read the mailbox", func() (int, bool) {
			var jobs struct{ Items []struct{ Node string } }
			if err := asked.API.Call(ctx, http.MethodGet, "/api/actors?kind=job&id=mailbox:mail", nil, &jobs); err != nil || len(jobs.Items) != 1 {
				return len(jobs.Items), false
			}
			n, _ := strconv.Atoi(strings.TrimPrefix(jobs.Items[0].Node, "n"))
			return n - 1, true
		})
	}
	reply()
	awaitReplies()

	gone := reader()
	asked = all[(gone+1)%len(all)]
	reply() // the node may die while it handles this one
	all[gone].Kill()
	reply()
	awaitReplies()
	if reader() == gone {
		t.Error("the killed node is still listed")
	}
}
