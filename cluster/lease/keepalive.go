package lease

// KeepRenewing makes this node renew its session even while it has no lease, so that Valid shows whether its writes to the
// log succeed. It lasts until Close.
func (l *Leases) KeepRenewing() { l.claims("", 1) }
