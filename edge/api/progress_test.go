package api_test

import (
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/monitoring/status"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

type progressAnswer struct {
	placed
	Settled    bool
	Deliveries []status.Progress
}

func TestEventDeliveryStatus(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	n.engine.progress = []status.Progress{
		{ID: "dlv_1", Integration: "studio", Outcome: event.Delivered},
		{ID: "dlv_2", Integration: "venue", Outcome: status.Waiting, LastError: &event.Attempt{Status: 503}, NextAttempt: time.Now()},
	}
	const body = `{"channels":["a:1","a:2"],"type":"a.b","payload":{},"id":"x"}`
	a := n.do(t, "POST", "/api/events?wait=10s", body)
	got := into[progressAnswer](t, a)
	if a.status != 202 || got.ID != "x" || got.Settled || len(got.Deliveries) != 4 || got.Deliveries[1].LastError.Status != 503 || n.engine.waited != 10*time.Second {
		t.Errorf("published, and waited: %d %s", a.status, a.body)
	}
	n.engine.progress = n.engine.progress[:1]
	got = into[progressAnswer](t, n.do(t, "GET", "/api/events/x", ""))
	if !got.Settled || len(got.Channels) != 2 || len(got.Deliveries) != 2 || n.engine.waited != 0 {
		t.Errorf("asked for: %+v", got)
	}
	if got = into[progressAnswer](t, n.do(t, "GET", "/api/events/x?channel=a:1&wait=1s", "")); len(got.Channels) != 1 || n.engine.waited != time.Second {
		t.Errorf("on one channel: %+v", got)
	}
	if got = into[progressAnswer](t, n.do(t, "POST", publishPath+"?wait=1s", `{"type":"a.b","payload":{},"id":"y"}`)); got.ID != "y" || !got.Settled || len(got.Deliveries) != 1 {
		t.Errorf("published on one channel: %+v", got)
	}
	if a = n.do(t, "POST", "/api/events", body); strings.Contains(a.body, "settled") {
		t.Errorf("published without waiting: %s", a.body)
	}
	if a = n.do(t, "POST", "/api/events?wait=1s", `{"events":[`+body+`]}`); !strings.Contains(a.body, `"settled":true`) {
		t.Errorf("a list: %s", a.body)
	}
}

// An outcome that the log no longer has is looked up in ClickHouse.
func TestOldDeliveryStatusComesFromClickHouse(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	n.engine.progress = []status.Progress{{ID: "dlv_1", Integration: "studio", Outcome: status.Unknown}}
	n.numbers.ends = []analytics.DeliveryRow{{ID: "dlv_1", Outcome: event.Dead, Reason: "http_422", Attempts: 3}}
	got := into[progressAnswer](t, n.do(t, "POST", publishPath+"?wait=1s", `{"type":"a.b","payload":{}}`))
	if d := got.Deliveries[0]; d.Outcome != event.Dead || d.Reason != "http_422" || d.Attempts != 3 {
		t.Errorf("%+v", d)
	}
	n.numbers.missing = true
	got = into[progressAnswer](t, n.do(t, "POST", publishPath+"?wait=1s", `{"type":"a.b","payload":{}}`))
	if got.Deliveries[0].Outcome != status.Unknown || !got.Settled {
		t.Errorf("without ClickHouse: %+v", got)
	}
}

func TestInvalidWaitPublishesNothing(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	publishes, _ := n.key(t, access.Key{Name: "a", Scopes: []access.Scope{access.ChannelsPublish}})
	for _, path := range []string{publishPath, "/api/events"} {
		body := `{"channels":["a:1"],"type":"a.b","payload":{}}`
		if a := n.do(t, "POST", path+"?wait=1s", body, as(publishes)...); a.code(t) != problem.ScopeMissing {
			t.Errorf("%s without deliveries:read: %s", path, a.body)
		}
		for _, wait := range []string{"soon", "-1s", "31s"} {
			if a := n.do(t, "POST", path+"?wait="+wait, body); a.code(t) != problem.FieldInvalid || !strings.Contains(a.body, "30s") {
				t.Errorf("%s wait=%s: %s", path, wait, a.body)
			}
		}
	}
	if n.appended(t) != 0 {
		t.Error("published all the same")
	}
	if a := n.do(t, "GET", "/api/events/nothing", ""); a.status != 404 || a.code(t) != problem.EventUnknown {
		t.Errorf("%s", a.body)
	}
}
