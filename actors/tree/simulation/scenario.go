package simulation

import (
	"fmt"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

const ms = time.Millisecond

// scenario is the parameters of a run. Each seed enables only some faults, because a fault that is always on hides
// the bugs that need its absence (swarm testing).
type scenario struct {
	Calm     bool          // the vendors are fast and nothing fails, so only scheduled lanes may use the queue
	Duration time.Duration // events and faults start within this time

	// The longest delays.
	Network, Log, Routing, Save, Notice, Idle, Takeover time.Duration

	Skew       time.Duration // between the clocks that stamp the events
	SyncAlways bool          // events are synced within a few milliseconds, before they are acknowledged
	Purge      bool          // Sync.RemoveBelow is used
	Trials     bool          // a rejected delivery is retried, and later ones are tried meanwhile
	Expiry     time.Duration // the age at which deliveries expire; 0 if they never do
	Values     int           // the most values that a fact takes

	// Probabilities.
	Critical, Quiet, Split, Urgent, Bulk, Heavy float64 // for each event
	Loss, Reorder                               float64 // for each message
	LostResponse, Stall, NoShare                float64 // for each request to the log
	Failure, RetryAfter, Rejection, LostReceipt float64 // for each call or delivery
	Facts, Late                                 float64 // for each event, if there are weddings
	Forget                                      float64 // for each command, that the wedding's actor has restarted
}

// channel is a source of events.
type channel struct {
	name   string
	shard  *shard
	routes []*route
}

// route is a lane at one integration.
type route struct {
	integration *integration
	recipient   string
	name        string
	quiet       bool // some of its deliveries observe the integration's quiet hours
	last        *parcel
}

// publication is a published event.
type publication struct {
	number          uint64 // unlike seq, it is never used again
	id              string
	seq             uint64
	channel         *channel
	at, accepted    time.Time // accepted is by the clock of the node that got the request
	critical, quiet bool
	urgent, bulk    bool
	heavy           bool
	lost            bool // in a power cut
	parcels         []*parcel
	tale            *tale // nil if it has no facts
}

// parcel is what the simulation knows about a delivery, across all its copies.
type parcel struct {
	id       string
	event    *publication
	route    *route
	previous *parcel // in its lane
	rejected bool    // the vendor rejects it permanently
	arrived  bool
	dead     bool
	skipped  bool // as superseded
	replayed bool
	recorded [2]bool // by Delivery.Replay; it stays set if a power cut loses the record
}

func (w *world) drawScenario() {
	s := &w.scenario
	sometimes := func(p ...float64) float64 { return pick(w, 0, pick(w, p...)) }
	*s = scenario{
		Calm: w.chance(0.08), Duration: pick(w, 300*ms, 1500*ms, 5000*ms),
		Network: 2 * ms, Log: 2 * ms, Routing: 2 * ms, Save: pick(w, 5*ms, 250*ms, 1000*ms),
		Notice: pick(w, 2*ms, 50*ms, 500*ms), Idle: pick(w, 5*ms, 200*ms, 60_000*ms), Takeover: pick(w, 10*ms, 100*ms, 1000*ms),
		Skew: pick(w, 0, 0, 200*ms), SyncAlways: w.chance(0.5), Purge: w.chance(0.7),
		Critical: sometimes(0.05, 0.3), Quiet: sometimes(0.2, 0.8), Split: sometimes(0.3),
		Urgent: sometimes(0.05, 0.3), Bulk: sometimes(0.3, 0.8), Heavy: sometimes(0.3, 0.8),
	}
	if s.Calm {
		return
	}
	s.Network, s.Log, s.Routing = pick(w, ms, 10*ms, 60*ms), pick(w, ms, 5*ms, 40*ms), pick(w, ms, 30*ms)
	s.Expiry = pick(w, 0, 0, 0, 0, 0, 0, 500*ms, 3000*ms)
	s.LostResponse, s.Failure = sometimes(0.02, 0.2), sometimes(0.03, 0.3)
	s.Stall, s.NoShare = sometimes(0.005, 0.05), pick(w, 0, 0, 0, 0.1)
	s.RetryAfter, s.Rejection = sometimes(0.01, 0.05), sometimes(0.02, 0.2)
	s.Trials = s.Rejection > 0 && w.chance(0.5)
	if w.chance(0.7) {
		s.Loss, s.Reorder, s.LostReceipt = sometimes(0.01, 0.15), sometimes(0.01, 0.15), sometimes(0.02)
	}
}

// setUp creates the cluster and schedules the events.
func (w *world) setUp() {
	w.drawScenario()
	w.note("run", nil, &w.scenario)
	w.parcels, w.log.written = map[string]*parcel{}, map[writeID]uint64{}
	for i := range w.nodes {
		w.nodes[i] = w.power.child()
	}
	for i := range pick(w, 1, 2, 3, 4) {
		w.shards = append(w.shards, &shard{number: i})
		w.acquire(w.shards[i])
	}
	for i := range pick(w, 1, 1, 2, 3) {
		w.integrations = append(w.integrations, w.newIntegration(i))
	}
	channels := make([]*channel, pick(w, 1, 2, 3, 6))
	for i := range channels {
		channels[i] = w.newChannel("c" + strconv.Itoa(i))
	}
	var at time.Duration
	burst := pick(w, 0, 0.5, 0.9)
	for range 60 + w.random.IntN(91) {
		if !w.chance(burst) {
			at = time.Duration(w.random.Int64N(int64(w.Duration)))
		}
		w.after(nil, at, func() { w.publish(pick(w, channels...)) })
	}
}

func (w *world) newIntegration(index int) *integration {
	in := &integration{
		index: index, name: "i" + strconv.Itoa(index), shard: pick(w, w.shards...),
		capacity: 256, concurrency: 16, latency: ms, accept: true, notBefore: map[string]time.Time{},
	}
	if !w.Calm {
		in.capacity, in.capacityBytes, in.accept = pick(w, 1, 2, 4, 16, 256), pick(w, 0, 0, 8<<10), w.chance(0.9)
		in.concurrency, in.latency = pick(w, 1, 2, 16), pick(w, ms, ms, 20*ms, 200*ms)
	}
	for at := w.upTo(w.Duration / 2); at < w.Duration; at += w.upTo(w.Duration) {
		from := instant(at)
		at += w.upTo(w.Duration / 2)
		in.quietHours = append(in.quietHours, [2]time.Time{from, instant(at)})
	}
	w.note("integration", in, "on shard", in.shard.number, "hold", in.capacity, "accept", in.accept, "latency", in.latency)
	return in
}

func (w *world) newChannel(name string) *channel {
	c := &channel{name: name, shard: pick(w, w.shards...)}
	for _, in := range w.integrations {
		for _, recipient := range pick(w, []string{""}, []string{""}, []string{""}, []string{"a", "b"}, nil) {
			quiet := w.Quiet > 0 && w.chance(0.6)
			c.routes = append(c.routes, &route{integration: in, recipient: recipient, name: in.name + recipient, quiet: quiet})
		}
	}
	if len(c.routes) == 0 {
		in := pick(w, w.integrations...)
		c.routes = []*route{{integration: in, name: in.name}}
	}
	return c
}

// publish appends an event to the log.
func (w *world) publish(c *channel) {
	p := &publication{
		number: uint64(len(w.published) + 1), channel: c, at: w.clock(), accepted: instant(w.now + w.upTo(w.Skew)),
		critical: w.chance(w.Critical), quiet: w.chance(w.Quiet), urgent: w.chance(w.Urgent), bulk: w.chance(w.Bulk), heavy: w.chance(w.Heavy),
	}
	p.id = fmt.Sprintf("e%d", p.number)
	for _, r := range c.routes {
		if w.chance(0.1) { // the mapping does not match
			continue
		}
		one := &parcel{id: p.id + "/" + c.name + "/" + r.name, event: p, route: r, previous: r.last, rejected: w.chance(w.Rejection)}
		p.parcels, w.parcels[one.id], r.last = append(p.parcels, one), one, one
	}
	w.published = append(w.published, p)
	w.appendEvent(p)
	w.note("event: published", c.shard, p.id, "seq", p.seq)
	w.tell(p)
	for _, o := range c.shard.running() {
		o.read()
	}
}

// delivery routes a parcel at the given time. As in the product, its due time depends on that time.
func (p *parcel) delivery(now time.Time) *event.Delivery {
	ev, r := p.event, p.route
	d := &event.Delivery{
		ID: p.id, EventID: ev.id, EventSeq: ev.seq, Channel: ev.channel.name, Integration: r.integration.name,
		Recipient: r.recipient, AcceptedAt: ev.accepted, RoutedAt: now, Critical: ev.critical, Sequenced: true,
		Contents: ev.tale.contents(), Urgent: ev.urgent || ev.critical, Bulk: ev.bulk, Heavy: ev.heavy,
	}
	if r.quiet && ev.quiet && !ev.critical {
		d.Quiet = &event.QuietHours{}
		d.NotBefore = r.integration.quietUntil(d, now)
	}
	return d
}
