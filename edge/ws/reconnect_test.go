package ws_test

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// Refreshing with an expired token uses codes after which the SDK retries, for connections and for
// subscriptions.
func TestExpiredTokenAtRefresh(t *testing.T) {
	t.Parallel()
	n := startNode(t, openJournal(t))
	c := dialConnected(t, n, grant(t, "guest", time.Hour, nil, nil))
	subscribe := func(lifetime time.Duration) string {
		return fmt.Sprintf(`"subscribe":{"channel":%q,"token":%q}`, channel, subToken(t, "guest", channel, lifetime))
	}
	c.ok(subscribe(time.Hour))
	c.id++
	c.send(fmt.Sprintf(`{"id":%d,"sub_refresh":{"channel":%q,"token":%q}}`, c.id, channel, subToken(t, "guest", channel, -time.Second)))
	if r := c.mustNext(); r.Push.GetUnsubscribe().GetCode() != ws.UnsubscribeExpired { // must come first: the SDK ignores the error after it
		t.Errorf("got %v, want unsubscribed with %d", r, ws.UnsubscribeExpired)
	}
	if r := c.mustNext(); r.Error.GetCode() != ws.ErrExpired {
		t.Errorf("got %v, want error %d", r, ws.ErrExpired)
	}
	c.ok(subscribe(0))

	c.send(fmt.Sprintf(`{"id":99,"refresh":{"token":%q}}`, grant(t, "guest", -time.Second, nil, nil)))
	c.wantClose(ws.CloseExpired)
}

// Tokens are accepted if nbf is slightly ahead, or if exp is in the far future.
func TestUnusualTokenTimes(t *testing.T) {
	t.Parallel()
	n := startNode(t, openJournal(t))
	for name, claims := range map[string]jwt.MapClaims{
		"ahead":     {"nbf": time.Now().Add(30 * time.Second).Unix()},
		"year 9999": {"exp": time.Date(9999, 12, 31, 0, 0, 0, 0, time.UTC).Unix()},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			claims["sub"] = "guest"
			c := dialConnected(t, n, sign(t, claims, key))
			claims["channel"] = channel
			c.ok(fmt.Sprintf(`"subscribe":{"channel":%q,"token":%q}`, channel, sign(t, claims, key)))
			for range 3 { // fails if the connection was closed
				c.ok(`"unsubscribe":{"channel":"nothing"}`)
			}
		})
	}
}

// Insecure mode ignores tokens, even invalid ones.
func TestInsecureIgnoresTokens(t *testing.T) {
	t.Parallel()
	n := startNode(t, openJournal(t), func(c *ws.Config) { c.TokenKeys, c.Insecure = nil, true })
	c := dialRaw(t, n.addr)
	c.connect("")
	c.ok(fmt.Sprintf(`"subscribe":{"channel":%q,"token":%q}`, channel, subToken(t, "somebody", channel, -time.Hour)))
}

// Subscribers of an idle channel get recent positions, because old ones expire from the log.
func TestPositionsOfQuietChannels(t *testing.T) {
	t.Parallel()
	log := openJournal(t)
	n := startNode(t, log, func(c *ws.Config) { c.CheckInterval = 10 * time.Millisecond })
	stays, comes := dialConnected(t, n, all(t)), dialConnected(t, n, all(t))
	first := stays.subscribe("quiet:1").Offset
	publishN(n, "busy:1", 1, 7)
	_, end, err := log.Bounds(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	testkit.EventuallyEqual(t, "a new subscriber to start at the log's end", end, func() uint64 {
		defer comes.ok(`"unsubscribe":{"channel":"quiet:1"}`)
		return comes.subscribe("quiet:1").Offset
	})

	again := startNode(t, log) // after a restart, clients return with their old positions
	c := dialConnected(t, again, all(t))
	r := c.ok(fmt.Sprintf(`"subscribe":{"channel":"quiet:1","recover":true,"offset":%d,"epoch":%q}`, first, log.Epoch())).Subscribe
	if !r.Recovered || r.Offset < end || len(r.Publications) > 0 {
		t.Errorf("recovered %v, want all of it, from %d on", r, end)
	}
}

// A client that stays on an idle channel gets a new position before its old one expires.
func TestOldPositionsAreRenewed(t *testing.T) {
	t.Parallel()
	n := startNode(t, openJournal(t), func(c *ws.Config) { c.CheckInterval, c.LogAge = 10*time.Millisecond, 100*time.Millisecond })
	s := startSDK(t)
	s.connect(n, all(t))
	first := s.subscribe("quiet:2")
	publishN(n, "busy:2", 1, 7)
	if e := s.want("subscribing"); e.Code != int(ws.UnsubscribeInsufficient) {
		t.Errorf("%+v, want code %d", e, ws.UnsubscribeInsufficient)
	}
	if e := s.want("subscribed"); !e.Recovered || e.Position.Offset <= first.Position.Offset {
		t.Errorf("%+v, want recovered, and a position after %d", e, first.Position.Offset)
	}
}

// Compression is disabled for a client that supports only a small window.
func TestSmallCompressionWindow(t *testing.T) {
	t.Parallel()
	n := startNode(t, openJournal(t), func(c *ws.Config) { c.Deflate = true })
	for offer, compressed := range map[string]bool{
		"permessage-deflate; client_max_window_bits":                              true,
		"permessage-deflate; server_max_window_bits=15":                           true,
		"permessage-deflate; server_max_window_bits=9":                            false,
		`permessage-deflate; client_max_window_bits; server_max_window_bits="12"`: false,
	} {
		conn, err := net.Dial("tcp", n.addr)
		if err != nil {
			t.Fatal(err)
		}
		_, err = fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"+
			"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Extensions: %s\r\n\r\n", ws.Path, offer)
		if err != nil {
			t.Fatal(err)
		}
		answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil {
			t.Fatal(err)
		}
		_ = conn.Close()
		if got := answer.Header.Get("Sec-WebSocket-Extensions") != ""; answer.StatusCode != http.StatusSwitchingProtocols || got != compressed {
			t.Errorf("%s: %s, compressed %t, want %t", offer, answer.Status, got, compressed)
		}
	}
}

// A receive-only client gets its new position on the open stream, so it loses no event of its other channels.
func TestOldPositionsOfListenersAreRenewed(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startNode(t, openJournal(t), func(c *ws.Config) { c.CheckInterval, c.LogAge = 10*time.Millisecond, 100*time.Millisecond })
	one := listen(t, n, ws.PathSSE, connectTo(all(t), `"quiet:3":{}`))
	two := listen(t, n, ws.PathSSE, connectTo(all(t), `"quiet:3":{}`, `"busy:3":{}`))
	one.mustNext()
	two.mustNext()
	end := n.publish("elsewhere", `{}`)
	for _, l := range []*listener{one, two, two} {
		if p := l.mustNext(); p.GetSubscribe().GetOffset() != end || p.Subscribe.Epoch != n.journal.Epoch() {
			t.Fatalf("got %v, want the position %d", p, end)
		}
	}
	if want := fmt.Sprintf("%d:%s", end, n.journal.Epoch()); one.id != want {
		t.Errorf("the event ID is %q, want %q", one.id, want)
	}
	publishN(n, "quiet:3", 1, 1)
	one.wantNumbers(1, 1)
	p := two.mustNext()
	if p.Subscribe != nil { // busy:3 may be renewed again first
		p = two.mustNext()
	}
	if number(t, p.GetPub().GetData()) != 1 {
		t.Errorf("got %v, want the event", p)
	}
}
