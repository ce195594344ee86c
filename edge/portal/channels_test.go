package portal_test

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/guests"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// call makes an API request with the given key, and returns the status and the body.
func (n *node) call(t *testing.T, key, method, path, body string) (int, string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, n.url+path, strings.NewReader(body))
	must(t, err)
	req.Header.Set("Authorization", "Bearer "+key)
	req.Header.Set("Content-Type", "application/json")
	t.Cleanup(http.DefaultClient.CloseIdleConnections)
	resp, err := http.DefaultClient.Do(req)
	must(t, err)
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	must(t, err)
	return resp.StatusCode, string(text)
}

// admin makes an API request that must succeed.
func (n *node) admin(t *testing.T, method, path, body string) string {
	t.Helper()
	status, text := n.call(t, adminKey, method, path, body)
	if status >= 300 {
		t.Fatalf("%s %s: %d %s", method, path, status, text)
	}
	return text
}

// wedding publishes a wedding's name and date. ids holds the payload's ID fields.
func (n *node) wedding(t *testing.T, channel, ids, name string) {
	t.Helper()
	payload := fmt.Sprintf(testkit.NextYear(`{%s,"coupleName":%q,"weddingDate":"YYYY-08-21"}`), ids, name)
	n.state(t, nil, channel, "timeline.updated", payload)
}

// feed returns the path of the guest's calendar.
func (b *browser) feed() string {
	b.t.Helper()
	page := b.get("/portal/calendar")
	page.shows(b.t)
	return calendarAddress.FindStringSubmatch(page.body)[1]
}

// lists fails unless a feed has exactly the given weddings.
func (b *browser) lists(feed string, want ...string) {
	b.t.Helper()
	testkit.Eventually(b.t, fmt.Sprintf("the calendar to have %q", want), func() ([]string, bool) {
		got := slices.Sorted(maps.Keys(b.followed(feed)))
		return got, slices.Equal(got, want)
	})
}

// routes fails unless exactly the given patterns are mapped to an integration.
func (n *node) routes(t *testing.T, integration string, want ...string) {
	t.Helper()
	var got []string
	for _, m := range n.registry.Mappings() {
		if m.Targets[0].Integration == integration {
			got = append(got, m.Pattern)
		}
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("%s is mapped from %q, want %q", integration, got, want)
	}
}

// connectWebhook connects a system in the portal and returns its ID.
func (b *browser) connectWebhook(n *node) string {
	b.t.Helper()
	in, _ := n.sim.Integration("any")
	var settings struct{ URL string }
	must(b.t, json.Unmarshal(in.Settings, &settings))
	a := b.do(http.MethodPost, "/portal/connect/webhook", url.Values{"settings.url": {settings.URL}})
	if a.status != http.StatusSeeOther {
		b.t.Fatalf("connecting: %d %s", a.status, a.body)
	}
	id, _, _ := strings.Cut(strings.TrimPrefix(a.header.Get("Location"), "/portal/systems/"), "?")
	return id
}

func channels(more ...string) string {
	list, _ := json.Marshal(append(more, "supplier:dashboard:{supplierId}"))
	return `,"channels":` + string(list)
}

func TestNewestLinkReplacesChannels(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.wedding(t, "supplier:dashboard:51", `"coupleId":"k1"`, "Own")
	n.wedding(t, "couple:updates:k2", `"weddingId":"w2","coupleId":"k2"`, "Withdrawn")
	n.wedding(t, "couple:updates:k3", `"coupleId":"k3"`, "Added")
	florist, baker := n.visitor(t, "51", channels("couple:updates:k2")), n.visitor(t, "52", channels("couple:updates:k2"))
	feed, system, bakers := florist.feed(), florist.connectWebhook(n), baker.connectWebhook(n)
	florist.lists(feed, "Own", "Withdrawn")
	n.connect(t, "planned", "51")
	n.admin(t, "PUT", "/api/mappings/by-key", `{"pattern":"couple:updates:k2","targets":[{"integration":"planned"}]}`)
	n.admin(t, "PUT", "/api/mappings/by-planner", `{"pattern":"venue:3","targets":[{"integration":"planned"}]}`)

	// The admin page's link changes nothing.
	_, err := n.api.Guests.CreateLink(op.WithCaller(t.Context(), op.Caller{Caller: n.caller}), guests.ViewOnlyLink(map[string]string{"supplierId": "51"}, n.url))
	must(t, err)
	// Neither does a link that is refused.
	if status, _ := n.call(t, adminKey, "POST", "/api/portal-links", `{"owner":{"supplierId":"51"},"channels":["couple:*"]}`); status != http.StatusUnprocessableEntity {
		t.Errorf("a link for all couples: %d", status)
	}
	florist.lists(feed, "Own", "Withdrawn")
	n.routes(t, system, "couple:updates:k2", "supplier:dashboard:51")

	n.link(t, `{"owner":{"supplierId":"51"}`+channels("couple:updates:k3")+`}`) // never opened
	n.routes(t, system, "couple:updates:k3", "supplier:dashboard:51")
	n.routes(t, "planned", "supplier:dashboard:51", "venue:3")
	n.routes(t, bakers, "couple:updates:k2", "supplier:dashboard:52")
	n.wedding(t, "couple:updates:k2", `"coupleId":"k2"`, "Later")
	florist.lists(feed, "Added", "Own")

	// The old session cannot bring the channel back.
	florist.get("/portal/calendar").hides(t, "Withdrawn", "Later")
	n.routes(t, florist.connectWebhook(n), "couple:updates:k3", "supplier:dashboard:51")
	baker.lists(baker.feed(), "Later")

	// A revocation does not make the next link forget the old channels.
	n.admin(t, "POST", "/api/portal-links/revoke", `{"owner":{"supplierId":"51"}}`)
	n.link(t, `{"owner":{"supplierId":"51"}}`)
	n.routes(t, system, "supplier:dashboard:51")
}

// The test follows "Cut a supplier off completely" in docs/build/portal.md.
func TestCuttingSupplierOff(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.wedding(t, "supplier:dashboard:51", `"coupleId":"k1"`, "Own")
	florist, baker := n.visitor(t, "51", channels("couple:updates:k2")), n.visitor(t, "52", "")
	feed, bakers := florist.feed(), baker.connectWebhook(n)
	florist.connectWebhook(n)
	unused := n.link(t, `{"owner":{"supplierId":"51"}}`)
	var key struct{ ID, Key string }
	must(t, json.Unmarshal([]byte(n.admin(t, "POST", "/api/keys", fmt.Sprintf(
		`{"name":"florist","scopes":[%q,%q],"owner":{"supplierId":"51"}%s}`, access.PortalsWrite, access.IntegrationsRead, channels()))), &key))
	var link struct{ URL string }
	_, text := n.call(t, key.Key, "POST", "/api/portal-links", `{"owner":{"supplierId":"51","spare":"1"}}`)
	must(t, json.Unmarshal([]byte(text), &link))
	spare := n.browser(t)
	spare.enter(link.URL)
	spareFeed := spare.feed()

	n.admin(t, "DELETE", "/api/keys/"+strings.Split(key.Key, "_")[1], "")
	n.admin(t, "POST", "/api/portal-links/revoke", `{"owner":{"supplierId":"51"}}`)
	for _, in := range n.registry.Integrations() {
		if in.Owner["supplierId"] == "51" {
			n.admin(t, "DELETE", "/api/integrations/"+in.ID, "")
		}
	}

	keyStatus, _ := n.call(t, key.Key, "GET", "/api/integrations", "")
	got := []int{keyStatus, florist.get("/portal").status, n.browser(t).enter(unused).status, florist.get(feed).status, florist.get(spareFeed).status}
	if want := []int{401, 401, 401, 404, 404}; !slices.Equal(got, want) {
		t.Errorf("key, session, link and feeds respond with %v, want %v", got, want)
	}
	if left := n.registry.Integrations(); len(left) != 1 || left[0].ID != bakers {
		t.Errorf("integrations: %+v", left)
	}
	baker.get("/portal").shows(t)
}
