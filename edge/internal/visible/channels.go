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
