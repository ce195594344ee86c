package wedding_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

const (
	floristsChannel = "supplier:dashboard:1"
	couplesChannel  = "couple:updates:w"
)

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

// wantChannelUpdates waits for the product, and publishes the updates. It checks that the florist's channel gets one for each text.
func (s *stage) wantChannelUpdates(texts ...string) {
	s.t.Helper()
	s.now = s.now.Add(wedding.ProductWait)
	updates := s.publishUpdates(floristsChannel)
	if len(updates) != len(texts) {
		s.t.Fatalf("%d updates are due, want %v", len(updates), texts)
	}
	for i, u := range updates {
		if !strings.Contains(string(u.Payload), texts[i]) {
			s.t.Errorf("the update is %s, want %s", u.Payload, texts[i])
		}
	}
}

// publishUpdates publishes and routes the updates that are due, and returns those on a channel.
func (s *stage) publishUpdates(channel string) (own []wedding.ChannelUpdate) {
	for _, u := range s.ChannelUpdates().Due(s.now) {
		s.seq++
		s.ChannelUpdates().Published(u, s.seq)
		if u.Channel == channel {
			own = append(own, u)
		}
	}
	return own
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

// The florist is told Barn and then Mill, and the DJ then Barn. Channels are routed independently, and again after a takeover.
func TestAChannelEndsOnTheLastValueInAnyOrderOfRouting(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		order []int
		want  []string
	}{
		{[]int{0, 1, 2}, []string{`"venue":"Barn"`}},
		{[]int{2, 0, 1}, []string{`"venue":"Barn"`}},
		{[]int{0, 1, 2, 0, 1}, []string{`"venue":"Barn"`}},
		{[]int{2, 0}, nil},
	} {
		t.Run(fmt.Sprint(c.order), func(t *testing.T) {
			t.Parallel()
			s := channelStage(t)
			events := []*facts.Statement{
				s.accept(floristsChannel, `{"venue":"Barn"}`), s.accept(floristsChannel, `{"venue":"Mill"}`), s.accept("planning", `{"venue":"Barn"}`),
			}
			for _, i := range c.order {
				s.Merge(s.now, events[i])
			}
			s.wantChannelUpdates(c.want...)
		})
	}
}

func TestAnUpdateIsTheSameAfterACrash(t *testing.T) {
	t.Parallel()
	s := channelStage(t)
	s.join("dj", "2")
	s.Merge(s.now, s.accept(couplesChannel, `{"venue":"Mill","notes":"It is going to rain"}`))
	stored, err := event.Encode(s.Wedding)
	s.must(err)
	var successor wedding.Wedding
	s.must(event.Decode(stored, &successor))
	successor.SetPolicy(s)
	first, again := s.ChannelUpdates().Due(s.now), successor.ChannelUpdates().Due(s.now.Add(time.Minute))
	if len(first) != 3 || !reflect.DeepEqual(first, again) {
		t.Errorf("the updates are %+v and then %+v; want the DJ's introduction and the change on both channels", first, again)
	}
}

// After a takeover, the cause and the event that passes it on are routed again, in any order. A pending delivery that was skipped
// then would never finish, and no correction would pass it.
func TestAPendingDeliveryIsNotSkippedWhenItIsRoutedAgain(t *testing.T) {
	t.Parallel()
	for _, pending := range []bool{true, false} {
		s := channelStage(t)
		cause := s.accept("planning", `{"venue":"Mill"}`)
		s.Merge(s.now, cause)
		s.now = s.now.Add(-time.Millisecond) // it has the cause's times
		passedOn := s.accept(couplesChannel, `{"venue":"Mill"}`)
		passedOn.PassedOn = true

		desk := tracking.Address{Integration: "desk"}
		if pending {
			s.Track(desk, passedOn).Routed(passedOn.Content("w"))
		}
		s.Track(desk, cause).Begin(cause.Content("w"))
		if skipped := s.ChannelUpdates().SkipRepeat([]tracking.Address{desk}, false, passedOn, passedOn.Content("w")); skipped == pending {
			t.Errorf("pending = %v, and skipped = %v", pending, skipped)
		}
	}
}

// The integration discards such a repeat without a report if its lane has moved on.
func TestASkippedDeliveryDoesNotBecomePendingWhenItIsRoutedAgain(t *testing.T) {
	t.Parallel()
	s := channelStage(t)
	first, second := s.accept(floristsChannel, `{"venue":"Mill"}`), s.accept(floristsChannel, `{"venue":"Mill"}`)
	s.Merge(s.now, first)
	s.deliver(first.Content("w"), "system1")
	to := tracking.Address{Integration: "system1"}
	if !s.ChannelUpdates().SkipRepeat([]tracking.Address{to}, false, second, second.Content("w")) {
		t.Fatal("the second event is not skipped")
	}
	later := s.accept(floristsChannel, `{"venue":"Barn"}`)
	s.route(second.Content("w"), "system1")
	s.route(later.Content("w"), "system1")
	if r := s.Recipients.Peek(to); r.AwaitsEvent(second.Stamp.Seq) || !r.AwaitsEvent(later.Stamp.Seq) {
		t.Errorf("%d deliveries are pending, want only the later event's", len(r.Pending))
	}
}

func TestOnlyAChangeThatTheProductAddressesToASupplierWaits(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		channel string
		author  facts.Owner
		copies  int
		waits   bool
	}{
		"on the couple's channel":        {channel: couplesChannel},
		"by a form":                      {channel: "planning"},
		"by a supplier":                  {channel: floristsChannel, author: facts.Owner{"supplierId": "1"}},
		"to a supplier":                  {channel: floristsChannel, waits: true},
		"before the other copies arrive": {channel: couplesChannel, copies: 3, waits: true},
	} {
		s := channelStage(t)
		s.join("dj", "2")
		s.wantChannelUpdates()
		st := s.accept(c.channel, `{"schedule":["13:00 Flowers"]}`)
		st.Author, st.Copies = c.author, c.copies
		s.Merge(s.now, st)
		underway := s.ChannelUpdates().Underway(s.Participants.ParticipantsOf("supplierId=2"), s.now)
		if due := s.publishUpdates("supplier:dashboard:2"); (len(due) == 0) != c.waits || underway != c.waits {
			t.Errorf("%s: the DJ's channel gets %+v at once, and the change is underway: %t", name, due, underway)
		}
	}
}

func TestOnlyANoteOnTheCouplesChannelTravels(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		channel, payload string
		updates          int
		note             bool
	}{
		{couplesChannel, `{"venue":"Mill","notes":"Rain"}`, 1, true},
		{couplesChannel, `{"notes":"Rain"}`, 1, true},
		{couplesChannel, `{"venue":"Mill"}`, 1, false},
		{couplesChannel, `{"supplierId":"1","notes":"Your fee"}`, 1, true},
		{couplesChannel, `{"supplierId":"2","notes":"Your fee"}`, 0, false},
		{couplesChannel, `{"supplierId":"2","venue":"Mill","notes":"Your fee"}`, 1, false},
		{"planning", `{"venue":"Mill","notes":"Rain"}`, 1, false},
		{"planning", `{"notes":"Rain"}`, 0, false},
	} {
		s := channelStage(t)
		st := s.accept(c.channel, c.payload)
		s.Merge(s.now, st)
		s.Merge(s.now, st) // as after a takeover
		if got := s.publishUpdates(floristsChannel); len(got) != c.updates || len(got) > 0 && got[0].Note != c.note {
			t.Errorf("%s on %s causes %+v", c.payload, c.channel, got)
		}
	}
}

func TestTheNoteOfAnOutdatedChangeStays(t *testing.T) {
	t.Parallel()
	s := channelStage(t)
	late := s.accept(couplesChannel, `{"venue":"Barn","notes":"We meet at the barn"}`)
	s.Merge(s.now, s.accept(couplesChannel, `{"venue":"Mill"}`))
	s.wantChannelUpdates("Mill")
	s.Merge(s.now, late)
	s.wantChannelUpdates()
}

func TestANoteOutlivesItsChange(t *testing.T) {
	t.Parallel()
	s := channelStage(t)
	s.Merge(s.now, s.accept(couplesChannel, `{"venue":"Mill","notes":"Rain"}`))
	s.Merge(s.now, s.accept(couplesChannel, `{"venue":"Barn"}`))
	got := s.publishUpdates(floristsChannel)
	if len(got) != 2 || !got[0].Note || len(got[0].Facts) > 0 || got[1].Note || !strings.Contains(string(got[1].Payload), "Barn") {
		t.Errorf("the updates are %+v, want the note and then the barn", got)
	}
}

func TestTheCouplesChannelGetsChangesButNoBookings(t *testing.T) {
	t.Parallel()
	s := channelStage(t)
	s.state("booking.cancelled", floristsBooking)
	s.state("wedding.cancelled", `{}`)
	if got := s.publishUpdates(couplesChannel); len(got) != 1 || got[0].Type != event.TypeWeddingCancelled {
		t.Errorf("the couple's channel gets %+v, want only the wedding's cancellation", got)
	}
}

func TestAChangeThatRelease18HadYetToSendKeepsItsNote(t *testing.T) {
	t.Parallel()
	s := channelStage(t)
	s.Merge(s.now, s.accept(floristsChannel, `{"venue":"Mill"}`))
	note, err := event.Encode(event.Stamp{At: 1, Accepted: 1, Seq: 7})
	s.must(err)
	s.must(event.Decode([]byte(`{
		"unsettled": [{"event":{"id":"e","type":"timeline.updated"},"version":2,"facts":["place"],"note":`+string(note)+`}],
		"lags": {"supplier:dashboard:1": {"missed": {"place": {"known":"Barn","due":"2020-01-01T00:00:00Z"}}}}
	}`), s.Wedding))
	if got := s.publishUpdates(floristsChannel); len(got) != 1 || !got[0].Note || got[0].Cause.Seq != 7 {
		t.Errorf("the updates are %+v, want one with the note of event 7", got)
	}
}

func TestAChangeOnEveryChannelLeavesNothingToStore(t *testing.T) {
	t.Parallel()
	s := channelStage(t)
	s.Lags = nil
	s.Merge(s.now, s.accept(couplesChannel, `{"venue":"Mill"}`), s.accept(floristsChannel, `{"venue":"Mill"}`))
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
	for wait, want := range map[time.Duration][]string{0: nil, wedding.ProductWait: {`"venue":"Mill"`}} {
		s := channelStage(t)
		toDJ := func(payload string) {
			st := s.accept("supplier:dashboard:2", payload)
			st.ChannelOwner = facts.Owner{"supplierId": "2"}
			s.Merge(s.now, st)
		}
		s.Merge(s.now, s.accept(floristsChannel, `{"venue":"Mill"}`))
		toDJ(`{"venue":"Barn"}`)
		s.now = s.now.Add(wait)
		toDJ(`{"venue":"Mill"}`)
		s.wantChannelUpdates(want...)
		s.wantChannelUpdates()
	}
}

func TestACancellationThatMayHaveBeenPublishedIsUndone(t *testing.T) {
	t.Parallel()
	s := channelStage(t)
	s.state("booking.cancelled", floristsBooking)
	s.now = s.now.Add(wedding.ProductWait)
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
