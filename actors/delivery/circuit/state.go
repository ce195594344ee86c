package circuit

import (
	"hash/crc32"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

const (
	// Several is the number of parties whose calls must fail before the cause counts as common to all. A timeout, a rate limit
	// or a refusal may be caused by one recipient.
	Several     = 3
	sendersKept = 50
	// manySenders is the number of failed senders after which a rate limit allows no early probes.
	manySenders = 10

	// deniedWait is the longest wait between probes if the vendor blames the account. It may lock it after many attempts.
	deniedWait = time.Hour
	// throttledWait is the first wait after a rate limit, if the vendor asks for no longer one.
	throttledWait = time.Second
	// turnGap separates the times at which senders ask for one probe, so that few of them prepare a message in vain.
	turnGap = 10 * time.Millisecond
)

// State is an account's circuit breaker. The zero State is closed. Methods that return a State also report whether it has
// changed.
type State struct {
	Failures int      `json:"failures,omitempty"` // consecutive
	Senders  []Sender `json:"senders,omitempty"`  // of those failures, the most recent last
	Outage   Outage   `json:"outage,omitzero"`
	// Release 1.6 ignores Streak and Outage.EarlyProbe, and drops them when it writes.
	Streak Streak `json:"streak,omitzero"`
}

// Outage is a period in which an account does not work. The zero Outage means that it works.
type Outage struct {
	Cause
	Since     time.Time     `json:"since"`
	Wait      time.Duration `json:"wait"` // between probes
	NextProbe time.Time     `json:"nextProbe"`
	// EarlyProbe, unless it is zero, is when a sender that has not failed may probe. A rate limit may concern only the others.
	EarlyProbe time.Time `json:"earlyProbe,omitzero"`
}

// Open reports whether the account has an outage.
func (s State) Open() bool { return s.Outage.Class != "" }

// Unhealthy reports whether the account has an outage, or nothing passes through it.
func (s State) Unhealthy() bool { return s.Open() || s.Refusing() }

// Due returns when an integration may ask for a probe, or the zero time if there is no outage. Senders take turns, and those
// that have not failed come first, so that one message cannot keep the account stopped.
func (s State) Due(integration string) time.Time {
	if !s.Open() {
		return time.Time{}
	}
	next := s.Outage.NextProbe
	if early := s.Outage.EarlyProbe; !early.IsZero() && early.Before(next) {
		next = early
	}
	place := int(crc32.ChecksumIEEE([]byte(integration)) % (sendersKept / 2))
	for i, failed := range s.Senders {
		if failed.Integration == integration {
			next, place = s.Outage.NextProbe, sendersKept+i
		}
	}
	return next.Add(time.Duration(place) * turnGap)
}

// TakeProbe gives an integration the next probe, if that is due. A probe whose result is lost needs no repair, because the
// next one is already planned.
func (s State) TakeProbe(integration string, cfg delivery.BreakerConfig, now time.Time) (State, bool) {
	if !s.Open() || s.Due(integration).After(now) {
		return s, false
	}
	o := &s.Outage
	if !o.EarlyProbe.IsZero() {
		o.EarlyProbe = now.Add(throttledWait)
	}
	if now.Before(o.NextProbe) { // an early probe does not delay the regular one
		return s, true
	}
	longest := cfg.MaxOpenFor
	if o.Class == Denied {
		longest = max(longest, deniedWait)
	}
	o.Wait = min(2*o.Wait, longest)
	o.NextProbe = now.Add(o.Wait)
	return s, true
}

// Fail records a failure of the account.
func (s State) Fail(who Sender, f Failure, cfg delivery.BreakerConfig, now time.Time) (State, bool) {
	senders := append(collect.Filter(s.Senders, func(other Sender) bool { return other != who }), who)
	s.Senders = senders[max(len(senders)-sendersKept, 0):]
	s.Failures++
	down := s.Failures >= cfg.Threshold && s.parties() >= Several
	if down || s.Open() || f.Class != Fault {
		s.Outage = s.Outage.after(f, cfg, now)
	}
	s.Outage.EarlyProbe = time.Time{}
	if f.Class == Throttled && len(s.Senders) < manySenders {
		s.Outage.EarlyProbe = now.Add(max(f.RetryAfter, throttledWait))
	}
	return s, true
}

func (s State) parties() int {
	all := collect.Map(s.Senders, func(who Sender) string { return who.Party })
	slices.Sort(all)
	return len(slices.Compact(all))
}

// after starts or continues an outage.
func (o Outage) after(f Failure, cfg delivery.BreakerConfig, now time.Time) Outage {
	wait := f.RetryAfter
	if o.Since.IsZero() {
		o.Since, o.Wait = now, cfg.OpenFor
		if f.Class == Throttled {
			o.Wait = min(o.Wait, throttledWait)
		}
		wait = max(wait, o.Wait)
	}
	if next := now.Add(wait); next.After(o.NextProbe) {
		o.NextProbe = next
	}
	o.Cause = f.Cause
	return o
}

// Succeed records a response that does not blame the account. before is the state in which its call began. A call that began
// before the outage does not end it, because it may have been the last one below a limit.
func (s State) Succeed(before State) (State, bool) {
	if s.Failures == 0 || s.Open() && !before.Outage.Since.Equal(s.Outage.Since) {
		return s, false
	}
	return State{Streak: s.Streak}, true
}

// Deliver is like Succeed, for a message that the vendor has accepted. It also ends the streak.
func (s State) Deliver(before State) (State, bool) {
	s, changed := s.Succeed(before)
	changed = changed || !s.Streak.IsZero()
	s.Streak = Streak{}
	return s, changed
}
