package portal

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// search is one search for a couple's or a person's data.
type search struct {
	who      *event.DataSubject
	ids      []string // all IDs of the subject's wedding
	concerns func(*event.Event) bool
	remove   bool
	found    func([]byte) // may be nil
	count    int
}

func (c *Calendars) newSearch(who *event.DataSubject, remove bool, found func([]byte)) *search {
	return &search{who: who, concerns: c.cfg.Owners.Concerns(who), remove: remove, found: found}
}

// in reports whether a value mentions the subject when it is encoded as JSON.
func (s *search) in(value any) bool {
	data, _ := json.Marshal(value) // the callers' values always encode
	return s.who.InJSON(data)
}

// inChannel reports whether a channel or a pattern mentions the subject.
func (s *search) inChannel(channel string) bool {
	return s.who.In(channel) || s.concerns(&event.Event{Channel: channel})
}

// report counts an item and passes it to the caller.
func (s *search) report(item any) {
	if s.count++; s.found != nil && !s.remove {
		data, _ := json.Marshal(item) // the callers' values always encode
		s.found(data)
	}
}

func entryOf(id string, w oldEntry) map[string]any {
	return map[string]any{"weddingId": id, "wedding": w}
}

// FindAccess is like [Calendars.Find] for the portal's other data: the subject's own calendar URL, lists of
// channels, and addresses that await a code. It removes the subject's channels from other owners' lists, and
// never passes a secret or a code to found.
func (c *Calendars) FindAccess(ctx context.Context, who *event.DataSubject, remove bool, found func([]byte)) (count int, err error) {
	s := c.newSearch(who, remove, found)
	inCalendars := c.findOwners(ctx, s, "calendar", calendarPrefix, func(id string, _ map[string]string) error {
		_, err := c.change(ctx, id, func(one *calendar) (bool, error) { return one.follow(s.otherChannels(one.patterns())), nil })
		return err
	})
	inGrants := c.findOwners(ctx, s, "channels", grantPrefix, func(_ string, owner map[string]string) error {
		return c.setGrant(ctx, owner, func(g *grant) { g.Channels = s.otherChannels(g.Channels) })
	})
	err = errors.Join(inCalendars, inGrants, c.findCodes(ctx, s))
	return s.count, err
}

// otherChannels returns the patterns that do not mention the subject.
func (s *search) otherChannels(patterns []string) []string {
	return slices.DeleteFunc(slices.Clone(patterns), s.inChannel)
}

// findOwners reports the calendars or the grants whose owner or channel patterns mention the subject. An erasure deletes the
// subject's own, and calls withdraw for those of other owners.
func (c *Calendars) findOwners(ctx context.Context, s *search, kind, prefix string, withdraw func(id string, owner map[string]string) error) error {
	return each(ctx, c.cfg.Bucket, prefix, func(id string, data []byte) error {
		var one struct {
			Owner    map[string]string
			Channels []string          // of a grant
			Read     map[string]uint64 // of a calendar
		}
		if err := json.Unmarshal(data, &one); err != nil || !s.who.Covers(one.Owner) {
			return err
		}
		theirs := slices.DeleteFunc(slices.AppendSeq(one.Channels, maps.Keys(one.Read)), func(p string) bool { return !s.inChannel(p) })
		own := s.in(one.Owner)
		if !own && len(theirs) == 0 {
			return nil
		}
		s.report(map[string]any{"kind": kind, "owner": one.Owner, "channels": theirs})
		switch {
		case !s.remove:
			return nil
		case own:
			return c.cfg.Bucket.Delete(ctx, prefix+id)
		}
		return withdraw(id, one.Owner)
	})
}

func (c *Calendars) findCodes(ctx context.Context, s *search) error {
	// Earlier releases stored no owner with a code, so only its key identifies a couple.
	var ids []string
	for _, owner := range []facts.Owner{{"coupleId": s.who.Name}, {"weddingId": s.who.Name}} {
		if owner.Mentions(s.who) {
			ids = append(ids, ownerID(owner))
		}
	}
	return each(ctx, c.cfg.Codes, codePrefix, func(id string, data []byte) error {
		var one pendingContact
		if err := json.Unmarshal(data, &one); err != nil || !s.who.Covers(one.Owner) {
			return err
		}
		item := map[string]any{"kind": "code", "owner": one.Owner, "address": one.Told.Address, "preferences": one.Wish}
		if !s.in(one.Owner) && !s.who.In(one.Told.Address) && !slices.Contains(ids, id) {
			return nil
		}
		if s.report(item); s.remove {
			return c.cfg.Codes.Delete(ctx, codePrefix+id)
		}
		return nil
	})
}
