package wedding_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

const onTime = "hair 13:00, ceremony 15:00, photos 19:30, sunset 20:41, dance 21:00, brunch 11:00"

// lateStage returns a wedding at the given hour of its day, in local time.
func lateStage(t *testing.T, hour int) *stage {
	t.Helper()
	s := sheetStage(t, saturday, items{
		"hair":   {Title: "Hair", After: "ceremony", Offset: -120},
		"photos": {Title: "Portraits", After: "ceremony", Offset: 270, Duration: 60},
		"sunset": {Title: "Sunset", Time: "20:41"},
		"dance":  {Title: "First dance", After: "sunset", Offset: 19, Participants: only("dj")},
		"brunch": {Title: "Brunch", After: "ceremony", Offset: 20 * 60},
	})
	s.now = time.Date(2027, 6, 12, hour-2, 0, 0, 0, time.UTC)
	return s
}

func TestRunLate(t *testing.T) {
	t.Parallel()
	const noFit = "no_fit: Portraits now ends at 20:50, after Sunset at 20:41."
	for name, c := range map[string]struct {
		hour          int
		delays        []wedding.Delay
		want, warning string
	}{
		"before the ceremony": {14, []wedding.Delay{{Minutes: 20}}, "hair 13:00, ceremony 15:20, photos 19:50, sunset 20:41, dance 21:00, brunch 11:00", noFit},
		"after the ceremony":  {16, []wedding.Delay{{Minutes: 20}}, "hair 13:00, ceremony 15:00, photos 19:50, sunset 20:41, dance 21:00, brunch 11:00", noFit},
		"changed":             {14, []wedding.Delay{{Minutes: 20}, {Minutes: 5}}, "hair 13:00, ceremony 15:05, photos 19:35, sunset 20:41, dance 21:00, brunch 11:00", ""},
		"undone":              {12, []wedding.Delay{{Minutes: 20}, {Minutes: 45}, {}}, onTime, ""},
		"from an item":        {12, []wedding.Delay{{Minutes: 20, From: "dance"}, {Minutes: 30}}, "hair 13:00, ceremony 15:00, photos 19:30, sunset 20:41, dance 21:30, brunch 11:00", ""},
		"nothing to undo":     {14, []wedding.Delay{{}}, onTime, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := lateStage(t, c.hour)
			for _, d := range c.delays {
				s.patch(s.RunLate(d, s.now))
			}
			s.wantTimes(c.want)
			if got, late := s.warnings(nil), s.RunSheet(nil).Delay; got != c.warning || late != c.delays[len(c.delays)-1].Minutes {
				t.Errorf("the day is %d minutes late, with the warnings %q; want %q", late, got, c.warning)
			}
		})
	}
}

func TestAdjustedDelayStopsAtTheSameItems(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, items{"van": {Title: "Van", Time: "14:00"}, "unload": {Title: "Unload", After: "van", Offset: 120}})
	s.now = time.Date(2027, 6, 12, 10, 0, 0, 0, time.UTC)
	s.patch(s.RunLate(wedding.Delay{Minutes: 10}, s.now))
	s.patch(s.RunLate(wedding.Delay{Minutes: 20}, s.now))
	s.wantTimes("van 14:00, ceremony 15:20, unload 16:00")
}

func TestListDoesNotFreezeADelay(t *testing.T) {
	t.Parallel()
	s := lateStage(t, 14)
	s.patch(s.RunLate(wedding.Delay{Minutes: 20}, s.now))
	s.state("timeline.updated", `{"schedule":`+s.List()+`}`)
	for minutes := 19; minutes >= 0; minutes-- { // more changes than a fact keeps
		s.patch(s.RunLate(wedding.Delay{Minutes: minutes}, s.now))
	}
	s.wantTimes(onTime)
}

func TestRefusedDelays(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		start         string
		delay         wedding.Delay
		field, reason string
	}{
		{saturday, wedding.Delay{Minutes: -5}, "minutes", "from 0 to 360"},
		{saturday, wedding.Delay{Minutes: 5, From: "lunch"}, "from", `"lunch"`},
		{saturday, wedding.Delay{Minutes: 5, KeepCeremony: true}, "minutes", "would move nothing"},
		{"2027-06-12", wedding.Delay{Minutes: 5}, "minutes", "time of day"},
		{"2027-12-31T23:45:00+01:00", wedding.Delay{Minutes: 20}, "minutes", "another date"},
	} {
		s := sheetStage(t, c.start, nil)
		_, err := s.RunLate(c.delay, s.now)
		wantFieldError(t, err, c.field, c.reason)
	}
}

// updates returns the updates that the wedding has by some seconds from now.
func (s *stage) updates(seconds int) (all []wedding.Notice) {
	s.BringUpToDate(s, s.now.Add(time.Duration(seconds)*time.Second))
	for _, n := range s.Notices {
		if n.Update != nil {
			all = append(all, n)
		}
	}
	return all
}

func TestAdjustmentsBecomeOneMessage(t *testing.T) {
	t.Parallel()
	s := lateStage(t, 16)
	s.join("dj", "2", "sms")
	for _, minutes := range []int{10, 25} {
		if sent := s.patch(s.RunLate(wedding.Delay{Minutes: minutes, From: "dance"}, s.now)); len(sent)+len(s.updates(5)) > 0 {
			t.Fatalf("a message is sent while the planner may still adjust the delay: %v %v", sent, s.Notices)
		}
	}
	if all := s.updates(10); len(all) != 1 || all[0].To.Integration != "sms2" || all[0].Update.Occasion != event.Delayed {
		t.Fatalf("the updates are %+v, want one SMS to the DJ", all)
	}
	s.write(s.updates(10)[0].To, s.Message(s.updates(10)[0], s.now).Content)
	s.Sent(s.Notified)
	s.patch(s.RunLate(wedding.Delay{}, s.now))
	if all := s.updates(10); len(all) != 1 || all[0].To.Integration != "sms2" {
		t.Errorf("the updates after an undo are %+v, want another SMS, although her mail has the planned times", all)
	}
}

func TestEditDoesNotSwallowADelay(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, nil)
	s.patch(s.RunLate(wedding.Delay{Minutes: 20}, s.now))
	s.edit(items{"dance": {Title: "First dance", Time: "21:00", Participants: only("dj")}})
	if all := s.updates(10); len(all) != 1 || all[0].Person != florist || all[0].Update.Facts[0] != wedding.FactStart {
		t.Errorf("the updates are %+v, want the start for the florist", all)
	}
}

func TestDelayIsSentWhileUpdatesArePaused(t *testing.T) {
	t.Parallel()
	s := lateStage(t, 16)
	s.Recovery.Gap = &wedding.Gap{}
	if sent := s.patch(s.RunLate(wedding.Delay{Minutes: 10, From: "dance"}, s.now)); len(sent) != 1 || sent["dj"] == nil {
		t.Errorf("the delay sends %+v, want a message to the DJ", sent)
	}
}
