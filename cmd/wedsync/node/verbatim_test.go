package node_test

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// markedUp is a payload that sanitizing changes. Only its markup has the words hidden and ada.
const (
	markedUp = `{"z":1,"html":"<p>Menu & wine: <a href=\"https://app.test/hidden\">open</a></p>","order":[{"xml":"<order><a>1</a></order>"}],` +
		`"from":"<a href=\"mailto:ada@guests.test\">a guest</a>","lines":"a\r\nb","<b>key</b>":10.50}`
	cleanedUp = `{"z":1,"html":"Menu & wine: open","order":[{"xml":"<order>1</order>"}],"from":"a guest","lines":"a\nb","key":10.50}`
)

// endpoint connects a webhook, and returns a function that takes its next body. settings and mapping are further fields.
func (a agency) endpoint(id, pattern, settings, mapping string) (next func() string) {
	a.t.Helper()
	bodies := make(chan string, 16)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if r.Method == http.MethodPost {
			bodies <- string(body)
		}
	}))
	a.t.Cleanup(server.Close)
	a.call("PUT /api/integrations/"+id, `{"vendor":"webhook","category":"product","everybody":true,"settings":{"url":%q,"signature":"none"%s}}`, server.URL, settings)
	a.call("PUT /api/mappings/"+id, `{"pattern":%q,"targets":[{"integration":%q}]%s}`, pattern, id, mapping)
	return func() string {
		a.t.Helper()
		a.flush()
		if len(bodies) == 0 {
			a.t.Fatalf("%s has received nothing", id)
		}
		return <-bodies
	}
}

func wantWords(t *testing.T, what, got string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if absent, ok := strings.CutPrefix(text, "!"); strings.Contains(got, absent) == ok {
			t.Errorf("%s fails %q: %s", what, text, got)
		}
	}
}

func TestOnlyWebhooksGetTheProductsMarkup(t *testing.T) {
	t.Parallel()
	product := openStudio(t)
	const channel, forwarded = "supplier:dashboard:kim", "supplier:copies:kim"
	const publish, body = "POST /api/channels/" + channel + "/publish", `{"type":"page.saved","payload": %s}`
	const redacts = `,"fields":{"html":"'Menu & wine: open'","copy":"payload.order[0].xml"}`
	product.call("PUT /api/integrations/copies", `{"vendor":"supplier-dashboards","everybody":true,"settings":{"channel":%q}}`, forwarded)
	product.call("PUT /api/mappings/copies", `{"pattern":%q,"targets":[{"integration":"copies"}]%s}`, channel, redacts)
	product.call("POST /api/contacts", `{"owner":{"supplierId":"kim"},"addresses":[{"address":"kim@cakes.test"}]}`)
	plain := product.endpoint("plain", channel, "", "")
	mapped := product.endpoint("mapped", channel, "", redacts)
	reshaped := product.endpoint("reshaped", channel, `,"body":"{content: payload.html}"`, "")
	chat := product.endpoint("chat", channel, `,"body":"{text: message.text, more: payload.html}"`, "")
	behind := product.endpoint("behind", forwarded, "", "")

	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"sub": "kim", "iat": product.Now().Unix(), "channels": []string{channel, forwarded}}).SignedString([]byte(agencyKey))
	product.must(err)
	browser, err := wsclient.Dial(t.Context(), "ws"+strings.TrimPrefix(product.URL(), "http")+ws.Path, token)
	product.must(err)
	defer browser.Close()

	product.call(publish, body, strings.ReplaceAll(markedUp, `,"`, ",\n \""))
	wantWords(t, "the webhook", plain(), `"data":`+markedUp)
	wantWords(t, "the webhook with fields", mapped(), `"copy":"<order><a>1</a></order>"`, "mailto:ada", "!hidden")
	wantWords(t, "the webhook with a body", reshaped(), "app.test/hidden")
	wantWords(t, "the forwarded webhook", behind(), "mailto:ada", "!hidden")
	wantWords(t, "the chat", chat(), "Menu & wine: open", "!hidden")
	wantWords(t, "the mail", product.awaitMail("kim@cakes.test", "wine: open"), "!app.test", "!ada@")
	for _, name := range []string{channel, forwarded} {
		history, _, err := browser.History(t.Context(), name, wsclient.HistoryQuery{Limit: 1})
		product.must(err)
		read, _ := json.Marshal(history)
		wantWords(t, "the browser", string(read), "a guest", "!hidden", "!mailto", "!originals")
		wantWords(t, "the history", product.get("channels/"+name+"/history").text, "a guest", "!hidden", "!mailto", "!originals")
	}

	product.asSupplier("kim").call(publish, body, markedUp)
	wantWords(t, "the supplier's event", plain(), `"data":`+cleanedUp)
	product.call(publish, body, cleanedUp)
	if all := product.events(channel); len(all) != 3 || all[1].Originals != nil || all[2].Originals != nil {
		t.Fatalf("the channel has %+v", all)
	}

	wantWords(t, "the export", product.call("POST /api/people/data", `{"person":"ada@guests.test"}`).text, "mailto:ada@guests.test")
	product.call("POST /api/people/erase", `{"person":"ada@guests.test"}`)
	if direct, copies := product.events(channel), product.events(forwarded); len(direct) != 2 || len(copies) != 2 {
		t.Errorf("%d events and %d copies are left after the erasure, want 2 of each", len(direct), len(copies))
	}
}

func TestAForwardedEventShowsNoOriginals(t *testing.T) {
	t.Parallel()
	product := openStudio(t)
	product.call("PUT /api/integrations/copies", `{"vendor":"project-management","everybody":true,"settings":{"channel":"copies:{missing}"}}`)
	product.call("PUT /api/mappings/copies", `{"pattern":"pages:*","targets":[{"integration":"copies"}]}`)
	product.call("POST /api/channels/pages:1/publish", `{"type":"page.saved","payload":%s}`, markedUp)
	product.flush()
	wantWords(t, "the dead letter", product.get("dead-letters/1").text, `"via":["copies"]`, "!hidden", "!originals")
	compared := product.call("POST /api/mappings/preview", `{"mapping":{"id":"copies","pattern":"pages:*","fields":{"html":"'none'"},"targets":[{"integration":"copies"}]}}`)
	wantWords(t, "the comparison", compared.text, "wine: open", "!hidden", "!originals")
}
