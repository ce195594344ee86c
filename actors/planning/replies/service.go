package replies

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
)

// Service handles signals. All fields are required. Its methods may be called concurrently.
type Service struct {
	*deps.Common
	Weddings *keeper.Service
	Do       func(context.Context, *event.Call) *event.Answer
	Timeout  time.Duration                                      // limits each call
	Go       func(what string, work func(context.Context)) bool // starts a goroutine that ends with the node
}

// Handle acts on a signal from an integration's verified webhook, and returns when the effect is durable. It may
// be repeated. A forged or outdated answer has no effect and is not an error.
func (s *Service) Handle(ctx context.Context, integration string, signal *contract.Signal) error {
	entry, ok := s.Registry.Lookup(integration)
	if !ok {
		return nil
	}
	if signal.Kind == contract.SignalCall {
		return s.callBack(ctx, signal.Call)
	}
	answered, err := s.apply(ctx, &entry.Integration, signal)
	if answered && signal.Call != nil {
		s.Go("acknowledging an answer", func(ctx context.Context) {
			if err := s.callBack(ctx, signal.Call); err != nil {
				s.Log.Info().Err(err).Str("integration", integration).Msg("recorded an answer, but cannot tell the person so")
			}
		})
	}
	return err
}

// callBack requests a URL from a webhook. Like every call, it can reach only the allowed addresses.
func (s *Service) callBack(ctx context.Context, call *event.Call) error {
	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	switch a := s.Do(ctx, call); {
	case a.Err != nil:
		return &contract.DecodeError{Reason: "the URL in the webhook cannot be requested: " + delivery.Reason(a.Err)}
	case a.Status != http.StatusOK:
		return &contract.DecodeError{Reason: fmt.Sprintf("the URL in the webhook responded with status %d", a.Status)}
	}
	return nil
}
