package wedding_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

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

// updates returns the updates that the wedding has by some seconds from now.
func (s *stage) updates(seconds int) (all []messaging.Notice) {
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
	s.Participants.ParticipantByID("dj").Notify = new(false) // a delay is sent even so
	for _, minutes := range []int{10, 25} {
		if sent := s.patch(s.Schedule().RunLate(runsheet.Delay{Minutes: minutes, From: "dance"}, s.now)); len(sent)+len(s.updates(5)) > 0 {
			t.Fatalf("a message is sent while the planner may still adjust the delay: %v %v", sent, s.Notices)
		}
	}
	if all := s.updates(10); len(all) != 1 || all[0].To.Integration != "sms2" || all[0].Update.Occasion != event.Delayed {
		t.Fatalf("the updates are %+v, want one SMS to the DJ", all)
	}
	s.write(s.updates(10)[0].To, s.Messenger().Message(s.updates(10)[0], s.now).Content)
	s.Queue().Sent(s.Notified)
	s.patch(s.Schedule().RunLate(runsheet.Delay{}, s.now))
	if all := s.updates(10); len(all) != 1 || all[0].To.Integration != "sms2" {
		t.Errorf("the updates after an undo are %+v, want another SMS, although her mail has the planned times", all)
	}
}

func TestEditDoesNotSwallowADelay(t *testing.T) {
	t.Parallel()
	s := sheetStage(t, saturday, nil)
	s.patch(s.Schedule().RunLate(runsheet.Delay{Minutes: 20}, s.now))
	s.edit(items{"dance": {Title: "First dance", Time: "21:00", Participants: only("dj")}})
	if all := s.updates(10); len(all) != 1 || all[0].Person != florist || all[0].Update.Facts[0] != facts.Start {
		t.Errorf("the updates are %+v, want the start for the florist", all)
	}
}

func TestDelayDoesNotWaitForAReview(t *testing.T) {
	t.Parallel()
	s := lateStage(t, 16)
	s.Recovery.Gap = &wedding.Gap{To: s.now}
	s.patch(s.Schedule().RunLate(runsheet.Delay{Minutes: 10, From: "dance"}, s.now))
	if all := s.updates(10); len(all) != 1 || all[0].To.Integration != "email2" {
		t.Errorf("the delay sends %+v, want a message to the DJ", all)
	}
}

func TestThePlannedStartAndTheDelayAreApart(t *testing.T) {
	t.Parallel()
	noon := time.Date(2027, time.June, 12, 10, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct{ start, late, onTime string }{
		"the plan is restated": {saturday, "ceremony 15:20, photos 16:20", "ceremony 15:00, photos 16:00"},
		"there is a new start": {"2027-06-12T16:00:00+02:00", "ceremony 16:00, photos 17:00", "ceremony 16:00, photos 17:00"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := sheetStage(t, saturday, items{"photos": {Title: "Photos", After: "ceremony", Offset: 60}})
			s.patch(s.Schedule().RunLate(runsheet.Delay{Minutes: 20}, noon))
			s.set(`{"start":"` + c.start + `"}`)
			s.wantTimes(c.late)
			s.patch(s.Schedule().RunLate(runsheet.Delay{}, noon))
			s.wantTimes(c.onTime)
		})
	}
}
