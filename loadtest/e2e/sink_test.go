package e2e_test

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// sink is a simulated vendor behind one integration. It records the events that it accepts on each channel.
type sink struct {
	*vendors.StudioCloud
	id string // integration ID

	mu       sync.Mutex
	arrived  map[int][]int // event numbers by channel, in order of first arrival
	repeats  int
	problems []string      // unexpected deliveries
	changed  chan struct{} // closed and replaced whenever a new event arrives
}

// newSink starts a vendor for the integration with the given ID.
func newSink(t *testing.T, id string) *sink {
	t.Helper()
	s := &sink{id: id, arrived: map[int][]int{}, changed: make(chan struct{})}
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

// verify checks that the sink received exactly the accepted events, and that their first arrivals were in order.
// It returns the number of duplicates.
func (s *sink) verify(t *testing.T, accepted []int) (repeats int) {
	t.Helper()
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
