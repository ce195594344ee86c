package load

import (
	"cmp"

	"github.com/wedsync/wedsync/loadtest/internal/latency"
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

// count fills in the report's deliveries and latencies, overall, by vendor and by event type.
func (t *ledger) count(rep *Report) {
	var accept, live latency.Samples
	byVendor, acceptByType, deliveryByType := map[string]latency.Samples{}, map[string]latency.Samples{}, map[string]latency.Samples{}
	rep.Types, rep.Vendors = map[string]*TypeFigures{}, map[string]Quantiles{}
	for i := range t.publishes {
		p := &t.publishes[i]
		if p.answered.IsZero() {
			continue
		}
		f := cmp.Or(rep.Types[p.kind], &TypeFigures{})
		rep.Types[p.kind] = f
		if f.Published++; p.accepted {
			f.Accepted++
			accept, acceptByType[p.kind] = append(accept, t.since(p, p.answered)), append(acceptByType[p.kind], t.since(p, p.answered))
		}
	}
	for _, s := range t.sightings {
		if p := t.byEvent[s.Channel+" "+s.EventID]; p != nil {
			live = append(live, t.since(p, s.At))
		}
	}
	all := &rep.Deliveries
	for _, d := range t.deliveries {
		tally := func(due, delivered, inTime *int, took map[string]latency.Samples, group string) {
			if *due++; d.delivered() {
				*delivered++
				took[group] = append(took[group], t.since(d.of, d.arrived))
			}
			if t.inTime(d) {
				*inTime++
			}
		}
		if d.due() {
			tally(&all.Due, &all.Delivered, &all.InTime, byVendor, d.vendor)
		}
		if f := rep.Types[d.of.kind]; d.needed() {
			tally(&f.Due, &f.Delivered, &f.InTime, deliveryByType, d.of.kind)
		}
	}
	for _, c := range t.calls {
		if !c.taken {
			all.Refused++
		}
	}
	all.Dead, all.Calls, all.Success = t.progress.dead, len(t.calls), shareOf(all.Delivered, all.Due)
	rep.Accept, rep.Live = quantiles(accept), quantiles(live)
	for name, took := range byVendor {
		rep.Vendors[name] = quantiles(took)
	}
	for kind, f := range rep.Types {
		f.Accept, f.Delivery = quantiles(acceptByType[kind]), quantiles(deliveryByType[kind])
	}
}
