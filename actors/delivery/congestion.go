package delivery

import "time"

const (
	// briskCall is the longest that calls may take on average for the slots, and not the vendors, to count as the limit.
	briskCall = time.Second
	// nearlyFull is the divisor of the capacity that gives the most slots that a congested gate has free. It includes those
	// that a single host leaves.
	nearlyFull = firstCallFactor + 1
)

// Congested reports whether the node's call slots limit its deliveries: nearly all are in use, integrations are waiting for
// them, and the vendors respond briskly; see Heard. It is false if slow vendors hold the slots, or if the integrations
// wait because of their own limits, or an owner's, a host's or a mail account's limit.
func (g *Gate) Congested() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.full() {
		return false
	}
	now := time.Now()
	return g.ended.at(now) >= g.capacity && g.stalled(now) <= g.capacity/2 && g.anyWaitsForNode()
}

// Full reports whether nearly all slots are in use and integrations are waiting for them, however slow the vendors are.
func (g *Gate) Full() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.full() && g.anyWaitsForNode()
}

func (g *Gate) full() bool { return g.queued > 0 && g.free() <= g.capacity/nearlyFull }

// stalled returns the number of slots held by integrations that have had no response lately.
func (g *Gate) stalled(now time.Time) (slots int) {
	for l := g.calling.first; l != nil; l = l.next {
		if now.Sub(l.value.progressAt) > briskCall {
			slots += l.value.inFlight
		}
	}
	return slots
}

func (g *Gate) anyWaitsForNode() bool {
	for class := range g.turns {
		for turn := g.turns[class].first; turn != nil; turn = turn.next {
			for l := turn.value.waiting[class].first; l != nil; l = l.next {
				if g.waitsForNode(l.value) {
					return true
				}
			}
		}
	}
	return false
}

// waitsForNode reports whether a queued integration lacks nothing but free slots.
func (g *Gate) waitsForNode(v *gateEntry) bool {
	if h := g.hosts[v.host]; h.inFlight > 0 && h.earned == 0 && !g.hostHasRoom(v) {
		return false
	}
	return v.withinLimit() && g.withinShare(v.owner, v.inFlight) && g.accounts[v.account] == 0
}

// recentCount estimates how often something has happened in the last briskCall. The zero value is ready for use.
type recentCount struct {
	since             time.Time // the start of the current period
	current, previous int
}

func (r *recentCount) advance(now time.Time) {
	switch age := now.Sub(r.since); {
	case age >= 2*briskCall:
		*r = recentCount{since: now}
	case age >= briskCall:
		*r = recentCount{since: r.since.Add(briskCall), previous: r.current}
	}
}

func (r *recentCount) add(now time.Time) {
	r.advance(now)
	r.current++
}

func (r *recentCount) at(now time.Time) int {
	r.advance(now)
	overlap := 1 - float64(now.Sub(r.since))/float64(briskCall)
	return r.current + int(overlap*float64(r.previous))
}
