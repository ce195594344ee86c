package compose

import (
	"context"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/queue/quota"
)

// Charges reports whether a delivery through an integration counts toward a budget or a ceiling.
func (c *Composer) Charges(sender *event.Integration, d *event.Delivery) bool {
	return quota.PayerOf(c.Registry, sender, d) != "" || quota.CeilingOf(c.Registry, sender) != nil
}

// Charge counts a message toward its payer's budget and its account's ceiling, once. It returns nil if the message may be sent,
// and also if the log fails.
func (c *Composer) Charge(ctx context.Context, sender *event.Integration, m Message) *Ending {
	d := m.Delivery
	if _, unsent := c.Screen(ctx, d); unsent != nil && unsent.Kind == contract.KindDead {
		return nil // its attempt makes no call
	}
	if payer := quota.PayerOf(c.Registry, sender, d); payer != "" {
		err := c.Accounts.ChargeDelivery(ctx, payer, d, m.says...)
		if refusal, ok := errors.AsType[*event.OwnerLimitError](err); ok {
			return &Ending{Outcome: event.Dead, Reason: event.ReasonBudget, Detail: refusal.Error()}
		}
		c.warnUnchecked(ctx, d, err, "the owner's message budget")
	}
	err := c.Accounts.ChargeCeiling(ctx, sender, d)
	if refusal, ok := errors.AsType[*quota.CeilingError](err); ok {
		return &Ending{Outcome: event.Dead, Reason: event.ReasonCeiling, Detail: refusal.Error()}
	}
	c.warnUnchecked(ctx, d, err, "the account's daily ceiling")
	return nil
}

func (c *Composer) warnUnchecked(ctx context.Context, d *event.Delivery, err error, what string) {
	if err != nil && ctx.Err() == nil {
		c.Log.Warn().Err(err).Str("integration", d.Integration).Msg("cannot check " + what + "; sending the delivery anyway")
	}
}

// Screen leaves out the recipients who want no more messages. If there is nobody to send to, it returns the verdict
// instead. A verification code is always sent, so that people can subscribe again.
func (c *Composer) Screen(ctx context.Context, d *event.Delivery) (*event.Delivery, *contract.Verdict) {
	if d.EventType == event.TypeAddressCode {
		return d, nil
	}
	refusing, others, reason, err := c.Weddings.AddressBook().Refusals(ctx, d)
	switch {
	case err == nil && len(refusing) == 0:
		return d, nil
	case err == nil && others > 0: // each of them gets a separate delivery, which then ends with the reason
		own := *d
		own.Later = slices.Concat(refusing, d.Later)
		return &own, nil
	case err != nil || len(d.Later) > 0: // the postponed recipients must still get it
		return d, &contract.Verdict{Kind: contract.KindRetry, Reason: event.ReasonTimeout}
	}
	return d, &contract.Verdict{Kind: contract.KindDead, Reason: reason, Detail: "not sent, because the recipient wants no more messages"}
}
