package ws

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

const (
	// arrivalsTopic is the topic on which nodes broadcast joins and leaves.
	arrivalsTopic = "arrivals"
	// broadcastDelay is how long joins and leaves are batched before they are broadcast.
	broadcastDelay = 20 * time.Millisecond
	// broadcastBytes is the target size of one broadcast. It leaves ample room for the arrival that exceeds it.
	broadcastBytes = journal.MaxTold / 2
	// maxPendingArrivals bounds the broadcast queue. Further arrivals, as in a reconnect storm, are dropped.
	maxPendingArrivals = 100_000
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

// arrivalBatch is one message on arrivalsTopic.
type arrivalBatch struct {
	V        int       `json:"v"`
	Node     string    `json:"node,omitempty"`  // the sender
	Begun    bool      `json:"begun,omitempty"` // the sender just started, so its previous clients are gone
	Arrivals []arrival `json:"arrivals"`
}

// arrivals broadcasts local joins and leaves to the other nodes, and passes theirs on to local watchers.
// Delivery is best effort: a client that needs an exact list must request the channel's presence.
type arrivals struct {
	hub   *hub
	topic *journal.Topic // nil on a single node

	mu      sync.Mutex
	pending []arrival
	timer   *time.Timer // runs while pending is not empty
	flushes sync.WaitGroup
	closed  bool
}

// joinTimeout limits how long a starting node waits to join the topic.
const joinTimeout = time.Second

func newArrivals(h *hub) (*arrivals, error) {
	a := &arrivals{hub: h}
	if h.cfg.Nodes == nil {
		return a, nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), joinTimeout)
	defer cancel()
	topic, err := h.cfg.Nodes.Join(ctx, arrivalsTopic, a.receive, func() [][]byte { return nil })
	if err != nil {
		return nil, fmt.Errorf("ws: %w", err)
	}
	a.topic = topic
	a.send(arrivalBatch{Begun: true})
	return a, nil
}

// close broadcasts the pending arrivals and leaves the topic.
func (a *arrivals) close() {
	a.mu.Lock()
	a.closed = true
	if a.timer != nil && a.timer.Stop() {
		a.flushes.Done()
	}
	a.mu.Unlock()
	a.flushes.Wait()
	if a.topic != nil {
		a.flush()
		a.topic.Leave()
	}
}

// note queues a join or leave for the next broadcast.
func (a *arrivals) note(s *subscription, left bool) {
	if a.topic == nil {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.pending) >= maxPendingArrivals {
		return
	}
	a.pending = append(a.pending, arrival{
		s.name, s.info.User, s.info.Client, json.RawMessage(s.info.ConnInfo), json.RawMessage(s.info.ChanInfo), left,
	})
	if a.timer == nil && !a.closed {
		a.flushes.Add(1)
		a.timer = time.AfterFunc(broadcastDelay, func() {
			defer a.flushes.Done()
			a.flush()
		})
	}
}

// flush broadcasts the pending arrivals.
func (a *arrivals) flush() {
	a.mu.Lock()
	all := a.pending
	a.pending, a.timer = nil, nil
	a.mu.Unlock()
	for size, from, i := 0, 0, 0; i < len(all); i++ {
		size += len(all[i].Channel) + len(all[i].User) + 2*(len(all[i].Conn)+len(all[i].Chan)) + 128
		if size < broadcastBytes && i < len(all)-1 {
			continue
		}
		a.send(arrivalBatch{Arrivals: all[from : i+1]})
		size, from = 0, i+1
	}
}

func (a *arrivals) send(m arrivalBatch) {
	m.V, m.Node = event.Version, a.hub.cfg.Node
	if data, err := json.Marshal(m); err == nil {
		_ = a.topic.Tell(data) // fails only if the log connection is lost, which clients notice anyway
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

// removeWatcher decrements the watcher count. The caller must hold f.mu.
func (f *feed) removeWatcher() {
	if f.watchers--; f.watchers == 0 {
		f.remote = nil
	}
}

// unwatch stops sending joins and leaves to a subscriber.
func (f *feed) unwatch(s *subscription) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if s.watches && s.present {
		f.removeWatcher()
	}
	s.watches = false
}
