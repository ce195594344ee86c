package facts

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// Claim is one source's value for a fact.
type Claim struct {
	Value  string      `json:"v"`
	Stamp  event.Stamp `json:"s"`
	Source string      `json:"by"`
	// Author is the supplier who stated a decisive fact, or the owner who proposed a value or stated a booking; see Owner.String.
	Author string `json:"author,omitempty"`
	// Partial is set for a list that leaves the items of others alone. Release 1.7 and earlier stored lists without it.
	Partial bool `json:"partial,omitempty"`
	// Derived is set if no event has stated the value of this booking; see Set.DeriveCancellations.
	Derived bool `json:"derived,omitempty"`
}

// Fact holds the claims that matter for one fact.
type Fact struct {
	// Claims are the newest claim and the newest one with a different value, in that order. A decisive fact and a booking keep
	// more, because it matters who changed them, and the end depends on how the start has moved. So does the delay, which a list may include.
	Claims []Claim `json:"claims,omitempty"`
	// Dissent is the newest claim from a source that does not own the fact.
	Dissent *Claim `json:"dissent,omitempty"`
	// Dismissed identifies the conflict that the planner has last seen.
	Dismissed string `json:"dismissed,omitempty"`
	// Unrouted is set if the value comes from an event about another wedding, which has not reached this one's people.
	Unrouted bool `json:"unrouted,omitempty"`
	// Unreported is set if the planner must be alerted to the fact's conflict. Alerts has the times of the latest alerts.
	Unreported bool        `json:"unreported,omitempty"`
	Alerts     []time.Time `json:"alerts,omitempty"`
}

// DissentAt is the Stamp.At of a fact from a source that does not own it. Every value from the owner is newer.
const DissentAt = 0

// decisiveKept is the number of claims that a decisive fact keeps.
const decisiveKept = 16

// Current returns the fact's value, or the zero Claim if there is none. f may be nil.
func (f *Fact) Current() Claim {
	if f == nil || len(f.Claims) == 0 {
		return Claim{}
	}
	return f.Claims[0]
}

// previous returns the newest claim that differs from the current one, or the zero Claim.
func (f *Fact) previous(name string) Claim {
	if f == nil {
		return Claim{}
	}
	return collect.First(f.Claims, func(c Claim) bool { return !Same(name, c.Value, f.Claims[0].Value) })
}

// trim removes the claims of a decisive fact that matter least: the copies of one publish and, if there are too many,
// a restatement or an old claim. It keeps the planner's last claim, and the one that the newest list was published for. end
// and list are the stamps of the wedding's end and of that list. The claims that were current at the stamps in placed are kept
// in addition.
func (f *Fact) trim(end, list event.Stamp, placed []event.Stamp) {
	for i := len(f.Claims) - 1; i > 0; i-- {
		if SamePublish(f.Claims[i].Stamp, f.Claims[i-1].Stamp) && f.Claims[i].Value == f.Claims[i-1].Value {
			f.Claims = slices.Delete(f.Claims, i, i+1)
		}
	}
	last := len(f.Claims) - 1
	var needed []int
	for _, stamp := range placed {
		if at := ClaimIndexAt(f, stamp); at >= decisiveKept && len(needed) < 2*decisiveKept {
			needed = collect.AppendNew(needed, at)
		}
	}
	if last < decisiveKept+len(needed) {
		return
	}
	drop := last
	if end.Accepted != 0 && f.Claims[last-1].Stamp.After(end) { // the oldest claim is the start that the end belongs to
		drop = last - 1
	}
	planners := slices.IndexFunc(f.Claims, byPlanner)
	for drop == planners || drop == ClaimIndexAt(f, list) || slices.Contains(needed, drop) {
		drop--
	}
	for i := last - 1; i > 0; i-- {
		if f.Claims[i].Value == f.Claims[i+1].Value && i != planners {
			drop = i
			break
		}
	}
	f.Claims = slices.Delete(f.Claims, drop, drop+1)
}

// ClaimIndexAt returns the index of the claim that was current when a statement was made, or -1. f may be nil.
func ClaimIndexAt(f *Fact, stamp event.Stamp) int {
	if f == nil {
		return -1
	}
	return slices.IndexFunc(f.Claims, func(c Claim) bool { return !c.Stamp.After(stamp) || SamePublish(c.Stamp, stamp) })
}

// SamePublish reports whether two stamps belong to copies of one event, which was published on several channels.
func SamePublish(a, b event.Stamp) bool { return a.At == b.At && a.Accepted == b.Accepted }

// StampAt returns the stamp of something that no event has caused.
func StampAt(now time.Time) event.Stamp {
	return event.Stamp{At: now.UnixMicro(), Accepted: now.UnixMicro()}
}

// byPlanner reports whether a claim of a decisive fact comes from the product or the couple.
func byPlanner(c Claim) bool { return c.Author == "" }

// LaterClaimTime returns when the later of two claims was made.
func LaterClaimTime(a, b Claim) time.Time { return time.UnixMicro(max(a.Stamp.At, b.Stamp.At)).UTC() }
