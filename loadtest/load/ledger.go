package load

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// ledger records the responses that publishers got and the events that vendors and clients received.
type ledger struct {
	plan  *plan
	begun time.Time
	ended time.Time // when recording stopped

	byEvent    map[string]*publish  // by channel and event ID
	byDelivery map[string]*delivery // by the delivery's ID
	owned      map[string][]int     // see population.owned

	mu         sync.Mutex
	sims       *vendors.Set // nil until the simulators have started
	publishes  []publish    // one for each arrival of the plan
	deliveries []*delivery  // in the order of the plan
	ops        []checker.Op // in order of completion
	calls      []call
	unplanned  []unplannedCall
	receipts   []call                      // with the mappings of a Setup; each delivery has only its ID
	updates    map[string]checker.Update   // by the ID of the event and of the delivery; they have no time
	passedOn   map[string]checker.PassedOn // by channel and event ID
	passedOnTo map[string]checker.Receipt  // their possible deliveries, by ID; they have no time
	otherDead  map[string]bool             // the IDs of the dead letters that are not in the plan
	values     []checker.Value
	sightings  []checker.Sighting
	strange    []string
	errors     map[string]int // of publishers and clients, by kind
	progress   counts
	windows    []checker.Window
	breakers   []change
	deaths     []*Death
	stalls     []Span
	inbox      inbox
	over       bool // the run is over: nothing more is recorded, so reads need no lock
}

// counts describes a run's progress.
type counts struct {
	answered, calls, dead, seen int
	unplanned                   int // accepted calls that are not in the plan
	owed                        int // pending deliveries of accepted events
	unseen                      int // pending client messages of accepted events
	unconfirmed                 int // confirmations in progress
}

// publish is the outcome of one arrival.
type publish struct {
	*arrival
	index      int
	answered   time.Time // zero if the run was interrupted first
	accepted   bool
	viewers    map[string]bool // the clients that received the event
	deliveries []*delivery
}

// delivery is a delivery that an arrival must cause, and its outcome.
type delivery struct {
	of                      *publish
	id, integration, vendor string // an edit's delivery has no ID
	confirms                bool   // the supplier confirms its message

	arrived time.Time // when its vendor first accepted it
	died    time.Time // when it was dead-lettered
	why     string    // the reason for its dead letter
	// These are set when the run is over. The checker has found that it needed no call, or that the nodes still have it.
	skipped, pending bool
	combined         bool // another message to its person has included it
}

func (d *delivery) delivered() bool { return !d.arrived.IsZero() }
func (d *delivery) dead() bool      { return !d.died.IsZero() }
func (d *delivery) finished() bool  { return d.delivered() || d.dead() }

// needed reports whether the delivery's event was accepted, and no other call has replaced it.
func (d *delivery) needed() bool { return d.of.accepted && !d.skipped }

// due reports whether the objectives count the delivery. It can arrive although its publisher saw no success.
func (d *delivery) due() bool { return d.needed() || d.delivered() }

func (d *delivery) receipt(at time.Time) checker.Receipt {
	return checker.Receipt{Integration: d.integration, Channel: d.of.channel, EventID: d.of.id, DeliveryID: d.id, At: at}
}

// call is one request that a vendor received.
type call struct {
	*delivery
	at, ended time.Time
	taken     bool
	status    int // 0 if the vendor did not respond
}

// change records a change in an integration's state.
type change struct {
	at          time.Time
	integration string
	vendor      string
	state       event.State
}

func newLedger(pl *plan) *ledger {
	t := &ledger{
		plan: pl, publishes: make([]publish, len(pl.arrivals)), byEvent: map[string]*publish{}, byDelivery: map[string]*delivery{}, errors: map[string]int{},
		owned: pl.people.owned(), updates: map[string]checker.Update{},
		passedOn: map[string]checker.PassedOn{}, passedOnTo: map[string]checker.Receipt{}, otherDead: map[string]bool{},
	}
	vendorOf := map[string]string{}
	for _, in := range pl.people.integrations {
		vendorOf[in.id] = in.vendor
	}
	for i := range pl.arrivals {
		p := &t.publishes[i]
		p.arrival, p.index, p.viewers = &pl.arrivals[i], i, map[string]bool{}
		t.byEvent[p.channel+" "+p.id] = p
		for _, to := range p.to {
			d := &delivery{of: p, id: event.DeliveryID(p.channel, p.id, to), integration: to, vendor: vendorOf[to]}
			t.byDelivery[d.id], t.deliveries, p.deliveries = d, append(t.deliveries, d), append(p.deliveries, d)
		}
	}
	return t
}

// record calls change under the lock, unless the run is over.
func (t *ledger) record(change func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.over {
		change()
	}
}

// since returns how long after an event's scheduled time something happened.
func (t *ledger) since(p *publish, at time.Time) time.Duration { return at.Sub(t.begun) - p.at }

// inTime reports whether a delivery arrived within the limit of the latency objective.
func (t *ledger) inTime(d *delivery) bool {
	return d.delivered() && t.since(d.of, d.arrived) <= model.LatencyLimit
}

// published records a publish's outcome.
func (t *ledger) published(p *publish, op checker.Op) {
	t.record(func() {
		op.To, p.answered, p.accepted = p.to, op.End, op.Outcome == checker.Accepted
		if p.edit != nil {
			t.inbox.ops = append(t.inbox.ops, op)
		} else {
			t.ops = append(t.ops, op)
		}
		if t.progress.answered++; !p.accepted {
			return
		}
		for _, d := range p.deliveries {
			if !d.finished() && !d.skipped { // a delivery can arrive before the publish response
				t.progress.owed++
			}
		}
		t.progress.unseen += len(t.plan.people.watchers[p.channel]) - len(p.viewers)
	})
}

// finish must be called before a delivery is marked as delivered or dead. The caller must hold t.mu.
func (t *ledger) finish(d *delivery) {
	if d.of.accepted && !d.finished() {
		t.progress.owed--
	}
}

// received records a call to a vendor. It is the simulators' Notify function.
func (t *ledger) received(r vendors.Receipt) {
	if to, text, ok := readMessage(r); ok {
		t.record(func() { t.noteMessage(r, to, text) })
		return
	}
	t.record(func() {
		switch d, now := t.byDelivery[r.ID], time.Now(); {
		case d != nil:
			t.calls = append(t.calls, call{d, r.At, now, r.Taken, r.Status})
			if t.progress.calls++; r.Taken {
				t.noteValues(d, r)
				t.finish(d)
				d.arrived = cmp.Or(d.arrived, now)
			}
		case t.plan.profile.setup.routes():
			t.receipts = append(t.receipts, call{&delivery{id: r.ID}, r.At, now, r.Taken, r.Status})
			t.progress.calls++
		case r.Taken: // otherwise it is part of an SMTP exchange, or was cut off before its ID was read
			wedding, facts := t.factsOf(r)
			t.unplanned = append(t.unplanned, unplannedCall{r.ID, r.Vendor, r.EventID, r.Query, r.At, wedding, facts})
			t.progress.unplanned++
		}
	})
}

// saw records an event that a client received.
func (t *ledger) saw(client, channel, id string, seq uint64) {
	now := time.Now()
	t.record(func() {
		t.sightings = append(t.sightings, checker.Sighting{Subscriber: client, Channel: channel, EventID: id, Seq: seq, At: now})
		t.progress.seen++
		if p := t.byEvent[channel+" "+id]; p != nil && !p.viewers[client] {
			if p.viewers[client] = true; p.accepted {
				t.progress.unseen--
			}
		}
	})
}

// died records a dead letter.
func (t *ledger) died(letter *event.DeadLetter) {
	t.record(func() {
		t.noteDeadMessage(letter)
		switch d := t.byDelivery[letter.Delivery.ID]; {
		case d == nil:
			t.otherDead[letter.Delivery.ID] = true
		case !d.dead():
			t.finish(d)
			d.died, d.why = letter.DiedAt, letter.Reason
			t.progress.dead++
		}
	})
}

func (t *ledger) broken(w checker.Window) { t.record(func() { t.windows = append(t.windows, w) }) }

func (t *ledger) note(text string) { t.record(func() { t.strange = append(t.strange, text) }) }

// failed counts an error under its kind, and notes its details.
func (t *ledger) failed(kind, details string) {
	t.note(details)
	t.record(func() { t.errors[kind]++ })
}

func (t *ledger) counts() counts {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.progress
}

// history returns the observations and the log's contents, for the checker. It also describes the calls that nothing explains.
func (t *ledger) history(logs map[string][]checker.Entry) (h *checker.History, strange []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	h = &checker.History{Ops: t.ops, Values: slices.Clone(t.values), Sightings: t.sightings, Faults: t.windows, Logs: logs, Watchers: t.plan.people.watchers}
	if t.plan.profile.setup.routes() {
		t.dropForwarded(h)
	} else {
		t.addPassedOn(h)
	}
	h.People = map[string]bool{}
	for _, in := range t.plan.people.integrations {
		h.People[in.id] = contract.ReachOf(in.category).Personal()
	}
	for _, c := range t.calls {
		if c.taken && c.of.edit == nil {
			h.Receipts = append(h.Receipts, c.receipt(c.at))
		}
	}
	for _, d := range t.deliveries {
		if d.dead() && d.of.edit == nil {
			h.Dead = append(h.Dead, d.receipt(time.Time{}))
		}
	}
	return h, t.addUnplanned(h)
}

// classify marks the deliveries that the checker accepts as superseded, combined or pending. The run must be over.
func (t *ledger) classify(h *checker.History) {
	for _, d := range checker.Superseded(h) {
		t.byDelivery[event.DeliveryID(d.Channel, d.EventID, d.Integration)].skipped = true
	}
	for _, r := range checker.Combined(h) {
		t.combine(t.byDelivery[event.DeliveryID(r.Channel, r.EventID, r.Integration)], r.At)
	}
	for _, d := range checker.Pending(h) {
		t.byDelivery[event.DeliveryID(d.Channel, d.EventID, d.Integration)].pending = true
	}
	for _, d := range t.missingEdits() {
		d.pending = h.Backlog[d.integration] > 0 // one message can bring them all
	}
}

// combine notes that another message has included a delivery.
func (t *ledger) combine(d *delivery, at time.Time) {
	d.combined = true
	d.skipped = t.since(d.of, at) <= model.LatencyLimit // as in the SLO, so that an outage does not look shorter
	if !d.skipped {
		d.arrived = at
	}
}
