package delivery

// Full reports whether no more than the reserve is free and integrations are waiting for slots, however slow the vendors are.
func (g *Gate) Full() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.onlyReserveLeft() {
		return false
	}
	for _, v := range g.entries {
		if g.waitsWithinLimits(v) {
			return true
		}
	}
	return false
}

// NodeLimited reports whether an integration waits only because the node has too few free slots.
func (g *Gate) NodeLimited(id string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	v := g.entries[id]
	return v != nil && g.onlyReserveLeft() && g.waitsWithinLimits(v)
}

// HostCrowded reports whether an integration's first call must wait because its host holds most of the node's slots.
func (g *Gate) HostCrowded(id string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	v := g.entries[id]
	return v != nil && v.inFlight == 0 && !g.hostHasRoom(v)
}

func (g *Gate) waitsWithinLimits(v *gateEntry) bool {
	queued := v.list != nil && v.list != &g.reserved
	return queued && g.withinLimits(v)
}
