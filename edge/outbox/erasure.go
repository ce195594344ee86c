package outbox

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/privacy"
	"github.com/wedsync/wedsync/edge/ingest"
)

func (r *Reader) tombstones(ctx context.Context) (privacy.Tombstones, error) {
	if r.cfg.Erased == nil {
		return nil, nil
	}
	return r.cfg.Erased(ctx)
}

// isErased reports whether any of some erasures would have removed an event from the log.
func (r *Reader) isErased(b ingest.Broadcast, erased privacy.Tombstones) bool {
	if len(erased) == 0 {
		return false
	}
	agency := event.AgencyIn(b.WeddingID)
	for _, channel := range b.Channels {
		ev := &event.Event{Channel: channel, WeddingID: b.WeddingID, Payload: b.Payload}
		if r.namesErased(ev, erased) {
			return true
		}
		agency = cmp.Or(agency, event.AgencyIn(channel))
	}
	return erased.Mention(agency, b.Payload)
}

// namesErased reports whether an event names an erased wedding. Either of its channel's [event.CoupleSegments] counts, unless the
// other is the ID of a wedding that the event names or that is stored.
func (r *Reader) namesErased(ev *event.Event, erased privacy.Tombstones) bool {
	gone := func(name event.WeddingName) bool { return !erased.ErasedAt(name).IsZero() }
	names, found := ev.WeddingNames(nil), false
	if slices.ContainsFunc(names, gone) {
		return true
	}
	for _, id := range event.CoupleSegments(ev.Channel) {
		switch name := (event.WeddingName{Kind: event.KindOfChannel(ev.Channel), ID: id}); {
		case gone(name):
			found = true
		case slices.Contains(names, name), r.cfg.Weddings.Lookup(name.String()) != nil:
			return false
		}
	}
	return found
}

// lastErasure returns when the wedding with a key, or the one that a change's rows give that key, was last erased.
func lastErasure(erased privacy.Tombstones, key string, rows []row) time.Time {
	at := erased.ErasedAt(event.ParseWeddingName(key))
	for _, r := range rows {
		if former, ok := r.predecessor(); ok {
			at = slices.MaxFunc([]time.Time{at, erased.ErasedAt(event.ParseWeddingName(former))}, time.Time.Compare)
		}
	}
	return at
}

// lastDeletion returns when a missing wedding was deleted in wedsync, or zero.
func (s *session) lastDeletion(ctx context.Context, key string) (time.Time, error) {
	if key == "" || s.entryOf(key) != nil {
		return time.Time{}, nil
	}
	return s.cfg.Weddings.DeletedAt(ctx, event.ParseWeddingName(key))
}
