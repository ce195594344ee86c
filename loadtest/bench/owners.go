package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// sharedBy returns the bench for a load that comes from the given number of owners. A single owner stands for all
// of a node's traffic, so it may use all call slots and the whole work queue.
func (b *bench) sharedBy(owners int) *bench {
	if owners != 1 || b.noShares {
		return b
	}
	return &bench{binary: b.binary, env: b.env, flags: []string{"--set", "owners.callPercent=100", "--set", "owners.queuePercent=100"}}
}

// hangingSystems is the number of systems that the noisy owner connects. It equals the default number of call slots.
const hangingSystems = 100

// owners measures whether one owner's hanging systems slow another owner's deliveries. Two nodes with the default
// limits take turns. On one of them, a second owner's systems accept calls and never respond.
func owners(ctx context.Context, b *bench) ([]row, error) {
	var hanging atomic.Int64
	first := make(chan struct{}, 1)
	tarpit := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // the server notices a closed connection only after the body is read
		hanging.Add(1)
		defer hanging.Add(-1)
		select {
		case first <- struct{}{}:
		default:
		}
		<-r.Context().Done()
	}))
	defer tarpit.Close()
	var noisy *node
	usual := func(ctx context.Context, s *side) (err error) {
		if noisy, err = b.start(ctx); err != nil { // the last side becomes the noisy one
			return err
		}
		s.targets = []target{noisy}
		return noisy.connectWebhooks(ctx, s.vendor, 1)
	}
	sides, stop, err := startSides(ctx, true, usual, usual) //nolint:gocritic // Both sides start alike.
	defer stop()
	if err != nil {
		return nil, err
	}
	defer func() { // end the hanging calls first, because a node waits for its calls when it stops
		_ = tarpit.Listener.Close()
		tarpit.CloseClientConnections()
	}()
	if err := noisy.connectHanging(ctx, tarpit.URL); err != nil {
		return nil, err
	}
	select {
	case <-first:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	runs, err := steadilyFor(ctx, 9*time.Second, sides...) // the p99 is noisy unless it spans many garbage collections
	if err != nil {
		return nil, err
	}
	alone, beside := quantile(runs[0].deliver, 99), quantile(runs[1].deliver, 99)
	return []row{
		{"an owner's p99 at 1,000/s while another owner's 100 systems hang", fmt.Sprintf("%v, without them %v: %.2f times", beside, alone, float64(beside)/float64(alone)), "<= 1.2 times"},
		{"calls that the hanging systems hold", strconv.FormatInt(hanging.Load(), 10), "<= 25"},
	}, nil
}

// connectHanging connects one owner's systems to address, and publishes an event for all of them. Their calls
// outlast the measurement.
func (n *node) connectHanging(ctx context.Context, address string) error {
	for i := range hangingSystems {
		err := n.api.Connect(ctx, event.Integration{
			ID: "hanging" + strconv.Itoa(i), Vendor: "studiocloud", Owner: map[string]string{"supplierId": "noisy"},
			Settings: json.RawMessage(fmt.Sprintf(`{"url":%q}`, address)), Limits: event.Limits{Timeout: event.Duration(longest)},
		}, secrets())
		if err != nil {
			return err
		}
	}
	err := n.api.Map(ctx, event.Mapping{ID: "hanging", Pattern: "supplier:dashboard:{supplierId}:hanging", Targets: []event.Target{{Category: event.PhotographyCRM}}})
	if err != nil {
		return err
	}
	return n.publish(ctx, "noisy", "hanging", "hang")
}
