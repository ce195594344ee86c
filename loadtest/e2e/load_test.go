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

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// load publishes numbered events, with one publisher per channel. A publisher retries each event with the same ID
// until it gets a 2xx response, and only then sends the next. The test therefore knows exactly which events were
// accepted, and in which order.
type load struct {
	rig.Traffic
	t       *testing.T
	padding int   // bytes in each event
	awaited *sink // if set, the publishers stay at most laneAhead events for each channel ahead of it
	ended   sync.Once

	duplicates atomic.Int64 // events that were already in the log, for example because a response was lost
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
		testkit.NextYear(`"ceremonyTime":"YYYY-06-19T16:00:00+02:00","previousCeremonyTime":"YYYY-06-19T15:00:00+02:00","notes":"Grandmother Odile needs step-free access.%s"}}`), id, strings.Repeat("x", bytes))
}

func channelNames(count int) []string {
	names := make([]string, count)
	for i := range names {
		names[i] = channelName(i)
	}
	return names
}

func newLoad(t *testing.T, channels int, nodes ...*testNode) *load {
	t.Helper()
	l := &load{t: t}
	l.Traffic = rig.Traffic{Nodes: rigNodes(nodes), Ledger: &rig.Ledger{}, Publishers: channels, Event: l.event, Retry: isTemporary}
	return l
}

// isTemporary reports whether an error is a network error or a 503 response.
func isTemporary(err error) bool {
	refused, ok := errors.AsType[*nodeproc.StatusError](err)
	return !ok || refused.Status == http.StatusServiceUnavailable
}

func (l *load) event(ctx context.Context, channel, n int) rig.Event {
	if l.awaited != nil {
		_ = l.awaited.Wait(ctx, (n-laneAhead)*l.Publishers) // after an error, the event is not sent
	}
	e := rig.Event{Channel: channelName(channel), ID: eventID(channel, n)}
	e.Send = func(ctx context.Context, to *rig.Node) (uint64, error) {
		stored, err := to.Publish(ctx, e.Channel, paddedEvent(e.ID, l.padding))
		if stored.Duplicate {
			l.duplicates.Add(1)
		}
		return stored.Seq, err
	}
	return e
}

// begin starts the publishers, which run until end is called. Each publishes at most one event per pace.
func (l *load) begin(ctx context.Context, pace time.Duration) {
	l.Pace = pace
	l.Start(ctx)
}

// end stops the publishers after their current event, and checks that all events were accepted.
func (l *load) end() {
	l.t.Helper()
	l.ended.Do(func() {
		l.Stop()
		reportSome(l.t, "publishing", l.Ledger.Notes())
	})
}

// publish publishes count events on each channel, as fast as they are accepted.
func (l *load) publish(ctx context.Context, count int) {
	l.t.Helper()
	l.Count = count
	l.Start(ctx)
	l.Wait()
	l.end()
}

// total returns the number of events so far.
func (l *load) total() int { return len(l.Ledger.History().Ops) }

// awaitTotal waits until count events have been published.
func (l *load) awaitTotal(ctx context.Context, count int) error {
	return l.Ledger.Await(ctx, func(h *checker.History) bool { return len(h.Ops) >= count })
}

// byChannel returns the number of events on each channel.
func (l *load) byChannel() []int {
	all := make([]int, l.Publishers)
	for _, op := range l.Ledger.History().Ops {
		all[op.Client]++
	}
	return all
}

// reportSome fails the test with the first few of the problems, if there are any.
func reportSome(t *testing.T, what string, problems []string) {
	t.Helper()
	for _, text := range problems[:min(10, len(problems))] {
		t.Errorf("%s: %s", what, text)
	}
}
