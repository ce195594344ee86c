package mirror

import (
	"context"
	"slices"
)

// Guard decides which removals of one change wait for approval, and keeps them meanwhile. A write is an index in Writes.List.
type Guard interface {
	// Waiting returns the removals that an earlier attempt has left with a write. The rest of that write has taken effect, unless it is blocked.
	Waiting(write int) []OutboxRemoval
	// Review returns the removals that must wait, each with its reason. over is set if the wedding has taken place.
	Review(ctx context.Context, reported, unreported []OutboxRemoval, over bool) ([]OutboxRemoval, error)
	// Keep leaves a removal with a write, which is then refused.
	Keep(write int, removal OutboxRemoval)
	// Block makes a refused write return with the next change of its subject, with [Write.Blocked] set.
	Block(write int)
}

// removalList has removals from one subject.
type removalList []OutboxRemoval

func (all removalList) has(r OutboxRemoval) bool { return slices.ContainsFunc(all, r.Same) }

func (all removalList) removes(key rowKey) bool {
	return slices.ContainsFunc(all, func(r OutboxRemoval) bool { return r.Action == actionRemove && r.row() == key })
}

// leaveOut returns what remains of some steps without the removals.
func (all removalList) leaveOut(steps []step) (rest []step) {
	for _, s := range steps {
		stripped := false
		for _, r := range s.Removals() {
			if all.has(r) {
				s.Fields = r.strip(s.Fields)
				stripped = true
			}
		}
		if !stripped || len(s.Fields) > 0 {
			rest = append(rest, s)
		}
	}
	return rest
}

func (w Writes) waitingAt(write int) []OutboxRemoval {
	if w.Guard == nil {
		return nil
	}
	return w.Guard.Waiting(write)
}

// resume returns the steps for the waiting removals of a write. It leaves out those that a plan derives from the tables again.
func (s *subject) resume(writes Writes, at int) (steps []step) {
	for _, r := range writes.waitingAt(at) {
		derived := s.complete[r.Kind] && writes.Reading.origins[at].mark != ""
		if !derived && s.loses(r) {
			steps = append(steps, step{Write: r.write(), at: at, resumed: &r})
		}
	}
	return steps
}

// outstanding returns a step for the part of a write that has yet to take effect, without its waiting removals. It may return none.
//
// A removal waits only if wedsync has its subject. If that is missing, it was erased or deleted during the wait, and nothing that has
// been blocked may create it again. After an interruption, the writes themselves may have removed it.
func (s *subject) outstanding(writes Writes, at int) []step {
	w, waiting := writes.List[at], removalList(writes.waitingAt(at))
	if len(waiting) > 0 && !w.Blocked {
		return nil
	}
	if w.Blocked && writes.Interrupted == nil && !s.exists() && len(writes.allWaiting()) > 0 {
		return nil
	}
	return waiting.leaveOut([]step{{Write: w, at: at}})
}

func overridden(r OutboxRemoval, by []step) bool {
	return slices.ContainsFunc(by, func(s step) bool { return s.resumed == nil && s.Overrides(r) })
}

// dropOverridden ends the wait of the resumed removals whose rows or values the product has written again.
func dropOverridden(steps []step) []step {
	return slices.DeleteFunc(slices.Clone(steps), func(s step) bool {
		if s.resumed == nil {
			return false
		}
		precedes := func(other step) bool { return other.Blocked && other.at <= s.at }
		return overridden(*s.resumed, slices.DeleteFunc(slices.Clone(steps), precedes))
	})
}

// verdict is the result of reviewing the removals of a change.
type verdict struct {
	steps   []step      // the whole change
	all     removalList // those that were reviewed
	waiting removalList
}

// review decides which removals among some steps must wait. trial is a mirror of those steps, which it uses up.
func (p *plan) review(ctx context.Context, writes Writes, trial *mirror, steps []step) (v verdict, err error) {
	reported, unreported := p.removals(steps, writes.allWaiting(), p.replacesItems(ctx, trial))
	v = verdict{steps: steps, all: slices.Concat(reported, unreported)}
	if writes.Guard == nil || len(v.all) == 0 {
		return v, nil
	}
	v.waiting, err = writes.Guard.Review(ctx, reported, unreported, p.wedding.Snapshot().Over(p.env.Now()))
	if v.all.removes(p.root()) && !v.waiting.removes(p.root()) {
		v.waiting = nil // nothing is left to protect
	}
	return v, err
}

// keep leaves each waiting removal with one of the writes, and adds to that write's reasons. It returns those reasons.
func (v verdict) keep(writes Writes, reasons reasonsByWrite) (added []string) {
	for _, r := range v.waiting {
		at := keepingWrite(r, writes, v.steps)
		writes.Guard.Keep(at, r)
		reasons[at] = append(reasons[at], r.refusal())
		added = append(added, r.refusal())
	}
	return added
}

// removals returns what some steps would take from wedsync, according to whether a trigger or a function has reported it.
// New items do not excuse a removal that has waited earlier, because they may have nothing to do with it.
func (p *plan) removals(steps []step, earlier removalList, replaced bool) (reported, unreported []OutboxRemoval) {
	for i, s := range steps {
		for _, r := range s.Removals() {
			switch {
			case !p.loses(r), overridden(r, steps[i+1:]), s.derived && p.acceptedBefore(r):
			case replaced && s.Operation == removeItem && !earlier.has(r), p.isHarmless(r):
			case s.resumed != nil, s.derived && !p.isReported(r):
				unreported = append(unreported, r)
			default:
				reported = append(reported, r)
			}
		}
	}
	return reported, unreported
}

// keepingWrite returns the write that keeps a removal. That stays the same during the wait, so that other changes do not void an approval.
func keepingWrite(r OutboxRemoval, writes Writes, steps []step) (at int) {
	for i := range writes.List {
		if slices.ContainsFunc(writes.waitingAt(i), r.Same) {
			return i
		}
	}
	for _, s := range steps {
		if s.Overrides(r) {
			at = s.at
		}
	}
	return at
}

// acceptedBefore reports whether the baseline has a removal already, as it does after an interrupted or invalid attempt.
func (p *plan) acceptedBefore(r OutboxRemoval) bool {
	last, sum := p.lastRead(r.row())[r.Field], p.currentSum(r.row(), r.Field)
	if r.Action == actionRemove {
		return last == fieldState(owed+sum)
	}
	return last.sum() == sum
}

func (p *plan) isReported(r OutboxRemoval) bool {
	if r.Action != actionRemove {
		return p.marked[r.row()][r.Field] != nil
	}
	// If overlapping transactions end a supplier's two bookings, each trigger reports that the other booking remains.
	return p.deleted[r.row()] || r.Kind == kindParticipant && p.marked[r.row()] != nil
}

// hideWaiting takes the values that wait out of the product's rows, so that the baseline keeps their former state.
func (p *plan) hideWaiting() {
	if p.lacks(weddingRow) && p.waiting.removes(weddingRow) {
		p.waiting = slices.Concat(p.waiting, p.impliedRemovals())
	}
	for _, r := range p.waiting {
		if key := r.row(); r.Field != "" && p.rows[key] != nil {
			p.rows[key] = r.strip(p.rows[key])
		}
	}
}

// impliedRemovals returns the removals of a wedding's parts. They wait with that of the wedding, and are reviewed if it returns.
func (p *plan) impliedRemovals() (all removalList) {
	for key := range p.present {
		if p.lacks(key) && p.wasInTables(key) {
			all = append(all, OutboxRemoval{Action: actionRemove, Kind: key.kind, ID: key.id})
		}
		all = append(all, Write{Operation: "set_" + key.kind, ID: key.id, Fields: p.rows[key]}.Removals()...)
	}
	return all
}
