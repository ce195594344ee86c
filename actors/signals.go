package actors

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
)

// HandleSignal acts on a signal from an integration's verified webhook, and returns when the effect is durable. It may
// be repeated. A forged or outdated answer has no effect and is not an error.
func (s *System) HandleSignal(ctx context.Context, integration string, signal *adapter.Signal) error {
	entry, ok := s.cfg.Registry.Lookup(integration)
	if !ok {
		return nil
	}
	if signal.Kind == adapter.SignalCall {
		return s.callBack(ctx, signal.Call)
	}
	answered, err := s.weddings.HandleSignal(ctx, &entry.Integration, signal)
	if answered && signal.Call != nil {
		s.workers.Go(func(ctx context.Context) {
			if err := s.callBack(ctx, signal.Call); err != nil {
				s.log.Info().Err(err).Str("integration", integration).Msg("recorded an answer, but cannot tell the person so")
			}
		})
	}
	return err
}

// callBack requests a URL from a webhook. Like every call, it can reach only the allowed addresses.
func (s *System) callBack(ctx context.Context, call *event.Call) error {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Timeout)
	defer cancel()
	switch a := s.cfg.Caller.Do(ctx, call); {
	case a.Err != nil:
		return &adapter.DecodeError{Reason: "the URL in the webhook cannot be requested: " + delivery.Reason(a.Err)}
	case a.Status != http.StatusOK:
		return &adapter.DecodeError{Reason: fmt.Sprintf("the URL in the webhook responded with status %d", a.Status)}
	}
	return nil
}

// screen leaves out the recipients who want no more messages. If there is nobody to send to, it returns the verdict
// instead. A verification code is always sent, so that people can subscribe again.
func (s *System) screen(ctx context.Context, d *event.Delivery) (*event.Delivery, *adapter.Verdict) {
	if d.EventType == adapter.TypeAddressCode {
		return d, nil
	}
	refusing, others, reason, err := s.weddings.Refusals(ctx, d)
	switch {
	case err == nil && len(refusing) == 0:
		return d, nil
	case err == nil && others > 0: // each of them gets a separate delivery, which then ends with the reason
		own := *d
		own.Later = slices.Concat(refusing, d.Later)
		return &own, nil
	case err != nil || len(d.Later) > 0: // the postponed recipients must still get it
		return d, &adapter.Verdict{Kind: adapter.KindRetry, Reason: event.ReasonTimeout}
	}
	return d, &adapter.Verdict{Kind: adapter.KindDead, Reason: reason, Detail: "not sent, because the recipient wants no more messages"}
}
