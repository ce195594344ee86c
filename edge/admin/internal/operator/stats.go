package operator

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/reports"
)

// lastMinutes is the window of the overview's statistics: the current minute and the four before it.
const lastMinutes = 5

// pace holds the current delivery statistics of everything that the visitor may see.
type pace struct {
	perSecond float64
	success   model.SLI
	total     uint64
	silent    []string // nodes that did not respond
	wrong     string   // why the statistics are unavailable
}

// pace returns the statistics from the nodes' memory. They are cached for a second.
func (h *Handler) pace(v *site.Visit) pace {
	p, err := h.paces.Get(v, site.LiveEvery, findPace)
	if err != nil {
		return pace{wrong: problem.Of(err).Detail}
	}
	return p
}

// byReach returns the broadest dimension that the visitor may query. A limited key can query only by integration.
func byReach(v *site.Visit) model.Dimension {
	if v.Caller().Limited() {
		return model.ByIntegration
	}
	return model.ByOverall
}

func findPace(v *site.Visit) (pace, error) {
	report, err := v.Reports.Live(v.Context(), reports.LiveInput{By: string(byReach(v)), Key: "", Last: lastMinutes, Minutes: false})
	if err != nil {
		return pace{}, err
	}
	p := pace{silent: report.Silent}
	var sum model.Tally
	for _, r := range report.Rows {
		sum.Add(r.Tally)
	}
	p.total, p.success = sum.Total, model.NewSLI(model.ForSuccess, sum)
	switch {
	case report.Pace != nil:
		p.perSecond = report.Pace.DeliveriesPerSecond
	case report.Now.After(report.Since):
		p.perSecond = float64(p.total) / max(report.Now.Sub(report.Since).Seconds(), 1)
	}
	return p, nil
}

// budgetEvery is how long an SLO report from ClickHouse is cached.
const budgetEvery = 10 * time.Second

// worst returns the burn with the highest long-window rate, preferring those that are burning.
func worst(burn []model.Burn) (worst model.Burn) {
	for i, one := range burn {
		firstBurning := one.Burning && !worst.Burning
		faster := one.Burning == worst.Burning && one.Long.Rate > worst.Long.Rate
		if i == 0 || firstBurning || faster {
			worst = one
		}
	}
	return worst
}

// worstOfEach returns the worst burn of each objective.
func worstOfEach(burn []model.Burn) []model.Burn {
	return lists.Map([]model.Objective{model.ForSuccess, model.ForLatency}, func(o model.Objective) model.Burn {
		return worst(slices.DeleteFunc(slices.Clone(burn), func(b model.Burn) bool { return b.Objective != o }))
	})
}

// budgetText formats the remaining error budget, or the factor by which it is overspent.
func budgetText(left float64) string {
	if left < 0 {
		return "0 % left, overspent " + site.Rate(1-left) + " ×"
	}
	return site.Percent(left)
}

// tone returns the CSS class for a remaining budget: "good", "warn" or "bad".
func tone(left float64) string {
	switch {
	case left <= 0:
		return "bad"
	case left < 0.25:
		return "warn"
	}
	return "good"
}
