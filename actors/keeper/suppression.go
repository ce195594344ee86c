package keeper

import (
	"context"
	"errors"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/journal"
)

// SuppressionAddress returns an address as an integration uses it. What an owner's own account reports applies only to that
// owner's accounts, because the owner has the secrets to forge it.
func (s *Service) SuppressionAddress(in *event.Integration, address string) suppression.Address {
	owner := in.Owner
	if account, ok := s.Registry.Lookup(in.Account); ok {
		owner = account.Integration.Owner
	}
	c := suppression.Address{Kind: contract.ReachOf(in.Category).Kind, To: address}
	if len(owner) > 0 {
		c.Owner = facts.Owner(owner).String()
	}
	return c
}

// Reconsider makes a wedding schedule its reminders again, after an address has been suppressed.
func (s *Service) Reconsider(ctx context.Context, id string) error {
	if id == "" {
		return nil
	}
	_, err := s.Run(ctx, id, &Reconsider{})
	return err
}

// Reconsider schedules the reminders again, because addresses have changed or become unreachable.
type Reconsider struct{}

func (*Reconsider) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	k.reconsider()
	return Result{}, nil
}

// reconsider moves on from the addresses that have become unreachable.
func (k *Keeper) reconsider() {
	k.reschedule()
	if k.Suppressions.Empty() || !k.Reminds(k.w.Agency) {
		return
	}
	for _, row := range k.w.Rows(k.Directory()) {
		for _, m := range row.Methods {
			if m.Unreachable != "" && row.Answer == nil {
				k.w.Reminder().Undelivered(row.Person, m.Address)
			}
		}
	}
}

// SuppressionAddresses returns a delivery's recipients. There are none if it goes to a system.
func (s *Service) SuppressionAddresses(d *event.Delivery) []suppression.Address {
	entry, ok := s.Registry.Lookup(d.Integration)
	if !ok || !IsPersonal(entry.Integration.Category) {
		return nil
	}
	return collect.Map(s.Addresses(d), func(a tracking.Address) suppression.Address {
		return s.SuppressionAddress(&entry.Integration, s.ContactAt(&entry.Integration, a))
	})
}

// Refusals returns the recipients of a delivery who want no more messages, the number of its other recipients, and the
// reason of a refusal. It fails only if ctx is done before the suppression list is loaded.
func (s *Service) Refusals(ctx context.Context, d *event.Delivery) (refusing []string, others int, reason string, err error) {
	if !IsPersonal(d.Category) {
		return nil, 0, "", nil
	}
	if err := s.Suppressions.Await(ctx); err != nil || s.Suppressions.Empty() {
		return nil, 0, "", err
	}
	for _, c := range s.SuppressionAddresses(d) {
		if why := s.Suppressions.ReasonFor(d.Agency, c); suppression.IsRefusal(why) {
			refusing, reason = append(refusing, c.To), why
		} else {
			others++
		}
	}
	return refusing, others, reason, nil
}

// NoteVerdict suppresses the one recipient of a delivery, if the vendor has reported a hard bounce or a STOP. It fails only
// while the log is unavailable.
func (s *Service) NoteVerdict(ctx context.Context, d *event.Delivery, v contract.Verdict) error {
	reason := event.ReasonBounced
	if v.Reason == event.ReasonOptedOut && contract.ReachOf(d.Category).Resumes {
		reason = v.Reason
	} else if !adapter.HardBounce(v) {
		return nil
	}
	contacts := s.SuppressionAddresses(d)
	if len(contacts) != 1 {
		return nil
	}
	err := s.Suppressions.Add(ctx, contacts[0], reason)
	if err != nil && ctx.Err() == nil && !errors.Is(err, journal.ErrUnavailable) {
		s.Log.Error().Err(err).Str("integration", d.Integration).Msg("cannot mark an address as unreachable")
		return nil
	}
	return err
}

// SendsTo reports whether an address is the one in an integration's settings.
func (s *Service) SendsTo(in *event.Integration, to string) bool {
	return address.Same(s.ContactAt(in, tracking.Address{}), to)
}

// Vouches reports whether the webhooks of an integration may speak about what another one has sent. An owner's own
// account speaks only for that owner's accounts.
func (s *Service) Vouches(receiver, sender *event.Integration) bool {
	from, about := s.SuppressionAddress(receiver, ""), s.SuppressionAddress(sender, "")
	return from.Kind == about.Kind && (from.Owner == "" || from.Owner == about.Owner)
}
