package ws

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/centrifugal/protocol"
	"github.com/cespare/xxhash/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/bus"
	"github.com/wedsync/wedsync/edge/internal/batch"
)

const (
	// arrivalsTopic is the topic on which nodes send joins and leaves. It has a room for each channel.
	arrivalsTopic = "arrivals"
	// broadcastDelay is how long joins and leaves are batched before they are broadcast.
	broadcastDelay = 20 * time.Millisecond
)

// arrival records that a client joined or left a channel.
type arrival struct {
	Channel string          `json:"channel"`
	User    string          `json:"user"`
	Client  string          `json:"client"`
	Conn    json.RawMessage `json:"conn,omitempty"` // ClientInfo.conn_info
	Chan    json.RawMessage `json:"chan,omitempty"` // ClientInfo.chan_info
	Left    bool            `json:"left,omitempty"`
}

// arrivalBatch is one message on arrivalsTopic or in one of its rooms.
type arrivalBatch struct {
	V        int       `json:"v"`
	Node     string    `json:"node,omitempty"`  // the sender
	Begun    bool      `json:"begun,omitempty"` // the sender just started, so its previous clients are gone
	Arrivals []arrival `json:"arrivals"`
}

// arrivals sends local joins and leaves to the other nodes, and passes theirs on to local watchers. The node
// occupies a channel's room while it has subscribers, and listens to the room while it has watchers.
// Delivery is best effort: a client that needs an exact list must request the channel's presence.
type arrivals struct {
	hub     *hub
	topic   *bus.Topic           // nil on a single node
	rooms   *bus.Rooms           // nil on a single node
	pending batch.Queue[arrival] // its order keeps a leave from overtaking its join
}

// joinTimeout limits how long a starting node waits to join the topic.
const joinTimeout = time.Second

func newArrivals(h *hub) (*arrivals, error) {
	a := &arrivals{hub: h}
	a.pending.Delay, a.pending.Send = broadcastDelay, a.broadcast
	if h.cfg.Nodes == nil {
		return a, nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), joinTimeout)
	defer cancel()
	topic, err := h.cfg.Nodes.Join(ctx, arrivalsTopic, a.receive, func() [][]byte { return nil })
	if err != nil {
		return nil, fmt.Errorf("ws: %w", err)
	}
	a.topic, a.rooms = topic, topic.Rooms(h.cfg.Node, a.receive)
	a.send(arrivalBatch{Begun: true}, topic.Tell)
	return a, nil
}

// roomOf returns a channel's room. Two channels can share a room without harm, because messages name their channel.
func roomOf(channel string) uint64 { return xxhash.Sum64String(channel) }

// occupy lets other nodes locate a feed's subscribers, until vacate is called.
func (a *arrivals) occupy(f *feed) {
	if a.rooms != nil && !f.pattern {
		a.rooms.Occupy(roomOf(f.name))
	}
}

func (a *arrivals) vacate(f *feed) {
	if a.rooms != nil && !f.pattern {
		a.rooms.Vacate(roomOf(f.name))
	}
}

// locate calls found with each other node that may have clients on a channel. It returns an error if it may have
// missed a node.
func (a *arrivals) locate(ctx context.Context, channel string, found func(node string)) error {
	return a.rooms.Occupants(ctx, roomOf(channel), func(node string) {
		if node != a.hub.cfg.Node {
			found(node)
		}
	})
}

// watch receives the other nodes' joins and leaves for a watcher, until unwatch is called.
func (a *arrivals) watch(ctx context.Context, s *subscription) {
	if a.rooms != nil && s.watches {
		ctx, cancel := context.WithTimeout(ctx, a.hub.cfg.NodeTimeout)
		defer cancel()
		a.rooms.Listen(ctx, roomOf(s.name))
	}
}

// unwatch stops sending joins and leaves to a subscriber. Later calls do nothing.
func (a *arrivals) unwatch(s *subscription) {
	if s.feed.unwatch(s) && a.rooms != nil {
		a.rooms.Unlisten(roomOf(s.name))
	}
}

// close broadcasts the pending arrivals and leaves the topic.
func (a *arrivals) close() {
	if a.topic != nil {
		a.pending.Close()
		a.rooms.Close()
		a.topic.Leave()
	}
}

// note queues a join or leave for the next broadcast.
func (a *arrivals) note(s *subscription, left bool) {
	if a.topic != nil {
		a.pending.Add(arrival{s.name, s.info.User, s.info.Client, json.RawMessage(s.info.ConnInfo), json.RawMessage(s.info.ChanInfo), left})
	}
}

// broadcast sends arrivals to their channels' rooms.
func (a *arrivals) broadcast(all []arrival) {
	byRoom := map[uint64][]arrival{}
	for _, one := range all {
		room := roomOf(one.Channel)
		byRoom[room] = append(byRoom[room], one)
	}
	for room, some := range byRoom {
		a.sendAll(some, func(data []byte) error { return a.rooms.Tell(room, data) })
	}
}

// sendAll sends arrivals in as many messages as necessary.
func (a *arrivals) sendAll(all []arrival, tell func([]byte) error) {
	for _, part := range batch.Split(all, func(one arrival) int { return len(one.Channel) + len(one.User) + 2*(len(one.Conn)+len(one.Chan)) + 128 }) {
		a.send(arrivalBatch{Arrivals: part}, tell)
	}
}

func (a *arrivals) send(m arrivalBatch, tell func([]byte) error) {
	m.V, m.Node = event.Version, a.hub.cfg.Node
	if data, err := json.Marshal(m); err == nil {
		_ = tell(data) // fails only if the log connection is lost, which clients notice anyway
	}
}

// receive passes another node's broadcast on to local watchers. It ignores messages that it cannot decode, such
// as those from a later version.
func (a *arrivals) receive(data []byte) {
	var m arrivalBatch
	if json.Unmarshal(data, &m) != nil || m.V != event.Version {
		return
	}
	if m.Begun {
		a.hub.lose(func(node string) bool { return node == m.Node })
	}
	for _, one := range m.Arrivals {
		a.hub.mu.Lock()
		f := a.hub.feeds[one.Channel]
		a.hub.mu.Unlock()
		if f == nil {
			continue
		}
		info := &protocol.ClientInfo{User: one.User, Client: one.Client, ConnInfo: protocol.Raw(one.Conn), ChanInfo: protocol.Raw(one.Chan)}
		f.mu.Lock()
		f.note(m.Node, info, one.Left)
		f.announce(info, one.Left)
		f.mu.Unlock()
	}
}

// announce sends a join or leave to the subscribers that asked for them. The caller must hold f.mu.
func (f *feed) announce(info *protocol.ClientInfo, left bool) {
	if f.watchers == 0 {
		return
	}
	push := &protocol.Push{Channel: f.name, Join: &protocol.Join{Info: info}}
	if left {
		push = &protocol.Push{Channel: f.name, Leave: &protocol.Leave{Info: info}}
	}
	all := &frames{push: push}
	for _, s := range f.subs {
		if s.watches && s.present {
			s.client.out.push(all.on(s.client.wire))
		}
	}
}

// unwatch removes a subscriber from the watchers, and reports whether it had asked for joins and leaves.
func (f *feed) unwatch(s *subscription) (watched bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if s.watches && s.present {
		if f.watchers--; f.watchers == 0 {
			f.remote = nil
		}
	}
	watched, s.watches = s.watches, false
	return watched
}
