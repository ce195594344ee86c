package facts_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/facts/factstest"
)

var now = time.Date(2027, 2, 1, 9, 0, 0, 0, time.UTC)

// published is an event. Its type defaults to timeline.updated, and its source to api.
type published struct{ kind, source, fields string }

func update(fields string) published { return published{fields: fields} }

func merge(statements ...*facts.Statement) facts.Set {
	fs := facts.Set{}
	for _, s := range statements {
		fs.Merge(s, true, func(c facts.Claim) facts.Claim { return c })
	}
	return fs
}

// mergeBackwards returns the facts after some events have arrived in reverse order.
func mergeBackwards(events []published) facts.Set {
	log := factstest.Log{Now: now}
	statements := collect.Map(events, func(p published) *facts.Statement {
		ev := event.Event{Type: cmp.Or(p.kind, "timeline.updated"), Payload: []byte("{" + p.fields + "}")}
		return log.Accept(cmp.Or(p.source, "api"), ev)
	})
	slices.Reverse(statements)
	return merge(statements...)
}

func TestValues(t *testing.T) {
	t.Parallel()
	start := func(at string) published { return update(`"ceremonyTime":"` + at + `"`) }
	planned := update(`"ceremonyTime":"2027-03-20T15:00:00+01:00","endTime":"2027-03-21T04:00:00+01:00","venue":"Barn","room":"Loft"`)
	vienna, cancelled := update(`"timeZone":"Europe/Vienna"`), published{kind: "wedding.cancelled"}
	for name, c := range map[string]struct {
		events []published
		want   string // some of the values, as fact=value
	}{
		"the rest stays":                {[]published{planned, update(`"guestCount":80,"venue":null`)}, "place=Barn room=Loft guestCount=80"},
		"a new date keeps the duration": {[]published{planned, start("2027-05-08T11:00:00+02:00")}, "end=2027-05-09T00:00:00+02:00"},
		"a new time keeps the end":      {[]published{planned, start("2027-03-20T17:30:00+01:00")}, "end=2027-03-21T04:00:00+01:00"},
		"a date keeps the time of day":  {[]published{planned, update(`"weddingDate":"2027-03-20"`)}, "start=2027-03-20T15:00:00+01:00"},
		"a date alone is the start":     {[]published{update(`"weddingDate":"2027-03-20"`)}, "start=2027-03-20"},
		"a new place has no room":       {[]published{planned, update(`"venue":"Mill"`)}, "place=Mill room="},
		"an update does not revive":     {[]published{cancelled, planned}, "status=cancelled"},
		"a new date revives":            {[]published{cancelled, {kind: "wedding.date_changed", fields: planned.fields}}, "status=planned"},
		"a new time, then a new date": {
			[]published{planned, start("2027-03-20T17:00:00+01:00"), start("2027-03-13T17:00:00+01:00")},
			"end=2027-03-14T04:00:00+01:00",
		},
		"the clocks change in the night": {
			[]published{planned, vienna, start("2027-03-27T14:00:00Z")},
			"start=2027-03-27T15:00:00+01:00 end=2027-03-28T05:00:00+02:00",
		},
		"the day is the local one": {
			[]published{planned, vienna, start("2027-03-21T06:00:00+13:00")},
			"start=2027-03-20T18:00:00+01:00 end=2027-03-21T04:00:00+01:00",
		},
		"the start passes the end": {
			[]published{update(`"ceremonyTime":"2027-03-20T10:00:00Z","endTime":"2027-03-20T12:00:00Z"`), start("2027-03-20T16:00:00Z")},
			"end=2027-03-20T18:00:00Z",
		},
		"all-day dates move together": {
			[]published{update(`"ceremonyTime":"2027-03-20","endTime":"2027-03-21"`), start("2027-04-03")},
			"start=2027-04-03 end=2027-04-04",
		},
	} {
		values := mergeBackwards(c.events).Values()
		for pair := range strings.FieldsSeq(c.want) {
			if fact, want, _ := strings.Cut(pair, "="); values[fact] != want {
				t.Errorf("%s: the %s is %q, want %q", name, fact, values[fact], want)
			}
		}
	}
}

func TestConflicts(t *testing.T) {
	t.Parallel()
	barn, capacity := update(`"venue":"Barn"`), update(`"capacity":90`)
	mill := published{source: "webhook:venue", fields: `"venue":"Mill"`}
	for name, c := range map[string]struct {
		events            []published
		fact, kind, value string
	}{
		"a source changes its own value": {[]published{barn, update(mill.fields)}, facts.Place, "", ""},
		"a source overwrites another":    {[]published{barn, mill}, facts.Place, facts.Overwritten, "Mill"},
		"guests exceed the capacity":     {[]published{update(`"guestCount":91`), capacity}, facts.GuestCount, facts.OverCapacity, "91"},
		"guests fill the capacity":       {[]published{update(`"guestCount":90`), capacity}, facts.GuestCount, "", ""},
	} {
		if got, _ := mergeBackwards(c.events).Conflict(c.fact, nil, nil); got.Kind != c.kind || got.Value != c.value {
			t.Errorf("%s: the conflict is %+v, want %q about %q", name, got, c.kind, c.value)
		}
	}
}

func TestFutureTimeCannotWin(t *testing.T) {
	t.Parallel()
	log := factstest.Log{Now: now}
	future := log.Accept("api", event.Event{Type: "timeline.updated", Payload: []byte(`{"venue":"Barn"}`), OccurredAt: now.AddDate(1, 0, 0)})
	later := log.Event("timeline.updated", `{"venue":"Mill"}`)
	for _, fs := range []facts.Set{merge(future, later), merge(later, future)} {
		if got := fs.Location(); got != "Mill" {
			t.Errorf("the place is %q, want Mill", got)
		}
	}
}
