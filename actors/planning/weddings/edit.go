package weddings

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// ErrNoChannel means that a wedding has no channel on which a change could be published.
var ErrNoChannel = errors.New("the wedding has no channel")

// Edit asks for a wedding's facts to be changed.
type Edit struct {
	ID        string // as the caller has named the wedding
	Changes   facts.Changes
	Author    facts.Owner // nil for the product
	Approved  bool        // see event.Intent
	Combine   bool        // see event.Intent
	Together  bool        // people get one message, even if the edit needs several events
	Note      string      // goes to the people who are notified of the change
	Sends     bool        // the changes are those of the wedding's draft, which ends with them
	Silent    bool        // see event.Intent
	Past      bool        // a planner confirms that an upcoming wedding moves to a past day
	OneOfMany bool        // with Together, the message also covers the edits of other weddings that follow at once
	// Joining has the IDs of the participants who are introduced after the edit. Their channels do not get its events.
	Joining []string
	// Prepare validates and sanitizes an event from the API.
	Prepare func(channel, eventType string, payload json.RawMessage) (*event.Event, error)
}

// PreparedEdit holds the events that carry out an Edit. It has none if no value differs.
type PreparedEdit struct {
	Events   []*event.Event
	Channels []string
	Proposed []string // the facts that the author may not change, sorted
	Past     bool     // it moves an upcoming wedding to a past day

	sends uint64           // see Patch
	omits bool             // it may leave out a value, because base has it already
	base  *wedding.Wedding // from which it was made, or nil
}

// Draft returns the events for an edit of w. It returns the errors of [editing.Editor.Announce], [wedding.Screener.CheckAuthor]
// and Edit.Prepare, or ErrNoChannel.
func (c *Client) Draft(w *wedding.Wedding, e Edit) (d PreparedEdit, err error) {
	d.base = w
	named := *w
	isNew := w.V == 0 && w.WeddingID != ""
	named.Strict = (w.Strict || isNew) && !c.mayAssumeCouple(w)
	named.ID, d.Channels = named.CoupleChannels(cmp.Or(e.Author.Couple(), e.ID))
	for _, p := range w.Participants.Active() {
		if e.reaches(w, p) {
			d.Channels = collect.AppendNew(d.Channels, p.ChannelsOrDefault()...)
		}
	}
	if e.Sends {
		d.sends = w.Draft.Saves
	}
	if e.Changes, err = e.sanitizeItems(d.Channels); err != nil {
		return d, err
	}
	announcements, err := named.Editor().Announce(e.Changes)
	if err == nil && len(announcements) > 0 && len(d.Channels) == 0 {
		err = ErrNoChannel
	}
	if err != nil {
		return d, err
	}
	d.omits = mayOmitValue(e.Changes, announcements)
	for _, a := range announcements {
		ev, err := e.prepare(d.Channels[0], e.withNote(a))
		if err != nil {
			return d, err
		}
		ev.WeddingID = w.ID
		ev.Author = e.Author
		ev.Undated = a.Undated
		ev.Intent = &event.Intent{Wedding: w.Name().String(), Repeats: a.Repeats, Approved: e.Approved, Combine: e.Combine, Items: a.Items, Derived: a.Derived}
		ev.Intent.Covering = e.Note != ""
		ev.Intent.Silent = e.Silent
		if several := len(announcements) > 1 || e.OneOfMany; several && e.Together && !e.Combine {
			ev.Intent.Combine, ev.Intent.Together = e.OneOfMany, true
		}
		if w.V == 0 {
			ev.Intent.Wedding = e.ID
		}
		if err := d.add(ev, c.s.Statement(ev), e, c.s.Now()); err != nil {
			return d, err
		}
	}
	for _, ev := range d.Events {
		d.Proposed = slices.AppendSeq(d.Proposed, maps.Keys(ev.Intent.Proposes))
	}
	slices.Sort(d.Proposed)
	return d, nil
}

// add checks and adds one of an edit's events, followed by the proposal of whatever its author may not set. st may be nil.
func (d *PreparedEdit) add(ev *event.Event, st *facts.Statement, e Edit, now time.Time) error {
	d.Events = append(d.Events, ev)
	if st == nil {
		return nil
	}
	if err := d.base.Screener().CheckAuthor(st); err != nil {
		return err
	}
	start := d.base.Interpret(st).Values()[facts.Start]
	d.Past = d.Past || d.base.Facts.MovesToPast(start, now)
	if d.Past && !e.Past && !e.Approved {
		return facts.InvalidField(facts.Start, `%s is in the past, but the wedding is still to come; correct it, or let a planner confirm it with "past": true`, start)
	}
	if !st.Disputes() && !facts.BySupplier(st) {
		return nil
	}
	if proposal := d.base.Screener().Screen(ev, st); proposal != nil {
		d.Events = append(d.Events, proposal)
	}
	return nil
}

// reaches reports whether a participant's channels get the edit's events. They do not if it changes only other suppliers' bookings.
func (e Edit) reaches(w *wedding.Wedding, p *team.Participant) bool {
	participants := w.Participants
	concerns := func(name string) bool {
		return participants.HolderOf(name) == nil || slices.Contains(participants.BookingsOf(p.Owner), name)
	}
	names := slices.Collect(maps.Keys(e.Changes))
	return !slices.Contains(e.Joining, p.ID) && (len(names) == 0 || slices.ContainsFunc(names, concerns))
}

// mayOmitValue reports whether some announcements may state less than an edit has asked for. That is so for every edit of items,
// because the unchanged ones are not among its changes.
func mayOmitValue(changes facts.Changes, announcements []facts.Announcement) bool {
	for name := range changes {
		states := func(a facts.Announcement) bool {
			_, repeated := a.Repeats[name]
			return slices.Contains(a.Facts, name) && !repeated
		}
		if strings.HasPrefix(name, facts.ItemPrefix) || !slices.ContainsFunc(announcements, states) {
			return true
		}
	}
	return len(announcements) == 0
}

// Unrouted returns the accepted statements that may yet replace a value which an edit has left out as unchanged. The edit must then
// be prepared again with them, or it would lose to an earlier event. The log is read only if a value may have been left out.
func (c *Client) Unrouted(ctx context.Context, d PreparedEdit) ([]*facts.Statement, error) {
	if !d.omits || d.base.V == 0 {
		return nil, nil
	}
	return c.s.Unrouted(ctx, d.base, collect.AppendNew(slices.Clone(d.Channels), d.base.Channels...))
}

// withNote adds the edit's note to an announcement. Each event has it, because a person may be notified of any of them.
func (e Edit) withNote(a facts.Announcement) facts.Announcement {
	var payload map[string]json.RawMessage
	if e.Note == "" || event.Decode(a.Payload, &payload) != nil {
		return a
	}
	payload["notes"], _ = event.Encode(e.Note) // text cannot fail
	a.Payload, _ = event.Encode(payload)       // every value is valid JSON
	return a
}

// sanitizeItems returns the changes with the items' text as a payload would have it.
func (e Edit) sanitizeItems(channels []string) (facts.Changes, error) {
	changes := maps.Clone(e.Changes)
	for name, raw := range changes {
		if strings.HasPrefix(name, facts.ItemPrefix) && string(raw) != "null" && len(channels) > 0 {
			ev, err := e.Prepare(channels[0], "schedule.item", raw)
			if err != nil {
				return nil, err
			}
			changes[name] = ev.Payload
		}
	}
	return changes, nil
}

// prepare returns the event for an announcement. A derived schedule has been sanitized item by item, and may have more keys than a
// published payload.
func (e Edit) prepare(channel string, a facts.Announcement) (*event.Event, error) {
	var payload map[string]json.RawMessage
	if !a.Derived || event.Decode(a.Payload, &payload) != nil || payload[facts.Schedule] == nil {
		return e.Prepare(channel, a.Type, a.Payload)
	}
	list := payload[facts.Schedule]
	delete(payload, facts.Schedule)
	rest, _ := event.Encode(payload) // every value is valid JSON
	ev, err := e.Prepare(channel, a.Type, rest)
	if err != nil {
		return nil, err
	}
	ev.Payload = slices.Concat(ev.Payload[:bytes.LastIndexByte(ev.Payload, '}')], []byte(`,"schedule":`), list, []byte("}"))
	if len(ev.Payload) > event.MaxPayloadBytes {
		return nil, &event.FieldError{Field: "items", Reason: fmt.Sprintf("would make a schedule of %d bytes; the maximum is %d, so shorten the notes", len(ev.Payload), event.MaxPayloadBytes)}
	}
	return ev, nil
}

// mayAssumeCouple reports whether a wedding's own ID can stand for its unknown couple, because no other couple has it.
func (c *Client) mayAssumeCouple(w *wedding.Wedding) bool {
	return len(w.CoupleIDs) == 0 && w.Key() == w.WeddingID && c.s.Index.Lookup(keeper.KeysOf(w.WeddingID)[2]) == nil
}

// AddUnapplied adds a wedding's events among the newest of the backlog to w, which is the caller's copy of the wedding.
// An edit must be compared with the values that were published, even if the store could not save them.
func (c *Client) AddUnapplied(ctx context.Context, w *wedding.Wedding) error {
	return c.s.AddUnapplied(ctx, w)
}

// basedOn reports whether the edit was made from this version of the stored wedding that an ID leads to.
func (d PreparedEdit) basedOn(id string, version uint64) bool {
	w := d.base
	if w == nil || version == 0 {
		return false
	}
	return w.Version == version && w.Private == nil && w.Named(id)
}
