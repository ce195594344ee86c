package history

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/vendors"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// ErrNoConnection means that an event was not sent because the WebSocket client was disconnected.
var ErrNoConnection = errors.New("the client has no connection")

// Unsent reports whether a request failed before it was sent, because there was no connection.
func Unsent(err error) bool {
	var refused *net.OpError
	return errors.Is(err, ErrNoConnection) || errors.As(err, &refused) && refused.Op == "dial"
}

// wsInternal is the WebSocket error code for a server-side failure (ErrInternal in edge/ws).
const wsInternal = 100

// Outcome classifies the error that a publish returned.
func Outcome(err error) checker.Outcome {
	var status *nodeproc.StatusError
	var reply *wsclient.Error
	var code int
	switch {
	case err == nil:
		return checker.Accepted
	case Unsent(err):
		return checker.Unsent
	case errors.As(err, &status):
		code = status.Status
	case errors.As(err, &reply):
		code = int(reply.Code)
	default:
		return checker.Unanswered
	}
	if code >= http.StatusInternalServerError || code == wsInternal {
		return checker.Failed
	}
	return checker.Refused
}

// Retryable reports whether a node asked the publisher to try again later: with 429 or 503 and Retry-After, or with a
// temporary WebSocket error.
func Retryable(err error) bool {
	if status, ok := errors.AsType[*nodeproc.StatusError](err); ok {
		busy := status.Status == http.StatusTooManyRequests || status.Status == http.StatusServiceUnavailable
		return busy && status.Header.Get("Retry-After") != ""
	}
	reply, ok := errors.AsType[*wsclient.Error](err)
	return ok && reply.Temporary
}

// SendWebhook sends a webhook from a simulated vendor, and returns the sequence of the single resulting event.
func SendWebhook(ctx context.Context, from vendors.Sender, node, path string, w vendors.Webhook) (seq uint64, err error) {
	sent, err := from.Send(ctx, node+path, w)
	if err != nil {
		return 0, err
	}
	if sent[0].Status >= http.StatusMultipleChoices {
		return 0, &nodeproc.StatusError{Method: http.MethodPost, Path: path, Status: sent[0].Status, Header: sent[0].Header, Body: sent[0].Body}
	}
	var answer struct{ Events []struct{ Seq uint64 } }
	if err := json.Unmarshal(sent[0].Body, &answer); err != nil {
		return 0, err
	}
	if len(answer.Events) != 1 {
		return 0, fmt.Errorf("the webhook produced %d events, want 1", len(answer.Events))
	}
	return answer.Events[0].Seq, nil
}
