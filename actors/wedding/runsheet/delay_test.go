package runsheet_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/facts/factstest"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

const onTime = "hair 13:00, ceremony 15:00, photos 19:30, sunset 20:41, dance 21:00, brunch 11:00"

// lateFixture returns a wedding at the given hour of its day, in local time.
func lateFixture(t *testing.T, hour int) *fixture {
	t.Helper()
	s := newFixture(t, saturday, items{
		"hair":   {Title: "Hair", After: "ceremony", Offset: -120},
		"photos": {Title: "Portraits", After: "ceremony", Offset: 270, Duration: 60},
		"sunset": {Title: "Sunset", Time: "20:41"},
		"dance":  {Title: "First dance", After: "sunset", Offset: 19, Participants: only("dj")},
		"brunch": {Title: "Brunch", After: "ceremony", Offset: 20 * 60},
	})
	s.Now = time.Date(2027, 6, 12, hour-2, 0, 0, 0, time.UTC)
	return s
}

func TestRunLate(t *testing.T) {
	t.Parallel()
	const noFit = "no_fit: Portraits now ends at 20:50, after Sunset at 20:41."
	for name, c := range map[string]struct {
		hour          int
		delays        []runsheet.Delay
		want, warning string
	}{
		"before the ceremony": {
			14,
			[]runsheet.Delay{{Minutes: 20}},
			"hair 13:00, ceremony 15:20, photos 19:50, sunset 20:41, dance 21:00, brunch 11:00",
			noFit,
		},
		"after the ceremony": {
			16,
			[]runsheet.Delay{{Minutes: 20}},
			"hair 13:00, ceremony 15:00, photos 19:50, sunset 20:41, dance 21:00, brunch 11:00",
			noFit,
		},
		"changed": {
			14,
			[]runsheet.Delay{{Minutes: 20}, {Minutes: 5}},
			"hair 13:00, ceremony 15:05, photos 19:35, sunset 20:41, dance 21:00, brunch 11:00", "",
		},
		"undone": {12, []runsheet.Delay{{Minutes: 20}, {Minutes: 45}, {}}, onTime, ""},
		"from an item": {
			12,
			[]runsheet.Delay{{Minutes: 20, From: "dance"}, {Minutes: 30}},
			"hair 13:00, ceremony 15:00, photos 19:30, sunset 20:41, dance 21:30, brunch 11:00", "",
		},
		"an earlier item keeps a late ceremony": {
			12,
			[]runsheet.Delay{{Minutes: 5, From: "ceremony"}, {Minutes: 20, From: "hair", KeepCeremony: true}},
			"hair 13:20, ceremony 15:05, photos 19:35, sunset 20:41, dance 21:00, brunch 11:00", "",
		},
		"nothing to undo": {14, []runsheet.Delay{{}}, onTime, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := lateFixture(t, c.hour)
			for _, d := range c.delays {
				s.apply(s.schedule().RunLate(d, s.Now))
			}
			s.wantTimes(c.want)
			if got, late := s.warnings(nil), s.view(nil).Delay; got != c.warning || late != c.delays[len(c.delays)-1].Minutes {
				t.Errorf("the day is %d minutes late, with the warnings %q; want %q", late, got, c.warning)
			}
		})
	}
}

func TestAdjustedDelayStopsAtTheSameItems(t *testing.T) {
	t.Parallel()
	s := newFixture(t, saturday, items{"van": {Title: "Van", Time: "14:00"}, "unload": {Title: "Unload", After: "van", Offset: 120}})
	s.Now = time.Date(2027, 6, 12, 10, 0, 0, 0, time.UTC)
	s.apply(s.schedule().RunLate(runsheet.Delay{Minutes: 10}, s.Now))
	s.apply(s.schedule().RunLate(runsheet.Delay{Minutes: 20}, s.Now))
	s.wantTimes("van 14:00, ceremony 15:20, unload 16:00")
}

func TestListDoesNotFreezeADelay(t *testing.T) {
	t.Parallel()
	s := lateFixture(t, 14)
	s.apply(s.schedule().RunLate(runsheet.Delay{Minutes: 20}, s.Now))
	s.set(facts.Schedule, s.schedule().Render())
	for minutes := 19; minutes >= 0; minutes-- { // more changes than a fact keeps
		s.apply(s.schedule().RunLate(runsheet.Delay{Minutes: minutes}, s.Now))
	}
	s.wantTimes(onTime)
}

func TestRefusedDelays(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		start         string
		delay         runsheet.Delay
		field, reason string
	}{
		{saturday, runsheet.Delay{Minutes: -5}, "minutes", "from 0 to 360"},
		{saturday, runsheet.Delay{Minutes: 5, From: "lunch"}, "from", `"lunch"`},
		{saturday, runsheet.Delay{Minutes: 5, KeepCeremony: true}, "minutes", "would move nothing"},
		{"2027-06-12", runsheet.Delay{Minutes: 5}, "minutes", "time of day"},
		{"2027-12-31T23:45:00+01:00", runsheet.Delay{Minutes: 20}, "minutes", "another date"},
	} {
		s := newFixture(t, c.start, nil)
		_, err := s.schedule().RunLate(c.delay, s.Now)
		factstest.WantFieldError(t, err, c.field, c.reason)
	}
}

func TestAnOverdueCeremonyCanRunLate(t *testing.T) {
	t.Parallel()
	fivePast := time.Date(2027, time.June, 12, 13, 5, 0, 0, time.UTC)
	for want, d := range map[string]runsheet.Delay{
		"ceremony 15:20, photos 16:20": {Minutes: 20},
		"ceremony 15:00, photos 16:20": {Minutes: 20, KeepCeremony: true},
	} {
		s := newFixture(t, saturday, items{"photos": {Title: "Photos", After: "ceremony", Offset: 60}})
		s.apply(s.schedule().RunLate(d, fivePast))
		s.wantTimes(want)
	}
}

func TestAFixedItemCanBeTheLateOne(t *testing.T) {
	t.Parallel()
	for earlier, want := range map[int]string{
		0:  "hair 13:00, ceremony 15:00, photos 19:30, sunset 20:51, dance 21:10, brunch 11:00",
		5:  "hair 13:00, ceremony 15:05, photos 19:35, sunset 20:51, dance 21:10, brunch 11:00",
		10: "hair 13:00, ceremony 15:10, photos 19:40, sunset 20:51, dance 21:10, brunch 11:00",
	} {
		s := lateFixture(t, 14)
		s.apply(s.schedule().RunLate(runsheet.Delay{Minutes: earlier}, s.Now))
		s.apply(s.schedule().RunLate(runsheet.Delay{Minutes: 10, From: "sunset"}, s.Now))
		s.wantTimes(want)
		s.apply(s.schedule().RunLate(runsheet.Delay{}, s.Now))
		s.wantTimes(onTime)
	}
}

func TestADelayPastTheEndIsWarnedAbout(t *testing.T) {
	t.Parallel()
	for minutes, want := range map[int]string{15: "", 20: "no_fit: Disco now ends at 23:05, after the wedding’s end at 23:00."} {
		s := newFixture(t, saturday, items{
			"disco": {Title: "Disco", After: "ceremony", Offset: 360, Duration: 105},
			"sweep": {Title: "Sweep up", After: "ceremony", Offset: 510}, // it was planned for after the end
		})
		s.set(facts.End, "2027-06-12T23:00:00+02:00")
		s.apply(s.schedule().RunLate(runsheet.Delay{Minutes: minutes, From: "disco"}, s.Now))
		if got := s.warnings(nil); got != want {
			t.Errorf("%d minutes late, the warnings are %q, want %q", minutes, got, want)
		}
	}
}

func TestACopyLeavesOutTheDelay(t *testing.T) {
	t.Parallel()
	s := lateFixture(t, 14)
	target := newFixture(t, saturday, nil).schedule()
	want := target.CopyItems(s.schedule(), 16*60, true)
	s.apply(s.schedule().RunLate(runsheet.Delay{Minutes: 20}, s.Now))
	if got := target.CopyItems(s.schedule(), 16*60, true); !reflect.DeepEqual(got, want) {
		t.Errorf("the items are %+v\nwant %+v", got, want)
	}
}
