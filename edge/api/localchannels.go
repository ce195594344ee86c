package api

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
)

// Channel is a recently active channel.
type Channel = foundChannel

// Channels returns the recently active channels that match the pattern (recent-channels).
func (l Local) Channels(ctx context.Context, pattern string) ([]Channel, error) {
	return items(call(ctx, l, "recent-channels", l.api.findChannels, &channelsInput{pattern}))
}

// Presence returns a channel's subscribers (presence).
func (l Local) Presence(ctx context.Context, channel string) (event.Presence, error) {
	return bodyOf(call(ctx, l, "presence", l.api.presence, &presenceInput{channel}))
}

// Listen returns a client token for subscribing to the channel over WebSocket. The token is valid for
// [ListenFor], and is empty if the WebSocket server needs no token. Listen requires the same scopes as the
// history operation.
func (l Local) Listen(ctx context.Context, channel string) (event.Secret, error) {
	return valueOf(call(ctx, l, "history", l.api.listen, &presenceInput{channel}))
}
