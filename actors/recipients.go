package actors

import (
	"context"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
)

// A delivery with several recipients, such as an email, may reach only some of them. Each of the others then gets
// a separate delivery, which is retried and dead-lettered independently. Until that delivery finishes, later
// deliveries on the channel leave the recipient out and queue a separate copy too. This keeps each recipient's
// messages in order.

// blockedRecipients returns the recipients of d that still have an earlier delivery pending on the channel, and reports whether
// that is all of them.
func (in *integration) blockedRecipients(d *event.Delivery) (who []string, all bool) {
	several, ok := in.conn.(adapter.Multicaster)
	if !ok || d.Recipient != "" {
		return nil, false
	}
	recipients := several.Recipients()
	if len(recipients) < 2 {
		return nil, false
	}
	for _, r := range recipients {
		if in.inbox.HasLane((&event.Delivery{Channel: d.Channel, Recipient: r}).Lane()) {
			who = append(who, r)
		}
	}
	return who, len(who) == len(recipients)
}

// enqueueUnreached enqueues a separate delivery for each recipient that d did not reach.
func (s *System) enqueueUnreached(ctx context.Context, d *event.Delivery, left []string) error {
	if len(left) == 0 {
		return nil
	}
	own := make([]*event.Delivery, len(left))
	for i, r := range left {
		one := *d
		one.ID, one.Recipient, one.Queued, one.Sequenced = event.AddressedID(d.ID, r), r, 0, false
		own[i] = &one
	}
	return s.persist(ctx, "queuing a delivery to each recipient that was not reached", func(ctx context.Context) error {
		return s.writer.Enqueue(ctx, own...)
	})
}

// storeRenewedSecrets stores secrets that the vendor has renewed. If that fails, the current secrets still work for a while.
func (s *System) storeRenewedSecrets(ctx context.Context, id string, conn adapter.Connection) {
	renewer, ok := conn.(adapter.Renewer)
	if !ok {
		return
	}
	if renewed := renewer.Renewed(); len(renewed) > 0 {
		if e, ok := s.cfg.Registry.Lookup(id); ok && e.Integration.Account != "" {
			id = e.Integration.Account
		}
		if err := s.cfg.Registry.SetSecrets(ctx, id, renewed); err != nil {
			s.log.Warn().Err(err).Str("integration", id).Msg("cannot store a secret that the vendor renewed")
		}
	}
}
