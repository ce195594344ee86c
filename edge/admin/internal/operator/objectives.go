package operator

import (
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/deliveries"
	"github.com/wedsync/wedsync/edge/service/reports"
	"github.com/wedsync/wedsync/edge/service/visible"
)

const objectivesPath = "/admin/slo"

// spans returns the selectable periods: the report's windows and the burn rate windows.
func spans() []time.Duration {
	return []time.Duration{time.Hour, 6 * time.Hour, 24 * time.Hour, 72 * time.Hour, 7 * 24 * time.Hour, 30 * 24 * time.Hour}
}

const (
	rowsAtOnce = 50 // groups in the table
	failures   = 10 // failed deliveries listed below it
)

// objectives is the view model of the SLO page: a table of groups in one dimension, and the details of one group.
type objectives struct {
	by    model.Dimension
	key   string
	span  time.Duration
	words string // search text for group keys

	supplier string          // as the visitor has typed it
	parties  visible.Parties // the filter, with that supplier as its owner

	since, until string // the dates or times that replace span, if either is set
	month, zone  string // a calendar month that replaces those, and the time zone of both
	compare      bool   // show the previous period
	invalid      string // why the period or the filter was refused

	report  model.SLOReport // its Rows are moved to rows
	rows    []model.SLORow  // the groups shown, worst first
	found   int
	missing int           // how many of the groups found miss an objective
	row     *model.SLORow // the group shown in detail
	charts  []objectiveChart
	bad     []analytics.DeliveryRow // that group's latest failures
	names   map[string]string       // the names of the groups, by key
	titles  map[string]string       // integration names by ID
	couple  site.CoupleFunc

	live  *reports.LiveReport // replaces the report if ClickHouse is unavailable
	wrong string              // why ClickHouse is unavailable
}

// objectiveChart is one objective's results over time.
type objectiveChart struct {
	objective model.Objective
	chart     chart
}

func (h *Handler) objectives(v *site.Visit) (site.Screen, error) {
	what := site.URL("", map[string]string{
		"by": v.Query("by"), "key": v.Query("key"), "since": v.Query("since"), "month": v.Query("month"), "timeZone": v.Query("timeZone"),
		"until": v.Query("until"), "span": v.Query("span"), "compare": v.Query("compare"), "q": v.Query("q"),
		"owner": v.Query("owner"), "publisher": v.Query("publisher"),
	})
	o, err := h.tables.GetKeyed(what, v, budgetEvery, findObjectives)
	if err != nil {
		return site.Screen{}, err
	}
	return site.Screen{Title: "SLO", Charts: true, Body: objectivesBody(v, o), Live: []site.Part{{ID: "objectives", Body: objectivesPart(v, o)}}}, nil
}

// newObjectives reads the dimension, period, filter and search from the URL. It returns the view even if the filter is invalid.
func newObjectives(v *site.Visit) (o *objectives, err error) {
	o = &objectives{by: model.Dimension(v.Query("by")), key: v.Query("key"), span: 30 * 24 * time.Hour, words: strings.TrimSpace(v.Query("q")), titles: v.RecordedTitles(), couple: v.Couple}
	if !slices.Contains(o.dimensions(v), o.by) {
		o.by, o.key = o.dimensions(v)[0], ""
	}
	o.readPeriod(v)
	o.supplier, o.parties.Publisher = v.Trimmed("owner"), v.Trimmed("publisher")
	o.parties.Owner, err = v.PartyOf(o.supplier)
	return o, err
}

func findObjectives(v *site.Visit) (*objectives, error) {
	o, err := newObjectives(v)
	limit := -1
	if o.by.HasManyKeys() && o.words == "" && o.key == "" {
		limit = rowsAtOnce
	}
	if err == nil {
		o.report, err = v.Reports.SLO(v.Context(), reports.SLOInput{SLOFilter: o.sought(), Limit: limit, Compare: o.compare})
	}
	switch p := problem.Of(err); {
	case err == nil && o.report.Source == model.Live:
		o.wrong, o.report.Rows = o.report.Why, nil
		err = o.findLive(v)
		return o, err
	case p.Code == problem.AnalyticsMissing, p.Code == problem.AnalyticsFailed: // a dimension that only ClickHouse has
		o.wrong = p.Detail
		err = o.findLive(v)
		return o, err
	case p.Code == problem.FieldInvalid:
		o.invalid = p.Detail
		return o, nil
	case err != nil:
		return nil, err
	}
	o.sort()
	if o.row == nil {
		return o, nil
	}
	series, err := o.series(v)
	if err != nil {
		return nil, err
	}
	o.draw(&series)
	what := o.selection()
	what.Limit = failures
	o.bad, err = op.Items(v.Deliveries.Find(v.Context(), what.Filter))
	return o, err
}

// shownDimensions returns the dimensions for which data is available.
func (o *objectives) shownDimensions(v *site.Visit) []model.Dimension {
	if o.live == nil {
		return o.dimensions(v)
	}
	if v.Caller().Limited() {
		return []model.Dimension{model.ByIntegration}
	}
	return []model.Dimension{model.ByOverall, model.ByVendor, model.ByIntegration}
}

// dimensions returns the dimensions that the visitor may query.
func (o *objectives) dimensions(v *site.Visit) []model.Dimension {
	if !v.Caller().Plans() {
		return []model.Dimension{model.ByIntegration}
	}
	return slices.DeleteFunc(model.Dimensions(), func(d model.Dimension) bool { return d == model.ByPublisher && !v.AllOwners() })
}

// findLive loads the nodes' in-memory statistics, which have fewer dimensions than ClickHouse.
func (o *objectives) findLive(v *site.Visit) error {
	if o.by != model.ByIntegration && (o.by != model.ByVendor || v.Caller().Limited()) {
		o.by, o.key = byReach(v), ""
	}
	live, err := v.Reports.Live(v.Context(), reports.LiveInput{By: string(o.by), Key: o.key, Last: 60, Minutes: o.key != "" || o.by == model.ByOverall})
	if err != nil {
		return err
	}
	o.live, o.span, o.since, o.until, o.compare = &live, time.Hour, "", "", false
	o.month, o.supplier, o.parties = "", "", visible.Parties{}
	if len(live.Rows) == 1 {
		o.drawLive(&live.Rows[0])
	}
	words := site.WordsOf(o.words)
	live.Rows = slices.DeleteFunc(live.Rows, func(r reports.LiveRow) bool { return r.Of(model.ForLatency) == 0 || !site.HasAll(r.Key, words) })
	slices.SortStableFunc(live.Rows, func(a, b reports.LiveRow) int {
		return model.CompareStandings(new(model.NewStanding(a.Tally)), new(model.NewStanding(b.Tally)))
	})
	o.found = len(live.Rows)
	live.Rows = slices.Clone(live.Rows[:min(len(live.Rows), rowsAtOnce)])
	return nil
}

// sort filters the groups by the search and puts the worst first.
func (o *objectives) sort() {
	words := site.WordsOf(o.words)
	o.names = map[string]string{}
	for i := range o.report.Rows {
		r := &o.report.Rows[i]
		if r.Key == o.key && (o.key != "" || o.by == model.ByOverall) {
			o.row = new(*r) // a copy, so that the view does not retain all rows
		}
		if r.Name != "" {
			o.names[r.Key] = r.Name
		}
		if site.HasAll(r.Key+" "+r.Name, words) {
			o.rows = append(o.rows, *r)
			if s := o.judged(r); !s.Success.Met || !s.Latency.Met {
				o.missing++
			}
		}
	}
	slices.SortStableFunc(o.rows, func(a, b model.SLORow) int {
		return model.CompareStandings(o.judged(&a), o.judged(&b))
	})
	o.found = len(o.rows) + int(o.report.Others)
	o.rows = slices.Clone(o.rows[:min(len(o.rows), rowsAtOnce)])
	o.report.Rows = nil // the view is cached, and there may be many rows
}

// unsent returns the weddings to list as not sent. Only the report by wedding lists more than a few.
func (o *objectives) unsent() []model.UnsentWedding {
	if o.by == model.ByWedding {
		return o.report.Unsent
	}
	return o.report.Unsent[:min(len(o.report.Unsent), failures)]
}

// burning returns how many of a group's burn rate alerts are active.
func burning(r *model.SLORow) (n int) {
	for _, b := range r.Burn {
		if b.Burning {
			n++
		}
	}
	return n
}

// series loads one group's results over the span. If the data covers only part of the span, it queries a shorter
// span with finer steps, so that the chart is useful on the first day.
func (o *objectives) series(v *site.Visit) (s analytics.SLOSeries, err error) {
	if o.dated() {
		return v.Reports.Series(v.Context(), reports.SeriesInput{SLOFilter: o.sought(), Key: o.key})
	}
	for span := o.span; ; {
		if s, err = v.Reports.Series(v.Context(), reports.SeriesInput{By: string(o.by), Since: span.String(), Parties: o.parties, Key: o.key}); err != nil || len(s.Points) == 0 {
			return s, err
		}
		age := s.Now.Sub(s.Points[0].At)
		enough := spans()[slices.IndexFunc(spans(), func(d time.Duration) bool { return d >= min(age, span) })]
		if enough >= span {
			return s, nil
		}
		span = enough
	}
}

func (o *objectives) draw(series *analytics.SLOSeries) {
	o.charts = newCharts(o.span)
	if o.dated() {
		for i := range o.charts {
			c := &o.charts[i].chart
			c.Span, c.End = series.Now.Unix()+1-series.Since.Unix(), series.Now.Unix()+1
		}
	}
	for _, p := range series.Points {
		o.add(p.At, p.Tally)
	}
	o.widen(time.Duration(series.Step), series.Now)
}

func (o *objectives) drawLive(r *reports.LiveRow) {
	o.charts = newCharts(o.span)
	minute, current := o.live.Now.Truncate(time.Minute), model.Tally{Waiting: r.Waiting}
	for _, m := range r.Minutes {
		if m.At.Before(minute) {
			o.add(m.At, m.Tally)
		} else {
			current.Add(m.Tally)
		}
	}
	o.add(minute, current)
	o.widen(time.Minute, o.live.Now)
}

// widen extends the last value to the end of its step, and the objective's line to now. Otherwise a single step
// would not be drawn as a line.
func (o *objectives) widen(step time.Duration, now time.Time) {
	for i := range o.charts {
		c := &o.charts[i].chart
		if len(c.Times) == 0 {
			continue
		}
		last := len(c.Times) - 1
		c.Times = append(c.Times, min(c.Times[last]+int64(step/time.Second), now.Unix()), now.Unix()+1)
		c.Lines[0].Values = append(c.Lines[0].Values, c.Lines[0].Values[last], nil)
	}
}

func newCharts(span time.Duration) []objectiveChart {
	all := []objectiveChart{{objective: model.ForSuccess}, {objective: model.ForLatency}}
	for i := range all {
		all[i].chart = chart{Unit: "%", Span: int64(span / time.Second), Goal: 100 * all[i].objective.Goal(), Lines: []line{{Name: objectiveName(all[i].objective)}}}
	}
	return all
}

// add appends a point to the chart of each objective that applies to the deliveries.
func (o *objectives) add(at time.Time, t model.Tally) {
	for i := range o.charts {
		objective, c := o.charts[i].objective, &o.charts[i].chart
		if t.Of(objective) > 0 {
			c.Times = append(c.Times, at.Unix())
			c.Lines[0].Values = append(c.Lines[0].Values, new(100*model.NewSLI(objective, t).Rate))
		}
	}
}

// selection returns the filter for the failed deliveries of the current group.
func (o *objectives) selection() selection {
	s := selection{deliveries.Filter{Outcome: event.Dead, Counted: true, Parties: o.parties, Paging: o.paging()}}
	switch o.by {
	case model.ByVendor:
		s.Vendor = o.key
	case model.ByCategory:
		s.Category = o.key
	case model.ByIntegration:
		s.Integration = o.key
	case model.ByEventType:
		s.EventType = o.key
	case model.ByWedding:
		s.WeddingID = o.key
	case model.ByAgency:
		s.Agency = o.key
	case model.ByOwner:
		s.Owner = o.key
	case model.ByPublisher:
		s.Publisher = o.key
	case model.ByOverall:
	}
	return s
}

// late returns the filter for the deliveries that succeeded but missed the latency limit.
func (o *objectives) late() selection {
	s := o.selection()
	s.Outcome, s.SlowerThan = event.Delivered, model.LatencyLimit.String()
	return s
}

// causes returns the URL that explains a burn: the common causes of failures, or the list of late deliveries.
func (o *objectives) causes(b *model.Burn) string {
	other := *o
	other.span = time.Duration(b.Long.Window)
	other.since, other.until, other.month = "", "", "" // a period with burn rates ends now
	if b.Objective == model.ForLatency {
		return other.late().url()
	}
	return other.url(o.by, o.key) + "#causes"
}
