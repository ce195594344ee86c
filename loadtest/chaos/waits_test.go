package main

import (
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
)

func second(n int) time.Time { return time.Date(2027, time.May, 1, 12, 0, n, 0, time.UTC) }

// oneEvent returns a round in which n3 is away, and an event takes 1 s to be accepted, 2 s to reach a subscriber and
// 3 s to reach a vendor.
func oneEvent() waitMeter {
	return waitMeter{
		nodes: 3, nodeOf: map[string]string{"browser": "n2"},
		faults: []injection{{From: second(0), To: second(20), Nodes: []string{"n3"}}},
		history: &checker.History{
			Ops:       []checker.Op{{Channel: "a", ID: "e1", Node: "n1", Seq: 1, Start: second(10), End: second(11)}},
			Sightings: []checker.Sighting{{Subscriber: "browser", Channel: "a", EventID: "e1", Seq: 1, At: second(12)}},
			Receipts:  []checker.Receipt{{Integration: "crm", Channel: "a", EventID: "e1", At: second(13)}},
			Routes:    map[string][]string{"a": {"crm"}},
			Watchers:  map[string][]string{"a": {"browser"}},
		},
	}
}

func TestWaitsAreMeasuredForEachEvent(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(m waitMeter)
		want   [3]float64 // the seconds of the publisher, the subscriber and the vendor
	}{
		"another node is away":          {func(waitMeter) {}, [3]float64{1, 2, 3}},
		"the publisher's node is away":  {func(m waitMeter) { m.faults[0].Nodes = []string{"n1"} }, [3]float64{0, 1, 2}},
		"the subscriber's node is away": {func(m waitMeter) { m.faults[0].Nodes = []string{"n2"} }, [3]float64{1, 0, 3}},
		"all nodes are away":            {func(m waitMeter) { m.faults[0].Nodes = []string{"n1", "n2", "n3"} }, [3]float64{1, 2, 3}},
		"the vendor has outages":        {func(m waitMeter) { m.history.Unsteady = []string{"crm"} }, [3]float64{1, 2, 0}},
		"the nodes must keep serving": {func(m waitMeter) {
			m.faults[0].Nodes = []string{"n1", "n2"}
			m.faults[0].Serving = true
		}, [3]float64{1, 2, 3}},
		"the nodes have long recovered": {func(m waitMeter) {
			m.faults[0].Window = checker.Window{From: second(-30), To: second(-20), Nodes: []string{"n1", "n2"}}
		}, [3]float64{1, 2, 3}},
		"the lost node never responded": {func(m waitMeter) {
			m.history.Ops[0].Node = "n3"
			m.history.Ops[0].Outcome = checker.Unanswered
		}, [3]float64{}},
		"the call is repeated": {func(m waitMeter) {
			m.history.Receipts = append(m.history.Receipts, checker.Receipt{Integration: "crm", Channel: "a", EventID: "e1", At: second(30)})
		}, [3]float64{1, 2, 3}},
	} {
		m := oneEvent()
		c.change(m)
		w := m.longest()
		if got := [3]float64{w.Publisher.Length.Seconds(), w.Subscriber.Length.Seconds(), w.Vendor.Length.Seconds()}; got != c.want {
			t.Errorf("%s: the waits are %v, want %v", name, got, c.want)
		}
	}
}

func TestSupersededChangeArrivesWithItsReplacement(t *testing.T) {
	t.Parallel()
	h := &checker.History{Routes: map[string][]string{}}
	for _, c := range []struct {
		id                 string
		published, arrived int
	}{{"older", 1, 3}, {"skipped", 2, 0}, {"newer", 8, 9}, {"newest", 20, 21}} {
		at := second(c.published)
		states := &checker.Statement{Wedding: "w", OccurredAt: at, Facts: map[string]string{"start": c.id}}
		h.Routes[c.id] = []string{"crm"}
		h.Ops = append(h.Ops, checker.Op{Channel: c.id, ID: c.id, Start: at, End: at, States: states})
		if c.arrived > 0 {
			h.Receipts = append(h.Receipts, checker.Receipt{Integration: "crm", Channel: c.id, EventID: c.id, At: second(c.arrived)})
			h.Values = append(h.Values, checker.Value{Integration: "crm", Wedding: "w", Fact: "start", Value: c.id, At: second(c.arrived)})
		}
	}
	if got := (waitMeter{history: h}).longest().Vendor; got.Event != "skipped" || got.Length != 7*time.Second {
		t.Errorf("%v; want 7 s for the skipped change", &got)
	}
}

func TestAllowedWaitDoesNotHideAShorterLateOne(t *testing.T) {
	t.Parallel()
	m := oneEvent()
	m.faults[0].To = second(60)
	m.faults[0].bound = inTimeAfter(30 * time.Second)
	m.history.Receipts[0].At = second(29)
	m.history.Ops = append(m.history.Ops, checker.Op{Channel: "a", ID: "e2", Node: "n1", Seq: 2, Start: second(50), End: second(50)})
	m.history.Receipts = append(m.history.Receipts, checker.Receipt{Integration: "crm", Channel: "a", EventID: "e2", At: second(56)})
	if late := m.overLimit(); len(late) != 1 || late[0].Event != "e2" || late[0].Limit != waitLimit {
		t.Errorf("the late waits are %v, want that of e2", late)
	}
}

func TestWaitLimitDependsOnTheFault(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		topology, faults         string
		seconds                  int
		lenient, reported, fails bool
	}{
		{topology: "cores", faults: "kill leader", seconds: 5},
		{topology: "cores", faults: "kill leader", seconds: 6, reported: true, fails: true},
		{topology: "cores", faults: "kill leader", seconds: 6, lenient: true, reported: true},
		{topology: "cores", faults: "join,kill all", seconds: 6},
		{topology: "cores", faults: "stalled disk", seconds: 10},
		{topology: "cores", faults: "stalled disk", seconds: 11, reported: true, fails: true},
		{topology: "cores", faults: "no DNS", seconds: 20}, // the event is published 10 s into the fault
		{topology: "cores", faults: "no DNS", seconds: 21, reported: true, fails: true},
		{topology: "cores", faults: "cut a route", seconds: 11, reported: true, fails: true},
		{topology: "five", faults: "join,cut off one", seconds: 6, reported: true, fails: true},
		{topology: "five", faults: "cut off two", seconds: 6},
		{topology: "workers", faults: "pause worker", seconds: 6, reported: true, fails: true},
		{topology: "external", faults: "kill NATS leader", seconds: 6},
		{topology: "single", faults: "power cut", seconds: 6},
	} {
		m, shape := oneEvent(), topologyNamed(c.topology)
		period := m.faults[0].Window
		m.faults = nil
		for _, f := range shape.pick(c.faults) {
			m.faults = append(m.faults, injection{Window: period, bound: f.bound})
		}
		m.history.Receipts[0].At = second(10 + c.seconds)
		results := []*result{{Report: &checker.Report{}}}
		results[0].measure(m, shape)
		var out strings.Builder
		err := writeTable(&out, results)
		if err != nil || strings.Contains(out.String(), "from 12:00:10.000 for event e1 of a, published via n1") != c.reported {
			t.Errorf("%+v: %v\n%s", c, err, &out)
		}
		run := campaign{dir: t.TempDir(), lenient: c.lenient, progress: t.Output()}
		if err := run.leave(results, false, nil); (err != nil) != c.fails {
			t.Errorf("%+v: the campaign ends with %v", c, err)
		}
	}
}
