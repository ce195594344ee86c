package e2e_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// sink is a simulated vendor behind one integration. It records the events that it accepts on each channel.
type sink struct {
	*vendors.StudioCloud
	id string // integration ID

	mu       sync.Mutex
	arrived  map[int][]int  // event numbers by channel, in order of first arrival
	calls    map[int][]call // accepted calls by channel, including repeats
	repeats  int
	problems []string      // unexpected deliveries
	changed  chan struct{} // closed and replaced whenever a new event arrives
}

// call is a request that a sink accepted.
type call struct {
	number int
	at     time.Time
}

// newSink starts a vendor for the integration with the given ID.
func newSink(t *testing.T, id string) *sink {
	t.Helper()
	s := &sink{id: id, arrived: map[int][]int{}, calls: map[int][]call{}, changed: make(chan struct{})}
	v, err := vendors.StartStudioCloud(t.Context(), vendors.Config{Keep: 1, Notify: s.record})
	if err != nil {
		t.Fatal(err)
	}
	s.StudioCloud = v
	t.Cleanup(func() {
		if err := v.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

// record is called by the simulator for each request.
func (s *sink) record(r vendors.Receipt) {
	if !r.Taken {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	channel, number, ok := parseEventID(r.EventID)
	want := event.DeliveryID(channelName(channel), r.EventID, s.id)
	if ok {
		s.calls[channel] = append(s.calls[channel], call{number, r.At})
	}
	switch {
	case !ok:
		s.problems = append(s.problems, fmt.Sprintf("event %q was never published", r.EventID))
	case r.ID != want:
		s.problems = append(s.problems, fmt.Sprintf("event %s came as delivery %s, want %s", r.EventID, r.ID, want))
	case r.Repeat > 0:
		s.repeats++
	default:
		s.arrived[channel] = append(s.arrived[channel], number)
		close(s.changed)
		s.changed = make(chan struct{})
	}
}

// awaitCount waits until the sink has accepted count events on a channel, stop is closed, or ctx is done.
func (s *sink) awaitCount(ctx context.Context, stop <-chan struct{}, channel, count int) {
	for {
		s.mu.Lock()
		got, changed := len(s.arrived[channel]), s.changed
		s.mu.Unlock()
		if got >= count {
			return
		}
		select {
		case <-changed:
		case <-stop:
			return
		case <-ctx.Done():
			return
		}
	}
}

// connect creates an integration for each sink and routes the test channels to all of them.
func connect(ctx context.Context, t *testing.T, api *nodeproc.Client, sinks ...*sink) {
	t.Helper()
	m := event.Mapping{ID: "lanes", Pattern: "e2e:lane:*"}
	for _, s := range sinks {
		in, secrets := s.Integration(s.id)
		if err := api.Connect(ctx, in, secrets); err != nil {
			t.Fatal(err)
		}
		m.Targets = append(m.Targets, event.Target{Integration: s.id})
	}
	if err := api.Map(ctx, m); err != nil {
		t.Fatal(err)
	}
}

// lane returns the numbers of all events that the sink accepted on a channel, including repeats, in order of arrival.
func (s *sink) lane(channel int) []uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	slices.SortStableFunc(s.calls[channel], func(a, b call) int { return a.at.Compare(b.at) })
	var numbers []uint64
	for _, c := range s.calls[channel] {
		numbers = append(numbers, uint64(c.number)) // #nosec G115 -- event numbers are positive
	}
	return numbers
}

// verifyRepeats waits until a repeat that is in progress on the channel has reached the newest event, and checks
// that all repeats were in order.
func (s *sink) verifyRepeats(t *testing.T, channel int) {
	t.Helper()
	var lane []uint64
	testkit.Eventually(t, fmt.Sprintf("%s, %s to end on its newest event", s.id, channelName(channel)), func() ([]uint64, bool) {
		lane = s.lane(channel)
		return lane[max(0, len(lane)-20):], len(lane) == 0 || lane[len(lane)-1] == slices.Max(lane)
	})
	if err := checker.CheckRepeats(lane); err != nil {
		t.Errorf("%s, %s: %v", s.id, channelName(channel), err)
	}
}

// verify checks that the sink received exactly the accepted events, that their first arrivals were in order, and
// that repeats were an in-order suffix. It returns the number of duplicates.
func (s *sink) verify(t *testing.T, accepted []int) (repeats int) {
	t.Helper()
	for channel := range accepted {
		s.verifyRepeats(t, channel)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, text := range s.problems {
		if i < 10 {
			t.Errorf("%s: %s", s.id, text)
		}
	}
	for channel, want := range accepted {
		checkSequence(t, fmt.Sprintf("%s, %s", s.id, channelName(channel)), s.arrived[channel], want)
	}
	return s.repeats
}

// checkSequence checks that got is 1, 2, ..., last, and reports lost, reordered and extra numbers.
func checkSequence(t *testing.T, what string, got []int, last int) {
	t.Helper()
	seen := map[int]bool{}
	highest := 0
	var lost, late, extra []int
	for _, n := range got {
		if n < highest {
			late = append(late, n)
		}
		if seen[n] || n > last {
			extra = append(extra, n)
		}
		seen[n] = true
		highest = max(highest, n)
	}
	for n := 1; n <= last; n++ {
		if !seen[n] {
			lost = append(lost, n)
		}
	}
	if len(lost)+len(late)+len(extra) > 0 {
		t.Errorf("%s: of %d events, %d were lost %.120v, %d were out of order %.120v, and %d were extra %.120v",
			what, last, len(lost), fmt.Sprint(lost), len(late), fmt.Sprint(late), len(extra), fmt.Sprint(extra))
	}
}
