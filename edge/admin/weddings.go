package admin

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
)

const (
	weddingsPath  = "/admin/weddings"
	weekDays      = 7  // days after today in the default range
	weddingsShown = 25 // weddings on one page
	problemsShown = 5  // problems listed for each wedding
)

func (a *Admin) routeWeddings(s *site) {
	s.page(page{path: weddingsPath, name: "Weddings", icon: "calendar", scope: access.WeddingsRead, planners: true, show: a.weddings})
	s.page(page{path: weddingPath + "{id}", under: weddingsPath, scope: access.WeddingsRead, planners: true, show: about(pathWedding, a.wedding)})
	a.routeAnswers(s)
	a.routeConflicts(s)
	a.routeReview(s)
	a.routeChanges(s)
	a.routeEntries(s)
	a.routeTeam(s)
	a.routeImport(s)
}

// seesWeddings reports whether the key may open the planner's pages.
func (v *visit) seesWeddings() bool { return v.may(access.WeddingsRead) && v.Caller().Plans() }

// plannerOnly reports whether Weddings is the key's only page, apart from People. Such a visitor is shown nothing technical.
func (v *visit) plannerOnly() bool {
	return v.seesWeddings() && len(slices.DeleteFunc(v.menu(), func(p *page) bool { return p.path == peoplePath })) == 1
}

// weddingList is the view model of the Weddings page.
type weddingList struct {
	search, span   string
	from, to       string // chosen dates
	days           []weddingDay
	elsewhere      []weddingDay  // the days that begin on another page, without their weddings
	previous, next string        // URLs of the neighboring pages
	firstUse       bool          // there are no weddings at all
	following      *api.Wedding  // the next wedding, if the week has none
	unread         []api.Wedding // the weddings with unread remarks that are not on the page
	unreviewed     api.Unreviewed
}

// weddingDay is a date and the page's weddings on that date.
type weddingDay struct {
	wedding.PreflightDay
	partial  bool   // the sums would lack weddings on other pages
	url      string // the page on which the day begins
	weddings []*wedding.Readiness
}

// weddingSpan is a range of dates to choose from.
type weddingSpan struct {
	id, name string
	from, to int // days after today
}

func weddingSpans() []weddingSpan {
	return []weddingSpan{{"", "Next 7 days", 0, weekDays}, {"month", "Next 30 days", 0, 30}, {"past", "Last 30 days", -30, -1}, {"all", "All upcoming", 0, 100 * 365}}
}

// week reports whether the page shows its default range.
func (x *weddingList) week() bool { return x.search+x.span+x.from+x.to == "" }

func (a *Admin) weddings(v *visit) (screen, error) {
	x := &weddingList{search: v.trimmed("q"), from: v.query("from"), to: v.query("to")}
	if x.to != "" && x.to < x.from {
		x.from, x.to = x.to, x.from
	}
	sought := api.WeddingsSought{Name: x.search, From: x.from, To: x.to, After: v.query("after"), Limit: weddingsShown}
	for _, s := range weddingSpans() {
		if s.id == v.query("range") && x.week() {
			x.span, sought.From, sought.To = s.id, v.date(s.from), v.date(s.to)
		}
	}
	var err error
	if x.week() {
		err = x.findWeek(v)
	} else {
		err = x.find(v, sought)
	}
	if err == nil && len(x.days) == 0 {
		err = x.explainEmpty(v)
	}
	if err == nil {
		x.unreviewed, err = v.Unreviewed(v.Context())
	}
	return screen{title: "Weddings", body: weddingsBody(v, x), live: []part{{"weddings", weddingDays(v, x)}}}, err
}

// date returns the date some days after today.
func (v *visit) date(days int) string { return v.now().UTC().AddDate(0, 0, days).Format(time.DateOnly) }

// findWeek fills the list from one preflight, whose sums cover all pages.
func (x *weddingList) findWeek(v *visit) error {
	p, err := v.Preflight(v.Context(), weekDays)
	if err != nil {
		return err
	}
	url := func(page int) string { return address(weddingsPath, map[string]string{"page": strconv.Itoa(page)}) }
	page, pages := v.pageOf(len(p.Weddings), weddingsShown)
	from, to := (page-1)*weddingsShown, page*weddingsShown
	first := 0
	for _, date := range p.Dates {
		day := weddingDay{PreflightDay: date, url: url(first/weddingsShown+1) + "#day-" + date.Date}
		if lo, hi := max(first, from), min(first+date.Weddings, to); lo < hi {
			day.weddings = p.Weddings[lo:hi]
			x.days = append(x.days, day)
		} else {
			x.elsewhere = append(x.elsewhere, day)
		}
		first += date.Weddings
	}
	if page > 1 {
		x.previous = url(page - 1)
	}
	if page < pages {
		x.next = url(page + 1)
	}
	return x.findUnread(v)
}

// find fills the list for a search or another range. It checks only the weddings on the page.
func (x *weddingList) find(v *visit, sought api.WeddingsSought) error {
	found, next, err := v.FindWeddings(v.Context(), sought)
	if err != nil {
		return err
	}
	all, err := v.Readiness(v.Context(), found)
	if err != nil {
		return err
	}
	undated := slices.DeleteFunc(slices.Clone(all), func(r *wedding.Readiness) bool { return r.Start != "" })
	p := wedding.NewPreflight(0, slices.DeleteFunc(all, func(r *wedding.Readiness) bool { return r.Start == "" }))
	for i, date := range p.Dates {
		beganEarlier := i == 0 && sought.After != ""
		continues := i == len(p.Dates)-1 && next != ""
		partial := x.search != "" || beganEarlier || continues
		x.days = append(x.days, weddingDay{PreflightDay: date, partial: partial, weddings: p.Weddings[:date.Weddings]})
		p.Weddings = p.Weddings[date.Weddings:]
	}
	if len(undated) > 0 {
		x.days = append(x.days, weddingDay{partial: true, weddings: undated})
	}
	if next != "" {
		x.next = address(weddingsPath, map[string]string{"q": x.search, "range": x.span, "from": x.from, "to": x.to, "after": next})
	}
	return nil
}

// explainEmpty finds what to suggest instead of an empty list.
func (x *weddingList) explainEmpty(v *visit) error {
	some, _, err := v.FindWeddings(v.Context(), api.WeddingsSought{Limit: 1})
	if x.firstUse = len(some) == 0; err != nil || !x.week() {
		return err
	}
	later, _, err := v.FindWeddings(v.Context(), api.WeddingsSought{From: v.date(weekDays), Limit: 1})
	if len(later) > 0 {
		x.following = &later[0]
	}
	return err
}

// heading returns the day's name and sums, such as "Saturday: 3 weddings, 14 of 16 people confirmed".
func (d *weddingDay) heading() string {
	date, err := time.Parse(time.DateOnly, d.Date)
	switch {
	case err != nil:
		return "No date yet"
	case d.partial:
		return date.Format("Monday")
	}
	text := date.Format("Monday") + ": " + countOf(d.Weddings, "wedding", "weddings")
	if d.People > 0 {
		text += ", " + count(d.Confirmed) + " of " + countOf(d.People, "person", "people") + " confirmed"
	}
	return text
}

// dateWords returns the day's date, and says if it is today or tomorrow where its first wedding takes place.
func (d *weddingDay) dateWords(now time.Time) string {
	date, err := time.Parse(time.DateOnly, d.Date)
	if err != nil {
		return ""
	}
	if len(d.weddings) > 0 {
		now = now.In(momentOf(d.weddings[0].Start).Location())
	}
	near := map[string]string{now.Format(time.DateOnly): "Today, ", now.AddDate(0, 0, 1).Format(time.DateOnly): "Tomorrow, "}
	return near[d.Date] + date.Format("2 January 2006")
}

// concern is a line under a wedding: everything that needs attention about one person, system or fact.
type concern struct {
	person
	role, why, tone string
	rank            int // the lowest comes first
	unread          []wedding.Remark
}

// concernsOf merges a wedding's findings about the same row or fact. Urgent ones come first, then doubts about
// the whole wedding, and then the participants, so that failing systems cannot push the people to call off the list.
func (v *visit) concernsOf(r *wedding.Readiness) (all []concern) {
	authored, rows := v.authoredConflicts(r), v.rowsBehind(r)
	for i := range r.Problems {
		f := &r.Problems[i]
		c := concern{person: subjectOf(r, f), role: f.Role, why: findingWords(f), tone: "warn", rank: 2}
		switch {
		case f.Kind == wedding.FindingVacancy:
			c.name, c.role = sentence(f.Role), ""
		case f.Row == "":
			c.name = subjectLabel(f.Kind, f.Subject)
		case f.Kind == wedding.FindingFailing:
			c.tone = "bad"
		case f.Kind != wedding.FindingDoubleBooked:
			c.tone = stateTone(f.State)
		}
		if f.Kind == wedding.FindingConflict {
			c.why = cmp.Or(authored[f.Subject], c.why)
		}
		fundamental := f.Kind == wedding.FindingMixed || f.Subject == wedding.FactStatus || isStart(f.Subject)
		if f.RowKind == wedding.KindParticipant {
			c.rank = 1
		} else if f.Row == "" && fundamental {
			c.rank = 0
		}
		if isUrgent(f) {
			c.rank, c.tone = -1, "bad"
		}
		if row := rows[f.Row]; row != nil {
			c.complete(f, row)
		}
		if at := slices.IndexFunc(all, func(other concern) bool {
			return other.kind == c.kind && cmp.Or(other.row, other.name) == cmp.Or(c.row, c.name)
		}); at >= 0 {
			all[at].why = joinWords(" ", all[at].why, c.why)
			all[at].misled = all[at].misled || c.misled
			if c.rank < all[at].rank {
				all[at].rank, all[at].tone = c.rank, c.tone
			}
		} else {
			all = append(all, c)
		}
	}
	slices.SortStableFunc(all, func(a, b concern) int { return a.rank - b.rank })
	return all
}

// subjectOf returns the subject of a finding's buttons.
func subjectOf(r *wedding.Readiness, f *wedding.Finding) person {
	return person{
		wedding: r.ID, row: f.Row, kind: f.RowKind, name: personName(f.Subject, f.Row, f.RowKind), phone: f.Phone, state: f.State,
		removed: f.Kind == wedding.FindingRemoved, misled: f.Kind == wedding.FindingTwin,
	}
}

// isUrgent reports whether a finding may leave the wedding with a supplier too few or too many.
func isUrgent(f *wedding.Finding) bool {
	return slices.Contains([]string{wedding.FindingReplied, wedding.FindingDeclined, wedding.FindingTwin, wedding.FindingRemoved, wedding.FindingVacancy}, f.Kind)
}

// rowsBehind returns a wedding's rows by ID, if its findings do not say enough about them.
func (v *visit) rowsBehind(r *wedding.Readiness) map[string]*wedding.Row {
	if !slices.ContainsFunc(r.Problems, func(f wedding.Finding) bool {
		return f.Kind == wedding.FindingReplied || f.Kind == wedding.FindingDeclined || f.RowKind == wedding.KindSystem
	}) {
		return nil
	}
	rows, _ := v.Recipients(v.Context(), r.ID) // without them, the list has the findings' words
	all := map[string]*wedding.Row{}
	for i := range rows.Items {
		all[rows.Items[i].ID] = &rows.Items[i]
	}
	return all
}

// complete adds a row's unread remarks, which replace the finding's quotation of them.
func (c *concern) complete(f *wedding.Finding, row *wedding.Row) {
	c.written, c.resendable = row.NeedsAttention, resendable(row)
	c.unread, _ = splitRemarks(row.Remarks)
	switch {
	case f.Kind == wedding.FindingReplied && len(c.unread) > 0:
		c.why = ""
	case f.Kind == wedding.FindingDeclined && row.Decline != nil && inRemarks(row, row.Decline):
		c.why = strings.Replace(c.why, " ("+row.Decline.Comment+")", "", 1)
	}
}

// allClear reports whether everyone has confirmed, and nothing is urgent.
func allClear(r *wedding.Readiness) bool {
	return r.People > 0 && r.Confirmed == r.People && !slices.ContainsFunc(r.Problems, func(f wedding.Finding) bool { return isUrgent(&f) })
}

// coupleTitle returns a couple's name, or a substitute.
func (v *visit) coupleTitle(name, id string) string {
	if v.plannerOnly() {
		return cmp.Or(name, "Unnamed couple")
	}
	return cmp.Or(name, "Wedding "+id)
}
