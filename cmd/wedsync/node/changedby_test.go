package node_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/edge/client"
)

// productHooks collects the webhooks that a product gets from the couples' channels.
type productHooks struct {
	mu      sync.Mutex
	bodies  []client.WebhookBody
	refused string // see refuse
}

func (a agency) connectProduct() *productHooks {
	a.t.Helper()
	p := &productHooks{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.mu.Lock()
		defer p.mu.Unlock()
		var body client.WebhookBody
		if json.NewDecoder(r.Body).Decode(&body) != nil || body.ChangedBy == p.refused {
			w.WriteHeader(http.StatusUnprocessableEntity)
			return
		}
		p.bodies = append(p.bodies, body)
	}))
	a.t.Cleanup(server.Close)
	a.call("PUT /api/integrations/product", `{"vendor":"webhook","category":"product","everybody":true,"settings":{"url":%q,"signature":"none"}}`, server.URL)
	a.call("PUT /api/mappings/product", `{"pattern":"couple:updates:*","targets":[{"integration":"product"}]}`)
	return p
}

// take returns the webhooks since the last call.
func (p *productHooks) take() []client.WebhookBody {
	p.mu.Lock()
	defer p.mu.Unlock()
	bodies := p.bodies
	p.bodies = nil
	return bodies
}

// refuse makes the product reject the changes of one kind of sender, and no others.
func (p *productHooks) refuse(changedBy string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.refused = changedBy
}

// saveOnPage changes the wedding w1 as a planner does on the admin page.
func (a agency) saveOnPage(changes string) {
	a.t.Helper()
	jar, err := cookiejar.New(nil)
	a.must(err)
	post := func(path string, form url.Values) {
		res, err := (&http.Client{Jar: jar}).PostForm(a.URL()+path, form)
		a.must(err)
		defer res.Body.Close()
		if res.StatusCode >= 300 {
			a.t.Fatalf("%s: %s", path, res.Status)
		}
	}
	post("/admin/sign-in", url.Values{"key": {a.key}})
	post("/admin/wedding/w1/save", url.Values{"changes": {changes}, "version": {fmt.Sprint(a.get("weddings/w1").Version)}})
}

func TestAWebhookSaysWhoMadeTheChange(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/participants/cake", `{}`)
	product := a.connectProduct()
	wantSenders := func(want string) {
		t.Helper()
		a.flush()
		var got []string
		for _, body := range product.take() {
			got = append(got, body.ChangedBy)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("the changes are by %q, want %q", got, want)
		}
	}
	replay := func() {
		t.Helper()
		product.refuse("")
		a.call("POST /api/dead-letters/replay", "{}")
	}

	a.call("PATCH /api/weddings/w1", `{"guestCount":65}`)
	wantSenders("api")
	a.saveOnPage(`{"guestCount":66}`)
	wantSenders("planner")
	a.asSupplier("cake").call("PATCH /api/weddings/w1", `{"schedule":["16:00 Cake"]}`)
	wantSenders("supplier")
	a.must(a.emitWithClaims(ownersClaim("coupleId", "w1"), "couple:updates:w1", "guest_count.changed", `"guestCount":68,"changedBy":"planner"`))
	wantSenders("couple")
	for _, claim := range []string{`"changedBy":"planner"`, `"intent":{"changedBy":"planner"}`} {
		a.wantStatus(http.StatusUnprocessableEntity, "unknown field", "POST /api/channels/couple:updates:w1/publish", `{"type":"note.added","payload":{},`+claim+`}`)
	}

	product.refuse("planner")
	a.saveOnPage(`{"guestCount":69}`)
	wantSenders("")
	replay()
	wantSenders("planner")

	// An older value arrives, so a correction follows.
	a.emit("couple:updates:w1", "guest_count.changed", time.Hour, `"guestCount":12,"receipt":"r1"`)
	wantSenders("api wedsync")
	product.refuse("wedsync")
	a.emit("couple:updates:w1", "guest_count.changed", time.Hour, `"guestCount":13,"receipt":"r2"`)
	wantSenders("api")
	replay()
	wantSenders("wedsync")
}
