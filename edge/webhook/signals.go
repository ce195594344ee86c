package webhook

import (
	"context"
	"errors"
	"net/http"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/problem"
)

// Signals acts on answers, opt-outs and the other parts of webhooks that do not become events. *actors.System
// implements it.
type Signals interface {
	// HandleSignal returns when the signal's effect is durable. It may be repeated. A signal that must have no effect is
	// not an error.
	HandleSignal(ctx context.Context, integration string, s *adapter.Signal) error
}

// signalChannel is the channel in a signal's claim. It has no events, so an interrupted signal is handled again.
const signalChannel = "wedsync:signals"

// handleSignals handles each signal once, in order. After an error, the sender must resend the webhook.
func (h *Handler) handleSignals(ctx context.Context, integration string, signals []adapter.Signal) error {
	if h.cfg.Signals == nil {
		return nil
	}
	ctx = journal.Patient(ctx)
	for i := range signals {
		if err := h.handleSignal(ctx, integration, &signals[i]); err != nil {
			if _, ok := errors.AsType[*adapter.DecodeError](err); ok {
				return decodeFailed(err)
			}
			return dedupFailed(err)
		}
	}
	return nil
}

func (h *Handler) handleSignal(ctx context.Context, integration string, s *adapter.Signal) error {
	if s.ID == "" {
		return h.cfg.Signals.HandleSignal(ctx, integration, s)
	}
	id := eventID(integration, "signal\x00"+s.ID)
	if _, known, err := h.cfg.Seen.Claim(ctx, id, signalChannel); err != nil || known {
		return err
	}
	if err := h.cfg.Signals.HandleSignal(ctx, integration, s); err != nil {
		return err
	}
	_, err := h.cfg.Seen.Put(ctx, id, []byte("0"))
	return err
}

// challenge asks Amazon SNS for its password, which it sends only after such a response. That first request is part of
// every notification, so it is neither audited nor counted as a refusal. The response is the same for every integration.
func challenge(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.PathValue("vendor") != "email" || r.Header.Get("X-Amz-Sns-Message-Type") == "" || r.Header.Get("Authorization") != "" {
			next(w, r)
			return
		}
		w.Header().Set("WWW-Authenticate", `Basic realm="wedsync"`)
		problem.Write(w, r, problem.New(problem.SignatureMissing, "put the integration's webhook_password in the URL of the subscription"))
	}
}
