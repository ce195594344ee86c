package ws_test

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/centrifugal/centrifuge-go"
	"github.com/centrifugal/protocol"
	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/cmd/wedsync/node/nodetest"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

const weddingChannel = event.WeddingChannel + "w7"

// weddingNode is a server in front of a whole node, which keeps the weddings.
type weddingNode struct {
	*node
	weddings *weddings.Client
}

func startWeddingNode(tb testing.TB, change ...func(*ws.Config)) *weddingNode {
	tb.Helper()
	whole := nodetest.Start(tb)
	weddings := whole.System.Weddings()
	configure := func(c *ws.Config) { c.Weddings, c.CheckInterval = weddings, time.Hour }
	return &weddingNode{startNode(tb, whole.Journal, append([]func(*ws.Config){configure}, change...)...), weddings}
}

// state publishes an event from a source, and waits until the wedding's version has risen.
func (n *weddingNode) state(id, channel, kind, source, payload string) {
	n.tb.Helper()
	version := func() uint64 {
		if w, err := n.weddings.Get(n.tb.Context(), id); err == nil {
			return w.Version
		}
		return 0
	}
	before, ev := version(), newEvent(channel, kind, payload)
	ev.WeddingID, ev.Source = id, source
	must(n.journal.Append(n.tb.Context(), ev))
	testkit.Eventually(n.tb, "the wedding changes", func() (uint64, bool) {
		now := version()
		return now, now > before
	})
}

func (n *weddingNode) setGuests(id string, count int) {
	n.tb.Helper()
	n.state(id, "planning", "guest_count.changed", "api", fmt.Sprintf(`{"guestCount":%d}`, count))
}

func viewIn(tb testing.TB, data []byte) (v wedding.View) {
	tb.Helper()
	var ev event.Event
	if json.Unmarshal(data, &ev) != nil || ev.Type != "wedding.changed" || json.Unmarshal(ev.Payload, &v) != nil || ev.WeddingID != v.ID {
		tb.Fatalf("not a wedding's state: %s", data)
	}
	return v
}

func wantGuests(tb testing.TB, data []byte, want int) wedding.View {
	tb.Helper()
	v := viewIn(tb, data)
	if v.GuestCount == nil || *v.GuestCount != want {
		tb.Fatalf("got %s, want %d guests", data, want)
	}
	return v
}

func (c *rawConn) nextData() []byte { return c.mustNext().GetPush().GetPub().GetData() }

func viewerToken(tb testing.TB, viewer any) string {
	tb.Helper()
	return sign(tb, jwt.MapClaims{"sub": "u1", "channels": []string{"wedsync:wedding:*", weddingChannel}, "weddingViewer": viewer}, key)
}

func TestWeddingChannelWithJavaScriptSDK(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startWeddingNode(t)
	n.setGuests("w7", 80)
	s := startSDK(t)
	s.connect(n.node, all(t))
	s.subscribe(weddingChannel, "delta", "fossil")
	wantGuests(t, s.want("publication").Data, 80)
	n.setGuests("w7", 81)
	wantGuests(t, s.want("publication").Data, 81)

	reconnecting := []string{"connecting", "connected", "subscribing", "error"}
	n.door.cut()
	if e := s.want("subscribed", reconnecting...); !e.Recovered {
		t.Errorf("subscribed %+v", e)
	}
	n.setGuests("w7", 82) // the unchanged state is not repeated
	wantGuests(t, s.want("publication").Data, 82)

	n.stop()
	n.setGuests("w7", 83)
	n.setGuests("w7", 84)
	startBehind(t, n.door, n.journal, func(c *ws.Config) { c.Weddings = n.weddings })
	wantGuests(t, s.want("publication", append(reconnecting, "subscribed")...).Data, 84)
}

func TestWeddingChannelWithGoSDK(t *testing.T) {
	t.Parallel()
	n := startWeddingNode(t)
	n.setGuests("w7", 80)
	for _, protobuf := range []bool{false, true} {
		s := startGoSDK(t, n.node, protobuf)
		s.want("connected")
		s.subscribe(weddingChannel)
		wantGuests(t, s.wantPublication().Data, 80)

		s = startGoSDK(t, n.node, protobuf, func(c *centrifuge.Config) {
			c.Token = sign(t, jwt.MapClaims{"sub": "u1", "subs": map[string]any{weddingChannel: struct{}{}}}, key)
		})
		wantGuests(t, s.want("server publication", "connected", "server subscribed").(centrifuge.ServerPublicationEvent).Data, 80)
	}
}

func TestWeddingChannelOnStreams(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startWeddingNode(t)
	connect := connectTo(all(t), strconv.Quote(weddingChannel)+":{}")
	var l *listener
	for i, path := range []string{ws.PathStream, ws.PathSSE} {
		n.setGuests("w7", 80+i)
		l = listen(t, n.node, path, connect)
		l.mustNext()
		wantGuests(t, l.mustNext().GetPub().GetData(), 80+i)
	}
	again := listen(t, n.node, ws.PathSSE, connect, "Last-Event-ID", l.id)
	again.mustNext()
	n.setGuests("w7", 90)
	wantGuests(t, again.mustNext().GetPub().GetData(), 90)
}

func TestWeddingChannelVersionsRise(t *testing.T) {
	t.Parallel()
	n := startWeddingNode(t)
	c := dialConnected(t, n.node, all(t))
	c.subscribe(weddingChannel) // before the wedding exists
	for count := 1; count <= 100; count++ {
		ev := newEvent("couple:updates:w7", "guest_count.changed", fmt.Sprintf(`{"guestCount":%d}`, (count+1)/2))
		must(n.journal.Append(t.Context(), ev))
	}
	for last := (wedding.View{GuestCount: new(0)}); *last.GuestCount < 50; {
		v := viewIn(t, c.nextData())
		if v.Version < last.Version || reflect.DeepEqual(v, last) { // a repeated value changes only its time in facts
			t.Fatalf("version %d follows %d", v.Version, last.Version)
		}
		last = v
	}
}

func TestWeddingChannelFollowsAliases(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startWeddingNode(t)
	n.setGuests("a1", 10)
	for count := 20; count < 24; count++ {
		n.setGuests("w7", count)
	}
	c := dialConnected(t, n.node, all(t))
	c.subscribe(weddingChannel)
	before := wantGuests(t, c.nextData(), 23)
	n.state("a1", "planning", "timeline.updated", "api", `{"coupleId":"w7","venue":"Orangerie"}`)
	n.setGuests("a1", 30)
	for v := before; *v.GuestCount != 30; before = v {
		if v = viewIn(t, c.nextData()); v.Version <= before.Version || v.ID != "a1" {
			t.Fatalf("got %+v after %+v", v, before)
		}
	}
	late := dialConnected(t, n.node, all(t))
	late.subscribe(weddingChannel)
	wantGuests(t, late.nextData(), 30)
	n.setGuests("a1", 31)
	wantGuests(t, late.nextData(), 31)
}

func TestWeddingChannelViewers(t *testing.T) {
	t.Parallel()
	n := startWeddingNode(t)
	n.state("w7", "supplier:dashboard:5", "booking.confirmed", "api", `{"bookingId":"flowers"}`)
	n.state("w7", "supplier:dashboard:6", "booking.confirmed", "api", `{"bookingId":"band"}`)
	n.state("w7", "couple:updates:w7", "guest_count.changed", "webhook:forms", `{"guestCount":70}`)
	n.setGuests("w7", 80)
	supplier := func(id string) any { return map[string]any{"owner": facts.Owner{"supplierId": id}} }
	follow := func(viewer any, bookings, conflicts int) *rawConn {
		c := dialConnected(t, n.node, viewerToken(t, viewer))
		c.subscribe(weddingChannel)
		if v := wantGuests(t, c.nextData(), 80); len(v.Bookings) != bookings || len(v.Conflicts) != conflicts {
			t.Errorf("%v sees %+v and %+v", viewer, v.Bookings, v.Conflicts)
		}
		return c
	}
	stranger := dialConnected(t, n.node, viewerToken(t, supplier("9")))
	stranger.subscribe(weddingChannel)
	plain, planner, florist, band := follow(nil, 0, 0), follow(map[string]any{"planner": true}, 2, 1), follow(supplier("5"), 1, 0), follow(supplier("6"), 1, 0)

	if err := n.weddings.DismissConflict(t.Context(), "w7", "guestCount"); err != nil {
		t.Fatal(err)
	}
	if v := viewIn(t, planner.nextData()); len(v.Conflicts) != 0 {
		t.Errorf("the planner still sees %+v", v.Conflicts)
	}
	if err := n.weddings.Dismiss(t.Context(), "w7", "5", nil); err != nil {
		t.Fatal(err)
	}
	band.ok(fmt.Sprintf(`"refresh":{"token":%q}`, viewerToken(t, supplier("6"))))
	n.setGuests("w7", 81)
	if r := florist.mustNext(); r.GetPush().GetUnsubscribe().GetCode() != ws.UnsubscribeRevoked {
		t.Errorf("the removed participant got %v", r)
	}
	wantGuests(t, plain.nextData(), 81)
	wantGuests(t, band.nextData(), 81)

	r := stranger.do(fmt.Sprintf(`"history":{"channel":%q,"limit":1}`, weddingChannel), func(p *protocol.Push) { t.Errorf("the stranger got %v", p) })
	if r.Error != nil || r.History.Offset != 0 || len(r.History.Publications) > 0 {
		t.Errorf("the stranger's history is %v", r)
	}
	if err := n.weddings.SetParticipant(t.Context(), "w7", team.Participant{ID: "9", Owner: facts.Owner{"supplierId": "9"}}); err != nil {
		t.Fatal(err)
	}
	wantGuests(t, stranger.nextData(), 81)

	planner.send(fmt.Sprintf(`{"id":99,"refresh":{"token":%q}}`, viewerToken(t, supplier("10"))))
	for planner.mustNext().GetPush().GetUnsubscribe().GetCode() != ws.UnsubscribeRevoked {
		continue // earlier states and the reply
	}
}

// An identity provider keeps the product's claims in one place, so the viewer is beside the channels.
func TestViewerBesideTheChannelsClaim(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startWeddingNode(t)
	n.state("w7", "supplier:dashboard:5", "booking.confirmed", "api", `{"bookingId":"flowers"}`)
	for channelsClaim, layout := range map[string]string{
		"app_metadata.channels":        `{"app_metadata":{"channels":["wedsync:wedding:*"],"weddingViewer":%s},"user_metadata":{"weddingViewer":{"planner":true}}}`,
		"https://example.com/channels": `{"https://example.com/channels":["wedsync:wedding:*"],"https://example.com/weddingViewer":%s}`,
	} {
		server := startNode(t, n.journal, func(c *ws.Config) { c.Weddings, c.ChannelsClaim = n.weddings, channelsClaim })
		token := func(viewer string) string {
			claims := jwt.MapClaims{"sub": "u1"}
			for name, value := range decodeClaims(t, fmt.Sprintf(layout, viewer)) {
				claims[name] = value
			}
			return sign(t, claims, key)
		}
		for viewer, bookings := range map[string]int{`{"planner":true}`: 1, `{"owner":{"supplierId":"5"}}`: 1} {
			c := dialConnected(t, server, token(viewer))
			c.subscribe(weddingChannel)
			if v := viewIn(t, c.nextData()); len(v.Bookings) != bookings {
				t.Errorf("%s: %s sees %+v", channelsClaim, viewer, v.Bookings)
			}
		}
		if r := dialConnected(t, server, token(`null`)).do(fmt.Sprintf(`"subscribe":{"channel":%q}`, weddingChannel)); r.GetError().GetCode() != ws.ErrPermissionDenied {
			t.Errorf("%s: a wildcard without a viewer: %v", channelsClaim, r)
		}
		stranger := dialConnected(t, server, token(`{"owner":{"supplierId":"9"}}`))
		stranger.subscribe(weddingChannel)
		r := stranger.do(fmt.Sprintf(`"history":{"channel":%q,"limit":1}`, weddingChannel), func(p *protocol.Push) { t.Errorf("the stranger got %v", p) })
		if r.Error != nil || len(r.History.Publications) > 0 {
			t.Errorf("%s: the stranger's history is %v", channelsClaim, r)
		}
		for _, invalid := range []string{`"planner"`, `[]`, `{}`, `{"owner":{"supplierId":9}}`} {
			c := dialRaw(t, server.addr)
			c.send(fmt.Sprintf(`{"id":1,"connect":{"token":%q}}`, token(invalid)))
			if r, err := c.next(); err != nil || r.Push.GetDisconnect().GetCode() != uint32(ws.CloseInvalidToken) {
				t.Errorf("%s: %s: %v, %v", channelsClaim, invalid, r, err)
			}
		}
	}
}

func TestWeddingChannelCommands(t *testing.T) {
	t.Parallel()
	n := startWeddingNode(t)
	n.setGuests("w7", 80)
	everything := []string{"**"}
	c := dialConnected(t, n.node, sign(t, jwt.MapClaims{"sub": "u1", "channels": everything, "publish": everything, "weddingViewer": plannerViewer}, key))
	history := c.ok(fmt.Sprintf(`"history":{"channel":%q,"limit":10}`, weddingChannel)).History
	if len(history.Publications) != 1 {
		t.Fatalf("the history is %v", history)
	}
	wantGuests(t, history.Publications[0].Data, 80)
	for command, want := range map[string]string{
		`"publish":{"channel":"wedsync:wedding:w7","data":{"type":"wedding.changed","payload":{}}}`: "reserved",
		`"presence":{"channel":"wedsync:wedding:w7"}`:                                               "no presence",
		`"subscribe":{"channel":"wedsync:wedding:*"}`:                                               "for each wedding",
	} {
		if r := c.do(command); !strings.Contains(r.GetError().GetMessage(), want) {
			t.Errorf("%s: got %v, want an error with %q", command, r, want)
		}
	}
	other := dialConnected(t, n.node, grant(t, "u2", 0, []string{"wedsync:wedding:w8"}, nil))
	if r := other.do(fmt.Sprintf(`"subscribe":{"channel":%q}`, weddingChannel)); r.GetError().GetCode() != ws.ErrPermissionDenied {
		t.Errorf("another wedding's token: %v", r)
	}
	invalid := n.dial(t)
	invalid.send(fmt.Sprintf(`{"id":1,"connect":{"token":%q}}`, viewerToken(t, map[string]any{"owner": struct{}{}})))
	invalid.wantClose(ws.CloseInvalidToken)
}

// unreliableWeddings fails every third read, including the first, and never reports a change.
type unreliableWeddings struct {
	ws.Weddings
	reads, watches atomic.Int32
}

func (u *unreliableWeddings) Get(ctx context.Context, id string) (*wedding.Wedding, error) {
	if u.reads.Add(1)%3 == 1 {
		return nil, context.DeadlineExceeded
	}
	return u.Weddings.Get(ctx, id)
}

func (u *unreliableWeddings) Watch(string, func()) func() {
	u.watches.Add(1)
	return func() { u.watches.Add(-1) }
}

func TestWeddingChannelSurvivesLostNotifications(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	u := &unreliableWeddings{}
	n := startWeddingNode(t, func(c *ws.Config) { u.Weddings, c.Weddings, c.CheckInterval = c.Weddings, u, 5*time.Millisecond })
	n.setGuests("w7", 80)
	conns := []*rawConn{dialConnected(t, n.node, all(t)), dialConnected(t, n.node, all(t))}
	for _, c := range conns {
		c.subscribe(weddingChannel)
		wantGuests(t, c.nextData(), 80)
	}
	if got := u.watches.Load(); got != 1 {
		t.Errorf("two subscribers have %d watches", got)
	}
	n.setGuests("w7", 81)
	for _, c := range conns {
		wantGuests(t, c.nextData(), 81)
		c.ok(fmt.Sprintf(`"unsubscribe":{"channel":%q}`, weddingChannel))
	}
	testkit.EventuallyEqual(t, "the number of watches", 0, u.watches.Load)
}
