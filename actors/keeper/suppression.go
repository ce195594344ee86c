package keeper

import (
	"context"
	"errors"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/stream"
)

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

// NoteVerdict suppresses the one recipient of a delivery, if the vendor has reported a hard bounce or a STOP. It fails only
// while the log is unavailable.
func (rp Reporter) NoteVerdict(ctx context.Context, d *event.Delivery, v contract.Verdict) error {
	reason := event.ReasonBounced
	if v.Reason == event.ReasonOptedOut && contract.ReachOf(d.Medium()).Resumes {
		reason = v.Reason
	} else if !protocol.HardBounce(v) {
		return nil
	}
	contacts := rp.s.AddressBook().SuppressionAddresses(d)
	if len(contacts) != 1 {
		return nil
	}
	err := rp.s.Suppressions.Add(ctx, contacts[0], reason)
	if err != nil && ctx.Err() == nil && !errors.Is(err, stream.ErrUnavailable) {
		rp.s.Log.Error().Err(err).Str("integration", d.Integration).Msg("cannot mark an address as unreachable")
		return nil
	}
	return err
}
