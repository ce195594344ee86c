package season_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// facts are values by name. A missing value equals an empty one.
type facts map[string]string

const (
	factStatus   = "status"
	factDate     = "date"     // local
	factTime     = "ceremony" // local
	factStart    = "start"    // the instant, as systems get it
	factPlace    = "place"
	factGuests   = "guests"
	factSchedule = "schedule" // the whole list, as systems get it
	itemPrefix   = "time of "

	statusOn        = "on"
	statusPostponed = "postponed"
	statusOff       = "off" // cancelled, or she is not needed

	ceremonyID  = "ceremony"
	timeOfDay   = "15:04"
	dateAndTime = "2 Jan 15:04"
)

func itemFact(title string) string { return itemPrefix + strings.ToLower(title) }

func isItem(fact string) bool { return strings.HasPrefix(fact, itemPrefix) }

func instant(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.In(berlin).Format("2 Jan 2006 15:04 MST")
}

// differences returns the sorted names of the facts that differ.
func differences(a, b facts) []string {
	names := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(names)
	return filter(slices.Compact(names), func(name string) bool { return a[name] != b[name] })
}

// mistakes is like differences, without the facts that do not concern her. An item that she no longer has does.
func mistakes(held, truth facts) []string {
	if held[factStatus] != truth[factStatus] {
		return []string{factStatus}
	}
	return filter(differences(held, truth), func(name string) bool {
		_, concerns := truth[name]
		return concerns || isItem(name) && truth[factStatus] == statusOn
	})
}

// A view is a wedding as the API shows it.
type view struct {
	Version    uint64
	Couple     string
	Status     string
	Start      time.Time
	SetupTime  time.Time
	Place      string
	TimeZone   string
	GuestCount int
	Schedule   []any
	RunSheet   struct{ Items []item }
	Conflicts  []conflict
}

type conflict struct{ Fact, Kind, OtherValue string }

// isProposed reports whether the planner has yet to decide about a value.
func (v view) isProposed(fact, value string) bool {
	return slices.Contains(v.Conflicts, conflict{fact, "disputed", value})
}

type item struct {
	ID, Title, Place    string
	After, Time         string
	Day, Duration, Late int
	Roles               []string
	Info                bool
	Start               string // a full time only while the wedding has a date
	Participants        []string
}

func (i item) start() time.Time { return must.Get(time.Parse(time.RFC3339, i.Start)) }

func (i item) names(participant string) bool { return slices.Contains(i.Participants, participant) }

func (i item) concerns(participant string) bool {
	return i.forEverybody() || i.names(participant)
}

func (i item) forEverybody() bool { return len(i.Participants)+len(i.Roles) == 0 && !i.Info }

// plannedStart returns the start without the delay.
func (v view) plannedStart() time.Time {
	for _, i := range v.RunSheet.Items {
		if i.ID == ceremonyID {
			return v.Start.Add(-time.Duration(i.Late) * time.Minute)
		}
	}
	return v.Start
}

func (v view) status() string {
	switch {
	case v.Status == "cancelled":
		return statusOff
	case v.Start.IsZero():
		return statusPostponed
	}
	return statusOn
}

// items returns the run sheet without the ceremony.
func (v view) items() []item {
	return filter(v.RunSheet.Items, func(i item) bool { return i.ID != ceremonyID })
}

func (v view) ownItems(participant string) []item {
	return filter(v.RunSheet.Items, func(i item) bool { return i.names(participant) })
}

// attends reports whether the ceremony's time concerns her. It does unless it is for others and she has items of her own.
func (v view) attends(participant string) bool {
	forOthers := slices.ContainsFunc(v.RunSheet.Items, func(i item) bool { return i.ID == ceremonyID && !i.concerns(participant) })
	return !forOthers || len(v.ownItems(participant)) == 0
}

// record returns what a system must hold.
func (v view) record() facts {
	return facts{
		factStatus:   v.status(),
		factStart:    instant(v.Start),
		factPlace:    v.Place,
		factGuests:   strconv.Itoa(v.GuestCount),
		factSchedule: scheduleText(v.Schedule),
	}
}

func scheduleText(entries []any) string {
	var lines []string
	for _, entry := range entries {
		lines = append(lines, fmt.Sprint(entry))
	}
	slices.Sort(lines)
	return strings.Join(lines, " ")
}

// factsFor returns what a person must know. participant is "" if she was removed.
func (v view) factsFor(participant string) facts {
	if participant == "" {
		return facts{factStatus: statusOff}
	}
	if v.status() != statusOn {
		return facts{factStatus: v.status()}
	}
	all := facts{factStatus: statusOn, factDate: v.Start.Format(time.DateOnly), factPlace: v.Place, factGuests: strconv.Itoa(v.GuestCount)}
	if v.attends(participant) {
		all[factTime] = v.Start.Format(timeOfDay)
	}
	for _, i := range v.items() {
		if i.concerns(participant) {
			all[itemFact(i.Title)] = i.start().Format(timeOfDay)
		}
	}
	return all
}

// appointmentsFor returns what her calendar must show: for each day, when and where she begins.
func (v view) appointmentsFor(participant string) []string {
	if participant == "" || v.status() != statusOn {
		return nil
	}
	hers := append(v.ownItems(participant), filter(v.RunSheet.Items, item.forEverybody)...) // at the same time, her own comes first
	if v.attends(participant) {
		hers = append(hers, item{Start: v.Start.Format(time.RFC3339)})
	}
	slices.SortStableFunc(hers, func(a, b item) int { return a.start().Compare(b.start()) })
	byDay := map[int]string{}
	for _, i := range slices.Backward(hers) {
		place := cmp.Or(i.Place, v.Place)
		if i.Place != "" && v.Place != "" {
			place += " (" + v.Place + ")"
		}
		byDay[i.start().YearDay()] = appointment(i.start(), place)
	}
	return slices.Sorted(maps.Values(byDay))
}

func appointment(start time.Time, place string) string {
	return strings.TrimSpace(instant(start) + " " + place)
}
