package live

import (
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
)

// SLOQuery selects the deliveries that were due between Since and Now.
type SLOQuery struct {
	By         model.Dimension // one that [Query] supports
	Since, Now time.Time
	Late       map[string]uint64 // counts, by key, the pending deliveries that are already late
}

// Objectives builds an SLO report from live counts. It covers the time since q.Since, but at most the last
// hour, and includes only windows of up to an hour. It does not say what spent the error budget. ask runs a Query.
func Objectives(q SLOQuery, ask func(Query) Report) model.SLOReport {
	period := min(q.Now.Sub(q.Since), Span)
	windows := slices.DeleteFunc(model.SLOWindows(), func(w time.Duration) bool { return w > Span })
	pairs := slices.DeleteFunc(model.BurnPairs(), func(p model.BurnPair) bool { return p.Long > Span })
	all := append([]time.Duration{period}, windows...)
	for _, p := range pairs {
		all = append(all, p.Short, p.Long)
	}
	slices.Sort(all)
	report := model.SLOReport{Source: model.Live, By: q.By, Now: q.Now, Rows: []model.SLORow{}, Burnt: model.NewBurnt()}
	groups := map[string]map[time.Duration]model.Tally{}
	for _, w := range slices.Compact(all) {
		counted := ask(Query{By: q.By, Last: int((w + time.Minute - 1) / time.Minute)})
		if w == period {
			report.Since = counted.Since
		}
		for i := range counted.Rows {
			r := &counted.Rows[i]
			if groups[r.Key] == nil {
				groups[r.Key] = map[time.Duration]model.Tally{}
			}
			sum := r.Sum()
			groups[r.Key][w] = sum.Outcomes()
		}
	}
	for key := range q.Late {
		if groups[key] == nil {
			groups[key] = map[time.Duration]model.Tally{} // it has only pending deliveries
		}
	}
	for _, key := range slices.Sorted(maps.Keys(groups)) {
		in := func(w time.Duration) model.Tally {
			t := groups[key][w]
			t.Waiting = q.Late[key]
			return t
		}
		if in(period) == (model.Tally{}) {
			continue // only attempts, no outcomes
		}
		row := model.SLORow{Key: key, Standing: model.NewStanding(in(period))}
		for _, w := range windows {
			row.Windows = append(row.Windows, model.SLOWindow{Window: event.Duration(w), Standing: model.NewStanding(in(w))})
		}
		for _, o := range []model.Objective{model.ForSuccess, model.ForLatency} {
			for _, p := range pairs {
				row.Burn = append(row.Burn, model.NewBurn(o, p, in))
			}
		}
		report.Rows = append(report.Rows, row)
	}
	return report
}
