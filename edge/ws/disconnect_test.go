package ws_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/ws"
)

func TestDisconnectUser(t *testing.T) {
	t.Parallel()
	_, nodes := startCluster(t, []string{"a", "b"})
	here, there := dialConnected(t, nodes[0], grant(t, "eve", 0, nil, nil)), dialConnected(t, nodes[1], grant(t, "eve", 0, nil, nil))
	other := dialConnected(t, nodes[1], grant(t, "amelie", 0, nil, nil))
	if ended, err := nodes[0].server.Disconnect(t.Context(), "eve", false); ended != 2 || err != nil {
		t.Errorf("ended %d connections, %v", ended, err)
	}
	here.wantClose(ws.CloseForced)
	there.wantClose(ws.CloseForced)
	if r := other.do(`"subscribe":{"channel":"a"}`); r.Error.GetCode() != ws.ErrPermissionDenied {
		t.Errorf("another user is answered %v", r)
	}
	if ended, err := nodes[0].server.Disconnect(t.Context(), "eve", false); ended != 0 || err != nil {
		t.Errorf("ended %d connections of nobody, %v", ended, err)
	}
}

// After a revocation on one node, all nodes reject the user's earlier connection and subscription tokens.
func TestRevokedTokens(t *testing.T) {
	t.Parallel()
	_, nodes := startCluster(t, []string{"a", "b"}, func(c *ws.Config) {
		bucket := must(c.Log.(*journal.Journal).KV(t.Context(), "config"))
		r := must(access.OpenRevocations(t.Context(), access.RevocationConfig{Bucket: bucket, Nodes: c.Nodes, Logger: zerolog.Nop()}))
		t.Cleanup(r.Close)
		c.Revocations = r
	})
	token := func(user string, issued time.Time) string {
		return sign(t, jwt.MapClaims{"sub": user, "iat": issued.Unix(), "channel": channel, "channels": []string{"**"}}, key)
	}
	before := time.Now()
	old := dialConnected(t, nodes[1], token("eve", before))
	if err := nodes[0].server.Revoke(t.Context(), "eve"); err != nil {
		t.Fatal(err)
	}
	after := time.Now()
	if ended, err := nodes[0].server.Disconnect(t.Context(), "eve", true); ended != 1 || err != nil {
		t.Errorf("ended %d connections, %v", ended, err)
	}
	old.wantClose(ws.CloseReconnect)
	for _, n := range nodes {
		if r := dialRaw(t, n.addr).do(fmt.Sprintf(`"connect":{"token":%q}`, token("eve", before))); r.Error.GetCode() != ws.ErrTokenExpired {
			t.Errorf("with the old token: %v", r)
		}
		c := dialConnected(t, n, token("eve", after))
		if r := c.do(fmt.Sprintf(`"subscribe":{"channel":%q,"token":%q}`, channel, token("eve", before))); r.Error.GetCode() != ws.ErrTokenExpired {
			t.Errorf("with an old subscription token: %v", r)
		}
		dialConnected(t, n, token("amelie", before))
		c = dialRaw(t, n.addr)
		c.send(fmt.Sprintf(`{"id":1,"connect":{"token":%q}}`, grant(t, "eve", time.Hour, nil, nil)))
		c.wantClose(ws.CloseInvalidToken) // the token has no iat claim
	}
}

// A token without an exp claim expires MaxTokenAge after its iat.
func TestMaxTokenAge(t *testing.T) {
	t.Parallel()
	n := startNode(t, openJournal(t), func(c *ws.Config) { c.MaxTokenAge = time.Hour })
	for name, c := range map[string]struct {
		claims jwt.MapClaims
		code   uint32
	}{
		"new":          {jwt.MapClaims{"iat": time.Now().Add(-time.Minute).Unix()}, 0},
		"old":          {jwt.MapClaims{"iat": time.Now().Add(-2 * time.Hour).Unix()}, ws.ErrTokenExpired},
		"with its end": {jwt.MapClaims{"iat": time.Now().Add(-2 * time.Hour).Unix(), "exp": time.Now().Add(time.Hour).Unix()}, 0},
	} {
		c.claims["sub"] = "u"
		r := dialRaw(t, n.addr).do(fmt.Sprintf(`"connect":{"token":%q}`, sign(t, c.claims, key)))
		if r.Error.GetCode() != c.code {
			t.Errorf("%s: %v", name, r)
		}
		if c.code == 0 && (!r.Connect.Expires || r.Connect.Ttl > 3600) {
			t.Errorf("%s: %v, and it is to end within the hour", name, r.Connect)
		}
	}
	c := dialRaw(t, n.addr)
	c.send(fmt.Sprintf(`{"id":1,"connect":{"token":%q}}`, sign(t, jwt.MapClaims{"sub": "u", "iat": nil}, key)))
	c.wantClose(ws.CloseInvalidToken)
}
