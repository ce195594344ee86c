package delivery

// Full reports whether no more than the reserve is free and integrations are waiting for slots, however slow the vendors are.
func (g *Gate) Full() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.onlyReserveLeft() {
		return false
	}
	for _, v := range g.entries {
		queued := v.list != nil && v.list != &g.reserved
		if queued && g.withinLimits(v) {
			return true
		}
	}
	return false
}
