package facts

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// SamePlace reports whether two names of a venue differ only in case, accents, spaces or hyphens.
func SamePlace(a, b string) bool { return plain(Fold(a)) == plain(Fold(b)) }

// Consequences returns the values that a change must also state, so that the facts which it leaves out keep their meaning. An empty
// value clears a fact.
func (fs Set) Consequences(values map[string]string) map[string]string {
	more := map[string]string{}
	place, current := values[Place], fs.Value(Place)
	if place != "" && current != "" && place != current {
		trial := fs.With(values)
		for _, name := range append(VenueFacts(), Capacity) {
			want := ""
			if SamePlace(place, current) {
				want = fs.Value(name)
			}
			if trial.Value(name) != want {
				more[name] = want
			}
		}
	}
	if setup := fs.setupAtOffsetOf(values); setup != "" {
		more[SetupTime] = setup
	}
	for name := range values {
		delete(more, name)
	}
	return more
}

// setupAtOffsetOf returns the set-up time after a move to a day with another UTC offset, or "" if it needs no statement. Without a
// time zone, only the new start shows that the clocks have changed.
func (fs Set) setupAtOffsetOf(values map[string]string) string {
	from, to := fs.Start(), ParseMoment(values[Start])
	hasClock := func(m event.Moment) bool { return !m.IsZero() && !m.AllDay }
	if !hasClock(from) || !hasClock(to) || daysBetween(from, to) == 0 {
		return ""
	}
	trial := fs.With(values)
	setup := ParseMoment(trial.SetupTime())
	followsClocks := trial.Value(TimeZone) == "" && offsetOf(setup.Time) == offsetOf(from.Time)
	if !hasClock(setup) || !followsClocks || offsetOf(to.Time) == offsetOf(from.Time) {
		return ""
	}
	return atTimeOf(setup.Time, setup.Time, time.FixedZone("", offsetOf(to.Time)))
}

// KeepTimeOfDay returns the start that a date without a time means, or "" if the wedding has no time of day.
func (fs Set) KeepTimeOfDay(date event.Moment) string {
	start := fs.Start()
	if start.IsZero() || start.AllDay {
		return ""
	}
	return atTimeOf(date.Time, start.Time, start.Location())
}

// atTimeOf returns the date of one time with the time of day of another, in a zone.
func atTimeOf(date, clock time.Time, zone *time.Location) string {
	return time.Date(date.Year(), date.Month(), date.Day(), clock.Hour(), clock.Minute(), clock.Second(), 0, zone).Format(time.RFC3339)
}

func offsetOf(t time.Time) int {
	_, offset := t.Zone()
	return offset
}

// MovesToPast reports whether a start is on a day that is over, although the wedding is still to come.
func (fs Set) MovesToPast(start string, now time.Time) bool {
	upcoming := fs.Postponed() || !fs.Start().IsZero() && !isPastDay(fs.Start(), now)
	return upcoming && start != "" && isPastDay(fs.Local(start), now)
}

// isPastDay reports whether the local day of a moment is over. A date without a time is over when it is over everywhere.
func isPastDay(m event.Moment, now time.Time) bool {
	zone := m.Location()
	if m.AllDay {
		zone = lastZone
	}
	return m.Format(time.DateOnly) < now.In(zone).Format(time.DateOnly)
}

// AssumeZone gives a wedding that has just got its first facts the usual time zone of its planner, which any statement replaces. A
// start with the UTC offset of some other place keeps that offset.
func (fs Set) AssumeZone(zone *time.Location, first *Statement) {
	start := fs.Start()
	fitting := []int{0, offsetOf(start.In(zone))}
	if fs.Stated(TimeZone) || !start.AllDay && !slices.Contains(fitting, offsetOf(start.Time)) {
		return
	}
	oldest := first.Stamp
	oldest.At = contextAt + 1
	fs.Add(TimeZone, Claim{Value: zone.String(), Stamp: oldest, Source: assumedSource})
}

// assumedSource is the source of a value that comes from the planner's settings.
const assumedSource = "settings"
