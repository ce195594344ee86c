package actors

import (
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

const (
	// awayFor is how long a node waits to hear of a delivery that another one makes. That one puts what takes longer than directFor into
	// the work queue, and says so.
	awayFor = 2 * directFor
	// restFor is how long an integration on another node gets nothing directly after it refused a delivery.
	restFor = 100 * time.Millisecond
	// latelyFor is how long at least a node knows what came to its integrations.
	latelyFor = 5 * time.Second
	// postBytes is about how much a message to another node holds, and how large a delivery may be that goes there.
	postBytes = 256 << 10
)

// away are the direct deliveries between nodes. The node that routes an event hands a delivery to the node that has its integration's
// actor, over the log's connection. That one makes it as it makes its own, and reports when the event need not wait for it any more, or
// that it refuses it. What was refused, or is not heard of, goes through the work queue.
//
// The order of a lane holds, since each delivery names what must have come before it: a position in the work queue, or the one that was
// handed over before and has not ended. Where that is not so, it is refused. What goes through the work queue after all takes those
// before it along.
//
// directs.mu guards all of it.
type away struct {
	made    map[string]*direct   // by other nodes, by delivery id
	resting map[string]time.Time // until when an integration elsewhere gets none
	posts   map[string][]*post   // to be sent, by node
	wake    chan struct{}        // holds one when there are some

	// What came to integrations here, by delivery id: handed over by another node or, nil, from the work queue. A delivery may come both
	// ways when a message is late.
	lately, earlier map[string]*direct
	turned          time.Time // when lately began
}

// post is what one node tells another.
type post struct {
	From    string   `json:"from"`
	Make    []handed `json:"make,omitempty"`
	Reports []report `json:"reports,omitempty"`

	bytes int
}

// handed is a delivery that the other node is to make.
type handed struct {
	Delivery *event.Delivery `json:"delivery"`
	Behind   uint64          `json:"behind,omitempty"` // what is in the work queue up to there comes first
	After    string          `json:"after,omitempty"`  // and so does this one, which was handed over before

	own *ownership // of the event's shard
}

// report tells what became of one.
type report struct {
	Delivery string `json:"delivery"`
	Queued   uint64 `json:"queued,omitempty"`  // it is in the work queue, at the latest there; 0: it has ended, or come from there
	Refused  bool   `json:"refused,omitempty"` // whoever handed it over has to put it there
}

func newAway() away {
	return away{made: map[string]*direct{}, resting: map[string]time.Time{}, posts: map[string][]*post{}, wake: make(chan struct{}, 1)}
}

// handAway has a delivery made by the node that has its integration's actor, and returns nil where it must go through the work queue.
// l.mu is held.
func (l *directs) handAway(d *event.Delivery, of *openEvent, behind uint64, before *direct) *direct {
	if l.sys.cfg.Journal.Alone() || of.from != "" || len(d.Body) > postBytes {
		return nil
	}
	node := l.sys.cfg.Placement.Owner(l.sys.cfg.Journal.ShardOf(d.Integration))
	if node == "" || node == l.sys.cfg.Node {
		return nil
	}
	h := handed{Delivery: d, Behind: behind, own: of.own}
	if before != nil && before.settled {
		before = nil
	}
	if before != nil {
		if before.node != node {
			return nil
		}
		h.After = before.delivery.ID
	}
	if until, rests := l.resting[d.Integration]; rests {
		if time.Now().Before(until) {
			return nil
		}
		delete(l.resting, d.Integration)
	}
	one := l.add(&direct{delivery: d, event: of, node: node, follows: before})
	l.made[d.ID] = one
	p := l.postTo(node, taskBytes+len(d.Body))
	p.Make = append(p.Make, h)
	return one
}

// postTo returns the message to a node that has room for so much more. l.mu is held.
func (l *directs) postTo(node string, bytes int) *post {
	all := l.posts[node]
	if len(all) == 0 || all[len(all)-1].bytes+bytes > postBytes {
		all = append(all, &post{From: l.sys.cfg.Node})
		l.posts[node] = all
	}
	select {
	case l.wake <- struct{}{}:
	default:
	}
	p := all[len(all)-1]
	p.bytes += bytes
	return p
}

// report tells another node what became of a delivery of its event. l.mu is held.
func (l *directs) report(node string, r report) {
	p := l.postTo(node, 2*len(r.Delivery))
	p.Reports = append(p.Reports, r)
}

// sendPosts sends what there is for other nodes until ctx ends, and then the rest.
func (l *directs) sendPosts(ctx context.Context) {
	for ctx.Err() == nil {
		select {
		case <-l.wake:
		case <-ctx.Done():
		}
		l.mu.Lock()
		posts := l.posts
		l.posts = map[string][]*post{}
		l.mu.Unlock()
		for node, all := range posts {
			for _, p := range all {
				l.send(node, p)
			}
		}
	}
}

func (l *directs) send(node string, p *post) {
	p.Make = slices.DeleteFunc(p.Make, func(h handed) bool { return !h.own.mayAct() }) // another node may have the event by now
	data, err := event.Encode(p)
	if err == nil {
		err = l.sys.cfg.Journal.Post(node, data)
	}
	if err != nil {
		l.sys.log.Warn().Err(err).Str("peer", node).Msg("cannot hand deliveries to another node; using the work queue instead")
		l.takesNone(node)
	}
}

// receive takes what another node tells.
func (l *directs) receive(data []byte) {
	var p post
	if err := event.Decode(data, &p); err != nil || p.From == "" {
		l.sys.log.Warn().Err(err).Msg("cannot decode a delivery handover message from another node")
		return
	}
	for _, h := range p.Make {
		if h.Delivery != nil {
			l.take(p.From, h)
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	refused := false
	for _, r := range p.Reports {
		d := l.made[r.Delivery]
		switch {
		case d == nil || d.node != p.From: // it is in the work queue by now
		case r.Refused:
			l.resting[d.delivery.Integration] = time.Now().Add(restFor)
			d.takeBack()
			refused = true
		default:
			d.position = r.Queued
			l.settle(d)
		}
	}
	if refused {
		l.queueRefused()
	}
}

// take hands a delivery of another node's event to its integration's actor, or refuses it.
func (l *directs) take(from string, h handed) {
	l.mu.Lock()
	d, known := l.known(h.Delivery.ID)
	first, _ := l.known(h.After)
	l.mu.Unlock()
	if !known && (h.After == "" || first != nil) && l.enter(h.Delivery, &openEvent{from: from}, h.Behind, first) != nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.report(from, report{Delivery: h.Delivery.ID, Refused: !known || d != nil}) // else it was in the work queue already
}

// known returns what came to an integration here lately. l.mu is held.
func (l *directs) known(id string) (d *direct, ok bool) {
	if d, ok = l.lately[id]; !ok {
		d, ok = l.earlier[id]
	}
	return d, ok
}

// came notes that a delivery came to an integration here, from another node or, nil, from the work queue, and returns the one that had
// come from another node before. l.mu is held.
func (l *directs) came(id string, d *direct) *direct {
	if now := time.Now(); now.Sub(l.turned) >= latelyFor {
		l.lately, l.earlier, l.turned = map[string]*direct{}, l.lately, now
	}
	known, _ := l.known(id)
	if known == nil {
		l.lately[id] = d
	}
	return known
}

// takeBack has a delivery go through the work queue that was handed to another node, with those before it in its lane. directs.mu is held.
func (d *direct) takeBack() {
	for ; d != nil && !d.settled; d = d.follows {
		d.refused = true
	}
}

// takesNone notes that another node takes no deliveries: it is away, or of an earlier release.
func (l *directs) takesNone(node string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, d := range l.made {
		if d.node == node {
			l.resting[d.delivery.Integration] = time.Now().Add(restFor)
			d.refused = true
		}
	}
	l.queueRefused()
}

// queueRefused puts into the work queue what other nodes did not take.
func (l *directs) queueRefused() {
	l.sys.workers.Go(func(ctx context.Context) { _ = l.enqueue(ctx, refusedAway) }) // else it is overdue soon
}

func refusedAway(d *direct) bool { return d.at == nil && d.refused }
