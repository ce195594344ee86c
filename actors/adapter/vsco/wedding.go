package vsco

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

var _ contract.RecordExchanger = (*vscoConn)(nil)

const (
	jobPattern = `^[0-9a-z]{26}$`
	namePrefix = "Wedding of "
	tagPrefix  = "wedsync-wedding-"
	// notesHeading begins the last part of a description, which stays until an event has other notes.
	notesHeading = "<br><br>Notes: "
	// testClient takes the place of a couple's ID in a test.
	testClient = "wedsync-connection-test"
)

func newFormat(jobID string) *record.Format {
	return &record.Format{
		Facts: []string{
			record.FactCouple, record.FactStart, record.FactEnd, record.FactTimeZone, record.FactPlace, record.FactRoom, record.FactAddress,
			record.FactAdvice, record.FactSchedule, record.FactStatus,
		},
		Link: &record.Link{Label: "Job ID", Pattern: jobPattern, Example: "01h35ccwymj5ctckp8px1azhg6", Default: jobID},
	}
}

// Format implements contract.RecordWriter.
func (c *vscoConn) Format() *record.Format { return c.format }

// CallFor builds the entry for the whole wedding. If the studio has left the wedding, its entry is only marked.
func (c *vscoConn) CallFor(d *event.Delivery, w *record.Wedding, _ time.Time) (*event.Call, error) {
	stored, err := readStored(d)
	if err != nil {
		return nil, err
	}
	if stored.CoupleID = cmp.Or(stored.CoupleID, w.Couple); stored.CoupleID == "" {
		return nil, fmt.Errorf("%w: the event names no couple, and its wedding is gone", contract.ErrUnsupported)
	}
	if err := checkCouple(stored.CoupleID); err != nil {
		return nil, err
	}
	w.HasMessage = stored.Stated.Has(payload.Notes)
	entry := vscoEvent{Name: namePrefix + stored.CoupleID}
	if w.Status != record.Removed {
		if entry, err = c.wholeEntry(&stored, w); err != nil {
			return nil, err
		}
	}
	entry.Name = plain.Shorten(w.Status.Marked(entry.Name), vscoMaxName)
	entry.Mappings = []vscoMapping{{ID: tagOf(w.OwnKeys[0]), URL: c.link}}
	return c.postEntry(d, entry, stored.CoupleID, w.Record), nil
}

// tagOf returns the ID in the mapping that ties an entry to the wedding with a key.
func tagOf(key string) string { return fmt.Sprintf("%s%.16x", tagPrefix, sha256.Sum256([]byte(key))) }

// entryFor returns a wedding's entry, or nil. all has its couple's entries. If a lookup fails, it returns that response.
func (c *vscoConn) entryFor(ctx context.Context, w *record.Wedding, couple string, all []vscoRecord, do contract.Doer) (*vscoRecord, *event.Answer) {
	for _, key := range w.OwnKeys {
		if at := slices.IndexFunc(all, func(e vscoRecord) bool { return e.mappedTo(tagOf(key)) }); at >= 0 {
			return &all[at], nil
		}
	}
	for _, e := range all { // an entry from 1.6 has no tag, and cannot be given one
		if slices.ContainsFunc(e.Mappings, func(m vscoMapping) bool { return strings.HasPrefix(m.ID, tagPrefix) }) {
			continue
		}
		start, _ := time.Parse(time.DateTime, e.StartDate+" "+cmp.Or(e.StartTime, "00:00:00")) // if it is zero, the earliest wedding adopts it
		if own, err := w.Adopts(ctx, couple, start); err != nil {
			return nil, &event.Answer{Err: err}
		} else if own {
			return &e, nil
		}
	}
	tag := tagOf(w.OwnKeys[0]) // the couple's ID may have changed
	tagged, refused := c.lookUp(ctx, c.base+"/event", tag, new(vscoEvent).search(tag), do)
	return first(tagged), refused
}

// wholeEntry builds the entry from the wedding's values. The delivery's event supplies any that are missing.
func (c *vscoConn) wholeEntry(stored *vscoBody, w *record.Wedding) (vscoEvent, error) {
	p := payload.Object{}
	maps.Copy(p, stored.Stated)
	p.SetText(payload.CoupleID, stored.CoupleID)
	for name, value := range w.Values {
		switch d, _ := fact.Named(name); {
		case w.Rewritten[name] && p.Has(d.Field):
		case value == "":
			delete(p, d.Field)
		default:
			p[d.Field] = d.Type.Encode(value)
		}
	}
	if w.PostponedFrom != "" {
		p.SetText(payload.CeremonyTime, w.PostponedFrom)
	}
	if !p.Has(payload.CeremonyTime) {
		return vscoEvent{}, fmt.Errorf("%w: the wedding has no date yet", contract.ErrUnsupported)
	}
	notes := p.Scalar(payload.Notes)
	if notes != "" {
		delete(p, payload.Notes)
	}
	entry, _, err := c.entryOf(&event.Event{Type: event.TypeEventDetails, Payload: payload.MustJSON(p)})
	entry.Confirmed = stored.Event.Confirmed
	if notes != "" {
		entry.Description += notesHeading + asHTML(plain.Shorten(notes, vscoMaxText/4))
	}
	if _, known := w.Values[record.FactEnd]; known && entry.EndDate == nil {
		entry.EndDate, entry.EndTime = null, null
	}
	if _, known := w.Values[record.FactPlace]; known && !w.Rewritten[record.FactPlace] {
		entry.Location = locationAt(w.Summary().Location())
	}
	return entry, err
}

// statedFields returns the fields of a payload that an entry shows.
func (c *vscoConn) statedFields(p payload.Object) payload.Object {
	fields := payload.Object{}
	for _, d := range fact.All() {
		if p.Has(d.Field) && slices.Contains(c.format.Facts, d.Name) {
			fields[d.Field] = p[d.Field]
		}
	}
	if p.Has(payload.Notes) {
		fields[payload.Notes] = p[payload.Notes]
	}
	return fields
}

var null = json.RawMessage("null")

// overwrite keeps whatever the update does not say, because Workspace may clear the fields that it omits.
func (e *vscoEvent) overwrite(found *vscoRecord) {
	if mark, unnamed := strings.CutSuffix(e.Name, namePrefix+e.Mappings[0].ID); unnamed && found.Name != "" {
		e.Name = plain.Shorten(mark+record.Planned.Marked(found.Name), vscoMaxName)
	}
	e.Mappings = nil
	e.Confirmed = e.Confirmed || found.Confirmed // only a booking sets it, and later events must not clear it
	e.Location, e.JobID = cmp.Or(e.Location, found.Location), cmp.Or(e.JobID, found.JobID)
	if e.StartDate == "" {
		e.StartDate, e.StartTime, e.Description = found.StartDate, found.StartTime, found.Description
	}
	if _, notes, ok := strings.Cut(found.Description, notesHeading); ok && !strings.Contains(e.Description, "<br>Notes: ") {
		e.Description += notesHeading + notes
	}
	switch {
	case e.EndDate != nil, found.EndDate == "":
	case found.StartDate != e.StartDate, found.EndDate+" "+found.EndTime <= e.StartDate+" "+e.StartTime:
		e.EndDate, e.EndTime = null, null // the old end does not go with the new start
	default:
		e.EndDate, e.EndTime = payload.MustJSON(found.EndDate), payload.MustJSON(found.EndTime)
	}
}
