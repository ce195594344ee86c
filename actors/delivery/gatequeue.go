package delivery

import (
	"cmp"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/turns"
)

// enqueue adds an integration to its owner's queue.
func (g *Gate) enqueue(v *gateEntry) {
	o := v.owner
	o.waiting.Of(v.rank).push(&v.link, v)
	g.queued++
	if v.list.n == 1 {
		g.turns.Of(v.rank).push(o.turn.Of(v.rank), o)
	}
}

// unlist removes an integration from its owner's queue or cancels its reservation.
func (g *Gate) unlist(v *gateEntry) {
	switch o := v.owner; v.list {
	case &g.reserved:
		g.reserved.remove(&v.link)
		g.count(v, -1)
	case o.waiting.Of(v.rank):
		v.leave()
		g.queued--
		if o.waiting.Of(v.rank).n == 0 {
			o.turn.Of(v.rank).leave()
		}
	}
}

// firstEligible returns the first integration of a rank that may take a slot, or nil. It starts at an owner's turn.
func (g *Gate) firstEligible(turn *link[*gateOwner], rank turns.Rank) *gateEntry {
	for ; turn != nil; turn = turn.next {
		o := turn.value
		if o.held >= g.free() || !g.withinShare(o, 0) {
			continue
		}
		for l := o.waiting.Of(rank).first; l != nil; l = l.next {
			if g.mayTake(l.value) {
				return l.value
			}
		}
	}
	return nil
}

// reserve reserves slots for eligible integrations and wakes them. While a slot is free, it skips only owners and
// integrations that hold a slot, and those whose host or account has no room.
func (g *Gate) reserve() {
	var from turns.ByRank[*link[*gateOwner]] // the owners before these are not eligible
	for i := range from {
		from[i] = g.turns[i].first
	}
	for g.queued > 0 && g.free() > 0 {
		v := g.choose(&from)
		if v == nil {
			return
		}
		o, turn := v.owner, v.owner.turn.Of(v.rank)
		next := turn.next
		g.unlist(v)
		if turn.list != nil {
			turn.leave()
			g.turns.Of(v.rank).push(turn, o)
			next = cmp.Or(next, turn)
		}
		*from.Of(v.rank) = next
		g.reserved.push(&v.link, v)
		g.count(v, 1)
		v.reservedAt = time.Now()
		g.wakes = append(g.wakes, v.wake)
		v.wake = nil
	}
}

// choose returns the integration that gets the next slot, or nil. It advances from to each rank's first eligible owner.
func (g *Gate) choose(from *turns.ByRank[*link[*gateOwner]]) (chosen *gateEntry) {
	var first turns.ByRank[*gateEntry]
	contested := false
	for r := turns.LowestRank; r <= turns.HighestRank; r++ {
		v := g.firstEligible(*from.Of(r), r)
		if v == nil {
			*from.Of(r) = nil
			continue
		}
		*from.Of(r), *first.Of(r) = v.owner.turn.Of(r), v
		contested = chosen != nil
		chosen = v
	}
	if !contested { // a rank that is seldom eligible keeps the turns that it has waited
		return chosen
	}
	rank, _ := g.ranks.NextRank(func(r turns.Rank) bool { return *first.Of(r) != nil })
	return *first.Of(rank)
}
