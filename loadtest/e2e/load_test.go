package e2e_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// load publishes numbered events, with one publisher per channel. A publisher retries each event with the same ID
// until it gets a 2xx response, and only then sends the next. The test therefore knows exactly which events were
// accepted, and in which order.
type load struct {
	t             *testing.T
	api           *nodeproc.Client
	channels      []string
	extra         int                                            // bytes of padding in each event
	beforePublish func(ctx context.Context, channel, number int) // if set, called before each event is published
	nodes         []*nodeproc.Client                             // if set, used instead of api; a retry goes to the next node

	mu        sync.Mutex
	taken     int           // total number of accepted events
	changed   chan struct{} // closed and replaced whenever an event is accepted
	stop      chan struct{}
	stopOnce  sync.Once
	running   sync.WaitGroup
	accepted  []atomic.Int64 // number of the last accepted event, by channel
	retries   atomic.Int64   // number of retried requests
	duplicate atomic.Int64   // retries of events that were already in the log because a response was lost
}

// channelName returns the name of the ith test channel.
func channelName(i int) string { return fmt.Sprintf("e2e:lane:%02d", i) }

// eventID returns the ID of a channel's numbered event. parseEventID is its inverse.
func eventID(channel, number int) string { return fmt.Sprintf("c%02d-%06d", channel, number) }

func parseEventID(id string) (channel, number int, ok bool) {
	head, tail, found := strings.Cut(id, "-")
	channel, err1 := strconv.Atoi(strings.TrimPrefix(head, "c"))
	number, err2 := strconv.Atoi(tail)
	return channel, number, found && err1 == nil && err2 == nil && id == eventID(channel, number)
}

// paddedEvent returns an event that the photography CRM accepts, with the given number of padding bytes.
func paddedEvent(id string, bytes int) []byte {
	return fmt.Appendf(nil, `{"id":%q,"type":"timeline.updated","payload":{"coupleId":"cpl_7Qm2x","venue":"Château de Vaux, Orangerie",`+
		`"ceremonyTime":"2027-06-19T16:00:00+02:00","previousCeremonyTime":"2027-06-19T15:00:00+02:00","notes":"Grandmother Odile needs step-free access.%s"}}`, id, strings.Repeat("x", bytes))
}

func newLoad(t *testing.T, api *nodeproc.Client, channels int) *load {
	t.Helper()
	l := &load{t: t, api: api, changed: make(chan struct{}), stop: make(chan struct{}), accepted: make([]atomic.Int64, channels)}
	for i := range channels {
		l.channels = append(l.channels, channelName(i))
	}
	return l
}

// begin starts the publishers. Each publishes limit events, at most one per pace. If limit is 0, they run until end
// is called. Cancelling ctx stops them without an error.
func (l *load) begin(ctx context.Context, limit int, pace time.Duration) {
	for i := range l.channels {
		l.running.Go(func() { l.publish(ctx, i, limit, pace) })
	}
}

func (l *load) publish(ctx context.Context, channel, limit int, pace time.Duration) {
	tick := time.NewTicker(max(pace, 1))
	defer tick.Stop()
	for n := 1; limit == 0 || n <= limit; n++ {
		if pace > 0 {
			select {
			case <-tick.C:
			case <-l.stop:
				return
			}
		}
		if l.beforePublish != nil {
			l.beforePublish(ctx, channel, n)
		}
		if err := l.publishUntilAccepted(ctx, channel, n); err != nil {
			if ctx.Err() == nil {
				l.t.Errorf("publishing %s: %v", eventID(channel, n), err)
			}
			return
		}
		l.accepted[channel].Store(int64(n))
		l.mu.Lock()
		l.taken++
		close(l.changed)
		l.changed = make(chan struct{})
		l.mu.Unlock()
		select {
		case <-l.stop:
			return
		default:
		}
	}
}

// publishUntilAccepted retries an event after network errors and 503 responses. It returns any other error.
func (l *load) publishUntilAccepted(ctx context.Context, channel, n int) error {
	again := time.NewTicker(50 * time.Millisecond)
	defer again.Stop()
	event := paddedEvent(eventID(channel, n), l.extra)
	for try := 0; ; try++ {
		api := l.api
		if len(l.nodes) > 0 {
			api = l.nodes[(channel+try)%len(l.nodes)]
		}
		answer, err := api.Send(ctx, http.MethodPost, "/api/channels/"+l.channels[channel]+"/publish", event)
		var refused *nodeproc.StatusError
		switch {
		case err == nil:
			if strings.Contains(string(answer), `"duplicate":true`) {
				l.duplicate.Add(1)
			}
			return nil
		case errors.As(err, &refused) && refused.Status != http.StatusServiceUnavailable:
			return err
		}
		l.retries.Add(1)
		select {
		case <-again.C:
		case <-ctx.Done():
			return fmt.Errorf("%w (%w)", ctx.Err(), err)
		}
	}
}

// end stops the publishers after their current event, and waits for them.
func (l *load) end() {
	l.stopOnce.Do(func() { close(l.stop) })
	l.running.Wait()
}

// wait waits until the publishers have reached their limit.
func (l *load) wait() { l.running.Wait() }

// total returns the number of accepted events.
func (l *load) total() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.taken
}

// awaitTotal waits until count events have been accepted.
func (l *load) awaitTotal(ctx context.Context, count int) error {
	for {
		l.mu.Lock()
		got, changed := l.taken, l.changed
		l.mu.Unlock()
		if got >= count {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return fmt.Errorf("%d of %d events were accepted: %w", got, count, ctx.Err())
		}
	}
}

// byChannel returns the number of accepted events on each channel.
func (l *load) byChannel() []int {
	all := make([]int, len(l.accepted))
	for i := range l.accepted {
		all[i] = int(l.accepted[i].Load())
	}
	return all
}
