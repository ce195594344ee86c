package analytics

import (
	"cmp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
)

// resultRow has the columns of the table deliveries that decide how a delivery counts.
type resultRow struct {
	id                    resultID
	outcome               event.Outcome
	reason                string
	excluded              event.Exclusion
	due, routed, finished time.Time

	eventType, integration, vendor, category, agency, wedding string
	owner, publisher                                          string
	otherWeddings                                             []string
}

func resultRowOf(o *origin) resultRow {
	d := o.Delivery
	return resultRow{
		id: resultIDOf(d), outcome: d.Result.Outcome, reason: d.Result.Reason, excluded: d.Excluded(),
		due: instant(d.CountsFrom()), routed: instant(d.RoutedAt), finished: finishedAt(o),
		eventType: d.EventType, integration: d.Integration, vendor: d.Vendor, category: string(d.Category),
		agency: agency(o), wedding: d.WeddingID, otherWeddings: d.OtherWeddings, owner: d.Owner, publisher: d.Publisher,
	}
}

// fields returns the destinations for a row of stored_results.sql.
func (r *resultRow) fields() []any {
	return []any{
		&r.id.delivery, &r.id.replay, (*string)(&r.outcome), &r.reason, (*string)(&r.excluded), &r.due, &r.routed, &r.finished,
		&r.eventType, &r.integration, &r.vendor, &r.category, &r.agency, &r.wedding, &r.otherWeddings, &r.owner, &r.publisher,
	}
}

// latency returns the time from due to finished, with the precision of ClickHouse.
func (r *resultRow) latency() time.Duration {
	return time.Duration(r.finished.UnixMicro()-r.due.UnixMicro()) * time.Microsecond
}

// lostIntegration reports whether the integration was deleted or disabled while the delivery was pending.
func (r *resultRow) lostIntegration() bool {
	if r.reason == event.ReasonDisabled {
		return r.finished.UnixMicro() > r.routed.UnixMicro() // otherwise routing has skipped it
	}
	return r.reason == event.ReasonDeleted
}

// outcome is the last known outcome of a delivery. It mirrors a row of the view delivery_outcomes, so that the recorder
// can update the rollups without a query of that view. The tests compare the two.
type outcome struct {
	first     *resultRow // has the due time and the keys; nil if the delivery is in no report
	decidedBy resultID
	state     event.Outcome
	reason    string
	excluded  event.Exclusion
}

// fixed is the state of a delivery that failed, and then arrived by a replay or a resend.
const fixed event.Outcome = "fixed"

// outcomeOf returns the outcome of a delivery that has these results. It sorts them.
func outcomeOf(results ...*resultRow) outcome {
	slices.SortFunc(results, func(a, b *resultRow) int { return cmp.Compare(a.id.replay, b.id.replay) })
	if len(results) == 0 || results[0].id.replay > 0 || results[0].excluded == event.ExcludedLoadTest {
		return outcome{}
	}
	first := results[0]
	o := outcome{first: first, decidedBy: first.id, state: first.outcome, reason: first.reason, excluded: first.excluded}
	failed := first.outcome == event.Dead
	for _, r := range results[1:] {
		switch r.outcome {
		case event.Delivered:
			o.decidedBy, o.state = r.id, fixed
		case event.Dead:
			if !failed && o.excluded == "" && event.IsOptOut(r.reason) {
				o.excluded = event.ExcludedOptOut
			}
			failed = true
			o.decidedBy, o.state, o.reason = r.id, event.Dead, r.reason
		case event.Skipped: // nothing was sent, so the outcome stands
		}
	}
	return o
}

// countsAs returns the state in which the rollups count the delivery.
func (o *outcome) countsAs() string {
	if o.excluded != "" {
		return "excluded"
	}
	return string(o.state)
}

// late reports whether the delivery counts against the latency objective.
func (o *outcome) late() bool {
	return o.excluded == "" && (o.state != event.Delivered || o.first.latency() > model.LatencyLimit)
}

// The reasons why news has not arrived. Only a failure counts against the objectives.
const (
	problemFailed      = "failed"
	problemUnreachable = "unreachable"
	problemDropped     = "dropped"
)

// problem returns why the delivery's news has not arrived, or "" if it has, or if there was none.
func (o *outcome) problem() string {
	switch {
	case o.state == event.Delivered, o.state == fixed:
		return ""
	case o.excluded == "":
		return problemFailed
	case o.excluded == event.ExcludedOptOut && o.reason != event.ReasonComplained:
		return problemUnreachable
	case o.excluded == event.ExcludedPaused:
		return problemDropped
	case o.excluded != event.ExcludedSkipped, o.first.eventType == event.WeddingReminder:
		return ""
	case o.first.reason == event.ReasonUnreachable:
		return problemUnreachable
	case o.first.lostIntegration():
		return problemDropped
	}
	return ""
}
