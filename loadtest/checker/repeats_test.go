package checker_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
)

// laneHistory returns the history of one lane during a fault. Each word of calls is one call, one second after
// the previous one. Each digit of a word is the sequence of an event in that call.
func laneHistory(calls string) *checker.History {
	h := &checker.History{Faults: []checker.Window{{Fault: "kill", From: at(0), To: at(60_000)}}, Back: time.Millisecond}
	for seq := range uint64(9) {
		h.Ops = append(h.Ops, checker.Op{Channel: channel, ID: fmt.Sprint(seq + 1), Seq: seq + 1, Start: at(0), End: at(1)})
	}
	for i, call := range strings.Fields(calls) {
		for _, id := range call {
			h.Receipts = append(h.Receipts, checker.Receipt{Integration: "crm", Channel: channel, EventID: string(id), DeliveryID: call, At: at(1000 * (i + 1))})
		}
	}
	return h
}

func TestRepeats(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		calls     string
		dead      string // the event that was dead-lettered
		resumed   int    // the number of the call at which a frozen node resumes
		reordered int
		says      string
	}{
		{calls: "1 2 3"},
		{calls: "1 1 2 2 2 3 3"},
		{calls: "1 2 3 2 3 4"},
		{calls: "1 2 3 1 2 1 2 3"},
		{calls: "2 5 9 2 5 9"},
		{calls: "1 2 3 1 2", reordered: 1, says: "crm's lane of " + channel + " ended on sequence 2, although the newer 3 had arrived; its last arrivals were [1 2 3 1 2]"},
		{calls: "1 2 3 1 3", reordered: 1, says: "went back to sequence 1 and then skipped 2"},
		{calls: "1 2 3 2 1 3", reordered: 1, says: "skipped 2"},
		{calls: "1 2 3 1 2 4", reordered: 1, says: "skipped 3"},
		{calls: "1 2 3 1 3 2", reordered: 2},
		{calls: "1 3 2", reordered: 1, says: "after 3"},
		{calls: "1 3 2 3", reordered: 1, says: "after 3"},

		{calls: "12 34 12 34 5"},
		{calls: "12 34 12", reordered: 1, says: "ended on sequence 2"},
		{calls: "12 34 12 5", reordered: 1, says: "skipped 3"},

		{calls: "1 2 3 1 3", dead: "2"},
		{calls: "1 2 3 1 2", dead: "3"},
		{calls: "1 3 1 2 3", dead: "2"},
		{calls: "1 3 2", dead: "2", reordered: 1, says: "ended on sequence 2"},
		{calls: "1 2 3 4 1 4", dead: "2", reordered: 1, says: "skipped 3"},

		{calls: "1 2 3 4 2 5", resumed: 5},
		{calls: "1 2 3 4 2", resumed: 5},
		{calls: "1 2 1 3 2 3", resumed: 4},
		{calls: "12 34 56 12 7", resumed: 4},
		{calls: "1 2 3 4 2 5", resumed: 3, reordered: 1},
		{calls: "1 2 3 4 2 5", resumed: 6, reordered: 1},
		{calls: "1 2 3 4 1 2 5", resumed: 6, reordered: 1},
		{calls: "1 2 1 3 2", resumed: 4, reordered: 2},
		{calls: "1 3 2 4", resumed: 3, reordered: 1},
	} {
		h := laneHistory(c.calls)
		if c.dead != "" {
			h.Dead = []checker.Receipt{{Integration: "crm", Channel: channel, EventID: c.dead}}
		}
		if c.resumed > 0 {
			h.Faults = append(h.Faults, checker.Window{Fault: "pause", From: at(0), To: at(1000 * c.resumed), Frozen: true})
		}
		r := checker.Check(h)
		if r.Reordered != c.reordered || r.Clean() != (c.reordered == 0) || !strings.Contains(strings.Join(r.Findings, "\n"), c.says) {
			t.Errorf("%+v: %d reordered, with the findings %q", c, r.Reordered, r.Findings)
		}
	}
}

func TestOnlyAFreezeExcusesALateCall(t *testing.T) {
	t.Parallel()
	h := laneHistory("1 2 3 1 4 2 5")
	h.Back, h.Faults[0].To = time.Minute, at(5000)
	if r := checker.Check(h); r.Reordered != 2 {
		t.Errorf("after a kill, the findings are %q; want two", r.Findings)
	}
	h.Faults[0].Frozen = true
	if r := checker.Check(h); r.Reordered != 1 {
		t.Errorf("after one freeze, the findings are %q; want one", r.Findings)
	}
	h.Faults = append(h.Faults, h.Faults[0])
	if r := checker.Check(h); !r.Clean() {
		t.Errorf("after two freezes, the findings are %q; want none", r.Findings)
	}
}

func TestLanesRepeatIndependently(t *testing.T) {
	t.Parallel()
	h := laneHistory("1 2 3 1 2")
	h.Receipts[3].Integration, h.Receipts[4].Integration = "venue", "venue"
	if r := checker.Check(h); !r.Clean() {
		t.Error(r.Findings)
	}
}

func TestMissingCountsAnUnfinishedRepeat(t *testing.T) {
	t.Parallel()
	for calls, want := range map[string]int{"1 2 3 1": 1, "1 2 3 1 2 3": 0, "1 2 3 1 3": 0} {
		if got := checker.Missing(laneHistory(calls)); got != want {
			t.Errorf("%s: %d are missing, want %d", calls, got, want)
		}
	}
}

func TestCheckRepeats(t *testing.T) {
	t.Parallel()
	for _, seqs := range [][]uint64{nil, {1}, {1, 2, 3, 2, 3, 4}} {
		if err := checker.CheckRepeats(seqs); err != nil {
			t.Errorf("%v: %v", seqs, err)
		}
	}
	if err := checker.CheckRepeats([]uint64{1, 2, 3, 1, 2}); err == nil || !strings.Contains(err.Error(), "ended on sequence 2") {
		t.Errorf("got %v, want an error about the end of the lane", err)
	}
}

func TestAppendsWithoutReads(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		second checker.Op // the first append has the sequence 5, and lasts from 10 to 20 ms
		wrong  int
	}{
		"later and higher":      {checker.Op{Seq: 6, Start: at(30), End: at(40)}, 0},
		"later and lower":       {checker.Op{Seq: 4, Start: at(30), End: at(40)}, 1},
		"earlier and higher":    {checker.Op{Seq: 6, Start: at(0), End: at(9)}, 1},
		"overlapping and lower": {checker.Op{Seq: 4, Start: at(20), End: at(40)}, 0},
		"the same sequence":     {checker.Op{Seq: 5, Start: at(10), End: at(20)}, 1},
	} {
		c.second.Channel, c.second.ID, c.second.Client = channel, "second", 1
		h := &checker.History{Ops: []checker.Op{{Channel: channel, ID: "first", Seq: 5, Start: at(10), End: at(20)}, c.second}}
		if r := checker.Check(h); r.Wrong != c.wrong {
			t.Errorf("%s: the findings are %q, want %d", name, r.Findings, c.wrong)
		}
	}
}

// A simulation checks many thousands of histories like this one.
func TestSmallHistoryIsCheap(t *testing.T) { //nolint:paralleltest // AllocsPerRun counts the allocations of all goroutines
	h := &checker.History{Routes: map[string][]string{}}
	for i := range 100 {
		name, id := fmt.Sprint("channel:", i%4), fmt.Sprint(i)
		h.Routes[name] = []string{"crm", "venue"}
		h.Ops = append(h.Ops, checker.Op{Channel: name, ID: id, Seq: uint64(i + 1), Start: at(i), End: at(i + 1)})
		for _, to := range h.Routes[name] {
			h.Receipts = append(h.Receipts, checker.Receipt{Integration: to, Channel: name, EventID: id, DeliveryID: to + id, At: at(i + 2)})
		}
	}
	allocs := testing.AllocsPerRun(100, func() {
		if r := checker.Check(h); !r.Clean() {
			t.Fatal(r.Findings)
		}
	})
	if allocs > 600 {
		t.Errorf("checking 100 events takes %v allocations, want at most 600", allocs)
	}
}
