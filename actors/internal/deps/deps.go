// Package deps has the dependencies and the helpers that the actors and the services under actors/internal share.
package deps

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Asker sends a request to another node and returns its response.
type Asker interface {
	Ask(ctx context.Context, node, kind string, body []byte) ([]byte, error)
}

// Common is the part of a node's configuration that its services share. It does not change after construction.
type Common struct {
	Node       string // this node's name
	Journal    *journal.Journal
	Registry   *registry.Registry
	Router     *routing.Router
	Clock      *clock.Clock // runs the timers and loops
	Now        func() time.Time
	Log        zerolog.Logger
	Peers      Asker           // may be nil if OtherNodes returns no nodes
	OtherNodes func() []string // returns the other nodes that have shards assigned
}

// LoopName returns the name under which the clock knows this node's instance of a loop that every node runs.
func (c *Common) LoopName(loop string) string { return loop + " on " + c.Node }

// Seen returns the bucket whose entries expire after eight days.
func (c *Common) Seen() *journal.Bucket { return c.bucket("seen") }

// ConfigBucket returns the bucket that has the configuration.
func (c *Common) ConfigBucket() *journal.Bucket { return c.bucket("config") }

func (c *Common) bucket(name string) *journal.Bucket {
	b, _ := c.Journal.KV(context.Background(), name) // the bucket's own methods report a closed log
	return b
}

// PutJSON stores a value in a bucket.
func PutJSON(ctx context.Context, b *journal.Bucket, key string, value any) error {
	data, err := json.Marshal(value)
	if err == nil {
		_, err = b.Put(ctx, key, data)
	}
	return err
}

// Change replaces a key's value by the result of edit, unless that is nil, and starts again after a conflict. edit gets the
// zero Value for a missing key. The revision is 0 if nothing was stored.
func Change(ctx context.Context, b *journal.Bucket, key string, edit func(journal.Value) ([]byte, error)) (revision uint64, err error) {
	for {
		stored, err := b.Get(ctx, key)
		if err != nil && !errors.Is(err, journal.ErrNotFound) {
			return 0, err
		}
		data, err := edit(stored)
		switch {
		case data == nil || err != nil:
			return 0, err
		case stored.Revision == 0:
			revision, err = b.Create(ctx, key, data)
		default:
			revision, err = b.Update(ctx, key, data, stored.Revision)
		}
		if !errors.Is(err, journal.ErrConflict) {
			return revision, err
		}
	}
}

// SystemEvent returns an event that wedsync itself publishes. The event is not nil even if its payload cannot be encoded.
func SystemEvent(id, channel, eventType string, payload any, at time.Time) (*event.Event, error) {
	body, err := event.Encode(payload)
	return &event.Event{
		V: event.Version, ID: id, Channel: channel, Type: eventType, Payload: body,
		OccurredAt: at.UTC(), AcceptedAt: at.UTC(), Source: event.SystemSource, CorrelationID: id,
	}, err
}

// Publish appends a system event, and returns it with its sequence number.
func (c *Common) Publish(ctx context.Context, id, channel, eventType string, payload any, at time.Time) (*event.Event, error) {
	ev, err := SystemEvent(id, channel, eventType, payload, at)
	if err != nil {
		return nil, err
	}
	appended, err := c.Journal.Append(ctx, ev)
	ev.Seq = appended.Seq
	return ev, err
}

// Ask sends a request to another node as JSON, and decodes the response.
func Ask[T any](ctx context.Context, peers Asker, node, kind string, request any) (response T, err error) {
	body, err := json.Marshal(request)
	if err == nil {
		body, err = peers.Ask(ctx, node, kind, body)
	}
	if err == nil && len(body) > 0 {
		err = json.Unmarshal(body, &response)
	}
	return response, err
}

// AskEach calls ask for all nodes concurrently, and then passes each result to use, in order.
func AskEach[T any](nodes []string, ask func(node string) (T, error), use func(node string, response T, err error)) {
	responses, errs := make([]T, len(nodes)), make([]error, len(nodes))
	var all job.Group
	for i, node := range nodes {
		all.Go(func() error {
			responses[i], errs[i] = ask(node)
			return nil
		})
	}
	_ = all.Wait() // the errors are in errs
	for i, node := range nodes {
		use(node, responses[i], errs[i])
	}
}

// Serve returns the handler for the requests that [Ask] sends.
func Serve[Q, R any](handle func(context.Context, Q) (R, error)) func(context.Context, string, []byte) ([]byte, error) {
	return func(ctx context.Context, _ string, body []byte) ([]byte, error) {
		var request Q
		if err := json.Unmarshal(body, &request); err != nil {
			return nil, err
		}
		response, err := handle(ctx, request)
		if err != nil {
			return nil, err
		}
		return json.Marshal(response)
	}
}

// Pause waits for d or until ctx is done, and reports whether ctx is still active.
func Pause(ctx context.Context, d time.Duration) bool {
	return Await(ctx, time.After(d)) == nil && ctx.Err() == nil
}

// Await receives from a channel, or returns the error of ctx.
func Await[T any](ctx context.Context, c <-chan T) error {
	select {
	case <-c:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Signal sends on a channel, unless a signal is already waiting there.
func Signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// IsClosed reports whether a channel that carries no values is closed.
func IsClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// Digest returns the first bytes of a text's SHA-256, in hexadecimal.
func Digest(text string, bytes int) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:bytes])
}

// QuietUntil returns the end of the quiet hours, or the zero time if hours is nil or now is outside them.
func QuietUntil(hours *event.QuietHours, now time.Time) time.Time {
	if hours != nil {
		if quiet, err := delivery.NewQuiet(*hours); err == nil && quiet.Until(now).After(now) { // the registry has validated them
			return quiet.Until(now)
		}
	}
	return time.Time{}
}

// Follow runs a watch until ctx is done or the log is closed, and starts it again after an error. It closes loaded when the
// watch is first ready. what names the watched data in the log's warnings.
func (c *Common) Follow(ctx context.Context, what string, loaded chan struct{}, watch func(ready func()) error) {
	ready := func() {
		if !IsClosed(loaded) { // the job may have been restarted
			close(loaded)
		}
	}
	for ; ; Pause(ctx, time.Second) {
		err := watch(ready)
		if ctx.Err() != nil || errors.Is(err, journal.ErrClosed) {
			return
		}
		c.Log.Warn().Err(err).Msg("cannot read " + what + "; retrying")
	}
}
