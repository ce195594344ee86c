package egress

import (
	"slices"
	"time"
)

const (
	// hangsAfter is how long a host may be silent during a call before it is checked.
	hangsAfter = time.Second
	// checkGap is the shortest time between two checks of a host.
	checkGap = time.Second
	// findingLasts is how long a finding explains further failed or slow calls.
	findingLasts = 5 * time.Second
)

// finding is the result of a check. The zero value means that the host is down, or that no other node could be asked.
type finding struct {
	reachable bool
	blocked   error     // nil unless the host is blocked
	peer      string    // the node that reaches a blocked host
	compared  time.Time // when it did
}

// host is a host and port that this node has called. HostChecker.mu guards its fields.
type host struct {
	finding

	address   string
	owners    []string               // at most severalOwners
	shared    bool                   // a shared account calls it
	calls     map[*Attempt]time.Time // when each call in progress began
	called    time.Time
	responded time.Time

	strikes  int // consecutive checks that have found it blocked, without a response in between
	checked  time.Time
	checking bool
	wanted   chan struct{} // closed after the next check; nil if none has been requested
}

func (h *host) add(a *Attempt) {
	h.calls[a] = time.Now()
	h.shared = h.shared || a.origin.Shared
	if len(h.owners) < severalOwners && !slices.Contains(h.owners, a.origin.Owner) {
		h.owners = append(h.owners, a.origin.Owner)
	}
}

// requestCheck returns a channel that is closed when the host has a new finding.
func (h *host) requestCheck() <-chan struct{} {
	if h.wanted == nil {
		h.wanted = make(chan struct{})
	}
	return h.wanted
}

// record ends a check that began at the given time.
func (h *host) record(next finding, began time.Time) {
	since := began
	if h.blocked != nil {
		since = h.checked
	}
	h.strikes++
	if next.blocked == nil || h.responded.After(since) {
		h.strikes = 0
	}
	h.finding = next
	h.checked = time.Now()
	h.checking = false
	if h.wanted != nil {
		close(h.wanted)
		h.wanted = nil
	}
}

// doubtful reports whether the next check could find the host newly blocked, or give it its second strike.
func (h *host) doubtful() bool { return h.blocked == nil || h.strikes == 1 }

// due reports whether a check should start. faulty reports whether the node has a fault.
func (h *host) due(now time.Time, faulty bool) bool {
	age := now.Sub(h.checked)
	switch {
	case h.checking, age < checkGap:
		return false
	case h.wanted != nil:
		return true
	case h.blocked != nil:
		return faulty || age >= findingLasts
	}
	return age >= findingLasts && h.hangs(now)
}

// urgency is highest for the host of a shared account. Next is one that has just begun to fail, so that it does not wait for dead hosts.
func (h *host) urgency() int {
	switch {
	case h.shared:
		return 2
	case h.responded.After(h.checked):
		return 1
	}
	return 0
}

func (h *host) hangs(now time.Time) bool {
	if now.Sub(h.responded) < hangsAfter {
		return false
	}
	for _, began := range h.calls {
		if now.Sub(began) >= hangsAfter {
			return true
		}
	}
	return false
}

func (h *host) idle() bool { return len(h.calls) == 0 && !h.checking && h.wanted == nil }
