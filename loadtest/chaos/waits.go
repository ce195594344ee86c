package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
)

// recoveryTime is how long after a fault the clients of the affected nodes are still left out.
const recoveryTime = 15 * time.Second

// wait is the time that one event took to reach a subscriber or a vendor, or that its publisher waited for a response.
type wait struct {
	Length  time.Duration `json:"length"`
	Limit   time.Duration `json:"limit,omitempty"`
	Who     string        `json:"who"` // "the publisher", a subscriber or an integration
	Event   string        `json:"event"`
	Channel string        `json:"channel"`
	Node    string        `json:"node"` // the node that got the publish
	From    time.Time     `json:"from"`
}

func (w *wait) String() string {
	return fmt.Sprintf("%s waited %.1f s from %s for event %s of %s, published via %s",
		w.Who, w.Length.Seconds(), w.From.UTC().Format("15:04:05.000"), w.Event, w.Channel, w.Node)
}

func (w *wait) excess() time.Duration { return w.Length - w.Limit }

// waits holds the longest waits of a round.
type waits struct {
	Publisher  wait `json:"publisher"`
	Subscriber wait `json:"subscriber"`
	Vendor     wait `json:"vendor"`
}

// arrival identifies an event at a subscriber or an integration. Event IDs are unique in a campaign.
type arrival struct{ who, event string }

// waitMeter measures the waits of one round.
type waitMeter struct {
	history *checker.History
	faults  []injection       // only the round's own
	nodeOf  map[string]string // the node of each subscriber
	nodes   int               // the size of the cluster
}

// longest returns the longest waits.
func (m waitMeter) longest() waits { return m.worst(func(time.Time) time.Duration { return 0 }) }

// overLimit returns the waits of a publisher, a subscriber and a vendor that exceed their limits the most, if any do.
func (m waitMeter) overLimit() []*wait {
	w := m.worst(func(from time.Time) time.Duration { return limitAt(from, m.faults) })
	return slices.DeleteFunc([]*wait{&w.Publisher, &w.Subscriber, &w.Vendor}, func(w *wait) bool { return w.excess() == 0 })
}

// worst returns the waits that exceed a limit the most. It leaves out the unsteady integrations, whose lanes wait for
// their own retries and digests, and events that never arrived, which the checker reports as lost.
func (m waitMeter) worst(limit func(from time.Time) time.Duration) waits {
	var worst waits
	keepWorse := func(kept *wait, who string, op *checker.Op, from, to time.Time) {
		w := wait{Length: to.Sub(from), Limit: limit(from), Who: who, Event: op.ID, Channel: op.Channel, Node: op.Node, From: from}
		if w.excess() > kept.excess() {
			*kept = w
		}
	}
	arrived := m.arrivals()
	for i := range m.history.Ops {
		op := &m.history.Ops[i]
		from := op.Start
		switch {
		case !m.unavailable(op.Node, op.Start, op.End):
			keepWorse(&worst.Publisher, "the publisher", op, from, op.End)
		case op.Outcome == checker.Accepted:
			from = op.End
		default:
			continue // the node may have stored the event at any later time
		}
		for _, who := range m.history.Watchers[op.Channel] {
			if at, ok := arrived[arrival{who, op.ID}]; ok && !m.unavailable(m.nodeOf[who], from, at) {
				keepWorse(&worst.Subscriber, who, op, from, at)
			}
		}
		for _, who := range m.history.Routes[op.Channel] {
			if at, ok := arrived[arrival{who, op.ID}]; ok && !slices.Contains(m.history.Unsteady, who) {
				keepWorse(&worst.Vendor, who, op, from, at)
			}
		}
	}
	return worst
}

// unavailable reports whether a fault took a node out of service during a period, while its clients could have used
// another node.
func (m waitMeter) unavailable(node string, from, to time.Time) bool {
	return slices.ContainsFunc(m.faults, func(w injection) bool {
		affected := slices.Contains(w.Nodes, node) && !w.Serving
		overlaps := to.After(w.From) && from.Before(w.To.Add(recoveryTime))
		return affected && overlaps && len(w.Nodes) < m.nodes
	})
}

// arrivals returns when each event first reached each subscriber and integration. A superseded change arrives with
// the first newer change of its wedding, because all changes state the same fact.
func (m waitMeter) arrivals() map[arrival]time.Time {
	first := map[arrival]time.Time{}
	record := func(a arrival, at time.Time) {
		if before, ok := first[a]; !ok || at.Before(before) {
			first[a] = at
		}
	}
	for _, s := range m.history.Sightings {
		record(arrival{s.Subscriber, s.EventID}, s.At)
	}
	for _, r := range m.history.Receipts {
		record(arrival{r.Integration, r.EventID}, r.At)
	}
	statements := map[string]*checker.Statement{} // by event ID
	changes := map[string][]string{}              // event IDs by wedding
	for _, op := range m.history.Ops {
		if op.States != nil {
			statements[op.ID] = op.States
			changes[op.States.Wedding] = append(changes[op.States.Wedding], op.ID)
		}
	}
	for _, skipped := range checker.Superseded(m.history) {
		old := statements[skipped.EventID]
		for _, id := range changes[old.Wedding] {
			at, ok := first[arrival{skipped.Integration, id}]
			if ok && statements[id].OccurredAt.UnixMicro() >= old.OccurredAt.UnixMicro() {
				record(arrival{skipped.Integration, skipped.EventID}, at)
			}
		}
	}
	return first
}
