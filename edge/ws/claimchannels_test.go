package ws_test

import (
	"cmp"
	"crypto/elliptic"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/edge/ws"
)

// The tokens have the format of Supabase Auth.
func TestChannelsFromOtherClaims(t *testing.T) {
	t.Parallel()
	const issuer, user = "https://project.example.com/auth/v1", "7b0c9f6e-52a1-4c0e-9d55-0f1f3a6d2b11"
	p, private := newProvider(t), ecKey(elliptic.P256())
	p.offer(jwkOf("k", private))
	n := startNode(t, openJournal(t), func(c *ws.Config) {
		c.JWKS, c.Issuer, c.Audience, c.ChannelsClaim = p.URL, issuer, "authenticated", "app_metadata.channels"
		c.ChannelTemplates = []string{"user:{sub}", "couple:*:{app_metadata.weddings}", "team:{app_metadata.org.id}:{app_metadata.teams}", "shop:{example.com/shop}"}
	})
	token := func(more string) string {
		claims := jwt.MapClaims{"iss": issuer, "aud": "authenticated", "sub": user, "role": "authenticated", "is_anonymous": false}
		for name, value := range decodeClaims(t, more) {
			claims[name] = value
		}
		return signWith(jwt.SigningMethodES256, private, "k", claims)
	}
	for _, c := range []struct{ claims, allowed, denied string }{
		{`{}`, "user:" + user, "user:other user:* couple:updates:c1"},
		{`{"channels":["a:1"],"app_metadata":{"channels":["b:*"]}}`, "a:1 b:2", "a:2"},
		{`{"app_metadata":{"weddings":["c1",9007199254740993]}}`, "couple:updates:c1 couple:*:c1 couple:updates:9007199254740993", "couple:updates:c2"},
		{`{"app_metadata":{"weddings":"c1","org":{"id":3},"teams":["x","y"]}}`, "couple:updates:c1 team:3:x team:3:y", "team:4:x"},
		{`{"app_metadata":{"teams":["x"],"org":null}}`, "", "team:3:x team:x"},
		{`{"example.com/shop":"s"}`, "shop:s", "shop:t"},
		{`{"app_metadata":{"weddings":["*","**","{id}","a:b","",null,true,["c2"],"c1"]}}`, "couple:updates:c1", "couple:updates:c2 couple:updates:a:b couple:updates:true"},
		{`{"user_metadata":{"channels":["**"],"weddings":["c1"],"app_metadata":{"weddings":["c1"]}}}`, "", "couple:updates:c1"},
	} {
		conn := dialConnected(t, n, token(c.claims))
		for channel := range strings.FieldsSeq(c.allowed) {
			conn.subscribe(channel)
		}
		for channel := range strings.FieldsSeq(c.denied) {
			if r := conn.do(fmt.Sprintf(`"subscribe":{"channel":%q}`, channel)); r.Error.GetCode() != ws.ErrPermissionDenied {
				t.Errorf("%s: subscribing to %s: %v", c.claims, channel, r)
			}
		}
		if r := conn.do(`"publish":{"channel":"user:` + user + `","data":{"type":"note.added","payload":{}}}`); r.Error.GetCode() != ws.ErrPermissionDenied {
			t.Errorf("%s: publishing: %v", c.claims, r)
		}
	}
	many := "[" + strings.Repeat(`"x",`, 99) + `"x"]`
	for _, metadata := range []string{`{"channels":[1]}`, `{"channels":["a b"]}`, `{"org":{"id":` + many + `},"teams":` + many + `}`} {
		conn := dialRaw(t, n.addr)
		conn.send(fmt.Sprintf(`{"id":1,"connect":{"token":%q}}`, token(`{"app_metadata":`+metadata+`}`)))
		if r, err := conn.next(); err != nil || r.Push.GetDisconnect().GetCode() != uint32(ws.CloseInvalidToken) {
			t.Errorf("%.40s: %v, %v", metadata, r, err)
		}
	}
}

func decodeClaims(t *testing.T, text string) (claims map[string]json.RawMessage) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &claims); err != nil {
		t.Fatal(err)
	}
	return claims
}

func TestInvalidClaimSettings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ claim, template, want string }{
		{"user_metadata.channels", "a:{sub}", "users can edit"},
		{"app_metadata.", "a:{sub}", "must name a claim"},
		{"", "a:{user_metadata.wedding}", "users can edit"},
		{"", "a:{}", "must name a claim"},
		{"", "a:b", "with a claim as a whole segment"},
		{"", "a:user-{sub}", "with a claim as a whole segment"},
		{"", "a:**:{sub}", "with a claim as a whole segment"},
	} {
		if err := cmp.Or(ws.CheckChannelTemplate(c.template), ws.CheckClaimPath(c.claim)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
