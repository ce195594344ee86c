package webhook

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/problem"
)

// Signals acts on answers, opt-outs and the other parts of webhooks that do not become events. *actors.System
// implements it.
type Signals interface {
	// HandleSignal returns when the signal's effect is durable. It may be repeated. A signal that must have no effect is
	// not an error.
	HandleSignal(ctx context.Context, integration string, s *contract.Signal) error
}

// signalChannel is the channel in a signal's claim. It has no events, so an interrupted signal is handled again.
const signalChannel = "wedsync:signals"

// handleSignals handles each signal once, in order. After an error, the sender must resend the webhook.
func (h *Handler) handleSignals(ctx context.Context, integration string, signals []contract.Signal) error {
	if h.cfg.Signals == nil {
		return nil
	}
	ctx = stream.Patient(ctx)
	for i := range signals {
		switch err := h.handleSignal(ctx, integration, &signals[i]); {
		case errors.As(err, new(*contract.DecodeError)):
			return decodeFailed(err)
		case err != nil:
			return logFailed(err)
		}
	}
	return nil
}

func (h *Handler) handleSignal(ctx context.Context, integration string, s *contract.Signal) error {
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

// challenge responds to the requests that vendors send without credentials as a matter of course, so they are neither
// audited nor counted as refusals. The response is the same for every integration.
func challenge(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		switch vendor := r.PathValue("vendor"); {
		case vendor == "email" && r.Header.Get("X-Amz-Sns-Message-Type") != "" && r.Header.Get("Authorization") == "":
			w.Header().Set("WWW-Authenticate", `Basic realm="wedsync"`) // Amazon SNS sends its password only after this
			problem.Write(w, r, problem.New(problem.SignatureMissing, "put the integration's webhook_password in the URL of the subscription"))
		case vendor == "slack" && checksCertificate(w, r):
			w.WriteHeader(http.StatusOK)
		default:
			next(w, r)
		}
	}
}

// checksCertificate reports whether a request is Slack's ssl_check. The body can be read again afterwards.
func checksCertificate(w http.ResponseWriter, r *http.Request) bool {
	const longest = 128 // the form has only ssl_check and token
	if r.ContentLength <= 0 || r.ContentLength > longest || !strings.HasPrefix(r.Header.Get("Content-Type"), formType) {
		return false
	}
	body, _ := problem.ReadBody(w, r, longest) // an incomplete body then fails the check of its signature
	r.Body = io.NopCloser(bytes.NewReader(body))
	form, err := url.ParseQuery(string(body))
	return err == nil && form.Get("ssl_check") == "1"
}
