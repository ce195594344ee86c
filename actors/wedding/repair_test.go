package wedding_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

// keptStage returns a wedding whose florist and DJ are kept up to date, and have everything.
func keptStage(t *testing.T, all items) *stage {
	t.Helper()
	s := sheetStage(t, saturday, all)
	for _, p := range s.Participants {
		p.Notify = new(true)
	}
	s.now = s.now.Add(time.Minute)
	s.sendUpdates()
	return s
}

// publish merges an event that is accepted after a pause, and is routed to nobody.
func (s *stage) publish(pause time.Duration, id, eventType, payload string) event.Content {
	s.seq++
	s.now = s.now.Add(pause)
	st := &facts.Statement{IDs: []string{"w"}, Source: "api"}
	st.Read(&event.Event{ID: id, Seq: s.seq, Channel: "planning", Type: eventType, Payload: []byte(payload), AcceptedAt: s.now}, nil)
	s.Merge(s.now, st)
	return st.Content("w")
}

// sendUpdates wakes the wedding, sends its updates, and returns them.
func (s *stage) sendUpdates() []messaging.Notice {
	all := s.updates(0)
	for _, n := range all {
		c := s.Messenger().Message(n, s.now).Content
		if slices.Contains(s.broken, n.To.Integration) {
			s.fail(c, n.To.Integration, event.Dead, "smtp_554")
		} else {
			s.deliver(c, n.To.Integration)
		}
	}
	s.Queue().Sent(s.Notified)
	return all
}

// The DJ's channel is routed, while the florist's has a backlog.
func TestAnUnroutedChangeHoldsBackOnlyItsOwnRepairs(t *testing.T) {
	t.Parallel()
	s := keptStage(t, nil)
	s.publish(0, "move", "timeline.updated", `{"venue":"Glasshouse"}`)
	s.ChannelUpdates().AwaitRouting(floristsChannel, 100)
	s.now = s.now.Add(time.Hour)
	if sent := s.sendUpdates(); len(sent) != 1 || sent[0].Person == florist {
		t.Fatalf("the repairs are %+v, want only the DJ's", sent)
	}
	if s.ChannelUpdates().RoutedUpTo(floristsChannel, 99) || len(s.sendUpdates()) > 0 {
		t.Error("an earlier event has ended the wait")
	}
	if !s.ChannelUpdates().RoutedUpTo(floristsChannel, 100) || len(s.sendUpdates()) != 1 {
		t.Error("the florist gets no repair, although the event has not reached the florist")
	}
}

func TestEditsForOthersPutOffNoIntroduction(t *testing.T) {
	t.Parallel()
	s := keptStage(t, nil)
	s.join("cake", "3", "email")
	s.Participants.ParticipantByID("cake").Notify = new(true)
	var sent []messaging.Notice
	for minute := range 4 {
		s.edit(items{"set": {Title: "Set", Time: fmt.Sprint("21:0", minute), Participants: only("dj")}})
		sent = append(sent, s.sendUpdates()...)
	}
	if len(sent) != 1 || sent[0].Update.Occasion != event.Introduction || len(sent[0].News.Causes) > 0 {
		t.Errorf("the updates are %+v, want one introduction without a cause", sent)
	}
}

func TestEndlessAdjustmentsPutOffNoDelay(t *testing.T) {
	t.Parallel()
	s := lateStage(t, 16)
	began := s.now
	var sent []messaging.Notice
	for minutes := 1; len(sent) == 0 && minutes < 60; minutes++ { // one each second
		s.patch(s.Schedule().RunLate(runsheet.Delay{Minutes: minutes, From: "dance"}, s.now))
		sent = s.sendUpdates()
	}
	if waited := s.now.Sub(began); len(sent) != 1 || waited != 31*time.Second || !sent[0].News.Since.Equal(s.now) {
		t.Errorf("after %v, the updates are %+v; want one, 30 s after the first adjustment and without latency", waited, sent)
	}
}

func TestOnlyTheFirstMessageIsNews(t *testing.T) {
	t.Parallel()
	s := keptStage(t, nil)
	ask := func(id, integration string, news bool) {
		t.Helper()
		s.must(s.Reminder().AskAgain(s.Bind(s), id, s.now))
		if len(s.Notices) != 1 || s.Notices[0].To.Integration != integration || (s.Notices[0].News != nil) != news {
			t.Errorf("asking %s again sends %+v; want one message by %s, with news: %v", id, s.Notices, integration, news)
		}
		s.Queue().Sent(s.Notified)
	}
	s.publish(0, "move", "timeline.updated", `{"venue":"Glasshouse"}`)
	s.broken = []string{"email1"}
	if sent := s.sendUpdates(); len(sent) != 2 || sent[0].News == nil {
		t.Fatalf("the updates are %+v, want two with news", sent)
	}
	ask("dj", "email2", false)      // the DJ has it
	ask("florist", "email1", false) // its failure has been counted

	s.Participants.ParticipantByID("dj").Notify = new(false)
	s.publish(time.Minute, "back", "timeline.updated", `{"venue":"Stables"}`)
	ask("dj", "email2", true) // nothing else has brought it
}

// A bounce marks its address as unreachable before its delivery is dead-lettered.
func TestReminderThatOvertakesADeadLetterIsNews(t *testing.T) {
	t.Parallel()
	for unreachable, want := range map[string]bool{event.ReasonBounced: true, "": false} {
		s := confirmedStage(t, 4*week, "email", "sms")
		s.route(s.move(ceremony.Add(time.Hour)), "email1")
		s.methods["florist"][0].Unreachable = unreachable
		s.runUntil(s.now.Add(week))
		if first := s.reminded()[0]; first.To.Integration != "sms1" || (first.News != nil) != want {
			t.Errorf("unreachable %q: the first reminder is %+v; want an SMS, with news: %v", unreachable, first, want)
		}
	}
}
