package bus

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"strconv"
	"sync"

	"github.com/nats-io/nats.go"
)

// roomQueue is how many received messages can wait for their handler. NATS drops further messages.
const roomQueue = 8192

// Rooms divides a topic into numbered rooms. Each room has its own subjects, so NATS passes its messages only to the nodes that
// have an interest in it. A node can occupy a room, which lets other nodes find it, and it can listen to a room. Calls are
// counted, so each Occupy needs one Vacate and each Listen needs one Unlisten. Rooms is safe for concurrent use.
type Rooms struct {
	topic              *Topic
	occupied, listened *interest
}

// Rooms returns the topic's rooms. node is this node's name for [Rooms.Occupants]. heard is called with each
// message that another node sends to a room that this node listens to. The caller must call Close.
func (t *Topic) Rooms(node string, heard func([]byte)) *Rooms {
	return &Rooms{
		topic:    t,
		occupied: newInterest(t.bus.Conns.Sub, t.name+".occupant.", func(m *nats.Msg) { _ = m.Respond([]byte(node)) }), // the caller times out
		listened: newInterest(t.bus.Conns.Sub, t.name+".room.", func(m *nats.Msg) {
			if m.Header.Get(fromHeader) != t.bus.Conns.ID {
				heard(m.Data)
			}
		}),
	}
}

// Occupy adds this node to a room's occupants. It does not wait for the NATS server.
func (r *Rooms) Occupy(room uint64) { r.occupied.add(room) }

// Vacate undoes one call of Occupy.
func (r *Rooms) Vacate(room uint64) { r.occupied.remove(room) }

// Listen starts receiving a room's messages. It returns when the NATS server has the subscription or ctx, which
// must have a deadline, is done. In both cases the subscription stays in effect.
func (r *Rooms) Listen(ctx context.Context, room uint64) {
	r.listened.add(room)
	_ = r.topic.bus.Conns.Sub.FlushWithContext(ctx)
}

// Unlisten undoes one call of Listen.
func (r *Rooms) Unlisten(room uint64) { r.listened.remove(room) }

// Tell sends a message of at most MaxTold bytes to the nodes that listen to a room. It does not wait for them.
func (r *Rooms) Tell(room uint64, data []byte) error {
	return r.topic.send(r.listened.subject(room), data, 0)
}

// Close ends all subscriptions and waits for running handlers. It may be called more than once.
func (r *Rooms) Close() {
	r.occupied.close()
	r.listened.close()
}

// Occupants calls found with the name of each node that occupies a room, including this node, as it responds.
// It returns nil when all occupants have responded, and an error if ctx is done first.
//
// The request is traced (NATS documentation, "Distributed Message Tracing"), so each NATS server on its path
// reports whom it passed the request to. That gives the number of responses to wait for.
func (r *Rooms) Occupants(ctx context.Context, room uint64, found func(node string)) error {
	b, subject := r.topic.bus, r.occupied.subject(room)
	return b.Conns.Fail("finding the nodes on "+subject, callRoll(ctx, b.Conns.Query, subject, found))
}

func callRoll(ctx context.Context, nc *nats.Conn, subject string, found func(node string)) error {
	inbox := nc.NewInbox()
	sub, err := nc.SubscribeSync(inbox + ".*")
	if err != nil {
		return err
	}
	defer func() { _ = sub.Unsubscribe() }()
	request := &nats.Msg{Subject: subject, Reply: inbox + ".node", Header: nats.Header{traceDestHeader: {inbox + ".trace"}}}
	if err := nc.PublishMsg(request); err != nil {
		return err
	}
	for roll := (rollCall{subject: subject, hops: map[string]int{"": 1}}); len(roll.hops) > 0 || roll.responses > 0; {
		m, err := sub.NextMsgWithContext(ctx)
		switch {
		case errors.Is(err, nats.ErrNoResponders):
			return nil
		case err != nil:
			return err
		case m.Subject == request.Reply:
			roll.responses--
			found(string(m.Data))
		default:
			if err := roll.trace(m.Data); err != nil {
				return err
			}
		}
	}
	return nil
}

// rollCall counts the messages that a traced request is still waiting for. They arrive in any order, so a count can
// be negative for a while.
type rollCall struct {
	subject   string
	hops      map[string]int // trace events, by hop ID; the first server's ID is ""
	responses int
}

// Names and values in a trace; see msgtrace.go of nats-server.
const (
	traceDestHeader = "Nats-Trace-Dest"
	traceHopHeader  = "Nats-Trace-Hop"
	egressType      = "eg" // the server has passed the message on
	clientKind      = 0    // to a client, and not to another server
)

// traceEvent is one server's report on a traced message.
type traceEvent struct {
	Request struct {
		Header nats.Header `json:"header"`
	} `json:"request"`
	Events []struct {
		Type         string `json:"type"`
		Kind         int    `json:"kind"`
		Hop          string `json:"hop"`
		Subscription string `json:"sub"`
		Error        string `json:"error"`
	} `json:"events"`
}

// trace counts one server's trace event, and the messages that the event announces.
func (c *rollCall) trace(data []byte) error {
	var e traceEvent
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	c.hops[e.Request.Header.Get(traceHopHeader)]--
	for _, to := range e.Events {
		switch {
		case to.Type != egressType:
		case to.Error != "": // not passed on, for example because the subscription has just ended
		case to.Kind != clientKind:
			c.hops[to.Hop]++
		case to.Subscription == c.subject: // a wildcard subscriber is not a node
			c.responses++
		}
	}
	maps.DeleteFunc(c.hops, func(_ string, n int) bool { return n == 0 })
	return nil
}

// interest keeps one subscription for each room that is in use. All of them share one goroutine.
type interest struct {
	nc      *nats.Conn
	prefix  string
	queue   chan *nats.Msg
	stop    context.CancelFunc
	running sync.WaitGroup

	mu    sync.Mutex
	rooms map[uint64]roomSubscription
}

type roomSubscription struct {
	sub   *nats.Subscription // nil if the connection was closed
	users int
}

func newInterest(nc *nats.Conn, prefix string, handle func(*nats.Msg)) *interest {
	life, stop := context.WithCancel(context.Background())
	in := &interest{nc: nc, prefix: prefix, queue: make(chan *nats.Msg, roomQueue), stop: stop, rooms: map[uint64]roomSubscription{}}
	in.running.Go(func() {
		for {
			select {
			case m := <-in.queue:
				handle(m)
			case <-life.Done():
				return
			}
		}
	})
	return in
}

func (in *interest) subject(room uint64) string { return in.prefix + strconv.FormatUint(room, 36) }

func (in *interest) add(room uint64) {
	in.mu.Lock()
	defer in.mu.Unlock()
	s := in.rooms[room]
	if s.users++; s.users == 1 {
		s.sub, _ = in.nc.ChanSubscribe(in.subject(room), in.queue) // fails only if the connection is closed
	}
	in.rooms[room] = s
}

func (in *interest) remove(room uint64) {
	in.mu.Lock()
	defer in.mu.Unlock()
	s := in.rooms[room]
	if s.users--; s.users > 0 {
		in.rooms[room] = s
		return
	}
	delete(in.rooms, room)
	_ = s.sub.Drain() // unlike Unsubscribe, this keeps the requests in transit, whose senders wait for a response
}

func (in *interest) close() {
	in.mu.Lock()
	for _, s := range in.rooms {
		_ = s.sub.Unsubscribe() // on failure, the subscription ends with the connection
	}
	clear(in.rooms)
	in.mu.Unlock()
	in.stop()
	in.running.Wait()
}
