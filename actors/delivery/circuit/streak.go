package circuit

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
)

// Streak lists the recipients that the vendor has turned away since it last accepted a message. It has at most [Several]
// parties in each list, so a long streak causes no further writes.
type Streak struct {
	Refused []string  `json:"refused,omitempty"` // parties, including those in Limited
	Limited []Sender  `json:"limited,omitempty"` // those that have met a rate limit
	Cause   Cause     `json:"cause"`             // of the last party in Refused
	Since   time.Time `json:"since,omitzero"`    // when Refused became long enough; see State.Refusing
}

// IsZero reports whether the streak is empty.
func (k Streak) IsZero() bool { return len(k.Refused)+len(k.Limited) == 0 }

// Refusing reports whether nothing passes through the account. That stops no sender, because the cause may be a text that
// was sent to many. Only another message can show that.
func (s State) Refusing() bool { return !s.Streak.Since.IsZero() }

// Refuse records that the vendor has turned a message away without blaming its address. users is the number of integrations that
// share the account.
func (s State) Refuse(who Sender, cause Cause, users int, now time.Time) (State, bool) {
	k := &s.Streak
	if s.Refusing() || slices.Contains(k.Refused, who.Party) {
		return s, false
	}
	k.Refused = append(slices.Clip(k.Refused), who.Party)
	k.Cause = cause
	if len(k.Refused) >= min(users, Several) {
		k.Since = now
	}
	return s, true
}

// Limit records a rate limit that may concern only its recipient. It becomes a failure of the account when several parties
// have met it.
func (s State) Limit(who Sender, f Failure, cfg delivery.BreakerConfig, now time.Time) (State, bool) {
	if s.Open() {
		return s.Fail(who, f, cfg, now)
	}
	if slices.ContainsFunc(s.Streak.Limited, func(other Sender) bool { return other.Party == who.Party }) {
		return s, false
	}
	limited := append(slices.Clip(s.Streak.Limited), who)
	if len(limited) < Several {
		s.Streak.Limited = limited
		return s, true
	}
	s.Streak.Limited = nil
	for _, sender := range limited {
		s, _ = s.Fail(sender, f, cfg, now)
	}
	return s, true
}
