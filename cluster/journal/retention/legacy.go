package retention

import (
	"context"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/stream"
)

// upgradeEventStream converts an event stream with the given configuration from the definition of earlier releases.
func (en *Enforcer) upgradeEventStream(ctx context.Context, c jetstream.StreamConfig) error {
	appendsReady := c.AllowAtomicPublish || en.Jet.Alone
	if c.MaxAge == 0 && appendsReady && c.RePublish == nil {
		return nil
	}
	c.MaxAge, c.AllowAtomicPublish, c.RePublish = 0, !en.Jet.Alone, nil
	return stream.Bounded(ctx, natsconn.UseTimeout, func(ctx context.Context) error { // concurrent updates may go unanswered
		_, err := en.Conns.JS.UpdateStream(ctx, c)
		return err
	})
}
