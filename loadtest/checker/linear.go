package checker

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

// linear checks each channel's log for linearizability. There must be an order of the appends and reads,
// consistent with their call times, in which sequences increase and each read ends with the latest append. Only
// a read's last sequence takes part in the search; its contents are compared with the known appends directly.
func (c *check) linear() {
	const timeout = 10 * time.Second
	history := map[string][]porcupine.Operation{}
	appended := map[string][]uint64{}
	for _, op := range c.h.Ops {
		seq, ok := c.seqs[at(op.Channel, op.ID)]
		if !ok {
			continue // no one observed the event
		}
		end := op.End.UnixNano()
		if op.Outcome != Accepted {
			end = math.MaxInt64 // it may have taken effect at any later time
		}
		appended[op.Channel] = append(appended[op.Channel], seq)
		history[op.Channel] = append(history[op.Channel], porcupine.Operation{
			ClientId: op.Client, Call: op.Start.UnixNano(), Return: end, Output: entry{seq: seq},
		})
	}
	for _, p := range c.h.PassedOn {
		if seq, ok := c.seqs[at(p.Channel, p.ID)]; ok && c.causes[p.Cause] != nil { // it is appended at any time after its cause
			appended[p.Channel] = append(appended[p.Channel], seq)
			history[p.Channel] = append(history[p.Channel], porcupine.Operation{
				Call: c.causes[p.Cause].Start.UnixNano(), Return: math.MaxInt64, Output: entry{seq: seq},
			})
		}
	}
	for _, seqs := range appended {
		slices.Sort(seqs)
	}
	for _, r := range c.h.Reads {
		last := r.After
		if len(r.Seqs) > 0 {
			last = r.Seqs[len(r.Seqs)-1]
		}
		from, _ := slices.BinarySearch(appended[r.Channel], r.After+1)
		to, _ := slices.BinarySearch(appended[r.Channel], last+1)
		if want := appended[r.Channel][from:max(from, to)]; !slices.Equal(want, r.Seqs) {
			c.r.find(&c.r.Wrong, "the history of %s after %d, read at %s, has %d events up to sequence %d, but should have %d", r.Channel, r.After, clock(r.End), len(r.Seqs), last, len(want))
			continue
		}
		if c.mayBeStale(&r) {
			if c.stale(&r, last) {
				c.r.Stale++
			}
			continue
		}
		history[r.Channel] = append(history[r.Channel], porcupine.Operation{
			ClientId: r.Client, Call: r.Start.UnixNano(), Return: r.End.UnixNano(), Output: entry{seq: last, read: true},
		})
	}
	for channel, ops := range history {
		switch linearizable(ops, timeout) {
		case porcupine.Illegal:
			c.r.find(&c.r.Wrong, "the appends and reads of %s are not linearizable", channel)
		case porcupine.Unknown:
			c.r.find(&c.r.Wrong, "the linearizability check of %s did not finish within %v", channel, timeout)
		}
	}
}

// linearizable checks one channel's operations. Appends alone need no search, because their sequences fix their
// order: no append may return before an append with a lower sequence is called.
func linearizable(ops []porcupine.Operation, timeout time.Duration) porcupine.CheckResult {
	result := func(op porcupine.Operation) entry {
		e, _ := op.Output.(entry)
		return e
	}
	if slices.ContainsFunc(ops, func(op porcupine.Operation) bool { return result(op).read }) {
		return porcupine.CheckOperationsTimeout(log, ops, timeout)
	}
	slices.SortFunc(ops, func(a, b porcupine.Operation) int { return cmp.Compare(result(a).seq, result(b).seq) })
	latestCall := int64(math.MinInt64)
	for i, op := range ops {
		if op.Return < latestCall || i > 0 && result(op).seq == result(ops[i-1]).seq {
			return porcupine.Illegal
		}
		latestCall = max(latestCall, op.Call)
	}
	return porcupine.Ok
}

// mayBeStale reports whether a fault excuses a stale read. That is the case during and shortly after a fault on
// the node that served the read. It is also the case on any node just after an affected node returns, because
// that node may still act as the leader.
func (c *check) mayBeStale(r *Read) bool {
	return slices.ContainsFunc(c.h.Faults, func(w Window) bool {
		from, until := w.To, w.To.Add(c.h.Back)
		if slices.Contains(w.Nodes, r.Node) {
			from = w.From
			if !w.Serving { // a serving node learns of the new leader immediately
				until = w.To.Add(c.h.Grace)
			}
		}
		overlaps := r.Start.Before(until) && r.End.After(from)
		return !w.InOrder && len(w.Nodes) > 0 && overlaps
	})
}

// stale reports whether a read that ends at last missed an event that was accepted before the read began.
func (c *check) stale(r *Read, last uint64) bool {
	return slices.ContainsFunc(c.h.Ops, func(op Op) bool {
		acceptedBefore := op.Channel == r.Channel && op.Outcome == Accepted && op.End.Before(r.Start)
		return acceptedBefore && c.seqs[at(op.Channel, op.ID)] > last
	})
}

// entry is an operation's result: the sequence that was appended, or the last one that was read.
type entry struct {
	seq  uint64
	read bool
}

// log is the model of a channel's log. Its state is its last sequence.
var log = porcupine.Model{
	Init: func() any { return uint64(0) },
	Step: func(state, _, output any) (bool, any) {
		last, _ := state.(uint64)
		e, _ := output.(entry)
		if e.read {
			return e.seq == last, state
		}
		return e.seq > last, e.seq
	},
}
