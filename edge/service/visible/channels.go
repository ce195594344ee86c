package visible

import (
	"cmp"
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// ReachChannel returns a problem if the caller cannot access the channel. The problem does not reveal whether
// the channel has events.
func ReachChannel(c *access.Caller, channel string) error {
	if c.Reaches(channel) {
		return nil
	}
	return problem.New(problem.ChannelOutOfReach, "the API key has no access to the channel %.300q", channel)
}

// ReadableChannel returns an error unless channel is a valid name that the caller can access.
func ReadableChannel(ctx context.Context, channel string) error {
	return cmp.Or(event.CheckChannel(channel), ReachChannel(op.CallerOf(ctx).Caller, channel))
}

// HidesAnswers reports whether a channel is one of the planner's, and an unrestricted caller lacks the scope for it.
func HidesAnswers(c op.Caller, channel string) bool { return !c.Limited() && !c.Reaches(channel) }

// A caller who chooses where an integration sends can read everything that it receives, and therefore needs the right to read that.
// Replays and backfills need no check, because they follow the current mappings.

// Secrecy ranks data by the right that reading it requires.
type Secrecy int

// The ranks, least secret first.
const (
	NoData Secrecy = iota
	ChannelEvents
	SupplierAnswers
	SignInCodes
)

// Clearance returns the most secret data that the caller may redirect.
func Clearance(c op.Caller) Secrecy {
	switch {
	case c.Has(access.Admin):
		return SignInCodes
	case c.Has(access.WeddingsRead):
		return SupplierAnswers
	case c.Has(access.ChannelsRead):
		return ChannelEvents
	case !c.Plans(): // a supplier's or couple's integrations get only that owner's events
		return ChannelEvents
	case !c.Bound() && c.Has(access.MappingsWrite): // this scope is the right to route them
		return ChannelEvents
	}
	return NoData
}

// MayRedirect returns a problem unless the caller may read the data that an integration or a setting directs.
func MayRedirect(c op.Caller, name string, data Secrecy) error {
	if data <= Clearance(c) {
		return nil
	}
	what, scope := "events", access.ChannelsRead
	switch data {
	case SupplierAnswers:
		what, scope = "suppliers' answers", access.WeddingsRead
	case SignInCodes:
		what, scope = "sign-in codes", access.Admin
	}
	return problem.New(problem.ScopeMissing, "this change to %.80q could redirect %s, so the scope %s is required; the API key has %s", name, what, scope, c.Scopes())
}

// InternalTypes reports whether the caller may see the event types that are hidden from suppliers and couples.
func InternalTypes(ctx context.Context) bool {
	c := op.CallerOf(ctx)
	return !c.Bound() || c.Plans()
}
