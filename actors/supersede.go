package actors

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
)

const (
	// supersedeWindow is the number of a channel's latest events that are searched for one that supersedes a late event.
	supersedeWindow = 500
	// An event must be this much newer to supersede another. The margin is larger if the events have different
	// sources, because their clocks may differ.
	supersedeSame  = time.Second
	supersedeOther = 5 * time.Minute
)

// subjects maps event types to the subject whose current state they report. A newer event on the same subject
// supersedes an older one. All other types report facts that stay true, and are never superseded.
var subjects = map[string]string{
	adapter.TypeWeddingDateChanged: "date", adapter.TypeTimelineUpdated: "date", adapter.TypeWeddingCancelled: "date",
	adapter.TypeBookingConfirmed: "booking", adapter.TypeBookingUpdated: "booking", adapter.TypeBookingCancelled: "booking",
	adapter.TypeGuestCountChanged: adapter.TypeGuestCountChanged,
	adapter.TypeSetupChanged:      adapter.TypeSetupChanged,
	adapter.TypeEventDetails:      adapter.TypeEventDetails,
}

// late reports whether the event arrived late enough that a newer one may already have been sent.
func (p *plan) late() bool {
	ev := p.event
	return !p.ordered && len(p.deliveries) > 0 && ev.AcceptedAt.Sub(ev.OccurredAt) >= supersedeSame && subjects[ev.Type] != "" && ev.WeddingID != ""
}

// supersede skips the deliveries of a late event, such as a retried webhook, to recipients that already have a newer
// update on the same subject and channel. It reads the log only for late events.
func (p *plan) supersede(ctx context.Context) error {
	if !p.late() {
		return nil
	}
	ev := p.event
	entries, err := p.sys.cfg.Journal.HistoryLast(ctx, ev.Channel, supersedeWindow)
	if err != nil {
		return fmt.Errorf("look for newer events: %w", err)
	}
	now := p.sys.cfg.Now().UTC()
	for _, entry := range slices.Backward(entries) {
		newer := new(event.Event)
		if entry.Seq >= ev.Seq || event.Decode(entry.Data, newer) != nil || !supersedes(newer, ev) {
			continue
		}
		newer.Seq = entry.Seq
		told := map[string]bool{}
		for _, match := range p.sys.cfg.Registry.Resolve(newer) {
			if d, skipped, err := p.sys.router.Route(match, newer, now); err == nil && skipped == "" {
				told[d.Integration+"\x00"+d.Recipient] = true
			}
		}
		p.deliveries = slices.DeleteFunc(p.deliveries, func(d *event.Delivery) bool {
			late := told[d.Integration+"\x00"+d.Recipient]
			if late {
				p.end(d, event.Skipped, event.ReasonSuperseded, now)
			}
			return late
		})
	}
	p.ordered = true
	return nil
}

// endOfLog is a position after the end of the log.
const endOfLog = math.MaxUint64

// supersededBetween reports whether the recipient of d gets a newer update on the same subject from an event on the channel
// between two log positions. Sending d afterwards would undo that update. Dead-lettered events do not count.
func (s *System) supersededBetween(ctx context.Context, ev *event.Event, d *event.Delivery, after, before uint64) (bool, error) {
	to, ok := s.cfg.Registry.Lookup(d.Integration)
	if !ok || subjects[ev.Type] == "" || ev.WeddingID == "" {
		return false, nil
	}
	for {
		entries, err := s.cfg.Journal.History(ctx, ev.Channel, after, supersedeWindow)
		if err != nil {
			return false, fmt.Errorf("look for newer events: %w", err)
		}
		for _, entry := range entries {
			if after = entry.Seq; after >= before {
				return false, nil
			}
			newer := new(event.Event)
			if event.Decode(entry.Data, newer) != nil || !supersedes(newer, ev) {
				continue
			}
			newer.Seq = entry.Seq
			matches, _ := s.admit(to, newer, false) // a refused event supersedes nothing
			for _, match := range matches {
				if match.Recipient != d.Recipient {
					continue
				}
				told, skipped, err := s.router.Route(match, newer, s.cfg.Now().UTC())
				if err != nil || skipped != "" {
					continue
				}
				dead, err := s.deadIndex.has(ctx, s.cfg.Journal, told.Integration, told.ID)
				if err != nil {
					return false, fmt.Errorf("look for newer dead letters: %w", err)
				}
				if !dead {
					return true, nil
				}
			}
		}
		if len(entries) < supersedeWindow {
			return false, nil
		}
	}
}

// Supersedes reports whether newer is a later update than older for the same recipient and subject. If it is,
// replay newer first.
func Supersedes(newer, older *event.DeadLetter) bool {
	a, b := &newer.Delivery, &older.Delivery
	return a.Integration == b.Integration && a.Recipient == b.Recipient && a.Channel == b.Channel && newer.EventSeq > older.EventSeq &&
		subjects[older.Event.Type] != "" && older.Event.WeddingID != "" && len(b.Digest) < 2 && supersedes(&newer.Event, &older.Event)
}

// supersedes reports whether a is a later update than b on the same subject.
func supersedes(a, b *event.Event) bool {
	apart := supersedeOther
	if a.Source == b.Source {
		apart = supersedeSame
	}
	return a.OccurredAt.Sub(b.OccurredAt) >= apart && a.WeddingID == b.WeddingID && subjects[a.Type] == subjects[b.Type] && subjectID(a) == subjectID(b)
}

// subjectID identifies the booking, venue or room that an event is about, because a wedding can have several.
func subjectID(ev *event.Event) string {
	if subjects[ev.Type] == "date" {
		return ""
	}
	var its struct {
		Booking json.RawMessage `json:"bookingId"`
		Venue   json.RawMessage `json:"venueId"`
		Event   json.RawMessage `json:"venueEventId"`
		Room    json.RawMessage `json:"room"`
	}
	_ = json.Unmarshal(ev.Payload, &its) // a payload that is not an object identifies nothing
	return string(its.Booking) + string(its.Venue) + string(its.Event) + string(its.Room)
}
