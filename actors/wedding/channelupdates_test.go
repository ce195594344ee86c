package wedding_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
)

const floristsChannel = "supplier:dashboard:1"

// channelStage returns a wedding whose florist has been introduced on the florist's channel.
func channelStage(t *testing.T) *stage {
	t.Helper()
	s := newStage(t, week)
	s.SetPolicy(s)
	s.move(ceremony)
	s.wantChannelUpdates(`"ceremonyTime"`)
	return s
}

// accept returns the statement of an event that is in the log, but has not been merged.
func (s *stage) accept(channel, payload string) *facts.Statement {
	s.seq++
	s.now = s.now.Add(time.Millisecond)
	st := &facts.Statement{IDs: []string{"w"}, Source: "api"}
	if channel == floristsChannel {
		st.ChannelOwner = facts.Owner{"supplierId": "1"}
	}
	st.Read(&event.Event{Seq: s.seq, Channel: channel, Type: "timeline.updated", Payload: json.RawMessage(payload), AcceptedAt: s.now}, nil)
	return st
}

// wantChannelUpdates lets the changes settle, and publishes the updates. It checks that there is one for each text.
func (s *stage) wantChannelUpdates(texts ...string) {
	s.t.Helper()
	s.now = s.now.Add(messaging.SettleFor)
	updates := s.ChannelUpdates().Due(s.now)
	if len(updates) != len(texts) {
		s.t.Fatalf("%d updates are due, want %v", len(updates), texts)
	}
	for i, u := range updates {
		if !strings.Contains(string(u.Payload), texts[i]) {
			s.t.Errorf("the update is %s, want %s", u.Payload, texts[i])
		}
		s.seq++
		s.ChannelUpdates().Published(u, s.seq)
	}
}

func TestAnUpdateThatOverwritesANewerEventIsCorrected(t *testing.T) {
	t.Parallel()
	for payload, want := range map[string][]string{`{"venue":"Barn"}`: {`"venue":"Barn"`}, `{"supplierAdvice":"Park at the gate"}`: nil} {
		s := channelStage(t)
		s.Merge(s.now, s.accept("planning", `{"venue":"Mill"}`))
		late := s.accept(floristsChannel, payload)
		s.wantChannelUpdates(`"venue":"Mill"`)
		s.Merge(s.now, late)
		s.wantChannelUpdates(want...)
		s.Merge(s.now, late) // as after a takeover
		s.wantChannelUpdates()
	}
}

func TestAnUpdateHasTheSameIDAfterACrash(t *testing.T) {
	t.Parallel()
	s := channelStage(t)
	seen := map[string]bool{}
	for _, venue := range []string{"Mill", "Barn", "Mill", "Barn"} {
		s.Merge(s.now, s.accept("planning", fmt.Sprintf(`{"venue":%q}`, venue)))
		stored, err := event.Encode(s.Wedding)
		s.must(err)
		var successor wedding.Wedding
		s.must(event.Decode(stored, &successor))
		successor.SetPolicy(s)
		id := s.ChannelUpdates().Due(s.now.Add(messaging.SettleFor))[0].ID
		if again := successor.ChannelUpdates().Due(s.now.Add(time.Minute))[0].ID; again != id || seen[id] {
			t.Errorf("the update has the IDs %s and %s, after %v", id, again, seen)
		}
		seen[id] = true
		s.wantChannelUpdates(venue)
	}
}

func TestAChangeOnEveryChannelLeavesNothingToStore(t *testing.T) {
	t.Parallel()
	s := channelStage(t)
	s.Merge(s.now, s.accept("planning", `{"venue":"Mill"}`), s.accept(floristsChannel, `{"venue":"Mill"}`))
	if len(s.Lags) > 0 {
		t.Errorf("the wedding stores %+v", s.Lags[floristsChannel])
	}
}

func TestAnUpdateDoesNotRepeatAnErasedValue(t *testing.T) {
	t.Parallel()
	s := channelStage(t)
	s.Merge(s.now, s.accept(floristsChannel, `{"supplierAdvice":"Ring +4915112345678"}`))
	who, err := event.Person("+4915112345678")
	s.must(err)
	s.Privacy().Scrub(who, s.now)
	stored, err := event.Encode(s.Wedding)
	if s.must(err); strings.Contains(string(stored), "12345678") {
		t.Errorf("the wedding has kept %s", stored)
	}
}

const floristsBooking = `{"supplierId":"1","bookingId":"b1"}`

func TestACancelledSuppliersChannelGetsNoNewName(t *testing.T) {
	t.Parallel()
	for eventType, payload := range map[string]string{"booking.cancelled": floristsBooking, "wedding.cancelled": `{}`} {
		s := channelStage(t)
		s.state("timeline.updated", `{"coupleName":"Noor & Sam"}`)
		s.wantChannelUpdates("Sam")
		s.state(eventType, payload)
		s.wantChannelUpdates("")
		s.move(ceremony.Add(time.Hour))
		s.state("timeline.updated", `{"coupleName":"Noor & Samuel"}`)
		s.wantChannelUpdates()
	}
}

func TestARemovalDoesNotRepeatACancellation(t *testing.T) {
	t.Parallel()
	for published, want := range map[bool]int{true: 0, false: 1} {
		s := channelStage(t)
		s.state("booking.cancelled", floristsBooking)
		if published {
			s.wantChannelUpdates("b1")
		}
		leaving := s.Participants.Roster()[0]
		s.Staffing().Remove(leaving.ID, s.now)
		if got := s.ChannelUpdates().Removal(&leaving, s.now); len(got) != want {
			t.Errorf("published is %t, and the removal has %d events, want %d", published, len(got), want)
		}
	}
}

func TestALoadIntroducesNobodyOnAChannel(t *testing.T) {
	t.Parallel()
	s := newStage(t, week, "email")
	s.SetPolicy(s)
	s.Welcome(s, map[string]bool{"florist": false}, false, s.now)
	s.move(ceremony)
	s.Welcome(s, map[string]bool{"florist": true}, true, s.now)
	s.wantChannelUpdates()
	s.state("timeline.updated", `{"venue":"Mill"}`)
	s.wantChannelUpdates("Mill")
	s.must(s.AskAgain(s, "florist", s.now))
	s.wantChannelUpdates("Mill")
	s.must(s.AskAgain(s, "florist", s.now))
	s.wantChannelUpdates()
}

func TestAnOutdatedEventOnAChannelIsCorrected(t *testing.T) {
	t.Parallel()
	s := channelStage(t)
	first := s.accept(floristsChannel, `{"venue":"Barn"}`)
	s.Merge(s.now, first)
	s.Merge(s.now, s.accept(floristsChannel, `{"venue":"Mill"}`))
	s.Merge(s.now, first) // as when routing follows two patches
	s.wantChannelUpdates()

	s.seq++
	replayed := &facts.Statement{IDs: []string{"w"}, Source: "api", ChannelOwner: first.ChannelOwner}
	replayed.Read(&event.Event{
		Seq: s.seq, Channel: floristsChannel, Type: "timeline.updated", Payload: json.RawMessage(`{"venue":"Pier"}`),
		OccurredAt: s.now.Add(-time.Hour), AcceptedAt: s.now,
	}, nil)
	s.Merge(s.now, replayed)
	s.wantChannelUpdates(`"venue":"Mill"`)
	s.Merge(s.now, replayed) // as after a takeover
	s.wantChannelUpdates()
}

func TestAnUpdateThatMayHaveBeenPublishedIsUndone(t *testing.T) {
	t.Parallel()
	for wait, want := range map[time.Duration][]string{0: nil, messaging.SettleFor: {`"venue":"Mill"`}} {
		s := channelStage(t)
		s.Merge(s.now, s.accept(floristsChannel, `{"venue":"Mill"}`))
		s.Merge(s.now, s.accept("planning", `{"venue":"Barn"}`))
		s.now = s.now.Add(wait)
		s.Merge(s.now, s.accept("planning", `{"venue":"Mill"}`))
		s.wantChannelUpdates(want...)
		s.wantChannelUpdates()
	}
}

func TestACancellationThatMayHaveBeenPublishedIsUndone(t *testing.T) {
	t.Parallel()
	s := channelStage(t)
	s.state("booking.cancelled", floristsBooking)
	s.now = s.now.Add(messaging.SettleFor)
	s.state("booking.confirmed", floristsBooking)
	s.wantChannelUpdates("b1")
}

func TestAReturnFollowsALateRemoval(t *testing.T) {
	t.Parallel()
	s := channelStage(t)
	s.Staffing().Remove("florist", s.now)
	s.Queue().Add(messaging.Notice{Kind: messaging.NoticeChannel, Event: &event.Event{Channel: floristsChannel}})
	s.join("florist", "1")
	s.Merge(s.now, s.accept(floristsChannel, `{"ceremonyTime":"2027-06-12T16:00:00Z","venue":"Mill"}`))
	s.Queue().Sent(s.Notified)
	s.wantChannelUpdates("Mill")
}
