package admin

import (
	"cmp"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
)

// inTime is how soon deliveries should be there.
func inTime() string { return strconv.Itoa(int(analytics.LatencyLimit/time.Second)) + " s" }

// objectiveName says what is counted.
func objectiveName(o analytics.Objective) string {
	if o == analytics.ForSuccess {
		return "Delivered"
	}
	return "Within " + inTime()
}

// dimensionName says what a dimension's groups are.
func dimensionName(d analytics.Dimension) string {
	switch d {
	case analytics.ByOverall:
		return "Overall"
	case analytics.ByEventType:
		return "Event type"
	}
	return sentence(string(d))
}

// byReason is what failures are listed by, too.
const byReason analytics.Dimension = "reason"

// keyName is what to call a group.
func (o *objectives) keyName(by analytics.Dimension, key string) string {
	switch {
	case by == analytics.ByOverall:
		return "All deliveries"
	case key == "":
		return "(none)"
	case key == event.Erased:
		return "(erased)"
	case by == byReason:
		return reasonText(key)
	case by == analytics.ByVendor:
		return cmp.Or(vendorNames()[key], key)
	case by == analytics.ByIntegration:
		return titled(o.names, key)
	case by == analytics.ByWedding:
		return cmp.Or(o.couples[key], key)
	}
	return key
}

// lead says in a sentence how the objectives are met.
func (o *objectives) lead() string {
	if o.key != "" {
		return o.keyName(o.by, o.key) + ": " + o.met()
	}
	return sentence(o.met())
}

func (o *objectives) met() string {
	if o.row == nil {
		switch {
		case o.found == 0:
			return "no deliveries in this period."
		case o.missing == 0:
			return "both objectives are met."
		}
		return count(o.missing) + " of " + count(o.found) + plural(o.missing, " misses", " miss") + " an objective over 30 days."
	}
	s, of := longest(o.row), " of deliveries in the last 30 days arrived"
	switch {
	case s.Total == 0:
		return "no deliveries in the last 30 days."
	case !s.Success.Met && !s.Latency.Met:
		return "too many failed or late deliveries: " + percent(s.Success.Rate) + of + ", " + percent(s.Latency.Rate) + " within " + inTime() + "."
	case !s.Success.Met:
		return "too many failures: " + percent(s.Success.Rate) + of + "."
	case !s.Latency.Met:
		return "too many late deliveries: " + percent(s.Latency.Rate) + of + " within " + inTime() + "."
	}
	return "both objectives are met."
}

// budgetPeriod is what error budgets are for.
const budgetPeriod = 30 * 24 * time.Hour

// burnMeans says in plain words what two windows tell of a budget.
func burnMeans(b analytics.Burn) string {
	long, short := b.Long.Rate >= b.Threshold, b.Short.Rate >= b.Threshold
	switch {
	case b.Long.Total == 0:
		return "No deliveries finished in this period."
	case b.Burning && b.Severity == analytics.SeverityPage:
		return "At this rate, the 30-day budget is used up in " + exhausted(b.Long.Rate) + ". Investigate now."
	case b.Burning:
		return "At this rate, the 30-day budget is used up in " + exhausted(b.Long.Rate) + ". Investigate during working hours."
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

// exhausted is how long the budget of 30 days lasts at a rate.
func exhausted(rate float64) string {
	return hours(max(time.Duration(float64(budgetPeriod)/rate), time.Minute))
}

// burnState is the look of a burn.
func burnState(b analytics.Burn) string {
	switch {
	case b.Burning && b.Severity == analytics.SeverityPage:
		return "open"
	case b.Burning:
		return "degraded"
	case b.Long.Total == 0:
		return "idle"
	}
	return "healthy"
}

// burnWord is the same in a word.
func burnWord(b analytics.Burn) string {
	return map[string]string{"open": "Burning", "degraded": "Burning slowly", "idle": "No deliveries", "healthy": "OK"}[burnState(b)]
}

// words tells a chart to who cannot see it.
func (c *objectiveChart) words() string {
	values := c.chart.Lines[0].Values
	if len(values) == 0 {
		return "No deliveries finished in this period."
	}
	values = values[:len(values)-1] // see widen
	low := *values[0]
	for _, v := range values {
		low = min(low, *v)
	}
	return objectiveName(c.objective) + ", latest " + percent(*values[len(values)-1]/100) + ", lowest " + percent(low/100) + ", objective " + percent(c.objective.Goal())
}
