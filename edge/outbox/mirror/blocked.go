package mirror

import (
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

const (
	blockedReason = "other changes wait too, because they would be incomplete without the removal"
	// maxBlockedMarks limits the rows that a long wait collects. The tables have the values of further marks.
	maxBlockedMarks = 500
)

// blocksAll reports whether the rest of a change must wait with its removals. The change that brings a removal waits as a whole.
// A later change waits if it may replace what is removed. Any write that follows a blocked one may depend on it, and waits too.
func (p *plan) blocksAll(writes Writes, v verdict, rest []step) bool {
	if len(v.waiting) == 0 || len(rest) == 0 {
		return false
	}
	if slices.ContainsFunc(writes.List, func(w Write) bool { return w.Blocked }) {
		return true
	}
	earlier := writes.allWaiting()
	if slices.ContainsFunc(v.waiting, func(r OutboxRemoval) bool { return !earlier.has(r) }) {
		return true
	}
	isPart := func(r OutboxRemoval) bool { return r.Kind == kindParticipant || r.Kind == kindItem }
	return slices.ContainsFunc(v.waiting, isPart) && slices.ContainsFunc(rest, p.mayReplace)
}

// mayReplace reports whether a step adds a participant or an item, or gives an item to someone else.
func (p *plan) mayReplace(s step) bool {
	if s.Operation != setParticipant && s.Operation != setItem {
		return false
	}
	return p.isNew(s.row()) || s.Fields[participantsField] != nil || s.Fields["roles"] != nil
}

// isNew reports whether wedsync neither has a row nor has refused it.
func (s *subject) isNew(key rowKey) bool { return !s.present[key] && s.lastRead(key) == nil }

// allWaiting returns the removals that earlier attempts have left with the writes.
func (w Writes) allWaiting() (all removalList) {
	for i := range w.List {
		all = append(all, w.waitingAt(i)...)
	}
	return all
}

// block makes a whole change wait, and returns the reasons for the wedding's problem. Its other removals are listed for approval too,
// because nothing else would remember that they were reported.
func (p *plan) block(writes Writes, v verdict, reasons reasonsByWrite) []string {
	for _, r := range v.all {
		if !v.waiting.has(r) {
			r.Reason = v.waiting[0].Reason
			v.waiting = append(v.waiting, r)
		}
	}
	problems := v.keep(writes, reasons)
	for i, w := range writes.List {
		from := writes.Reading.origins[i]
		rereadable := from.mark != "" && p.complete[w.row().kind]
		redundant := rereadable && (w.removes() || i >= maxBlockedMarks)
		isKeeper := len(reasons[i]) > 0
		appliedBefore := !w.Blocked && (from.refusal != "" || len(writes.waitingAt(i)) > 0)
		if appliedBefore || redundant && !isKeeper {
			continue
		}
		writes.Guard.Block(i)
		reasons[i] = append(reasons[i], blockedReason)
	}
	return append(problems, blockedReason)
}

// blockedFacts returns [Write.BlockedAt] for each fact or item whose last write is blocked. It leaves out the removals, which an approval decides.
func (w Writes) blockedFacts() map[string]uint64 {
	positions := map[string]uint64{}
	for _, write := range w.List {
		for _, name := range write.facts() {
			delete(positions, name)
			if write.BlockedAt != nil && !write.removes() {
				positions[name] = *write.BlockedAt
			}
		}
	}
	for _, r := range w.allWaiting() {
		for _, name := range r.write().facts() {
			delete(positions, name)
		}
	}
	return positions
}

// facts returns the names of the wedding's facts that a write changes. An item is one fact.
func (w Write) facts() []string {
	switch w.Operation {
	case setWedding:
		return slices.Collect(maps.Keys(w.Fields))
	case setItem, removeItem:
		return []string{facts.ItemPrefix + w.ID}
	}
	return nil
}

// statedSinceBlocked reports whether a blocked value is outdated. That includes the details of an outdated place or start.
func (m *mirror) statedSinceBlocked(w *wedding.Wedding, name string) bool {
	position, blocked := m.blockedAt[name]
	if !blocked {
		return false
	}
	isNewer := func(name string) bool { return w.Facts[name].Current().Stamp.Seq > position }
	f, _ := fact.Named(name)
	startMoved := f.Type == fact.Time && isNewer(facts.Start)
	return isNewer(name) || isNewer(f.Within) || startMoved
}
