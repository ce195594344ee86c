// Package channels reads the events and the subscribers of channels, and has the event types.
package channels

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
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
	History(ctx context.Context, channel string, after uint64, limit int) ([]journal.Entry, error)
	HistoryLast(ctx context.Context, channel string, limit int) ([]journal.Entry, error)
	HistoryOf(ctx context.Context, pattern string, limit int) ([]journal.Entry, error)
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
	Find     op.Func[Filter, op.Page[FoundChannel]]
	Presence op.Func[Ref, event.Presence]
	History  op.Func[HistoryInput, History]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	svc.declareChannels(set.Under("channels"))
	svc.declareListeners(set.Under("channels"))
	svc.declareEventTypes(set.Under("channels"))
	return svc
}
