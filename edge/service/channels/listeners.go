package channels

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// foundAmong is how many of the newest events are scanned to find channels and event types.
const foundAmong = 500

// listenFor is the lifetime of a token from [Service.Listen].
const listenFor = 2 * time.Minute

// Filter selects channels.
type Filter struct {
	Pattern string `query:"pattern" default:"**" doc:"A channel, or a pattern such as supplier:dashboard:*."`
}

// FoundChannel is a recently active channel.
type FoundChannel struct {
	Name   string    `json:"name"`
	Events int       `json:"events" doc:"How many of the newest 500 events are on this channel."`
	Seq    uint64    `json:"seq" doc:"The sequence number of the channel's newest event."`
	Type   string    `json:"type" doc:"The type of the channel's newest event."`
	At     time.Time `json:"at" doc:"When the channel's newest event was accepted."`
}

// Ref names a channel.
type Ref struct {
	Name string `path:"name" doc:"The channel."`
}

type userInput struct {
	User      string `path:"user" doc:"The sub claim of the user's tokens."`
	Revoke    bool   `query:"revoke" doc:"Revokes all tokens issued to the user so far, on all nodes."`
	Reconnect bool   `query:"reconnect" doc:"Lets the clients reconnect automatically. By default they stay disconnected until the application reconnects them."`
}

type disconnected struct {
	Connections int `json:"connections" doc:"The number of connections closed."`
}

func (svc *Service) disconnect(ctx context.Context, in *userInput) (_ *disconnected, err error) {
	out := disconnected{}
	defer func() {
		note := fmt.Sprint(out.Connections, " connections")
		if in.Revoke {
			note += ", tokens revoked"
		}
		svc.cfg.Audit.Record(ctx, nil, "user.disconnect", op.Truncate(in.User, 100), note, err)
	}()
	c := svc.cfg.Clients()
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
	return &out, nil
}

func (svc *Service) findChannels(ctx context.Context, in *Filter) (*op.Page[FoundChannel], error) {
	if _, err := event.ParsePattern(in.Pattern); err != nil {
		return nil, problem.New(problem.FieldInvalid, "pattern: %v", err)
	}
	entries, err := svc.Recent(ctx, in.Pattern, foundAmong)
	if err != nil {
		return nil, err
	}
	out := op.Page[FoundChannel]{Items: []FoundChannel{}}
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
			out.Items = append(out.Items, FoundChannel{Name: e.Channel, Seq: e.Seq, Type: head.Type, At: head.AcceptedAt})
		}
		out.Items[i].Events++
	}
	return &out, nil
}

func (svc *Service) presence(ctx context.Context, in *Ref) (*event.Presence, error) {
	clients, err := svc.listenable(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	p, err := clients.Present(ctx, in.Name)
	if err != nil {
		return nil, problem.New(problem.EngineUnavailable, "a node sent an invalid response to the presence query; try again").After(time.Second).Because(err)
	}
	return &p, nil
}

// listenable checks that the caller can access the channel, and returns the node's clients.
func (svc *Service) listenable(ctx context.Context, channel string) (Clients, error) {
	if err := visible.ReadableChannel(ctx, channel); err != nil {
		return nil, err
	}
	if event.IsStateChannel(channel) && op.CallerOf(ctx).Limited() { // a token would outlast the caller's access to the wedding
		return nil, problem.New(problem.ChannelOutOfReach, "only an unrestricted API key can follow %.300q; use GET /api/weddings/{id} instead", channel)
	}
	if c := svc.cfg.Clients(); c != nil {
		return c, nil
	}
	return nil, problem.New(problem.EngineUnavailable, "this node does not serve WebSocket clients")
}

// Listen returns a client token for subscribing to the channel over WebSocket. The token is valid for
// [listenFor], and is empty if the WebSocket server needs no token. Listen requires the scope
// channels:read.
func (svc *Service) Listen(ctx context.Context, channel string) (event.Secret, error) {
	return op.Run(ctx, svc.cfg.Audit, "history", op.Needs(access.ChannelsRead), func(ctx context.Context) (event.Secret, error) {
		clients, err := svc.listenable(ctx, channel)
		if err != nil {
			return event.Secret{}, err
		}
		return clients.Token(op.CallerOf(ctx).Pseudonym(), channel, listenFor)
	})
}
