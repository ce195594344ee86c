package ws_test

import (
	"fmt"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/node/nodetest"
	"github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/ws"
)

// The documented getState goes live after all of a channel's events have expired. It also gets the event that is
// published while it loads the state.
func TestDocumentedGetState(t *testing.T) {
	t.Parallel()
	const couple = "couple:updates:c1"
	whole := nodetest.Start(t)
	log := &badLog{Journal: whole.Journal}
	n := startNode(t, whole.Journal, func(c *ws.Config) { c.Log = log })
	old := n.publish(couple, `{"n":1}`)
	end := publishN(n, "couple:updates:c2", 1, 3)[2]
	log.set(func(l *badLog) { l.first = end + 1 })

	c := dialConnected(t, n, all(t))
	subscribe := func(p client.Position) uint32 {
		return c.do(fmt.Sprintf(`"subscribe":{"channel":%q,"recover":true,"offset":%d,"epoch":%q,"flag":2}`, couple, p.Offset, p.Epoch)).Error.GetCode()
	}
	if code := subscribe(client.Position{Offset: old, Epoch: log.Epoch()}); code != ws.ErrUnrecoverable {
		t.Errorf("an expired position got code %d, want %d", code, ws.ErrUnrecoverable)
	}
	apiKey := whole.APIKey().Reveal()
	api := must(client.New(client.Config{URL: whole.URL(), Key: apiKey}))
	if p := must(api.Position(t.Context(), couple)); p.Offset < end || p.Epoch != log.Epoch() || subscribe(p) != 0 {
		t.Errorf("cannot subscribe from %+v; the log ends at %d", p, end)
	}

	s := startScript(t, "getstate.mjs", "API_URL="+whole.URL(), "API_KEY="+apiKey, "WS_URL="+n.url, "TOKEN="+all(t))
	s.want("reading")
	n.publish(couple, `{"n":2}`)
	s.do("continue")
	s.want("shown")
	for want := 2; want <= 3; want++ {
		if e := s.want("publication"); number(t, e.Data) != want {
			t.Fatalf("got %s, want %d", e.Data, want)
		}
		publishN(n, couple, want+1, want+1)
	}
}
