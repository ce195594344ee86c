package ws_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/centrifugal/protocol"
	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// plannerToken covers all couples, and subscribes to the latest event and the later events of some channels.
func plannerToken(t *testing.T, lifetime time.Duration, channels ...string) string {
	t.Helper()
	subs := map[string]any{}
	for _, name := range channels {
		subs[name] = map[string]any{"data": map[string]bool{"latest": true}}
	}
	return sign(t, jwt.MapClaims{"sub": "pia", "channels": []string{"couple:*"}, "subs": subs, "exp": time.Now().Add(lifetime).Unix()}, key)
}

func TestSDKFollowsTheSubsOfARenewedToken(t *testing.T) {
	t.Parallel()
	for _, transport := range []string{"websocket", "http_stream"} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			testRenewedSubs(t, transport)
		})
	}
}

func TestLongBrowserFollowsTheSubsOfARenewedToken(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	testRenewedSubs(t, "sse")
}

func testRenewedSubs(t *testing.T, transport string) {
	t.Helper()
	n := startNode(t, openJournal(t), frozenClock)
	publishN(n, "couple:new", 1, 1)
	first := plannerToken(t, 2*time.Second, "couple:old")
	var s *sdk
	if transport == "sse" {
		s = startBrowser(t, "http://"+n.addr+"/")
	} else {
		s = startSDK(t)
	}
	s.connectBy(n, transport, "renew", true, "token", first)
	s.want("token_wanted", "server_subscribed")
	s.do("token", "token", plannerToken(t, time.Hour, "couple:new"))
	if e := s.want("server_unsubscribed"); e.Channel != "couple:old" {
		t.Errorf("unsubscribed from %s", e.Channel)
	}
	s.want("server_subscribed")
	publishN(n, "couple:old", 7, 7)
	publishN(n, "couple:new", 2, 2)
	for want := 1; want <= 2; want++ {
		if e := s.want("server_publication"); e.Channel != "couple:new" || number(t, e.Data) != want {
			t.Errorf("got %s on %s, want %d on couple:new", e.Data, e.Channel, want)
		}
	}
}

// A refresh changes only the subscriptions that the subs claim has gained or lost.
func TestRefreshKeepsOtherSubscriptions(t *testing.T) {
	t.Parallel()
	n := startNode(t, openJournal(t), func(c *ws.Config) { c.MaxSubscriptions = 4 })
	c := n.dial(t)
	c.ok(fmt.Sprintf(`"connect":{"token":%q,"subs":{"couple:asked":{}}}`, plannerToken(t, time.Hour, "couple:kept", "couple:old")))
	c.subscribe("couple:own")
	refresh := func(channels ...string) (changes []string) {
		c.do(fmt.Sprintf(`"refresh":{"token":%q}`, plannerToken(t, time.Hour, channels...)), func(p *protocol.Push) {
			changes = append(changes, fmt.Sprint(p.Channel, " ", p.Subscribe != nil))
		})
		return changes
	}
	if got := refresh("couple:kept", "couple:own", "couple:new"); !slices.Equal(got, []string{"couple:old false", "couple:new true"}) {
		t.Errorf("the first refresh changed %q", got)
	}
	if got := refresh("couple:kept", "couple:new"); got != nil {
		t.Errorf("the second refresh changed %q", got)
	}
	c.send(fmt.Sprintf(`{"id":99,"refresh":{"token":%q}}`, plannerToken(t, time.Hour, "couple:kept", "couple:new", "couple:fifth")))
	c.wantClose(ws.CloseInsufficient)
}

// An SDK that reconnects with a new token still asks for the channels of its old one.
func TestReconnectDropsRemovedSubs(t *testing.T) {
	t.Parallel()
	n := startNode(t, openJournal(t))
	const subs = `{"couple:old":{"recover":true},"couple:kept":{"recover":true}}`
	res := n.dial(t).ok(fmt.Sprintf(`"connect":{"token":%q,"subs":%s}`, plannerToken(t, time.Hour, "couple:kept"), subs)).Connect
	if len(res.Subs) != 1 || !res.Subs["couple:kept"].GetRecovered() {
		t.Errorf("subscribed to %v, want only couple:kept", res.Subs)
	}
}

func TestListenerStartsWithTheLatestEventOfItsSubs(t *testing.T) {
	t.Parallel()
	n := startNode(t, openJournal(t))
	publishN(n, "couple:c1", 1, 2)
	sub := listen(t, n, ws.PathSSE, connectTo(plannerToken(t, time.Hour, "couple:c1"))).mustNext().GetConnect().GetSubs()["couple:c1"]
	if got := numbers(t, sub.GetPublications()); !slices.Equal(got, []int{2}) {
		t.Errorf("started with %v, want 2", got)
	}
}
