package operator

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/reports"
)

// readPeriod reads the period from the page's URL.
func (o *objectives) readPeriod(v *site.Visit) {
	o.since, o.until, o.compare = strings.TrimSpace(v.Query("since")), strings.TrimSpace(v.Query("until")), v.Query("compare") == "true"
	o.month, o.zone = strings.TrimSpace(v.Query("month")), strings.TrimSpace(v.Query("timeZone"))
	span := cmp.Or(o.since, v.Query("span")) // the form keeps the span in a field of its own
	if d, err := event.ParseSpan(span); err == nil && o.until == "" {
		if o.since = ""; slices.Contains(spans(), d) {
			o.span = d
		}
	}
}

// dated reports whether the visitor chose dates instead of a span.
func (o *objectives) dated() bool { return o.since != "" || o.until != "" || o.month != "" }

// sought returns the dimension and period to query.
func (o *objectives) sought() reports.SLOFilter {
	if o.dated() {
		return reports.SLOFilter{By: string(o.by), Since: o.since, Until: o.until, Month: o.month, TimeZone: o.zone, Parties: o.parties}
	}
	return reports.SLOFilter{By: string(o.by), Since: o.span.String(), Parties: o.parties}
}

// paging returns the period for the list of deliveries, which knows neither months nor time zones.
func (o *objectives) paging() op.Paging {
	if o.month == "" && (o.zone == "" || !o.dated()) {
		return op.Paging{Since: o.sought().Since, Until: o.until}
	}
	p := op.Paging{Since: o.report.Since.Format(time.RFC3339)}
	if o.report.Past {
		p.Until = o.report.Now.Round(time.Second).Format(time.RFC3339)
	}
	return p
}

// periodName returns the period's label.
func (o *objectives) periodName() string {
	if !o.dated() {
		return site.Hours(o.span)
	}
	const layout = "2 Jan 2006 15:04"
	zone := cmp.Or(fact.Location(o.zone), time.UTC)
	if o.month != "" {
		return o.report.Since.In(zone).Format("January 2006")
	}
	return o.report.Since.In(zone).Format(layout) + " to " + o.report.Now.In(zone).Format(layout) + " " + zone.String()
}

// judged returns the results that decide whether a group meets its objectives. They cover the selected period if the
// user chose dates or a comparison, and the last 30 days otherwise.
func (o *objectives) judged(r *model.SLORow) *model.Standing {
	if o.dated() || o.compare {
		return &r.Standing
	}
	return &r.Windows[len(r.Windows)-1].Standing
}

// judgedName names the period of judged.
func (o *objectives) judgedName() string {
	if o.dated() || o.compare {
		return "this period"
	}
	return "the last 30 days"
}

// resultColumn is a group's results in one period.
type resultColumn struct {
	name     string
	standing *model.Standing
}

// columns returns the periods that the table shows for a group.
func (o *objectives) columns(r *model.SLORow) (all []resultColumn) {
	switch {
	case r.Previous != nil:
		return []resultColumn{{"Previous period", r.Previous}, {"This period", &r.Standing}}
	case o.dated():
		return []resultColumn{{"This period", &r.Standing}}
	}
	for i := range r.Windows {
		all = append(all, resultColumn{site.Hours(time.Duration(r.Windows[i].Window)), &r.Windows[i].Standing})
	}
	return all
}

// url returns the page's URL for a dimension and key, in the current period.
func (o *objectives) url(by model.Dimension, key string) string {
	query := map[string]string{"by": string(by), "key": key, "since": o.sought().Since, "until": o.until, "month": o.month, "timeZone": o.zone}
	query["owner"], query["publisher"] = o.supplier, o.parties.Publisher
	if o.compare {
		query["compare"] = "true"
	}
	return site.URL(objectivesPath, query)
}

// spanURL returns the page's URL for a span that ends now.
func (o *objectives) spanURL(span time.Duration) string {
	return (&objectives{span: span, compare: o.compare, zone: o.zone, supplier: o.supplier, parties: o.parties}).url(o.by, o.key)
}
