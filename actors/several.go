package actors

import (
	"context"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
)

// A delivery to several recipients at once, such as a mail, may reach only some of them. The others then get one of their
// own each, which is tried, and dies, by itself. Until that has ended, what comes later on the channel is kept from them and
// follows it the same way, so that each of them is told in order.

// later returns those of a delivery's recipients whom an earlier one of its channel still waits for, and whether there
// is nobody else.
func (in *integration) later(d *event.Delivery) (who []string, all bool) {
	several, ok := in.conn.(adapter.Multicaster)
	if !ok || d.Recipient != "" {
		return nil, false
	}
	recipients := several.Recipients()
	if len(recipients) < 2 {
		return nil, false
	}
	for _, r := range recipients {
		if in.lanes.Has((&event.Delivery{Channel: d.Channel, Recipient: r}).Lane()) {
			who = append(who, r)
		}
	}
	return who, len(who) == len(recipients)
}

// goOn puts the deliveries to whom d did not reach into the log.
func (s *System) goOn(ctx context.Context, d *event.Delivery, left []string) error {
	if len(left) == 0 {
		return nil
	}
	own := make([]*event.Delivery, len(left))
	for i, r := range left {
		one := *d
		one.ID, one.Recipient, one.Queued = event.AddressedID(d.ID, r), r, 0
		own[i] = &one
	}
	return s.persist(ctx, "queuing a delivery to each recipient that was not reached", func(ctx context.Context) error {
		return s.cfg.Journal.Enqueue(ctx, own...)
	})
}

// keep stores the secrets that the vendor has given new values. Those in force still do, for now, if it fails.
func (s *System) keep(ctx context.Context, id string, conn adapter.Connection) {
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
