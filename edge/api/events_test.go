package api_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/problem"
)

type placed struct {
	ID       string
	Channels []struct {
		Channel   string
		Seq       uint64
		Duplicate bool
	}
	Error *problem.Problem
}

type placedItems struct{ Items []placed }

func TestPublishOneEventOnSeveralChannels(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	const body = `{"channels":["couple:updates:c1","supplier:dashboard:42"],"type":"ceremony.moved","weddingId":"c1","payload":{"to":"16:00"},"id":"move-1"}`
	a := n.do(t, "POST", "/api/events", body)
	got := into[placed](t, a)
	if a.status != 202 || got.ID != "move-1" || len(got.Channels) != 2 || got.Channels[1].Channel != "supplier:dashboard:42" {
		t.Fatalf("%d %s", a.status, a.body)
	}
	for _, c := range got.Channels {
		ev, err := n.journal.EventAt(t.Context(), c.Seq)
		must(t, err)
		if ev.ID != "move-1" || ev.Channel != c.Channel || ev.WeddingID != "c1" || ev.Source != "api" {
			t.Errorf("%+v", ev)
		}
	}
	again := n.do(t, "POST", "/api/events", body)
	if r := into[placed](t, again); again.status != 200 || !r.Channels[0].Duplicate || r.Channels[1].Seq != got.Channels[1].Seq {
		t.Errorf("again: %d %s", again.status, again.body)
	}
}

func TestPublishAListOfEvents(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	a := n.do(t, "POST", "/api/events", `{"events":[
		{"channels":["a:1"],"type":"a.b","payload":{"n":1}},
		{"channels":["a:1","a:*"],"type":"a.b","payload":{}},
		{"channels":["a:2"],"type":"a.b","payload":{},"chanel":1},
		{"channels":["a:2"],"type":"a.b","payload":[]},
		{"channels":["a:1","a:2"],"type":"a.b","payload":{"n":2},"id":"x"},
		{"type":"a.b","payload":{}}]}`)
	items := into[placedItems](t, a).Items
	if a.status != 207 || len(items) != 6 || n.appended(t) != 3 {
		t.Fatalf("%d %s", a.status, a.body)
	}
	for i, code := range []string{"", problem.ChannelWildcard, problem.FieldInvalid, problem.PayloadNotObject, "", problem.ChannelInvalid} {
		if err := items[i].Error; (err == nil) != (code == "") || err != nil && (err.Code != code || items[i].Channels != nil) {
			t.Errorf("%d: %+v, want %q", i, items[i], code)
		}
	}
	if items[0].Channels[0].Seq >= items[4].Channels[0].Seq {
		t.Errorf("the order of a:1 is not that of the list: %s", a.body)
	}
	if a := n.do(t, "POST", "/api/events", `{"events":[{"channels":["a:1"],"type":"a.b","payload":{"n":2},"id":"x"}]}`); a.status != 200 {
		t.Errorf("what was there already: %d %s", a.status, a.body)
	}
}

// Go and C# programs capitalize field names by default.
func TestPublishNamesInAnyCase(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	a := n.do(t, "POST", "/api/events", `{"Events":[
		{"channels":["a:1"],"Type":"a.b","PAYLOAD":{"n":1},"ID":"taken"},
		{"channels":["a:1"],"chanel":1,"type":"a.b","payload":{},"id":"refused"}]}`)
	items := into[placedItems](t, a).Items
	if a.status != 207 || len(items) != 2 || items[0].ID != "taken" || items[0].Error != nil || items[1].ID != "refused" || items[1].Error == nil {
		t.Errorf("%d %s", a.status, a.body)
	}
}

func TestPublishEventsRefused(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	one := `{"channels":["a:1"],"type":"a.b","payload":{}}`
	many := strings.Repeat(`"a:1",`, 1000) + `"a:1"`
	for _, c := range []struct {
		name, body, code string
		status           int
		says             string
	}{
		{"nothing", `{}`, problem.FieldInvalid, 422, "payload"},
		{"a list itself", `[` + one + `]`, problem.PayloadNotObject, 422, "array"},
		{"one channel as text", `{"channels":"a:1","type":"a.b","payload":{}}`, problem.FieldInvalid, 422, "channels cannot be a string; it must be a list"},
		{"a type that is a number", `{"channels":["a:1"],"type":7,"payload":{}}`, problem.FieldInvalid, 422, `"type cannot be a number`},
		{"no channels", `{"channels":[],"type":"a.b","payload":{}}`, problem.ChannelInvalid, 422, "at least one"},
		{"one of two wrong", `{"channels":["a:1","b b"],"type":"a.b","payload":{}}`, problem.ChannelInvalid, 422, "b b"},
		{"an event beside the list", `{"type":"a.b","events":[` + one + `]}`, problem.FieldInvalid, 422, "events list"},
		{"too many channels", `{"channels":[` + many + `],"type":"a.b","payload":{}}`, problem.FieldInvalid, 422, "1001"},
		{"too many events", `{"events":[` + one + `,{"channels":[` + many[6:] + `],"type":"a.b","payload":{}}]}`, problem.FieldInvalid, 422, "1001"},
		{"a system channel", `{"channels":["a:1","slo:burn:slack"],"type":"a.b","payload":{}}`, problem.ChannelReserved, 403, "system"},
	} {
		a := n.do(t, "POST", "/api/events", c.body)
		if got := a.code(t); got != c.code || a.status != c.status || !strings.Contains(a.body, c.says) {
			t.Errorf("%s: got %d %s\nwant %d %s saying %q", c.name, a.status, a.body, c.status, c.code, c.says)
		}
	}
	if got := n.appended(t); got != 0 {
		t.Errorf("%d events were appended", got)
	}
}

// If the key cannot access one of the channels, the event is published on none.
func TestPublishRequiresAccessToEveryChannel(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	key, _ := n.key(t, access.Key{Name: "a", Scopes: []access.Scope{access.ChannelsPublish}, Channels: []string{"a:*"}})
	a := n.do(t, "POST", "/api/events", `{"channels":["a:1","b:1"],"type":"a.b","payload":{}}`, as(key)...)
	if a.status != 403 || a.code(t) != problem.ChannelOutOfReach || n.appended(t) != 0 {
		t.Errorf("%d %s", a.status, a.body)
	}
	a = n.do(t, "POST", "/api/events", `{"events":[{"channels":["b:1"],"type":"a.b","payload":{}},{"channels":["a:1"],"type":"a.b","payload":{}}]}`, as(key)...)
	if items := into[placedItems](t, a).Items; items[0].Error.Code != problem.ChannelOutOfReach || items[1].Error != nil || n.appended(t) != 1 {
		t.Errorf("%d %s", a.status, a.body)
	}
}

// faulty is a log that stores only the first event of its first call, and does not confirm it.
type faulty struct {
	*journal.Journal
	failed atomic.Bool
}

func (l *faulty) AppendAll(ctx context.Context, events []*event.Event) ([]journal.Appended, error) {
	if l.failed.Swap(true) {
		return l.Journal.AppendAll(ctx, events)
	}
	if _, err := l.Append(ctx, events[0]); err != nil {
		return nil, err
	}
	return nil, journal.ErrUnavailable
}

// With an idempotency key, a retry stores events without ids only once. A response that asks for a retry is
// not stored.
func TestRetryCompletesAPartialPublish(t *testing.T) {
	t.Parallel()
	const event = `{"channels":["a:1","b:1"],"type":"a.b","payload":{"n":%d}}`
	for name, body := range map[string]string{"one": fmt.Sprintf(event, 1), "list": fmt.Sprintf(`{"events":[`+event+`,`+event+`]}`, 1, 2)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := start(t, func(c *api.Config) {
				log, _ := c.Log.(*journal.Journal)
				in, err := ingest.New(ingest.Config{Log: &faulty{Journal: log}})
				must(t, err)
				c.Publisher = in
			})
			once := []string{"Idempotency-Key", "k1"}
			first := n.do(t, "POST", "/api/events", body, once...)
			if first.status != 503 && first.status != 207 || first.header.Get("Retry-After") == "" {
				t.Fatalf("%d %s", first.status, first.body)
			}
			again := n.do(t, "POST", "/api/events", body, once...)
			if want := uint64(2 * strings.Count(body, "channels")); again.status/100 != 2 || again.status == 207 || n.appended(t) != want {
				t.Errorf("%d %s; %d events", again.status, again.body, n.appended(t))
			}
			if kept := n.do(t, "POST", "/api/events", body, once...); kept.body != again.body || kept.header.Get("Idempotent-Replayed") != "true" {
				t.Errorf("the third time: %s", kept.body)
			}
		})
	}
}
