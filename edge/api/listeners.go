package api

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// foundAmong is how many of the newest events are scanned to find channels and event types.
const foundAmong = 500

// ListenFor is the lifetime of a token from [Local.Listen].
const ListenFor = 2 * time.Minute

type channelsInput struct {
	Pattern string `query:"pattern" default:"**" doc:"A channel, or a pattern such as supplier:dashboard:*."`
}

type foundChannel struct {
	Name   string    `json:"name"`
	Events int       `json:"events" doc:"How many of the newest 500 events are on this channel."`
	Seq    uint64    `json:"seq" doc:"The sequence number of the channel's newest event."`
	Type   string    `json:"type" doc:"The type of the channel's newest event."`
	At     time.Time `json:"at" doc:"When the channel's newest event was accepted."`
}

type presenceInput struct {
	Name string `path:"name" doc:"The channel."`
}

func (a *API) routeListeners(r router) {
	handle(r, "recent-channels", "GET /api/channels", a.findChannels, needs(access.ChannelsRead),
		"List recently active channels",
		details("Based on the newest 500 events on matching channels, or fewer if they exceed 4 MiB. The most recently active channel is first."))
	handle(r, "presence", "GET /api/channels/{name}/presence", a.presence, needs(access.ChannelsRead),
		"List a channel's subscribers",
		details("Covers all nodes. Clients that subscribe to a pattern are not listed. If a node does not respond within 3 seconds, its clients are left out and partial is true."))
	handle(r, "disconnect-user", "POST /api/users/{user}/disconnect", a.disconnect, needs(access.Admin),
		"Disconnect a WebSocket user from all nodes",
		details("The user's tokens stay valid until they expire, unless you revoke them. To keep the user out, first stop your application from issuing new tokens."))
}

type userInput struct {
	User      string `path:"user" doc:"The sub claim of the user's tokens."`
	Revoke    bool   `query:"revoke" doc:"Revokes all tokens issued to the user so far, on all nodes."`
	Reconnect bool   `query:"reconnect" doc:"Lets the clients reconnect automatically. By default they stay disconnected until the application reconnects them."`
}

type disconnected struct {
	Connections int `json:"connections" doc:"The number of connections closed."`
}

func (a *API) disconnect(ctx context.Context, in *userInput) (_ *body[disconnected], err error) {
	out := disconnected{}
	defer func() {
		note := fmt.Sprint(out.Connections, " connections")
		if in.Revoke {
			note += ", tokens revoked"
		}
		a.audit(ctx, nil, "user.disconnect", truncate(in.User, 100), note, err)
	}()
	c := a.cfg.Clients()
	if c == nil {
		return nil, problem.New(problem.EngineUnavailable, "this node does not serve WebSocket clients")
	}
	if in.Revoke {
		if err := c.Revoke(ctx, in.User); err != nil {
			return nil, err
		}
	}
	if out.Connections, err = c.Disconnect(ctx, in.User, in.Reconnect); err != nil {
		return nil, problem.New(problem.EngineUnavailable, "%d connections were closed, but a node did not respond; try again", out.Connections).After(time.Second).Because(err)
	}
	return &body[disconnected]{out}, nil
}

func (a *API) findChannels(ctx context.Context, in *channelsInput) (*body[page[foundChannel]], error) {
	if _, err := event.ParsePattern(in.Pattern); err != nil {
		return nil, problem.New(problem.FieldInvalid, "pattern: %v", err)
	}
	entries, err := a.recent(ctx, in.Pattern, foundAmong)
	if err != nil {
		return nil, err
	}
	out := page[foundChannel]{Items: []foundChannel{}}
	at := map[string]int{}
	for _, e := range slices.Backward(entries) {
		i, known := at[e.Channel]
		if !known {
			var head struct {
				Type       string
				AcceptedAt time.Time
			}
			if json.Unmarshal(e.Data, &head) != nil {
				continue
			}
			i = len(out.Items)
			at[e.Channel] = i
			out.Items = append(out.Items, foundChannel{Name: e.Channel, Seq: e.Seq, Type: head.Type, At: head.AcceptedAt})
		}
		out.Items[i].Events++
	}
	return &body[page[foundChannel]]{out}, nil
}

func (a *API) presence(ctx context.Context, in *presenceInput) (*body[event.Presence], error) {
	clients, err := a.listenable(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	p, err := clients.Present(ctx, in.Name)
	if err != nil {
		return nil, problem.New(problem.EngineUnavailable, "a node sent an invalid response to the presence query; try again").After(time.Second).Because(err)
	}
	return &body[event.Presence]{p}, nil
}

// listenable checks that the caller can access the channel, and returns the node's clients.
func (a *API) listenable(ctx context.Context, channel string) (Clients, error) {
	if err := readableChannel(ctx, channel); err != nil {
		return nil, err
	}
	if event.IsStateChannel(channel) && callerOf(ctx).Limited() { // a token would outlast the caller's access to the wedding
		return nil, problem.New(problem.ChannelOutOfReach, "only an unrestricted API key can follow %.300q; use GET /api/weddings/{id} instead", channel)
	}
	if c := a.cfg.Clients(); c != nil {
		return c, nil
	}
	return nil, problem.New(problem.EngineUnavailable, "this node does not serve WebSocket clients")
}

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
	return run(ctx, l, "history", func(ctx context.Context) (event.Secret, error) {
		clients, err := l.api.listenable(ctx, channel)
		if err != nil {
			return event.Secret{}, err
		}
		return clients.Token(l.who.Pseudonym(), channel, ListenFor)
	})
}
