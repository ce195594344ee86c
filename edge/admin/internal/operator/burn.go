package operator

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
)

// inTime returns the latency limit as text.
func inTime() string { return strconv.Itoa(int(model.LatencyLimit/time.Second)) + " s" }

// objectiveName returns an objective's label.
func objectiveName(o model.Objective) string {
	if o == model.ForSuccess {
		return "Delivered"
	}
	return "Within " + inTime()
}

// dimensionName returns a dimension's label.
func dimensionName(d model.Dimension) string {
	if d == model.ByEventType {
		return "Event type"
	}
	return site.Sentence(string(d))
}

// byReason is an extra dimension, used only for the lists of failure causes.
const byReason model.Dimension = "reason"

// keyName returns the display name of a group.
func (o *objectives) keyName(by model.Dimension, key string) string {
	switch {
	case by == model.ByOverall:
		return site.JoinWords(" for ", "All deliveries", o.supplier)
	case key == "":
		return "(none)"
	case key == event.Erased:
		return "(erased)"
	case by == byReason:
		return site.ReasonText(key)
	case by == model.ByVendor:
		return site.VendorName(key)
	case by == model.ByIntegration:
		return site.NameOrID(o.titles, key)
	case by == model.ByAgency, by == model.ByOwner, by == model.ByPublisher:
		return cmp.Or(o.names[key], key)
	case by == model.ByWedding:
		return o.couple(key, "").Name
	}
	return key
}

// lead summarizes in one sentence whether the objectives are met.
func (o *objectives) lead() string {
	if o.key != "" {
		return o.keyName(o.by, o.key) + ": " + o.met()
	}
	return site.Sentence(o.met())
}

// incomplete reports whether some of the figures are still being rebuilt.
func (o *objectives) incomplete() bool { return !o.report.IncompleteBefore.IsZero() }

func (o *objectives) met() string {
	if o.row == nil {
		switch {
		case o.found == 0:
			return "no deliveries in this period."
		case o.missing == 0:
			return "both objectives are met."
		}
		return site.Count(o.missing) + " of " + site.Count(o.found) + site.Plural(o.missing, " misses", " miss") + " an objective in " + o.judgedName() + "."
	}
	s, of := o.judged(o.row), " of deliveries in "+o.judgedName()+" arrived"
	switch {
	case s.Of(model.ForLatency) == 0:
		return "no deliveries in " + o.judgedName() + "."
	case !s.Success.Met && !s.Latency.Met:
		return "too many failed or late deliveries: " + site.Percent(s.Success.Rate) + of + ", " + site.Percent(s.Latency.Rate) + " within " + inTime() + "."
	case !s.Success.Met:
		return "too many failures: " + site.Percent(s.Success.Rate) + of + "."
	case !s.Latency.Met:
		return "too many late deliveries: " + site.Percent(s.Latency.Rate) + of + " within " + inTime() + "."
	}
	return "both objectives are met."
}

// budgetPeriod is the period that an error budget covers.
const budgetPeriod = 30 * 24 * time.Hour

// burnMeans explains the burn rates of a long and a short window.
func burnMeans(b model.Burn) string {
	long, short := b.Long.Rate >= b.Threshold, b.Short.Rate >= b.Threshold
	switch {
	case b.Long.Total == 0:
		return "No deliveries were due in this period."
	case b.Burning:
		lasts := "At this rate, a full 30-day budget lasts " + site.Hours(max(time.Duration(float64(budgetPeriod)/b.Long.Rate), time.Minute))
		if b.Severity == model.SeverityPage {
			return lasts + ". Investigate now."
		}
		return lasts + ". Investigate during working hours."
	case long && !short:
		return "The burn rate was high but has recovered. No alert is active."
	case short:
		return "The burn rate has just risen, but not for long enough to trigger an alert."
	case b.Long.Bad == 0:
		return "No failures."
	case b.Long.Rate <= 1:
		return "Some deliveries failed, but fewer than the objective allows."
	}
	return "Failures exceed the budget in the long run, but are below the alert threshold."
}

// burnState returns the state whose icon and color represent a burn rate.
func burnState(b model.Burn) string {
	switch {
	case b.Burning && b.Severity == model.SeverityPage:
		return "open"
	case b.Burning:
		return "degraded"
	case b.Long.Total == 0:
		return "idle"
	}
	return "healthy"
}

// burnWord returns the label of a burn rate's state.
func burnWord(b model.Burn) string {
	return map[string]string{"open": "Burning", "degraded": "Burning slowly", "idle": "No deliveries", "healthy": "OK"}[burnState(b)]
}

// words returns the chart's text alternative for screen readers.
func (c *objectiveChart) words() string {
	values := c.chart.Lines[0].Values
	if len(values) == 0 {
		return "No deliveries were due in this period."
	}
	values = values[:len(values)-1] // drop the gap that widen appends
	low := *slices.MinFunc(values, func(a, b *float64) int { return cmp.Compare(*a, *b) })
	return objectiveName(c.objective) + ", latest " + site.Percent(*values[len(values)-1]/100) + ", lowest " + site.Percent(low/100) + ", objective " + site.Percent(c.objective.Goal())
}
