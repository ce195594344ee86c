package cluster

// PredatesWorkers returns the names of the members whose release does not know the worker role.
//
// Deprecated: Nodes no longer run beside such members, so they do not affect placement.
func (v *View) PredatesWorkers() (names []string) {
	for _, m := range v.members {
		if m.State != Joining && m.Shards == 0 {
			names = append(names, m.Name)
		}
	}
	return names
}

// SetFailed announces whether this node is unfit.
//
// Deprecated: Use [Gossip.SetUnfit], which also announces the reason.
func (g *Gossip) SetFailed(failed bool) error {
	return g.change(func(m *meta) { m.Failed = failed })
}
