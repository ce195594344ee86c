// Package checker compares the responses that publishers got with the events that vendors and subscribers
// received, and reports lost, reordered and duplicated events, and stale facts. It does not depend on how the
// history was recorded.
//
// # Counts
//
// A [Report] has these counts, which "make chaos" prints as columns. A fault excuses the nodes that it affects. All
// other nodes must accept every event within 15 s, which is how long a node waits for the log.
//
//   - accepted, refused, failed, unanswered: Publishes that got a 2xx, a 4xx, a 5xx or no response.
//   - not allowed: Refused publishes, and those that failed or took too long on a node that was not excused. A surge
//     allows retryable errors.
//   - lost: Events missing from the log, an integration or a subscriber, and deliveries missing from ClickHouse.
//   - reordered: Events whose first arrival was out of log order, and repeats that break the rule of [CheckRepeats].
//   - duplicates: Repeated calls with the same delivery ID near a fault, which at-least-once delivery allows.
//   - wrong: Any other duplicate, an event or value that was never accepted or belongs to another owner, a passed-on
//     event without a published cause, and a history that is not linearizable.
//   - stale: Histories that lack the newest events because of a fault.
//   - superseded, corrected: Deliveries that were rightly skipped, and values that were sent again.
//   - outdated: Integrations that do not end on a wedding's newest value.
//
// One late call per lane is excused after a pause, because a node can be paused between checking its lease and sending
// the call.
//
// "make verify" sets [History.Lenient], which allows slower responses and later duplicates, because these times depend
// on the machine.
package checker

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Outcome is the result of a publish from the client's point of view.
type Outcome int

// The outcomes.
const (
	Accepted   Outcome = iota // a 2xx response
	Refused                   // a 4xx response: the event must not be stored
	Unsent                    // no node accepted a connection: the event cannot be stored
	Failed                    // a 5xx response: the event may be stored
	Unanswered                // a broken connection or a timeout: the event may be stored
)

// Op is one publish.
type Op struct {
	Channel, ID string
	Client      int    // a client's publishes must not overlap
	Node        string // the node that got the request
	Outcome     Outcome
	Seq         uint64 // set if accepted
	Start, End  time.Time
	To          []string   // integrations that must receive the event, in addition to the channel's Routes
	States      *Statement // if nil, the event is never superseded
	Retryable   bool       // the node asked the client to try again later
}

// mayHaveHappened reports whether the event may be seen.
func (op *Op) mayHaveHappened() bool { return op.Outcome != Refused && op.Outcome != Unsent }

// Receipt is one event in a call that a vendor accepted. Every repeated call has a receipt too. The events of a
// digest share their DeliveryID and At, and are listed oldest first. The replay of a dead letter is out of order
// by design, so it must have no receipt; list the delivery in [History.Dead] instead.
type Receipt struct {
	Integration, Channel, EventID, DeliveryID string
	At                                        time.Time
}

// Sighting is one event that a subscriber saw.
type Sighting struct {
	Subscriber, Channel, EventID string
	Seq                          uint64
	At                           time.Time
}

// Read is one history response, which has all of a channel's events after a sequence.
type Read struct {
	Channel    string
	Node       string // the node that got the request
	Client     int    // a client's reads must not overlap, and no Op may use the same number
	After      uint64 // 0: from the beginning
	Seqs       []uint64
	Start, End time.Time
}

// Entry is one event in the log.
type Entry struct {
	EventID    string
	Seq        uint64
	AcceptedAt time.Time // if zero, the end of the publish is used
}

// Row summarizes ClickHouse's rows for one delivery.
type Row struct {
	DeliveryID string
	Deliveries int // rows that record its outcome
	Attempts   int // distinct attempts
	Doubled    int // duplicate attempt rows
}

// Window is the period of an injected fault.
type Window struct {
	Fault    string
	From, To time.Time
	// Nodes are the affected nodes. During the window they may fail publishes, not respond, or take longer than
	// Patience. Until Grace after it they may wrongly act as the log's leader and serve stale reads.
	Nodes []string
	// InOrder means that the nodes shut down gracefully. Only broken connections are excused.
	InOrder bool
	// Serving means that the nodes must keep accepting publishes. Only a change of leader is excused.
	Serving bool
	// Frozen means that the nodes were suspended until To. A call that they had already begun may reach its
	// vendor only then, after another node has sent newer events. One repeated call per lane is therefore
	// excused from the order, if it arrives within Back of To.
	Frozen bool
	// Unsynced means that a single node lost its power, and with it the outcomes of its last deliveries. Their records
	// may be missing, and one that was skipped as superseded may be sent after all, as part of a repeat.
	Unsynced bool
	// Overload means that the nodes were offered more than they can deliver. Any node may ask a client to try again later.
	Overload bool
}

// History is everything that was recorded during a run.
type History struct {
	Ops       []Op
	Receipts  []Receipt
	Values    []Value // the facts in the calls for events that have a Statement, and in corrections and updates
	Updates   []Update
	PassedOn  []PassedOn
	Sightings []Sighting
	Reads     []Read
	Logs      map[string][]Entry  // the log's final contents, by channel; nil if it was not read
	Rows      []Row               // nil if ClickHouse was not queried
	Routes    map[string][]string // integrations by channel; no other integration may receive a listed channel's events
	Watchers  map[string][]string // subscribers by channel
	Followers map[string][]string // by wedding, the channels on which it may pass a change on
	// Indirect has, by channel, the systems that get its changes only as the weddings pass them on. They must end on the newest values.
	Indirect map[string][]string
	People   map[string]bool // the integrations that reach people, who get one message for several changes
	Dead     []Receipt       // dead-lettered deliveries, which need not arrive or be repeated
	// Backlog is how many deliveries the nodes still had pending at the end, by integration. See [Pending].
	Backlog  map[string]int
	Faults   []Window
	Unsteady []string // integrations that are called irregularly, and are left out of DeliveryGap
	// Grace is how long after a fault a duplicate delivery is allowed; default 15 s. Under is how long before a
	// fault the original may have arrived; default 5 s.
	Grace, Under time.Duration
	// Back is how long after a fault a client may take to reconnect, and a former leader may still serve stale
	// reads to other nodes; default 2 s.
	Back time.Duration
	// Patience is how long a publish may take; default 15 s, which is how long a node waits for its log.
	Patience time.Duration
	// Lenient excuses operations that took longer than Patience or Grace, whatever their outcome. It is for slow
	// machines, where elections take longer too.
	Lenient bool
}

// Report lists the violations in a history, and the longest stalls.
type Report struct {
	Accepted   int           `json:"accepted"`
	Refused    int           `json:"refused"`
	Failed     int           `json:"failed"`
	Unanswered int           `json:"unanswered"` // includes unsent publishes
	Slowest    time.Duration `json:"slowest"`    // the slowest accepted publish
	NotAllowed int           `json:"notAllowed"` // refused; or failed, unanswered or too slow without a fault that excuses it

	Lost       int `json:"lost"`
	Pending    int `json:"pending"`    // deliveries that have not arrived, but are in the backlog; they are not lost
	Reordered  int `json:"reordered"`  // first arrivals out of order, and repeats that are not an in-order suffix
	Duplicates int `json:"duplicates"` // same delivery ID, near a fault
	Stale      int `json:"stale"`      // reads that missed an accepted event, excused by a fault
	Wrong      int `json:"wrong"`      // other duplicates, unpublished or misrouted events, and non-linearizable histories

	Outdated   int `json:"outdated"`   // integrations that end on a stale value, once per wedding
	Superseded int `json:"superseded"` // deliveries that were rightly skipped for newer values
	Combined   int `json:"combined"`   // deliveries to people whose changes arrived in another message
	Corrected  int `json:"corrected"`  // values that a correction sent again

	AcceptGap   time.Duration `json:"acceptGap"`   // longest time without an accepted publish
	DeliveryGap time.Duration `json:"deliveryGap"` // longest time between calls to one integration for one channel
	LiveGap     time.Duration `json:"liveGap"`     // longest time without an event at any subscriber

	Findings []string `json:"findings,omitempty"` // descriptions; NotAllowed publishes come last
}

// Clean reports whether the history has no violations: Lost, Reordered, Wrong, Outdated and NotAllowed are all zero.
// A pending delivery is not a violation.
func (r *Report) Clean() bool {
	allInOrder := r.Lost == 0 && r.Reordered == 0
	allCorrect := r.Wrong == 0 && r.Outdated == 0 && r.NotAllowed == 0
	return allInOrder && allCorrect
}

// maxFindings limits the descriptions of each kind, so that one kind cannot crowd out the others.
const maxFindings = 50

func (r *Report) find(count *int, format string, args ...any) {
	*count++
	if *count <= maxFindings {
		r.Findings = append(r.Findings, fmt.Sprintf(format, args...))
	}
}

type place struct{ where, channel, id string }

// at returns the map key for an event in the log.
func at(channel, id string) place { return place{"", channel, id} }

// delivery is a delivery that a stored event must cause.
type delivery struct {
	place
	op *Op
}

// check holds the state of one call to Check.
type check struct {
	h    *History
	r    *Report
	ops  map[place]*Op
	seqs map[place]uint64 // from responses, the log, or subscribers
	due  map[place]bool   // events that were accepted or are in the log
	owed []delivery       // their deliveries, in the order of the publishes

	passedOn map[place]*PassedOn // they are in ops too
	causes   map[string]*Op      // the publishes by ID

	calls     []*Receipt     // in order of arrival
	dead      map[place]bool // dead-lettered deliveries
	overtaken map[place]bool // deliveries whose first arrival was out of order

	accepted   map[place]time.Time // from the log
	first      map[place]*Receipt  // the first arrival of each delivery
	statements map[subject][]claim // by wedding and fact only
	claims     map[subject][]claim
	values     map[subject][]*Value
	arrivals   map[subject][]*Receipt  // by integration and wedding only
	updates    map[subject][]time.Time // by integration and wedding
	superseded map[place]bool          // deliveries that never arrived, and need not
	combined   map[place]time.Time     // deliveries that another message has replaced, with its arrival
	pending    map[place]bool          // deliveries that have not arrived yet
}

func (h *History) withDefaults() *History {
	with := *h
	with.Grace, with.Under = cmp.Or(h.Grace, 15*time.Second), cmp.Or(h.Under, 5*time.Second)
	with.Patience, with.Back = cmp.Or(h.Patience, 15*time.Second), cmp.Or(h.Back, 2*time.Second)
	return &with
}

// Check verifies a history and reports its violations.
func Check(h *History) *Report {
	c := begin(h)
	c.logs()
	c.checkPassedOn()
	c.receipts()
	c.repeats()
	c.sightings()
	c.missing()
	c.converged()
	c.corrections()
	c.linear()
	c.rows()
	c.responses()
	c.gaps()
	return c.r
}

// Missing counts the events that have yet to arrive at integrations and subscribers. A lane that is in the
// middle of a repeat counts as one more, because its newest event must arrive again. So does an integration
// that holds a stale value.
func Missing(h *History) int {
	c := begin(h)
	c.missing()
	c.converged()
	return c.r.Lost + c.r.Pending + c.r.Outdated + c.unfinishedRepeats()
}

func begin(h *History) *check {
	n := len(h.Ops)
	c := &check{
		h: h.withDefaults(), r: &Report{}, ops: make(map[place]*Op, n), seqs: make(map[place]uint64, n), due: make(map[place]bool, n),
		calls: make([]*Receipt, len(h.Receipts)), dead: map[place]bool{}, overtaken: map[place]bool{},
		accepted: make(map[place]time.Time, n), first: make(map[place]*Receipt, len(h.Receipts)),
		claims: map[subject][]claim{}, values: map[subject][]*Value{},
		superseded: map[place]bool{}, combined: map[place]time.Time{}, pending: map[place]bool{},
	}
	for i := range h.Receipts {
		c.calls[i] = &h.Receipts[i]
	}
	slices.SortStableFunc(c.calls, func(a, b *Receipt) int { return a.At.Compare(b.At) })
	for _, d := range h.Dead {
		c.dead[place{d.Integration, d.Channel, d.EventID}] = true
	}
	for i := range h.Ops {
		op := &h.Ops[i]
		c.ops[at(op.Channel, op.ID)] = op
		if op.Outcome == Accepted {
			c.due[at(op.Channel, op.ID)] = true
			c.recordSeq("the response", op.Channel, op.ID, op.Seq)
		}
	}
	for channel, entries := range h.Logs {
		for _, e := range entries {
			c.due[at(channel, e.EventID)], c.accepted[at(channel, e.EventID)] = true, e.AcceptedAt
			c.recordSeq("the log", channel, e.EventID, e.Seq)
		}
	}
	for _, s := range h.Sightings {
		c.recordSeq(s.Subscriber, s.Channel, s.EventID, s.Seq)
	}
	for i, op := range h.Ops {
		for _, integration := range slices.Concat(h.Routes[op.Channel], op.To) {
			if c.due[at(op.Channel, op.ID)] {
				c.owed = append(c.owed, delivery{place{integration, op.Channel, op.ID}, &h.Ops[i]})
			}
		}
	}
	c.collectPassedOn()
	c.collectFacts()
	c.collectCombined()
	c.collectPending()
	return c
}

// absent reports whether a delivery has not arrived, although it was neither dead-lettered nor skipped.
func (c *check) absent(d delivery) bool {
	skipped := c.superseded[d.place] || !c.combined[d.place].IsZero()
	return c.first[d.place] == nil && !c.dead[d.place] && !skipped
}

// list returns a set of deliveries in the order of their publishes. It empties the set.
func (c *check) list(set map[place]bool) (all []Receipt) {
	for _, d := range c.owed {
		if set[d.place] {
			delete(set, d.place)
			all = append(all, Receipt{Integration: d.where, Channel: d.channel, EventID: d.id})
		}
	}
	return all
}

// recordSeq records an event's sequence according to who, and reports a conflict. 0 means unknown.
func (c *check) recordSeq(who, channel, id string, seq uint64) {
	before, ok := c.seqs[at(channel, id)]
	switch {
	case seq == 0:
	case !ok:
		c.seqs[at(channel, id)] = seq
	case seq != before:
		c.r.find(&c.r.Wrong, "event %s on %s has the sequence %d according to %s, and %d elsewhere", id, channel, seq, who, before)
	}
}

// gaps measures the longest stalls.
func (c *check) gaps() {
	var accepted, live []time.Time
	delivered := map[place][]time.Time{}
	for _, op := range c.h.Ops {
		if op.Outcome == Accepted {
			accepted = append(accepted, op.End)
		}
	}
	for _, g := range c.h.Receipts {
		if lane := (place{g.Integration, g.Channel, ""}); !slices.Contains(c.h.Unsteady, g.Integration) {
			delivered[lane] = append(delivered[lane], g.At)
		}
	}
	for _, s := range c.h.Sightings {
		live = append(live, s.At)
	}
	c.r.AcceptGap, c.r.LiveGap = longest(accepted), longest(live)
	for _, times := range delivered {
		c.r.DeliveryGap = max(c.r.DeliveryGap, longest(times))
	}
}

// longest returns the largest interval between consecutive times.
func longest(times []time.Time) (gap time.Duration) {
	slices.SortFunc(times, time.Time.Compare)
	for i := 1; i < len(times); i++ {
		gap = max(gap, times[i].Sub(times[i-1]))
	}
	return gap
}

func clock(t time.Time) string { return t.UTC().Format("15:04:05.000") }
