package admin

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/problem"
)

// delayChoices are the minutes on the buttons for running late.
var delayChoices = []int{5, 10, 15, 20, 30, 45, 60}

// runLate sets the wedding's delay, and says what no longer fits.
func (*Admin) runLate(v *visit) (templ.Component, error) {
	minutes, err := strconv.Atoi(v.PostFormValue("minutes"))
	if err != nil {
		return nil, problem.New(problem.FieldInvalid, "%.20q is not a number of minutes; press one of the buttons.", v.PostFormValue("minutes"))
	}
	sheet, err := v.RunLate(v.Context(), v.PathValue("id"), wedding.Delay{Minutes: minutes}, false)
	if err != nil {
		return nil, plainProblem(err)
	}
	if minutes == 0 {
		return done("Back on time. Anyone who has heard of the delay is told."), nil
	}
	text, notice := fmt.Sprintf("Running %d minutes late. Suppliers whose times change are told in a few seconds.", minutes), done
	for _, w := range sheet.Warnings {
		if w.Kind == wedding.WarningNoFit {
			text, notice = text+" "+w.Message, warning
		}
	}
	return notice(text), nil
}

// underWay reports whether something on the run sheet starts within a day and a half, so that the day can run late.
func (x *weddingView) underWay(now time.Time) bool {
	soon := func(start string) bool {
		m := momentOf(start)
		return !m.AllDay && m.After(now) && m.Sub(now) < 36*time.Hour
	}
	if x.Status == wedding.Cancelled {
		return false
	}
	delayed := x.RunSheet.Delay > 0 && !x.over()
	itemSoon := func(item wedding.ScheduledItem) bool { return soon(item.Start) }
	return delayed || soon(x.Start) || slices.ContainsFunc(x.RunSheet.Items, itemSoon)
}

// hours returns when an item takes place.
func (x *weddingView) hours(item *wedding.ScheduledItem) string {
	return joinWords("–", x.value(wedding.FactStart, item.Start, x.Start), x.value(wedding.FactStart, item.End, item.End))
}

// aboutItem says whom an item concerns, where it is, and what its start depends on.
func (x *weddingView) aboutItem(item *wedding.ScheduledItem) string {
	var names []string
	for _, id := range item.Participants {
		if name := x.participantName(id); name != "" {
			names = append(names, name)
		}
	}
	if len(item.Participants) == 0 {
		names = []string{"Everybody"}
	}
	var follows string
	if at := slices.IndexFunc(x.RunSheet.Items, func(other wedding.ScheduledItem) bool { return other.ID == item.After }); at >= 0 {
		follows = "moves with " + x.RunSheet.Items[at].Title
	}
	return joinWords(" · ", strings.Join(names, ", "), item.Place, follows)
}

// itemChange is like [weddingView.change], for an item or the delay. Their values are in words.
func itemChange(fact, value, previous string) string {
	switch {
	case fact == wedding.FactDelay && (value == "" || strings.HasPrefix(value, "0 ")):
		return "Back on time"
	case fact == wedding.FactDelay:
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
