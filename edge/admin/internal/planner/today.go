package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/internal/agenda"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/runsheets"
)

// delayChoices are the minutes on the buttons for running late.
var delayChoices = []int{5, 10, 15, 20, 30, 45, 60}

// runLate sets the wedding's delay, and says what no longer fits.
func (*Handler) runLate(v *site.Visit, x *weddingView) (templ.Component, error) {
	minutes, err := strconv.Atoi(v.PostFormValue("minutes"))
	if err != nil {
		return nil, problem.New(problem.FieldInvalid, "%.20q is not a number of minutes; press one of the buttons.", v.PostFormValue("minutes"))
	}
	delay := runsheet.Delay{Minutes: minutes}
	if minutes != 0 {
		delay.From = cmp.Or(v.PostFormValue("from"), x.probablyLate(v.Now()))
		delay.KeepCeremony = delay.From != facts.Ceremony
	}
	sheet, err := v.RunSheets.PutDelay(v.Context(), runsheets.DelayInput{ID: x.ID, Body: delay})
	if err != nil {
		if p := problem.Of(err); len(p.Errors) > 0 && slices.Contains(delayChoices, minutes) {
			return nil, problem.New(p.Code, "this delay cannot move anything, because the item is gone or the ceremony would pass midnight. Change the times under Edit.")
		}
		return nil, plainProblem(err)
	}
	if minutes == 0 {
		return site.Done("Back on time. Anyone who has heard of the delay is told."), nil
	}
	text, notice := fmt.Sprintf("Running %d minutes late. Suppliers whose times change are told in a few seconds.", minutes), site.Done
	for _, w := range sheet.Warnings {
		if w.Kind == runsheet.WarningNoFit || w.Kind == runsheet.WarningCrossed {
			text, notice = text+" "+w.Message, site.Warning
		}
	}
	return notice(text), nil
}

// longestDelay is how long after an item's start the day can still turn out to run late.
const longestDelay = time.Hour

// underWay reports whether something on the run sheet starts within a day and a half or has just started, so that the day can run late.
func (x *weddingView) underWay(now time.Time) bool {
	soon := func(start string) bool {
		m := momentOf(start)
		return !m.AllDay && m.Add(longestDelay).After(now) && m.Sub(now) < 36*time.Hour
	}
	if x.Status == facts.Cancelled {
		return false
	}
	delayed := x.RunSheet.Delay > 0 && !x.over()
	itemSoon := func(item runsheet.ScheduledItem) bool { return soon(item.Start) }
	return delayed || soon(x.Start) || slices.ContainsFunc(x.RunSheet.Items, itemSoon)
}

// mayBeLate returns the items that the planner can choose as the first late one.
func (x *weddingView) mayBeLate(now time.Time) []runsheet.ScheduledItem {
	items := slices.Clone(x.RunSheet.Items)
	if !slices.ContainsFunc(items, func(item runsheet.ScheduledItem) bool { return item.ID == facts.Ceremony }) {
		items = append(items, runsheet.ScheduledItem{ID: facts.Ceremony, Title: factLabel(facts.Start), Start: x.Start})
	}
	slices.SortStableFunc(items, func(a, b runsheet.ScheduledItem) int { return momentOf(a.Start).Compare(momentOf(b.Start).Time) })
	return slices.DeleteFunc(items, func(item runsheet.ScheduledItem) bool { return now.Sub(momentOf(item.Start).Time) >= longestDelay })
}

// justDue is how long after its start an item is still proposed as the late one.
const justDue = 15 * time.Minute

// probablyLate returns the ID of the item that the page proposes as the first late one, or "". Among those that are just due or still
// to come, it prefers that of the last adjustment, then one that is as late as the day, and then one that is not pinned.
func (x *weddingView) probablyLate(now time.Time) string {
	items := x.mayBeLate(now)
	if len(items) == 0 {
		return ""
	}
	rank := func(item runsheet.ScheduledItem) int {
		switch {
		case now.Sub(momentOf(item.Start).Time) > justDue:
			return 4
		case item.ID == x.RunSheet.DelayFrom:
			return 0
		case item.Late > 0 && item.Late == x.RunSheet.Delay:
			return 1
		case item.After != "" || item.ID == facts.Ceremony:
			return 2
		}
		return 3
	}
	return slices.MinFunc(items, func(a, b runsheet.ScheduledItem) int { return rank(a) - rank(b) }).ID
}

// progress returns the items that are on now, and those that begin next.
func (x *weddingView) progress(now time.Time) (current, next []*runsheet.ScheduledItem) {
	items := x.RunSheet.Items
	if x.Status == facts.Cancelled {
		return nil, nil
	}
	spans := make([]agenda.Span, len(items))
	for i, item := range items {
		spans[i] = agenda.Span{Start: momentOf(item.Start).Time, End: momentOf(item.End).Time}
	}
	on, coming := agenda.At(spans, now)
	itemAt := func(i int) *runsheet.ScheduledItem { return &items[i] }
	return lists.Map(on, itemAt), lists.Map(coming, itemAt)
}

// todaysShown is the most weddings whose progress the list begins with. A planner who has more at once is not at any of them.
const todaysShown = 3

// findToday reads the weddings whose day is under way.
func (x *weddingList) findToday(v *site.Visit, upcoming []*readiness.Readiness) {
	begun := slices.DeleteFunc(slices.Clone(upcoming), func(r *readiness.Readiness) bool {
		return r.Status == facts.Cancelled || r.MovedFrom != "" || r.DaysUntil(cmp.Or(r.FirstDay, r.Day()), v.Now()) > 0
	})
	if len(begun) > todaysShown {
		return
	}
	for _, r := range begun {
		w, err := readWedding(v, r.ID)
		if err != nil { // it has just been deleted
			continue
		}
		if current, next := w.progress(v.Now()); len(current)+len(next) > 0 {
			w.findCallOff(v.Now())
			x.today = append(x.today, w)
		}
	}
}
