package visible

import (
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// A caller who chooses where an integration sends can read everything that it receives, and therefore needs the right to read that.
// Replays and backfills need no check, because they follow the current mappings.

// Secrecy ranks data by the right that reading it requires.
type Secrecy int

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
