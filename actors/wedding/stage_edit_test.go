package wedding_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

type items = map[string]*runsheet.Item

func only(ids ...string) []string { return ids }

// sheetStage returns a wedding in Berlin whose florist and DJ have been sent the start and the given items.
func sheetStage(tb testing.TB, start string, all items) *stage {
	tb.Helper()
	s := newStage(tb, 300*24*time.Hour, "email")
	s.join("dj", "2", "email")
	s.SetPolicy(s)
	s.set(`{"start":"` + start + `","timeZone":"Europe/Berlin"}`)
	s.edit(all)
	return s
}

// apply merges the events for some changes, and returns their statements.
func (s *stage) apply(changes facts.Changes, err error) (all []*facts.Statement) {
	s.t.Helper()
	s.must(err)
	announcements, err := s.Editor().Announce(changes)
	s.must(err)
	for _, a := range announcements {
		s.seq++
		s.now = s.now.Add(time.Second)
		st := &facts.Statement{IDs: []string{"w"}, Source: "api"}
		st.Read(&event.Event{
			Seq: s.seq, Channel: "planning", Type: a.Type, Payload: a.Payload, OccurredAt: s.now, AcceptedAt: s.now,
			Intent: &event.Intent{Wedding: "w", Repeats: a.Repeats, Items: a.Items, Derived: a.Derived},
		}, nil)
		all = append(all, st)
	}
	s.Merge(s.now, all...)
	return all
}

// alter changes some facts without sending anything.
func (s *stage) alter(object string) {
	s.t.Helper()
	var changes facts.Changes
	err := json.Unmarshal([]byte(object), &changes)
	s.apply(changes, err)
}

// patch merges the events for some changes, and mails the florist and the DJ. It returns the summaries by participant.
func (s *stage) patch(changes facts.Changes, err error) map[string]*event.WeddingSummary {
	s.t.Helper()
	sent := map[string]*event.WeddingSummary{}
	for _, st := range s.apply(changes, err) {
		for _, id := range []string{"florist", "dj"} {
			if verdict := s.offer(id, st); verdict.Skip == "" {
				if l := s.write(s.methods[id][0].Address, verdict.Content); l.Skip == "" {
					sent[id] = l.Summary
				}
			}
		}
	}
	return sent
}

// offer routes a statement to a participant's first method.
func (s *stage) offer(id string, st *facts.Statement) messaging.Verdict {
	return s.Route(s, []tracking.Address{s.methods[id][0].Address}, s.Participants.ParticipantByID(id).Owner, st, s.now)
}

// begin starts the attempt of a pending message.
func (s *stage) begin(to tracking.Address, c event.Content) *messaging.MessageContent {
	return s.Report(&messaging.Report{Step: messaging.StepBegin, To: []tracking.Address{to}, Content: c, Turn: &messaging.PendingMessage{}}, s.now).Letter
}

// write starts the attempt of a pending message, and delivers it unless it is skipped.
func (s *stage) write(to tracking.Address, c event.Content) *messaging.MessageContent {
	l := s.begin(to, c)
	if l.Skip == "" {
		s.Report(&messaging.Report{Step: messaging.StepDelivered, To: []tracking.Address{to}, Content: c, Said: &l.SentValues}, s.now)
	}
	return l
}

func (s *stage) set(object string) map[string]*event.WeddingSummary {
	s.t.Helper()
	var changes facts.Changes
	err := json.Unmarshal([]byte(object), &changes)
	return s.patch(changes, err)
}

func (s *stage) edit(all items) map[string]*event.WeddingSummary {
	s.t.Helper()
	return s.patch(s.Schedule().EditItems(all, nil))
}

// listFrom merges a list that a supplier publishes.
func (s *stage) listFrom(supplier, list string) {
	s.seq++
	s.now = s.now.Add(time.Second)
	st := &facts.Statement{IDs: []string{"w"}, Source: "api:supplierId=" + supplier, Author: facts.Owner{"supplierId": supplier}}
	st.Read(&event.Event{
		Seq: s.seq, Type: "timeline.updated",
		Payload: json.RawMessage(`{"schedule":` + list + `}`), OccurredAt: s.now,
		AcceptedAt: s.now,
	}, nil)
	s.Merge(s.now, st)
}

// wantTimes compares the IDs and the local times of all items, as in "setup 09:00, ceremony 15:00".
func (s *stage) wantTimes(want string) {
	s.t.Helper()
	var all []string
	for _, item := range s.RunSheet(nil).Items {
		_, at, _ := strings.Cut(item.Start, "T")
		all = append(all, item.ID+" "+at[:min(len(at), 5)])
	}
	if got := strings.Join(all, ", "); got != want {
		s.t.Errorf("the items are %s\nwant %s", got, want)
	}
}

func (s *stage) warnings(owner facts.Owner) string {
	var all []string
	for _, w := range s.RunSheet(owner).Warnings {
		all = append(all, w.Kind+": "+w.Message)
	}
	return strings.Join(all, "\n")
}
