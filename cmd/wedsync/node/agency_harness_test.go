package node_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// agencyKey is the admin key of an agency. It also signs the clients' tokens.
const agencyKey = "an-agency-key-of-more-than-32-bytes"

// agency calls a node's HTTP API with one key.
type agency struct {
	*office
	key string
}

func openAgency(t *testing.T, change ...func(*node.Config)) agency {
	t.Helper()
	n := testnode.Start(t, append(change, func(c *node.Config) {
		c.API.Key, c.WS.TokenKeys = event.SecretOf(agencyKey), []event.Secret{event.SecretOf(agencyKey)}
	})...)
	a := agency{&office{Node: n, t: t, start: n.Now().UTC().Truncate(24 * time.Hour)}, agencyKey}
	a.ledger("archive", "**").setOpen() // a publish waits for routing only if the event has a delivery
	return a
}

// day returns a time in the afternoon, some days from today.
func (a agency) day(days int) string {
	return a.start.AddDate(0, 0, days).Add(14 * time.Hour).Format(time.RFC3339)
}

// try sends a request such as "GET /api/weddings", and lets the node settle. The body is a format.
func (a agency) try(request, body string, args ...any) (status int, response string) {
	a.t.Helper()
	if strings.HasPrefix(request, "GET /api/") { // it starts no work
		return a.tryUnsettled(request, body, args...)
	}
	a.Do(func() { status, response = a.tryUnsettled(request, body, args...) })
	return status, response
}

// tryUnsettled returns as soon as it has the response, for a test that acts while the node is busy.
func (a agency) tryUnsettled(request, body string, args ...any) (status int, response string) {
	a.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	req, err := http.NewRequestWithContext(a.t.Context(), method, a.URL()+path, strings.NewReader(fmt.Sprintf(body, args...)))
	a.must(err)
	req.Header.Set("Authorization", "Bearer "+a.key)
	req.Header.Set("Content-Type", "application/json")
	res, err := http.DefaultClient.Do(req)
	a.must(err)
	defer res.Body.Close()
	data, err := io.ReadAll(res.Body)
	a.must(err)
	return res.StatusCode, string(data)
}

// reply has the fields of the responses that the tests look at.
type reply struct {
	wedding.View
	Key        string
	Seq        uint64
	Proposed   []string
	Pending    bool
	Superseded int
	Items      []struct {
		ID  string
		Seq uint64
	}

	status int
	text   string
}

// call is like try, for a request that must succeed.
func (a agency) call(request, body string, args ...any) (r reply) {
	a.t.Helper()
	if r.status, r.text = a.try(request, body, args...); r.status >= 300 {
		a.t.Fatalf("%s: %d %s", request, r.status, r.text)
	}
	a.must(json.Unmarshal([]byte(cmp.Or(r.text, "{}")), &r))
	return r
}

func (a agency) get(path string) reply {
	a.t.Helper()
	return a.call("GET /api/"+path, "")
}

// withKey returns an agency that uses a new key with the given scopes and further fields.
func (a agency) withKey(scopes, fields string) agency {
	a.t.Helper()
	list, _ := json.Marshal(strings.Fields(scopes))
	a.key = a.call("POST /api/keys", `{"name":"k%d","scopes":%s%s}`, time.Now().UnixNano(), list, fields).Key
	return a
}

func (a agency) asSupplier(id string) agency {
	a.t.Helper()
	return a.withKey("channels:publish weddings:write weddings:read deliveries:read", `,"owner":{"supplierId":"`+id+`"},"channels":["supplier:dashboard:{supplierId}"]`)
}

// emit publishes an event that occurred some time ago, and lets its messages arrive.
func (a agency) emit(channel, eventType string, ago time.Duration, fields string, args ...any) reply {
	a.t.Helper()
	publish := "POST /api/channels/" + channel + "/publish"
	body := fmt.Sprintf(`{"type":%q,"occurredAt":%q,"payload":{%s}}`, eventType, a.now().Add(-ago).Format(time.RFC3339Nano), fmt.Sprintf(fields, args...))
	r := a.call(publish, "%s", body)
	a.flush()
	return r
}

// book creates a wedding in 40 days, with the suppliers cake and band.
func (a agency) book(id string) {
	a.t.Helper()
	a.emit("couple:updates:"+id, "timeline.updated", time.Hour, `"coupleId":%q,"coupleName":"Noor & Sam","venue":"Boathouse","ceremonyTime":%q`, id, a.day(40))
	for _, supplier := range []string{"cake", "band"} {
		a.call("PUT /api/weddings/"+id+"/participants/"+supplier, `{"name":"The %s people"}`, supplier)
	}
}

func (a agency) awaitWedding(id string, want func(reply) bool) (r reply) {
	a.t.Helper()
	testnode.Expect(a.Node, "the expected wedding "+id, func() (string, bool) {
		r = reply{}
		r.status, r.text = a.try("GET /api/weddings/"+id, "")
		return r.text, r.status == http.StatusOK && json.Unmarshal([]byte(r.text), &r) == nil && want(r)
	})
	return r
}

// published returns the encoded events about a wedding, except those on the system's channels.
func (a agency) published(id string) (all []string) {
	a.t.Helper()
	a.must(a.Journal.Eraser.EachEvent(a.t.Context(), func(ev *event.Event) {
		if ev.Wedding(nil) == id && !strings.HasPrefix(ev.Channel, "wedsync:") {
			data, err := event.Encode(ev)
			a.must(err)
			all = append(all, string(data))
		}
	}))
	return all
}

// awaitNotice returns the planner's first notice of a type about a wedding.
func (a agency) awaitNotice(id, eventType string) (n event.PlannerNotice, seq uint64) {
	a.t.Helper()
	ev := testnode.Expect(a.Node, eventType+" about "+id, func() (*event.Event, bool) {
		all := a.events(event.PlannerChannel + id)
		if at := slices.IndexFunc(all, func(ev *event.Event) bool { return ev.Type == eventType }); at >= 0 {
			return all[at], true
		}
		return nil, false
	})
	a.must(json.Unmarshal(ev.Payload, &n))
	return n, ev.Seq
}

// ledger is a system that receives whole payloads. It rejects them until it is opened.
type ledger struct {
	mu       sync.Mutex
	open     bool
	accepted []map[string]any
	ids      map[string]bool // nil unless it ignores repeats
}

func (a agency) ledger(id, pattern string) *ledger {
	a.t.Helper()
	l := &ledger{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body struct{ Data map[string]any }
		l.mu.Lock()
		defer l.mu.Unlock()
		if json.NewDecoder(r.Body).Decode(&body) != nil || !l.open {
			w.WriteHeader(http.StatusUnprocessableEntity)
			return
		}
		if id := r.Header.Get("Webhook-Id"); l.ids != nil {
			if l.ids[id] {
				return
			}
			l.ids[id] = true
		}
		l.accepted = append(l.accepted, body.Data)
	}))
	a.t.Cleanup(server.Close)
	_, err := a.Registry.Put(a.t.Context(), event.Integration{
		ID: id, Vendor: "webhook", Category: event.VenueManagement, Everybody: true, Settings: fmt.Appendf(nil, `{"url":%q,"signature":"none"}`, server.URL),
	})
	a.must(err)
	_, err = a.Registry.PutMapping(a.t.Context(), event.Mapping{ID: id, Pattern: pattern, Targets: []event.Target{{Integration: id}}})
	a.must(err)
	return l
}

func (l *ledger) setOpen() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.open = true
}

// ignoreRepeats makes it accept each delivery ID once, as a system must if a node can crash.
func (l *ledger) ignoreRepeats() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ids = map[string]bool{}
}

// entries returns the guest count and the receipt in each accepted payload.
func (l *ledger) entries() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	var all []string
	for _, data := range l.accepted {
		all = append(all, fmt.Sprint(data["guestCount"], "/", data["receipt"]))
	}
	return strings.Join(all, " ")
}
