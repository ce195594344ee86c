package main

import (
	"fmt"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // for a machine without Europe/Berlin
)

type moment struct {
	name string
	at   time.Time
}

// lead is how long before midnight or a change of the clocks a program starts. Short packages end before it, and long ones cross it.
const lead = 10 * time.Second

// namedMoments returns the default moments, which are all after now.
func namedMoments(now time.Time) ([]moment, error) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		return nil, err
	}
	now = now.UTC()
	midnight := time.Date(now.Year(), now.Month(), now.Day()+2, 0, 0, 0, 0, time.UTC)
	return []moment{
		{"far-future", time.Date(max(now.Year()+5, 2032), time.September, 15, 10, 0, 0, 0, time.UTC)},
		{"before-midnight", midnight.Add(-lead)},
		{"after-midnight", midnight.Add(time.Second)},
		{"dst-end", endOfDaylightSaving(now.Add(lead).In(berlin)).Add(-lead).UTC()},
		{"june-saturday", secondSaturdayOfJune(now)},
	}, nil
}

// endOfDaylightSaving returns the next moment at which the clocks in t's location go back.
func endOfDaylightSaving(t time.Time) time.Time {
	if !t.IsDST() {
		t = time.Date(t.AddDate(0, 6, 0).Year(), time.July, 1, 0, 0, 0, 0, t.Location())
	}
	_, end := t.ZoneBounds()
	return end
}

// secondSaturdayOfJune returns the next such afternoon, on which Europe's weddings are under way.
func secondSaturdayOfJune(now time.Time) time.Time {
	for year := now.Year(); ; year++ {
		day := time.Date(year, time.June, 8, 14, 30, 0, 0, time.UTC)
		day = day.AddDate(0, 0, int(time.Saturday-day.Weekday()))
		if day.After(now) {
			return day
		}
	}
}

// parseMoments parses names and RFC 3339 times, separated by commas. An empty list means all names.
func parseMoments(list string, now time.Time) ([]moment, error) {
	named, err := namedMoments(now)
	if err != nil || list == "" {
		return named, err
	}
	var moments []moment
	for name := range strings.SplitSeq(list, ",") {
		if i := slices.IndexFunc(named, func(m moment) bool { return m.name == name }); i >= 0 {
			moments = append(moments, named[i])
			continue
		}
		at, err := time.Parse(time.RFC3339, name)
		if err != nil {
			return nil, fmt.Errorf("the moment %q must be an RFC 3339 time, or one of %s", name, namesOf(named))
		}
		moments = append(moments, moment{name, at})
	}
	return moments, nil
}

func namesOf(moments []moment) string {
	var names []string
	for _, m := range moments {
		names = append(names, m.name)
	}
	return strings.Join(names, ", ")
}
