package tracking

// attemptState says what is known about the attempts of a pending delivery.
//
//	waiting ──Grant──> granted ──Begin──> inFlight     Begin leads there from every state
//	   ^                  │                  │
//	   └─────Refused──────┴──────────────────┘
//
//	every state ──Doubt──> unknown ──close──> assumed
type attemptState int

const (
	waiting  attemptState = iota // no attempt is under way, and the earlier ones are accounted for
	granted                      // the first attempt may begin without a report
	inFlight                     // an attempt has begun, and has no response
	unknown                      // after a takeover, any number of attempts may have begun
	assumed                      // those unknown attempts are accounted for, as if they had arrived
)

// calling reports whether a result may still be reported.
func (s attemptState) calling() bool { return s == granted || s == inFlight }

// mayArrive reports whether an attempt can change, or may have changed, what the recipient has.
func (s attemptState) mayArrive() bool { return s.calling() || s == unknown }

// observed reports whether the wedding has seen the start of the last attempt, if there was one.
func (s attemptState) observed() bool { return s != unknown && s != assumed }

func (p *Pending) state() attemptState {
	switch {
	case p.Doubted && p.Open:
		return unknown
	case p.Doubted:
		return assumed
	case p.Open && p.granted:
		return granted
	case p.Open:
		return inFlight
	}
	return waiting
}

func (p *Pending) become(s attemptState) {
	p.Open = s.mayArrive()
	p.Doubted = !s.observed()
	p.granted = s == granted
}

// begin notes that a new attempt has started.
func (p *Pending) begin() {
	p.become(inFlight)
	p.Lost = false
}

// close notes that the attempts so far are accounted for.
func (p *Pending) close() {
	if p.state().observed() {
		p.become(waiting)
	} else {
		p.become(assumed)
	}
}

// origin says how a delivery became pending.
type origin int

const (
	// A routed delivery was noted before its first attempt.
	routed origin = iota
	// A standalone delivery is sent whatever the person knows, unless it has to wait and another message covers it.
	standalone
	// An unexpected delivery was added by its attempt. It may be a repeat that never finishes, so no correction waits for it.
	unexpected
)

func (p *Pending) origin() origin {
	switch {
	case p.Alone:
		return standalone
	case p.Unexpected:
		return unexpected
	}
	return routed
}

func (p *Pending) setOrigin(o origin) {
	p.Alone = o == standalone
	p.Unexpected = o == unexpected
}
