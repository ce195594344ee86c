package e2e_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// sink is a simulated vendor behind one integration, and the calls that it has accepted.
type sink struct {
	*vendors.StudioCloud
	id     string // integration ID
	ledger rig.Ledger
}

// newSink starts a vendor for the integration with the given ID.
func newSink(t *testing.T, id string) *sink {
	t.Helper()
	s := &sink{id: id}
	channelOf := func(id string) string {
		channel, _, _ := parseEventID(id) // verify reports other IDs
		return channelName(channel)
	}
	var err error
	s.StudioCloud, err = vendors.StartStudioCloud(t.Context(), vendors.Config{Keep: 1, Notify: s.ledger.Receipts(id, channelOf)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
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
func (s *sink) lane(channel int) (numbers []uint64) {
	name := channelName(channel)
	calls := slices.DeleteFunc(slices.Clone(s.ledger.History().Receipts), func(r checker.Receipt) bool { return r.Channel != name })
	slices.SortStableFunc(calls, func(a, b checker.Receipt) int { return a.At.Compare(b.At) })
	for _, r := range calls {
		if _, number, ok := parseEventID(r.EventID); ok {
			numbers = append(numbers, uint64(number))
		}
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
	var problems []string
	arrived := map[int][]int{} // event numbers by channel, in order of first arrival
	seen := map[string]bool{}
	for _, r := range s.ledger.History().Receipts {
		channel, number, ok := parseEventID(r.EventID)
		switch want := event.DeliveryID(r.Channel, r.EventID, s.id); {
		case !ok:
			problems = append(problems, fmt.Sprintf("event %q was never published", r.EventID))
		case r.DeliveryID != want:
			problems = append(problems, fmt.Sprintf("event %s came as delivery %s, want %s", r.EventID, r.DeliveryID, want))
		case seen[r.DeliveryID]:
			repeats++
		default:
			seen[r.DeliveryID] = true
			arrived[channel] = append(arrived[channel], number)
		}
	}
	reportSome(t, s.id, problems)
	for channel, want := range accepted {
		checkSequence(t, fmt.Sprintf("%s, %s", s.id, channelName(channel)), arrived[channel], want)
	}
	return repeats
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
