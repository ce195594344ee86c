// Package people simulates how suppliers respond to a season's changes, and counts those who are missed.
//
// It runs the rules of package wedding in virtual time, without a node. What a person knows and what the planner has
// been told are tracked here, apart from the wedding's record, so the rules are not asked to judge themselves.
package people

import (
	"context"
	"math"
	"math/rand/v2"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/messaging"
)

// These figures are assumptions, not measurements. docs/measure/load.md lists the main ones.
const (
	suppliersPerWedding = 8
	atCeremony          = 5   // of them; their items follow the ceremony, and the others have fixed ones
	itemShare           = 0.5 // of the changes; they move one supplier's item instead of the ceremony
	bookedBefore        = 12 * 7 * 24 * time.Hour
	mostChanges         = 3 // of a wedding; each number up to this one is equally likely
	lastChange          = time.Hour

	bouncingShare = 0.05 // of the mail addresses
	smsShare      = 0.6  // of the suppliers; they get reminders by SMS too
	unmappedShare = 0.02 // of the suppliers; no mapping reaches them
	declineShare  = 0.02 // of the answers
)

// habit is how somebody treats messages.
type habit struct {
	reads   float64       // the share of the messages
	delay   time.Duration // the median time until a message is read; log-normal
	answers bool
}

func drawHabit(rng *rand.Rand) habit {
	switch draw := rng.Float64(); {
	case draw < 0.6:
		return habit{reads: 1, delay: 15 * time.Minute, answers: true}
	case draw < 0.9:
		return habit{reads: 0.5, delay: 12 * time.Hour, answers: true}
	}
	return habit{reads: 0.5, delay: 12 * time.Hour}
}

// drawChanges returns how long before the wedding each change is made. The times are log-uniform, so changes become
// more frequent as the wedding approaches.
func drawChanges(rng *rand.Rand) (before []time.Duration) {
	for range rng.IntN(mostChanges + 1) {
		before = append(before, time.Duration(float64(lastChange)*math.Pow(float64(bookedBefore/lastChange), rng.Float64())))
	}
	return before
}

const (
	eve = 24 * time.Hour
	// grace is how long a change may go unanswered on the eve without the planner having been told.
	grace = 2 * time.Hour
)

// Result counts the suppliers of all weddings. Stale, Unconfirmed and Told describe them 24 hours before their wedding.
type Result struct {
	People      int `json:"people"`
	Stale       int `json:"stale"`       // they have not read their current times
	Unconfirmed int `json:"unconfirmed"` // they have neither confirmed nor declined them
	Told        int `json:"told"`        // the unconfirmed people whom the planner has been asked to call
	// Missed counts the people who were unconfirmed without the planner having been told: either 24 hours before the
	// wedding, about a change that was at least two hours old, or when the wedding began.
	Missed    int `json:"missed"`
	Reminders int `json:"reminders"`
	Calls     int `json:"calls"` // requests to the planner to call somebody
}

// Simulate plays a season. With the same seed, it has the same people and the same changes, whatever the reminders are.
// It fails only if ctx is done.
func Simulate(ctx context.Context, weddings int, seed uint64, reminders messaging.Reminders) (Result, error) {
	var result Result
	for i := 0; i < weddings && ctx.Err() == nil; i++ {
		newStory(rand.New(rand.NewPCG(seed, uint64(i))), reminders.WithDefaults(), &result).play()
	}
	return result, ctx.Err()
}
