package admission

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/submit"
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

// Late reports whether an event arrived late enough that a newer one on the same subject may already have been sent.
func Late(ev *event.Event) bool {
	return ev.AcceptedAt.Sub(ev.OccurredAt) >= supersedeSame && subjects[ev.Type] != "" && ev.WeddingID != ""
}

// SkipSuperseded skips the deliveries of a late event, such as a retried webhook, to recipients that already have a newer
// update on the same subject and channel.
func (c *Checker) SkipSuperseded(ctx context.Context, b *submit.Batch) error {
	ev := b.Event
	entries, err := c.Journal.HistoryLast(ctx, ev.Channel, supersedeWindow)
	if err != nil {
		return fmt.Errorf("look for newer events: %w", err)
	}
	now := c.Now().UTC()
	for _, entry := range slices.Backward(entries) {
		newer := new(event.Event)
		if entry.Seq >= ev.Seq || event.Decode(entry.Data, newer) != nil || !supersedes(newer, ev) {
			continue
		}
		newer.Seq = entry.Seq
		told := map[string]bool{}
		for _, match := range c.Registry.Resolve(newer) {
			if d, skipped, err := c.Router.Route(match, newer, now); err == nil && skipped == "" {
				told[d.Integration+"\x00"+d.Recipient] = true
			}
		}
		b.Deliveries = slices.DeleteFunc(b.Deliveries, func(d *event.Delivery) bool {
			late := told[d.Integration+"\x00"+d.Recipient]
			if late {
				b.End(d, event.Skipped, event.ReasonSuperseded, now)
			}
			return late
		})
	}
	return nil
}

// EndOfLog is a position after the end of the log.
const EndOfLog = math.MaxUint64

// SupersededBetween reports whether the recipient of d gets a newer update on the same subject from an event on the channel
// between two log positions. Sending d afterwards would undo that update. Dead-lettered events do not count.
func (c *Checker) SupersededBetween(ctx context.Context, ev *event.Event, d *event.Delivery, after, before uint64) (bool, error) {
	to, ok := c.Registry.Lookup(d.Integration)
	if !ok || subjects[ev.Type] == "" || ev.WeddingID == "" {
		return false, nil
	}
	for {
		entries, err := c.Journal.History(ctx, ev.Channel, after, supersedeWindow)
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
			matches, _ := c.Admit(to, newer, false) // a refused event supersedes nothing
			for _, match := range matches {
				if match.Recipient != d.Recipient {
					continue
				}
				told, skipped, err := c.Router.Route(match, newer, c.Now().UTC())
				if err != nil || skipped != "" {
					continue
				}
				dead, err := c.deadIndex.has(ctx, c.Journal, told.Integration, told.ID)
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

// Supersedes reports whether newer is a later update than older for the same recipient and subject.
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
