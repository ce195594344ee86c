package tracking

// StateOf returns the name of a pending delivery's state.
func StateOf(p *Pending) string {
	return [...]string{waiting: "waiting", granted: "granted", inFlight: "in flight", unknown: "unknown", assumed: "assumed"}[p.state()]
}
