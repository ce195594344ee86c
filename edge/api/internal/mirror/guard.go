package mirror

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding"
)

// Guard decides which removals of one change wait for approval, and keeps them meanwhile. A write is an index in Writes.List.
type Guard interface {
	// Waiting returns the removals that an earlier attempt has left with a write. The rest of that write has taken effect.
	Waiting(write int) []OutboxRemoval
	// Review returns the removals that must wait, each with its reason. over is set if the wedding has taken place.
	Review(ctx context.Context, reported, unreported []OutboxRemoval, over bool) ([]OutboxRemoval, error)
	// Keep leaves a removal with a write, which is then refused.
	Keep(write int, removal OutboxRemoval)
}

// removalList has removals from one subject.
type removalList []OutboxRemoval

func (all removalList) removes(key rowKey) bool {
	return slices.ContainsFunc(all, func(r OutboxRemoval) bool { return r.Action == actionRemove && r.row() == key })
}

// leaveOut returns what remains of some steps without the removals.
func (all removalList) leaveOut(steps []step) (rest []step) {
	for _, s := range steps {
		stripped := false
		for _, r := range s.Removals() {
			if slices.ContainsFunc(all, r.Same) {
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

func overridden(r OutboxRemoval, by []step) bool {
	return slices.ContainsFunc(by, func(s step) bool { return s.resumed == nil && s.Overrides(r) })
}

// dropOverridden ends the wait of the resumed removals whose rows or values the product has written again.
func dropOverridden(steps []step) []step {
	return slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return s.resumed != nil && overridden(*s.resumed, steps) })
}

// review returns the removals among some steps that must wait. It leaves each with one of the writes, and adds to that write's reasons.
func (p *plan) review(ctx context.Context, writes Writes, steps []step, reasons reasonsByWrite) (removalList, error) {
	reported, unreported := p.removals(steps)
	if writes.Guard == nil || len(reported)+len(unreported) == 0 {
		return nil, nil
	}
	waiting, err := writes.Guard.Review(ctx, reported, unreported, p.wedding.Over(p.env.Now()))
	if err != nil {
		return nil, err
	}
	if removalList(slices.Concat(reported, unreported)).removes(p.root()) && !removalList(waiting).removes(p.root()) {
		return nil, nil // nothing is left to protect
	}
	for _, r := range waiting {
		at := keeperOf(r, writes, steps)
		writes.Guard.Keep(at, r)
		reasons[at] = append(reasons[at], r.refusal())
	}
	return waiting, nil
}

// removals returns what some steps would take from wedsync, according to whether a trigger or a function has reported it.
func (p *plan) removals(steps []step) (reported, unreported []OutboxRemoval) {
	for i, s := range steps {
		for _, r := range s.Removals() {
			switch {
			case !p.loses(r), overridden(r, steps[i+1:]), s.derived && p.acceptedBefore(r):
			case s.resumed != nil, s.derived && !p.isReported(r):
				unreported = append(unreported, r)
			default:
				reported = append(reported, r)
			}
		}
	}
	return reported, unreported
}

// keeperOf returns the write that keeps a removal. That stays the same during the wait, so that other changes do not void an approval.
func keeperOf(r OutboxRemoval, writes Writes, steps []step) (at int) {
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
		switch key := r.row(); {
		case r.Field != "" && p.rows[key] != nil:
			p.rows[key] = r.strip(p.rows[key])
		case r.Kind == kindParticipant:
			p.hideSuccessors(p.wedding.ParticipantByID(r.ID))
		}
	}
}

// impliedRemovals returns the removals of a wedding's parts. They wait with that of the wedding, and are reviewed if it returns.
func (p *plan) impliedRemovals() (all removalList) {
	for key := range p.held {
		if p.lacks(key) && p.wasInTables(key) {
			all = append(all, OutboxRemoval{Action: actionRemove, Kind: key.kind, ID: key.id})
		}
		all = append(all, Write{Operation: "set_" + key.kind, ID: key.id, Fields: p.rows[key]}.Removals()...)
	}
	return all
}

// hideSuccessors makes a supplier's new key wait with the removal of the old one, which would otherwise be the supplier's last message.
func (p *plan) hideSuccessors(leaving *wedding.Participant) {
	addresses := addressesOf(p.contact(leaving.Owner[wedding.SupplierVar]))
	isShared := func(address string) bool { return slices.Contains(addresses, address) }
	for key, row := range p.rows {
		if key.kind != kindParticipant || p.held[key] || p.lastRead(key) != nil {
			continue
		}
		if !slices.ContainsFunc(append(addressesOf(p.contact(key.id)), row.text("email"), row.text("mobile")), isShared) {
			continue
		}
		delete(p.rows, key)
		for item, fields := range p.rows {
			if p.held[item] && slices.Contains(spellings(fields[participantsField]), key.id) {
				delete(fields, participantsField)
			}
		}
	}
}
