package ws_test

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/ws"
)

// withSecret gives each wedding the secret that it would otherwise get with its first message.
type withSecret struct{ ws.Weddings }

func (all withSecret) Get(ctx context.Context, id string) (*wedding.Wedding, error) {
	w, err := all.Weddings.Get(ctx, id)
	if err != nil {
		return nil, err
	}
	own := *w
	own.Secrets = []string{"secret"}
	return &own, nil
}

func TestALinkFollowsOnlyTheVersionOfItsWedding(t *testing.T) {
	t.Parallel()
	var all withSecret
	n := startWeddingNode(t, func(c *ws.Config) {
		all = withSecret{c.Weddings}
		c.Weddings = all
	})
	for _, supplier := range []string{"5", "6"} {
		n.state("w7", "supplier:dashboard:"+supplier, "booking.confirmed", "api", `{"bookingId":"b`+supplier+`"}`)
	}
	n.state("w8", "supplier:dashboard:5", "booking.confirmed", "api", `{"bookingId":"other"}`)
	w := must(all.Get(t.Context(), "w7"))
	open := func(channel, link string) *rawConn {
		c, token := n.dial(t), must(n.server.LinkToken(channel, link))
		subs := c.ok(fmt.Sprintf(`"connect":{"token":%q,"subs":{%q:{},"wedsync:recipients:w7":{},"supplier:dashboard:5":{}}}`, token.Reveal(), channel)).Connect.Subs
		if len(subs) != 1 || subs[channel] == nil {
			t.Fatalf("a token for %s has subscribed to %v", channel, subs)
		}
		return c
	}
	follows := func(c *rawConn) {
		t.Helper()
		var ev event.Event
		data, want := c.nextData(), fmt.Sprintf(`{"version":%d}`, must(n.weddings.Get(t.Context(), "w7")).Version)
		if json.Unmarshal(data, &ev) != nil || string(ev.Payload) != want {
			t.Fatalf("got %s, want the payload %s", data, want)
		}
	}
	florist, band := open(weddingChannel, w.Signer().Token("supplierId=5")), open(weddingChannel, w.Signer().Token("supplierId=6"))
	wrong, elsewhere := open(weddingChannel, w.Signer().Token("supplierId=5")+"x"), open(event.WeddingChannel+"w8", w.Signer().Token("supplierId=5"))
	follows(florist)
	follows(band)

	if err := n.weddings.Dismiss(t.Context(), "w7", "5", nil); err != nil {
		t.Fatal(err)
	}
	if r := florist.mustNext(); r.GetPush().GetUnsubscribe().GetCode() != ws.UnsubscribeRevoked {
		t.Errorf("the removed participant got %v", r)
	}
	n.setGuests("w8", 40)
	n.setGuests("w7", 81)
	follows(band)

	for _, c := range []*rawConn{florist, band, wrong, elsewhere} {
		for _, command := range []string{`"subscribe":{"channel":"wedsync:wedding:w8"}`, `"history":{"channel":"wedsync:wedding:w7","limit":1}`, `"rpc":{"method":"m"}`} {
			c.id++
			c.send(fmt.Sprintf(`{"id":%d,%s}`, c.id, command))
			if r := c.mustNext(); r.GetError().GetCode() != ws.ErrPermissionDenied {
				t.Errorf("%s: got %v, want a refusal and no push before it", command, r)
			}
		}
	}
}
