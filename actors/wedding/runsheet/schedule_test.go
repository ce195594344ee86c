package runsheet_test

import (
	"cmp"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

func TestItemTimes(t *testing.T) {
	t.Parallel()
	const spring, autumn = "2027-03-27T20:00:00+01:00", "2027-10-30T20:00:00+02:00"
	for name, c := range map[string]struct {
		start, movedTo string
		item           runsheet.Item
		want, end      string
	}{
		"it ends after midnight": {
			item: runsheet.Item{Time: "23.30", Duration: 90},
			want: "2027-06-12T23:30:00+02:00",
			end:  "2027-06-13T01:00:00+02:00",
		},
		"it follows past midnight": {item: runsheet.Item{After: "ceremony", Offset: 540}, want: "2027-06-13T00:00:00+02:00"},
		"it follows into the eve":  {item: runsheet.Item{After: "ceremony", Offset: -901}, want: "2027-06-11T23:59:00+02:00"},
		"Friday":                   {item: runsheet.Item{Time: "10:00", Day: -1}, want: "2027-06-11T10:00:00+02:00"},
		"a follower in spring":     {start: spring, item: runsheet.Item{After: "ceremony", Offset: 420}, want: "2027-03-28T04:00:00+02:00"},
		"a duration in spring": {
			start: spring,
			item:  runsheet.Item{Time: "01:30", Day: 1, Duration: 60},
			want:  "2027-03-28T01:30:00+01:00",
			end:   "2027-03-28T03:30:00+02:00",
		},
		"a time that spring skips": {start: spring, item: runsheet.Item{Time: "02:30", Day: 1}, want: "2027-03-28T03:30:00+02:00"},
		"a follower in autumn": {
			start: autumn,
			item:  runsheet.Item{After: "ceremony", Offset: 390, Duration: 60},
			want:  "2027-10-31T02:30:00+02:00",
			end:   "2027-10-31T02:30:00+01:00",
		},
		"brunch in autumn": {start: autumn, item: runsheet.Item{Time: "11 am", Day: 1}, want: "2027-10-31T11:00:00+01:00"},
		"a fixed item stays": {
			movedTo: "2027-06-12T17:00:00+02:00",
			item:    runsheet.Item{Time: "09:00"},
			want:    "2027-06-12T09:00:00+02:00",
		},
		"a follower moves": {
			movedTo: "2027-06-12T17:00:00+02:00",
			item:    runsheet.Item{After: "ceremony", Offset: -30},
			want:    "2027-06-12T16:30:00+02:00",
		},
		"a fixed item moves to winter": {
			movedTo: "2027-12-04T14:00:00Z",
			item:    runsheet.Item{Time: "09:00", Day: -1},
			want:    "2027-12-03T09:00:00+01:00",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.item.Title = "It"
			s := newFixture(t, cmp.Or(c.start, saturday), items{"it": &c.item})
			if c.movedTo != "" {
				s.set(facts.Start, c.movedTo)
			}
			all := s.view(nil).Items
			got := all[slices.IndexFunc(all, func(i runsheet.ScheduledItem) bool { return i.ID == "it" })]
			if got.Start != c.want || got.End != c.end {
				t.Errorf("it lasts from %s to %q, want %s to %q", got.Start, got.End, c.want, c.end)
			}
		})
	}
}

func TestDeriveIgnoresTheOrderOfArrival(t *testing.T) {
	t.Parallel()
	stated := [][2]string{
		{"item:arch", `{"title":"Arch","time":"09:00","participants":["florist"]}`},
		{"item:toast", `{"title":"Toast","after":"ceremony","offset":90}`},
		{facts.Schedule, `["09:00 Arch","15:00 Ceremony","16:30 Toast","20:00 Cake"]`},
		{"item:arch", `{"title":"Arch","time":"10:00","participants":["florist"]}`},
		{"list:supplierId=2", `["13:00 Sound check"]`},
		{"item:cake", ""},
		{facts.Start, "2027-06-12T16:00:00+02:00"},
	}
	var inOrder runsheet.RunSheet
	for seed := range uint64(100) {
		s := newFixture(t, saturday, nil)
		all := collect.Map(stated, func(f [2]string) *facts.Statement { return s.Values(map[string]string{f[0]: f[1]}) })
		if seed > 0 {
			all = slices.Repeat(all, 2)
			rand.New(rand.NewPCG(seed, 0)).Shuffle(len(all), reflect.Swapper(all))
		}
		for _, st := range all {
			s.merge(st)
		}
		if got := s.view(nil); seed == 0 {
			s.wantTimes("arch 10:00, sound-check 13:00, ceremony 16:00, toast 17:30")
			inOrder = got
		} else if !reflect.DeepEqual(got, inOrder) {
			t.Fatalf("seed %d: the run sheet is %+v\nwant %+v", seed, got, inOrder)
		}
	}
}
