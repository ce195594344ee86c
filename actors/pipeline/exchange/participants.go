package exchange

import (
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logops"
)

// addressParticipants sets the channels of the call for a delivery to the participants. It returns a verdict if there is no call to make.
func (s *Service) addressParticipants(ctx context.Context, d *event.Delivery, call *event.Call) *contract.Verdict {
	skipped, err := s.Weddings.ToParticipants(ctx, d, call)
	if skipped != "" {
		return &contract.Verdict{Kind: contract.KindDead, Reason: skipped} // see Result.Skipped
	}
	// The log may have forgotten the ID. Even a first attempt must look: another role, or an attempt before a crash, may have published it.
	if remembered := time.Now().Add(-layout.DedupWindow / 2); err == nil && d.AcceptedAt.Before(remembered) {
		call.Channels, err = s.Journal.Buckets.Lacking(ctx, call.Channels, call.Event.ID, d.AcceptedAt.Add(-logops.Skew), remembered)
	}
	switch {
	case errors.As(err, new(*keeper.UndecodableError)): // it must not hold up the channel's events about other weddings
		return &contract.Verdict{Kind: contract.KindDead, Reason: event.ReasonEncode, Detail: err.Error()}
	case err != nil:
		return &contract.Verdict{Kind: contract.KindRetry, Reason: event.ReasonConnection, Detail: err.Error()}
	case len(call.Channels) == 0:
		return &contract.Verdict{Kind: contract.KindDelivered}
	}
	return nil
}
