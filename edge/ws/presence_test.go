package ws_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/centrifugal/centrifuge-go"
	"github.com/golang-jwt/jwt/v5"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/bus"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/natstest"
)

// fakeCluster connects several in-process nodes that share a log. Broadcasts go through the log's server, and
// requests are direct function calls. Package e2e tests real clusters.
type fakeCluster struct {
	mu       sync.Mutex
	handlers map[string]map[string]peers.Handler // by node and kind
	away     string                              // the name of a node that does not respond
	asked    map[string]int                      // the number of presence requests, by receiver
}

type clusterMember struct {
	*bus.Bus
	cluster *fakeCluster
	name    string
}

var _ ws.Nodes = clusterMember{}

func (n clusterMember) Others() []string {
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	var others []string
	for name := range n.cluster.handlers {
		if name != n.name {
			others = append(others, name)
		}
	}
	return others
}

func (n clusterMember) Handle(kind string, h peers.Handler) {
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	if n.cluster.handlers[n.name] == nil {
		n.cluster.handlers[n.name] = map[string]peers.Handler{}
	}
	n.cluster.handlers[n.name][kind] = h
}

func (n clusterMember) Ask(ctx context.Context, node, kind string, body []byte) ([]byte, error) {
	n.cluster.mu.Lock()
	h, away := n.cluster.handlers[node][kind], n.cluster.away == node
	if kind == "ws.presence" {
		if n.cluster.asked == nil {
			n.cluster.asked = map[string]int{}
		}
		n.cluster.asked[node]++
	}
	n.cluster.mu.Unlock()
	if away || h == nil { // a test may remove a node after Others has listed it
		return nil, peers.ErrUnreachable
	}
	return h(ctx, n.name, body)
}

// startCluster starts nodes over one log.
func startCluster(t *testing.T, names []string, change ...func(*ws.Config)) (*fakeCluster, []*node) {
	t.Helper()
	s, url := &fakeCluster{handlers: map[string]map[string]peers.Handler{}}, fmt.Sprintf("nats://127.0.0.1:%d", natstest.Serve(t).Options.Port)
	var nodes []*node
	for _, name := range names {
		j, err := journal.Open(t.Context(), journal.Config{URL: url, Shards: 1, Logger: zerolog.Nop()})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := j.Close(context.Background()); err != nil {
				t.Error(err)
			}
		})
		among := func(c *ws.Config) { c.Nodes, c.Node = clusterMember{j.Bus, s, name}, name }
		nodes = append(nodes, startNode(t, j, append([]func(*ws.Config){among}, change...)...))
	}
	return s, nodes
}

func watchToken(t *testing.T, user string) string {
	t.Helper()
	return sign(t, jwt.MapClaims{
		"sub": user, "channels": []string{"**"}, "presence": []string{"supplier:**"}, "info": map[string]string{"name": "The " + user},
	}, key)
}

// joinLeave subscribes with joins and leaves enabled.
func (c *rawConn) joinLeave(channel string) {
	c.tb.Helper()
	c.ok(fmt.Sprintf(`"subscribe":{"channel":%q,"join_leave":true}`, channel))
}

// wantArrival checks that the next push is a join or leave of the user, and returns the client ID.
func (c *rawConn) wantArrival(user string, left bool) string {
	c.tb.Helper()
	p := c.mustNext().Push
	info := p.GetJoin().GetInfo()
	if left {
		info = p.GetLeave().GetInfo()
	}
	if p.GetChannel() != channel || info.GetUser() != user || string(info.GetConnInfo()) != `{"name":"The `+user+`"}` {
		c.tb.Fatalf("got %v, want %s, left %t", p, user, left)
	}
	return info.GetClient()
}

func TestPresence(t *testing.T) {
	t.Parallel()
	// The first sweep would query the nodes that started later, and could report a join ahead of its broadcast.
	_, nodes := startCluster(t, []string{"n1", "n2", "n3"}, func(c *ws.Config) { c.CheckInterval = time.Hour })
	here, there := dialRaw(t, nodes[0].addr), dialRaw(t, nodes[1].addr)
	id := here.connect(watchToken(t, "bride")).Client
	here.joinLeave(channel)
	if got := here.wantArrival("bride", false); got != id {
		t.Errorf("told of %s, want %s itself", got, id)
	}
	guest := there.connect(watchToken(t, "guest")).Client
	there.subscribe(channel)
	if got := here.wantArrival("guest", false); got != guest {
		t.Errorf("told of %s, want %s", got, guest)
	}
	again := dialRaw(t, nodes[1].addr) // the same user once more
	again.connect(watchToken(t, "guest"))
	again.subscribe(channel)
	here.wantArrival("guest", false)
	there.subscribe("supplier:**") // a pattern subscriber is not present on any channel

	// Every node reports the same presence, including the one without subscribers.
	for i, n := range nodes {
		c := dialConnected(t, n, watchToken(t, "asks"))
		stats := c.ok(fmt.Sprintf(`"presence_stats":{"channel":%q}`, channel)).PresenceStats
		if stats.NumClients != 3 || stats.NumUsers != 2 {
			t.Errorf("n%d: %v, want 3 clients of 2 users", i+1, stats)
		}
		all := c.ok(fmt.Sprintf(`"presence":{"channel":%q}`, channel)).Presence.Presence
		if len(all) != 3 || all[id].GetUser() != "bride" || all[guest].GetUser() != "guest" || string(all[guest].GetConnInfo()) != `{"name":"The guest"}` {
			t.Errorf("n%d: %v", i+1, all)
		}
	}

	there.ok(fmt.Sprintf(`"unsubscribe":{"channel":%q}`, channel))
	if got := here.wantArrival("guest", true); got != guest {
		t.Errorf("%s left, want %s", got, guest)
	}
	_ = again.conn.Close()
	here.wantArrival("guest", true)
}

// keepAs applies joins and leaves to list, as an app would, until it contains exactly these users.
func (c *rawConn) keepAs(list map[string]string, users ...string) {
	c.tb.Helper()
	for !slices.Equal(slices.Sorted(maps.Values(list)), users) {
		c.keep(list)
	}
}

func (c *rawConn) keep(list map[string]string) {
	c.tb.Helper()
	p := c.mustNext().Push
	if info := p.GetLeave().GetInfo(); info != nil {
		delete(list, info.Client)
	} else if info := p.GetJoin().GetInfo(); info != nil {
		list[info.Client] = info.User
	}
}

// When a node disappears, the others send leaves for its clients. If it returns, they send joins.
func TestClientsOfADeadNodeLeave(t *testing.T) {
	t.Parallel()
	s, nodes := startCluster(t, []string{"n1", "n2"}, func(c *ws.Config) { c.CheckInterval = 10 * time.Millisecond })
	dialConnected(t, nodes[1], watchToken(t, "early")).subscribe(channel)
	c, list := dialConnected(t, nodes[0], watchToken(t, "watcher")), map[string]string{}
	c.joinLeave(channel)
	dialConnected(t, nodes[1], watchToken(t, "late")).subscribe(channel)
	for !slices.Contains(slices.Collect(maps.Values(list)), "late") {
		c.keep(list)
	}
	for range 2 {
		s.mu.Lock()
		n2 := s.handlers["n2"]
		delete(s.handlers, "n2")
		s.mu.Unlock()
		c.keepAs(list, "watcher")
		s.mu.Lock()
		s.handlers["n2"] = n2
		s.mu.Unlock()
		c.keepAs(list, "early", "late", "watcher")
	}

	// The node restarts before the others notice that it was gone.
	startNode(t, nodes[1].journal, func(c *ws.Config) { c.Nodes, c.Node = clusterMember{nodes[1].journal.Bus, s, "n2"}, "n2" })
	c.keepAs(list, "watcher")
}

func TestPresenceRequiresClaim(t *testing.T) {
	t.Parallel()
	n := startNode(t, openJournal(t))
	watcher := dialConnected(t, n, watchToken(t, "watcher"))
	for name, code := range map[string]uint32{"couple:updates:7": ws.ErrPermissionDenied, "a::b": ws.ErrUnknownChannel, "supplier:*": ws.ErrNotAvailable} {
		for _, command := range []string{"presence", "presence_stats"} {
			if r := watcher.do(fmt.Sprintf(`%q:{"channel":%q}`, command, name)); r.Error.GetCode() != code {
				t.Errorf("%s of %s: %v, want error %d", command, name, r, code)
			}
		}
	}
	// Without the presence claim, a client gets no joins or leaves even if it asks for them.
	watcher.joinLeave("couple:updates:7")
	watcher.joinLeave("supplier:*:*")
	other := dialConnected(t, n, watchToken(t, "other"))
	other.subscribe("couple:updates:7")
	other.subscribe(channel)
	n.publish("couple:updates:7", `{"n":1}`)
	if r := watcher.mustNext(); number(t, r.Push.GetPub().GetData()) != 1 {
		t.Errorf("got %v, want the publication only", r)
	}
	if r := watcher.ok(`"presence_stats":{"channel":"supplier:nobody:1"}`); r.PresenceStats.NumClients != 0 {
		t.Errorf("a channel with nobody: %v", r)
	}
}

// Joins and leaves stop when a refreshed token lacks the presence claim.
func TestPresenceEndsWithTheClaim(t *testing.T) {
	t.Parallel()
	n := startNode(t, openJournal(t))
	watcher := dialConnected(t, n, watchToken(t, "watcher"))
	watcher.joinLeave(channel)
	watcher.wantArrival("watcher", false)
	less := sign(t, jwt.MapClaims{"sub": "watcher", "channels": []string{"**"}}, key)
	watcher.ok(fmt.Sprintf(`"refresh":{"token":%q}`, less))
	other := dialConnected(t, n, watchToken(t, "other"))
	other.subscribe(channel)
	n.publish(channel, `{"n":1}`)
	if r := watcher.mustNext(); number(t, r.Push.GetPub().GetData()) != 1 {
		t.Errorf("got %v, want the publication only", r)
	}
}

// Above MaxPresent, only the counts are available.
func TestPresenceListLimit(t *testing.T) {
	t.Parallel()
	const most = 20
	_, nodes := startCluster(t, []string{"n1", "n2"}, func(c *ws.Config) { c.MaxPresent = most })
	for i := range most + 1 { // only the total exceeds the limit
		c := dialConnected(t, nodes[i%2], all(t))
		c.subscribe(channel)
	}
	for _, n := range nodes {
		c := dialConnected(t, n, all(t))
		if r := c.do(fmt.Sprintf(`"presence":{"channel":%q}`, channel)); r.Error.GetCode() != ws.ErrLimitExceeded {
			t.Errorf("presence of too many: %v", r)
		}
		if r := c.ok(fmt.Sprintf(`"presence_stats":{"channel":%q}`, channel)); r.PresenceStats.NumClients != most+1 || r.PresenceStats.NumUsers != 1 {
			t.Errorf("%v", r)
		}
	}
	for range most { // now one node alone exceeds it
		dialConnected(t, nodes[0], all(t)).subscribe(channel)
	}
	for _, n := range nodes {
		if r := dialConnected(t, n, all(t)).do(fmt.Sprintf(`"presence":{"channel":%q}`, channel)); r.Error.GetCode() != ws.ErrLimitExceeded {
			t.Errorf("presence of too many at one node: %v", r)
		}
	}
}

// The Go SDK receives presence, joins and leaves in both encodings.
func TestGoSDKPresence(t *testing.T) {
	t.Parallel()
	for _, protobuf := range []bool{false, true} {
		t.Run(fmt.Sprintf("protobuf %t", protobuf), func(t *testing.T) {
			t.Parallel()
			n := startNode(t, openJournal(t))
			s := startGoSDK(t, n, protobuf, func(c *centrifuge.Config) { c.Token = watchToken(t, "bride") })
			sub := s.subscribe(channel, func(c *centrifuge.SubscriptionConfig) { c.JoinLeave = true })
			if own := s.want("join").(centrifuge.ClientInfo); own.User != "bride" {
				t.Errorf("told of %+v", own)
			}
			guest := dialConnected(t, n, watchToken(t, "guest"))
			guest.subscribe(channel)
			joined := s.want("join").(centrifuge.ClientInfo)
			if joined.User != "guest" || string(joined.ConnInfo) != `{"name":"The guest"}` {
				t.Errorf("told of %+v", joined)
			}
			all, err := sub.Presence(t.Context())
			if err != nil || len(all.Clients) != 2 || all.Clients[joined.Client].User != "guest" {
				t.Errorf("presence %+v, %v", all, err)
			}
			stats, err := sub.PresenceStats(t.Context())
			if err != nil || stats.NumClients != 2 || stats.NumUsers != 2 {
				t.Errorf("stats %+v, %v", stats, err)
			}
			_ = guest.conn.Close()
			if left := s.want("leave").(centrifuge.ClientInfo); left.Client != joined.Client {
				t.Errorf("%+v left, want %+v", left, joined)
			}
		})
	}
}

// Any broadcast from another node is either forwarded as valid pushes or ignored.
func FuzzArrivals(f *testing.F) {
	j := openJournal(f)
	heard := make(chan func([]byte), 1)
	n := startNode(f, j, func(c *ws.Config) {
		c.Nodes = eavesdropper{clusterMember{j.Bus, &fakeCluster{handlers: map[string]map[string]peers.Handler{}}, "n1"}, heard}
	})
	tell := <-heard
	c := dialConnected(f, n, all(f))
	c.joinLeave(channel)
	c.mustNext()
	for _, seed := range []string{
		``, `{}`, `{"v":1,"arrivals":[{"channel":"supplier:dashboard:42","user":"u","client":"c","conn":{}}]}`,
		`{"v":2,"arrivals":[{"channel":"supplier:dashboard:42"}]}`, `{"v":1,"arrivals":[{"channel":"supplier:dashboard:42","conn":{\n},"left":true}]}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		c.tb = t
		tell(data)
		c.ok(`"history":{"channel":"end"}`) // proves that the earlier pushes could be decoded
	})
}

type eavesdropper struct {
	clusterMember
	heard chan<- func([]byte)
}

func (e eavesdropper) Join(ctx context.Context, topic string, heard func([]byte), present func() [][]byte) (*bus.Topic, error) {
	e.heard <- heard
	return e.clusterMember.Join(ctx, topic, heard, present)
}
