// Package hold decides whether a delivery may start, and says why not. Dispatch, health, admission, incidents and metrics all derive
// from [State.Holds]. The package has no locks, goroutines, timers or I/O.
//
// To add a hold, declare its [event.HoldReason], and add an entry in list.go and a row to the bystander test.
package hold

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/times"
)

// Hold is one condition that keeps a delivery from starting. It has the same fields as [event.Hold].
type Hold struct {
	Reason         event.HoldReason
	Of             string
	Detail, Remedy string
	Since          time.Time // zero if the delivery's own wait says that
	// Until is when to look again. If it is zero, a message ends the hold. If it has passed, the hold lets one call through.
	Until time.Time

	State  event.State // the integration's health while the hold applies, or ""
	traits Trait
}

// Trait says what else follows from a hold.
type Trait uint8

// The traits.
const (
	Halts   Trait = 1 << iota // not even a probe is sent
	Stops                     // at most probes are sent, so new deliveries go to the work queue
	Recalls                   // a call that is about to start returns to its lane
	Vendor                    // the vendor is the cause, so the delay is not wedsync's
	Limit                     // the remedy is to raise a limit
	Queue                     // a queue gives the turn, so the integration keeps asking for it
)

// Has reports whether the hold has a trait.
func (h *Hold) Has(t Trait) bool { return h.traits&t != 0 }

// List has the holds that apply at one time, in order.
type List struct {
	now time.Time
	all []Hold
}

func (l *List) add(reason event.HoldReason, of string, traits Trait, h Hold) {
	h.Reason, h.Of, h.traits = reason, of, traits
	l.all = append(l.all, h)
}

func (l List) blocks(h Hold) bool { return h.Until.IsZero() || h.Until.After(l.now) }

func (l List) find(match func(Hold) bool) Hold {
	if at := slices.IndexFunc(l.all, match); at >= 0 {
		return l.all[at]
	}
	return Hold{}
}

// MayStart reports whether a delivery may ask for a call slot. If not, lookAgain says when that can change without a message, or is zero.
func (l List) MayStart() (ok bool, lookAgain time.Time) {
	for _, h := range l.all {
		switch {
		case h.Has(Queue), !l.blocks(h):
		case h.Until.IsZero():
			return false, time.Time{}
		default:
			lookAgain = times.Later(lookAgain, h.Until)
		}
	}
	return lookAgain.IsZero(), lookAgain
}

// First returns the hold that a delivery waits for, or the zero Hold if it may be sent.
func (l List) First() Hold { return l.find(l.blocks) }

// Shown returns First as the API shows it, or nil.
func (l List) Shown() *event.Hold {
	h := l.First()
	if h.Reason == "" {
		return nil
	}
	if h.Has(Limit) {
		h.Remedy = "its turn comes; to shorten the wait, " + h.Remedy
	}
	return &event.Hold{Reason: h.Reason, Of: h.Of, Detail: h.Detail, Remedy: h.Remedy, Since: h.Since.UTC(), Until: h.Until.UTC()}
}

// Has reports whether any hold has a trait.
func (l List) Has(t Trait) bool {
	return slices.ContainsFunc(l.all, func(h Hold) bool { return h.Has(t) })
}

// Applies reports whether there is a hold with a reason, even if it lets a call through.
func (l List) Applies(reason event.HoldReason) bool {
	return slices.ContainsFunc(l.all, func(h Hold) bool { return h.Reason == reason })
}

// Ended reports whether the pending deliveries must be skipped, and why.
func (l List) Ended() (reason string, ended bool) {
	if len(l.all) == 0 || l.all[0].Reason != event.HoldDisabled {
		return "", false
	}
	return l.all[0].Detail, true
}

// Latest returns the latest Until of the holds that match.
func (l List) Latest(match func(Hold) bool) (until time.Time) {
	for _, h := range l.all {
		if match(h) {
			until = times.Later(until, h.Until)
		}
	}
	return until.UTC()
}

// NextAttempt returns the time before which no attempt starts. It is zero if that is unknown.
func (l List) NextAttempt() time.Time {
	if l.Has(Halts) {
		return time.Time{}
	}
	return l.Latest(l.blocks)
}

// Symptoms are the reasons for a degraded health that hold nothing back. Each may be empty.
type Symptoms struct {
	LogFull string
	Failing string // the recent attempts, or the last health probe
}

// Health returns an integration's state, and the reason for it.
func (l List) Health(s Symptoms) (event.State, string) {
	h := l.find(func(h Hold) bool { return h.State != "" })
	switch {
	case h.Has(Halts), h.Reason == event.HoldAccount, h.Reason == event.HoldRejected:
	case s.LogFull != "":
		return event.Degraded, "the log cannot store delivery results: " + s.LogFull
	case h.State == event.Open, h.State == event.Degraded:
	case s.Failing != "":
		return event.Degraded, s.Failing
	case h.State == "":
		return event.Healthy, ""
	}
	return h.State, h.Detail
}
