package compose

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
)

// These messages cannot be written at their attempts, so they get their final bodies before they wait.

// WriteEvent gives a delivery the body of its event as it was published. That is the message for a reader whom the wedding does
// not admit, and for everyone while the wedding is unavailable. It does not use the log.
func (c *Composer) WriteEvent(d *event.Delivery, ev *event.Event, match registry.Match) (err error) {
	defer routing.Recovered(&err)
	whole := &section{parts: []part{{event: ev, match: match}}}
	return c.apply(&messageBuilder{Delivery: d, attempt: Attempt{Delivery: d}, entry: match.Entry, sections: []*section{whole}})
}

// WriteCorrection gives a correction its body, which is final because its event is not in the log. Only a private copy or a
// restored one asks for such a message. The message content is left out if the wedding has none.
func (c *Composer) WriteCorrection(ctx context.Context, d *event.Delivery, ev *event.Event, match registry.Match) error {
	pending := *d
	pending.Event, pending.Unencoded = ev, true
	if c.Render(ctx, &pending) != nil {
		return c.WriteEvent(d, ev, match)
	}
	d.Body, d.Agency = pending.Body, pending.Agency
	return nil
}
