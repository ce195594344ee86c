package ws

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// stateEpoch is the epoch of every wedding's channel, because their positions do not refer to the log.
const stateEpoch = "state"

// stateOffset identifies a state, so that any node can recognize a client's state. It is 0 for no state. From the highest bit
// down, it has the meaning of the channel's ID, the wedding's version plus one, and a hash of the payload. It fits in a
// JavaScript number.
type stateOffset uint64

const (
	versionBits = 27
	hashBits    = 24
)

func offsetOf(m meaning, version, hash uint64) stateOffset {
	version = (version + 1) % (1 << versionBits)
	return stateOffset(uint64(m)<<(versionBits+hashBits) | version<<hashBits | hash>>(64-hashBits))
}

func (o stateOffset) meaning() meaning { return meaning(o >> (versionBits + hashBits)) }

func (o stateOffset) version() uint64 { return uint64(o>>hashBits) % (1 << versionBits) }

// meaning says what a channel's ID is to a subscriber. A bare ID such as 8 can be one wedding's and another couple's, and
// leads to the other wedding when one of the two is created or deleted. A subscriber keeps the meaning that it has seen.
type meaning uint8

const (
	meansAny     meaning = iota // the ID is explicit, or the subscriber has no state, or has it from release 1.5
	meansFirst                  // the wedding that had the ID before its kind was known
	meansCouple                 // the couple with the ID
	meansWedding                // the wedding with the ID
	meansOnly                   // the one wedding that the ID can mean, or none if there are two; no offset has it
)

func isBare(id string) bool { return event.ParseWeddingName(id).Kind == event.BareID }

// meaningOf returns what an ID is to a wedding that it leads to.
func meaningOf(w *wedding.Wedding, id string) meaning {
	switch {
	case !isBare(id):
		return meansAny
	case w.Knows(facts.WeddingName(id)):
		return meansWedding
	case w.Knows(facts.CoupleName(id)):
		return meansCouple
	case slices.Contains(w.Keys(), id):
		return meansFirst
	}
	return meansAny
}

// meaningFor returns what an ID means to a viewer who has a state. A couple means their own wedding from the start. Without a
// viewer, nothing says which of two weddings the token was meant for.
func meaningFor(v *viewer, has stateOffset, id string) meaning {
	if !isBare(id) {
		return meansAny
	}
	switch {
	case has.meaning() != meansAny:
		return has.meaning()
	case v == nil:
		return meansOnly
	case v.Owner.Name() == facts.CoupleName(id):
		return meansCouple
	}
	return meansAny
}

// choose returns the first of some weddings that has an ID in this meaning, or nil.
func (m meaning) choose(found []*wedding.Wedding, id string) *wedding.Wedding {
	if m == meansOnly && len(found) > 0 && found[0].ID == found[len(found)-1].ID {
		return found[0]
	}
	for _, w := range found {
		if m.fits(w, id) {
			return w
		}
	}
	return nil
}

func (m meaning) fits(w *wedding.Wedding, id string) bool {
	switch m {
	case meansOnly: // one wedding cannot show that
		return false
	case meansFirst:
		return slices.Contains(w.Keys(), id)
	case meansCouple:
		return w.Knows(facts.CoupleName(id)) || w.Named(facts.CoupleName(id).String())
	case meansWedding:
		return w.Named(facts.WeddingName(id).String())
	}
	return true
}
