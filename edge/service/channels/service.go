// Package channels reads the events and the subscribers of channels, and has the event types.
package channels

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/op"
)

// Config holds the service's dependencies.
type Config struct {
	Log        Log
	EventTypes *eventtypes.Catalogue
	Clients    func() Clients // returns nil if the node serves none
	Audit      *op.Audit
}

// Log is implemented by *journal.Journal.
type Log interface {
	Epoch() string
	Bounds(ctx context.Context) (first, last uint64, err error)
	History(ctx context.Context, channel string, after uint64, limit int) ([]eventlog.Entry, error)
	HistoryLast(ctx context.Context, channel string, limit int) ([]eventlog.Entry, error)
	HistoryOf(ctx context.Context, pattern string, limit int) ([]eventlog.Entry, error)
}

// Clients manages the connected clients. *ws.Server implements it.
type Clients interface {
	Present(ctx context.Context, channel string) (event.Presence, error)
	Token(user, channel string, lasts time.Duration) (event.Secret, error)
	Disconnect(ctx context.Context, user string, mayReturn bool) (ended int, err error)
	Revoke(ctx context.Context, user string) error
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	History  op.Func[HistoryInput, History]
	Find     op.Func[Filter, op.Page[FoundChannel]]
	Presence op.Func[Ref, event.Presence]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	r := set.Under("channels")
	svc.History = op.Add(r, "history", "GET /api/channels/{name}/history", svc.history, op.Needs(access.ChannelsRead),
		"Read a channel's events")

	svc.Find = op.Add(r, "recent-channels", "GET /api/channels", svc.findChannels, op.Needs(access.ChannelsRead),
		"List recently active channels",
		op.Details("Based on the newest 500 events on matching channels, or fewer if they exceed 4 MiB. The most recently active channel is first."))
	svc.Presence = op.Add(r, "presence", "GET /api/channels/{name}/presence", svc.presence, op.Needs(access.ChannelsRead),
		"List a channel's subscribers",
		op.Details("Covers all nodes. Clients that subscribe to a pattern are not listed. If a node does not respond within 3 seconds, its clients are left out and partial is true."))
	op.Add(r, "disconnect-user", "POST /api/users/{user}/disconnect", svc.disconnect, op.Needs(access.Admin),
		"Disconnect a WebSocket user from all nodes",
		op.Details("The user's tokens stay valid until they expire, unless you revoke them. To keep the user out, first stop your application from issuing new tokens."))

	op.Add(r, "event-types", "GET /api/event-types", svc.listEventTypes, op.Needs(), "List event types")
	op.Add(r, "event-type", "GET /api/event-types/{name}", svc.getEventType, op.Needs(), "Get an event type")
	op.Add(r, "put-event-type", "PUT /api/event-types/{name}", svc.putEventType, op.Needs(access.Admin), "Create or replace an event type")
	op.AddAction(r, "delete-event-type", "DELETE /api/event-types/{name}", svc.deleteEventType, op.Needs(access.Admin),
		"Delete an event type, or reset a built-in type to its default")
	return svc
}
