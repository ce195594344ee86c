package surge

import (
	"bytes"
	"encoding/xml"
	"io"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

func TestOutcomesAreJudged(t *testing.T) {
	t.Parallel()
	refusal := func(status int) error {
		return &nodeproc.StatusError{Status: status, Header: http.Header{"Retry-After": {"1"}}}
	}
	type counts struct{ lost, pending, reordered, wrong, refused, notAllowed, inTime, backlog int }
	for name, tt := range map[string]struct {
		second   error // the outcome of the second of two publishes
		arrivals []int
		faulty   bool
		silence  time.Duration
		want     counts
	}{
		"in order":             {arrivals: []int{0, 1}, want: counts{inTime: 2}},
		"reordered":            {arrivals: []int{1, 0}, want: counts{reordered: teamSize, inTime: 2}},
		"lost":                 {arrivals: []int{1}, silence: lostAfter, want: counts{lost: teamSize, inTime: 1, backlog: teamSize}},
		"pending":              {arrivals: []int{0}, want: counts{pending: teamSize, inTime: 1, backlog: teamSize}},
		"repeated":             {arrivals: []int{0, 1, 1}, want: counts{wrong: teamSize, inTime: 2}},
		"repeated in a fault":  {arrivals: []int{0, 1, 1}, faulty: true, want: counts{inTime: 2}},
		"refused":              {second: refusal(503), arrivals: []int{0}, want: counts{refused: 1, inTime: 1}},
		"refused, but arrived": {second: refusal(429), arrivals: []int{0, 1}, want: counts{refused: 1, wrong: teamSize, inTime: 2}},
		"no Retry-After":       {second: &nodeproc.StatusError{Status: 503}, arrivals: []int{0}, want: counts{notAllowed: 1, inTime: 1}},
		"failed in a fault":    {second: io.EOF, arrivals: []int{0, 1}, faulty: true, want: counts{inTime: 2}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				l := new(Generator).newLedger()
				today := &rotation{weddings: imminentWeddings("test", time.Now())[:1]}
				for i, err := range []error{nil, tt.second} {
					c := today.next(time.Now())
					l.offer(c)
					l.published(c, slices.Repeat([]position{{Seq: uint64(i + 1)}}, teamSize), err)
				}
				for _, i := range tt.arrivals {
					<-time.After(time.Millisecond)
					for _, d := range &l.changes[i].deliveries {
						l.received(d.id)
					}
				}
				<-time.After(tt.silence)
				var res Result
				l.evaluate(&res, tt.faulty)
				c := res.Check
				got := counts{c.Lost, c.Pending, c.Reordered, c.Wrong, c.Refused, c.NotAllowed, res.Urgent.InTime, l.totals().backlog}
				if got != tt.want || res.Urgent.Count != 2 {
					t.Errorf("got %+v, want %+v; urgent changes: %v", got, tt.want, res.Urgent)
				}
			})
		})
	}
}

// A model of a node with a capacity of 10 gets 30 changes a second for 4 s, and then 5.
func TestRateAndRecovery(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		perSecond int
		refuses   bool // whatever it cannot deliver immediately
		delivered float64
		recovery  string
	}{
		"full speed":        {10, false, 1, "recovered after 14 s"},
		"slower":            {8, false, 0.8, "recovered after 26 s"},
		"collapsed":         {1, false, 0.1, "did not recover in 60 s"},
		"refuses the surge": {10, true, 1, "recovered after 0 s"},
		"keeps refusing":    {1, true, 0.1, "did not recover in 60 s"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				l := &ledger{}
				r := &run{Capacity: 10, Lasts: 4 * time.Second, RecoverWithin: time.Minute, g: &Generator{}, ledger: l, begun: time.Now()}
				r.Progress = func(s Sample) {
					offered := 5
					if s.At < 4 {
						offered = 30
					}
					if tt.refuses && offered > tt.perSecond {
						l.sum.rejected += offered - tt.perSecond
						offered = tt.perSecond
					}
					l.sum.backlog += offered * teamSize
					done := min(l.sum.backlog, tt.perSecond*teamSize)
					l.sum.backlog -= done
					l.sum.delivered += done
				}
				r.Progress(Sample{})
				res := &Result{Capacity: 10, Lasts: 4}
				res.Samples, res.Recovered = r.watch(t.Context())
				res.summarize()
				if res.Delivered != tt.delivered || res.RecoveryText() != tt.recovery {
					t.Errorf("delivered %v and %s; want %v and %s", res.Delivered, res.RecoveryText(), tt.delivered, tt.recovery)
				}
			})
		})
	}
}

func TestPlotIsWellFormed(t *testing.T) {
	t.Parallel()
	for _, samples := range [][]Sample{nil, {{At: 1}}, {{At: 1, Offered: 300, Backlog: 200}, {At: 2, Delivered: 100}}} {
		var svg bytes.Buffer
		if err := (&Result{Samples: samples}).WriteSVG(&svg); err != nil {
			t.Fatal(err)
		}
		if err := xml.Unmarshal(svg.Bytes(), new(struct{})); err != nil || bytes.Contains(svg.Bytes(), []byte("NaN")) {
			t.Errorf("%v in %s", err, &svg)
		}
	}
}
