package load

import (
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/loadtest/checker"
)

// TypeFigures holds the results for one event type. They cover the deliveries of accepted events.
type TypeFigures struct {
	Published int       `json:"published"`
	Accepted  int       `json:"accepted"`
	Due       int       `json:"due"`
	Delivered int       `json:"delivered"`
	InTime    int       `json:"inTime"`
	Accept    Quantiles `json:"accept"`   // from the scheduled time to the publish response
	Delivery  Quantiles `json:"delivery"` // from the scheduled time to the vendor
}

// byType returns the results for each event type that was published.
func (t *ledger) byType() map[string]*TypeFigures {
	all := map[string]*TypeFigures{}
	accept, delivery := map[string]*hdrhistogram.Histogram{}, map[string]*hdrhistogram.Histogram{}
	since := func(a *arrival, at time.Time) time.Duration { return at.Sub(t.begun) - a.at }
	for i, op := range t.ops {
		a := &t.plan.arrivals[t.of[i]]
		if all[a.kind] == nil {
			all[a.kind], accept[a.kind], delivery[a.kind] = &TypeFigures{}, newHistogram(), newHistogram()
		}
		f := all[a.kind]
		if f.Published++; op.Outcome == checker.Accepted {
			f.Accepted, f.Due = f.Accepted+1, f.Due+len(t.needed(a))
			record(accept[a.kind], since(a, op.End))
		}
	}
	for _, one := range t.firsts() {
		if a := &t.plan.arrivals[one.arrival]; t.accepted[one.arrival] {
			f, took := all[a.kind], since(a, one.ended)
			if f.Delivered++; took <= analytics.LatencyLimit {
				f.InTime++
			}
			record(delivery[a.kind], took)
		}
	}
	for kind, f := range all {
		f.Accept, f.Delivery = quantiles(accept[kind]), quantiles(delivery[kind])
	}
	return all
}
