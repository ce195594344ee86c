package planner

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/internal/lists"
)

// hours returns when an item takes place.
func (x *weddingView) hours(item *runsheet.ScheduledItem) string {
	return site.JoinWords("–", x.value(facts.Start, item.Start, x.Start), x.value(facts.Start, item.End, item.End))
}

func lengthWords(minutes int) string {
	if minutes == 0 {
		return ""
	}
	return strconv.Itoa(minutes) + " min"
}

// suppliers returns the rows of the participants.
func (x *weddingView) suppliers() []messaging.Row {
	return slices.DeleteFunc(slices.Clone(x.rows), func(r messaging.Row) bool { return r.Kind != tracking.KindParticipant })
}

// whoOf says whom an item concerns. It returns "" for one that is only for information.
func (x *weddingView) whoOf(item *runsheet.Item) string {
	suppliers, unfilled, everybody := wedding.Audience(*item, x.rows)
	if everybody {
		return "Everybody"
	}
	names := lists.Map(suppliers, func(r messaging.Row) string { return sheetName(&r) })
	slices.Sort(names) // the rows' order depends on their answers
	return strings.Join(append(names, unfilled...), ", ")
}

// sheetName returns a supplier's name on the run sheet. The items of a cancelled booking stay, for a replacement to take over.
func sheetName(r *messaging.Row) string {
	name := site.PersonName(r.Name, r.ID, r.Kind)
	if r.Cancellation != nil {
		return name + " (not coming)"
	}
	return name
}

// concerning returns the items that concern a supplier.
func (x *weddingView) concerning(r *messaging.Row) (all []site.Pair) {
	for _, item := range x.RunSheet.Items {
		if named, _, everybody := wedding.Audience(item.Item, []messaging.Row{*r}); everybody || len(named) > 0 {
			all = append(all, site.Pair{Label: x.hours(&item), Value: site.JoinWords(" · ", item.Title, item.Place)})
		}
	}
	return all
}

// timedItems returns the run sheet in the form of a draft.
func (x *weddingView) timedItems() (all []runsheet.DraftItem) {
	day, _ := time.Parse(time.DateOnly, x.inputs().Get(facts.Start)) // without a date, no item has one either
	for _, item := range x.RunSheet.Items {
		timed := runsheet.DraftItem{ID: item.ID, Item: item.Item}
		if start := momentOf(item.Start); !start.IsZero() {
			date, _ := time.Parse(time.DateOnly, start.Format(time.DateOnly))
			timed.Time, timed.Day = timeOfDay(item.Start), int(date.Sub(day).Hours()/24)
		}
		all = append(all, timed)
	}
	return all
}

// sheetDay is a part of the printed run sheet.
type sheetDay struct {
	title string // empty if the wedding day is the only one
	lines []sheetLine
}

type sheetLine struct {
	*runsheet.ScheduledItem
	hours, weekday string // weekday is set in the night after the wedding day
}

// sheetDays groups the items by day. The night stays with the wedding day.
func (x *weddingView) sheetDays() (days []sheetDay) {
	last := 0
	for i, timed := range x.timedItems() {
		item := &x.RunSheet.Items[i]
		day := item.SheetDay
		line := sheetLine{ScheduledItem: item, hours: site.JoinWords("–", x.value(facts.Start, item.Start, item.Start), x.value(facts.Start, item.End, item.End))}
		if timed.Day == 1 && day == 0 {
			line.weekday = "+1 day"
			if start := momentOf(item.Start); !start.IsZero() {
				line.weekday = start.Format("Mon")
			}
		}
		if timed.Time == "" && timeOfDay(x.Start) != "" { // it has no time, and follows nothing that has one
			day = last
		}
		if len(days) == 0 || day != last {
			last, days = day, append(days, sheetDay{title: x.dayTitle(day)})
		}
		days[len(days)-1].lines = append(days[len(days)-1].lines, line)
	}
	if len(days) == 1 && last == 0 {
		days[0].title = ""
	}
	return days
}

func (x *weddingView) dayTitle(day int) string {
	if start := momentOf(x.Start); !start.IsZero() {
		return start.AddDate(0, 0, day).Format("Monday 2 January")
	}
	return runsheet.DayWords(day)
}

// callTimes says when a supplier's work begins on each day.
func (x *weddingView) callTimes(starts []string) (all []string) {
	for _, start := range starts {
		day := x.Start
		if len(all) > 0 {
			day = "" // it would seem to be on the day before it
		}
		all = append(all, x.value(facts.Start, start, day))
	}
	return all
}

// compareCalls orders people by their first call time. Those who have none come last.
func compareCalls(a, b []string) int {
	if len(a) == 0 || len(b) == 0 {
		return len(b) - len(a)
	}
	return momentOf(a[0]).Compare(momentOf(b[0]).Time)
}

// itemChange describes a change of an item or the delay. Their values are in words.
func itemChange(fact, value, previous string) string {
	switch {
	case fact == facts.Delay && (value == "" || strings.HasPrefix(value, "0 ")):
		return "Back on time"
	case fact == facts.Delay:
		return "Running " + value + " late"
	case value == "":
		return "Removed " + previous
	case previous == "":
		return value
	case previous == value:
		return "New details for " + value
	}
	return previous + " → " + value
}
