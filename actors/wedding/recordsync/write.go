package recordsync

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Request describes an attempt to write the wedding.
type Request struct {
	Format  *record.Format
	Owner   facts.Owner   // nil for the product
	Content event.Content // of the delivery; it may be zero
	// Route returns the payload that the mappings would send to the system for an event, or nil if they would not send it.
	Route func(facts.Announcement) json.RawMessage
	// Rewritten has the payload fields that any of those mappings sets.
	Rewritten []string
}

// Fill sets the status and the values that the system may know. It returns the facts to report once they are written.
func (s System) Fill(w *record.Wedding, r Request) (written []event.Fact) {
	b := s.Snapshot.BriefFor(r.Owner)
	for _, d := range fact.All() {
		name := d.Name
		if slices.Contains(r.Rewritten, d.Field) {
			w.Rewritten[name] = true
		}
		switch {
		case name == facts.Date, !s.Snapshot.Facts.Stated(s.storedAs(name)):
		case slices.Contains(r.Format.Facts, name):
			if s.fillValue(w, r, d) {
				written = append(written, s.current(name))
			}
		case !slices.Contains(r.Format.Relayed, name):
			w.Omitted[name] = record.ReasonNoField
			written = append(written, s.current(name))
		}
	}
	if _, ok := w.Values[facts.Schedule]; ok && !w.Rewritten[facts.Schedule] {
		w.Sheet = b.Sheet("")
	}
	if w.Sheet != nil && len(b.Roles) == 0 { // only a participant has individual hours
		w.Sheet = &event.CallSheet{Lines: w.Sheet.Lines}
	}
	return append(written, s.fillStatus(w, r, b)...)
}

// fillValue sets the value of one fact, and reports whether it stands for the current one. If the mappings hold that back, the
// record keeps the last value that they have let through.
func (s System) fillValue(w *record.Wedding, r Request, d *fact.Declaration) bool {
	name, current := d.Name, s.current(d.Name)
	routed := r.Route(s.Snapshot.UsualEvent(name, s.delivered(name)))
	if w.Rewritten[name] {
		var fields map[string]json.RawMessage
		if event.Decode(routed, &fields) != nil || facts.IsBlank(fields[d.Field]) {
			return false
		}
		value, err := d.Type.Read(fields[d.Field])
		if err == nil {
			w.Values[name] = s.local(name, value)
		}
		return err == nil
	}
	value, ok := current.Value, true
	if routed == nil {
		value, ok = s.lastRouted(current.Name, r.Content)
	}
	isCurrent := ok && facts.Same(name, value, current.Value)
	switch {
	case name == facts.Schedule && isCurrent:
		w.Values[name] = s.Snapshot.List()
	case name != facts.Schedule && ok: // only the hash of an earlier schedule is known
		w.Values[name] = s.local(name, value)
	}
	return isCurrent
}

// lastRouted returns the newest value of a fact that the system has, or is getting with a delivery.
func (s System) lastRouted(name string, c event.Content) (value string, ok bool) {
	delivered, ok := s.Recipient.Delivered[name]
	for _, f := range c.Facts {
		if f.Name == name && !delivered.Stamp.After(f.Stamp) {
			return f.Value, true
		}
	}
	return delivered.Value, ok
}

// fillStatus sets the status, and returns the facts behind it.
func (s System) fillStatus(w *record.Wedding, r Request, b *brief.Brief) (written []event.Fact) {
	w.Status = record.Planned
	if start, ok := w.Values[facts.Start]; s.Snapshot.Facts.Postponed() && start == "" {
		if ok || r.Route(s.Snapshot.UsualEvent(facts.Start, s.delivered(facts.Start))) != nil {
			w.Status, w.PostponedFrom = record.Postponed, s.Snapshot.Facts.PostponedFrom()
		}
	}
	for _, name := range s.Snapshot.Facts.Names() {
		if name != facts.Status && !b.HasBooking(name) {
			continue
		}
		current := s.current(name)
		if current.Value == facts.Cancelled {
			if known, _ := s.lastRouted(name, r.Content); known != facts.Cancelled && r.Route(s.Snapshot.Cancellation(name)) == nil {
				continue
			}
			if name == facts.Status || s.Snapshot.Withdrawn(r.Owner) {
				w.Status = record.Cancelled
			}
		}
		switch {
		case slices.Contains(r.Format.Facts, facts.Status):
		case slices.Contains(r.Format.Relayed, facts.Status):
			continue
		default:
			w.Omitted[name] = record.ReasonNoField
		}
		written = append(written, current)
	}
	return written
}

// Has reports whether the record is sure to have the values of a write, and its user has entered no others.
func (s System) Has(w *tracking.Written) bool {
	r := s.Recipient
	for _, f := range w.Facts {
		if w.Omitted[f.Name] != "" {
			continue
		}
		delivered, known := r.Delivered[f.Name]
		if !known || !facts.Same(f.Name, delivered.Value, f.Value) || tracking.IsUnsure(r, f.Name) {
			return false
		}
		if stated, ok := r.Record.Stated[f.Name]; ok && stated != facts.ValueID(f.Name, f.Value) {
			return false
		}
	}
	return true
}

// Compare sets w.Earlier for a booking, after Fill. accepted is the time of the delivery's event. It returns the times with which the
// booking's hours are about to be compared, or nil if they are left alone.
func (s System) Compare(w *record.Wedding, accepted time.Time) *tracking.Comparison {
	last := cmp.Or(s.Recipient.Record.Compared, &tracking.Comparison{Version: s.versionAt(accepted)})
	next := &tracking.Comparison{Version: s.Snapshot.Version, Times: maps.Clone(last.Times)}
	w.Reported, w.Released = len(s.Recipient.Record.Webhooks) > 0, w.Status == record.Cancelled && s.hasCancelledItself()
	for name, value := range w.Values {
		if slices.Contains(hours, name) && value != "" {
			collect.Put(&next.Times, name, value)
		}
		if tracking.IsEdited(s.Recipient, s.current(name)) {
			w.Omitted[name] = record.ReasonEdited
			continue
		}
		_, owed := s.Recipient.Owed[name]
		inDoubt := owed || s.Recipient.Delivered[name].Unsure
		_, delivered := s.Recipient.Delivered[s.storedAs(name)]
		unverified := name == facts.Start && !delivered                            // even a postponed wedding's booking must be on the right day
		if facts.Same(name, s.delivered(name), value) && !inDoubt && !unverified { // the vendor's user may have changed it since
			continue
		}
		earlier := []string{value, last.Times[name]}
		if s.Recipient.Failures[name].Reason != record.ReasonEdited {
			earlier = append(earlier, s.local(name, s.delivered(name)))
		}
		if unverified {
			earlier = append(earlier, w.PostponedFrom)
		}
		for _, change := range s.Snapshot.History {
			if change.Fact == name && change.Version > last.Version {
				earlier = append(earlier, change.Previous)
			}
		}
		collect.Put(&w.Earlier, name, slices.DeleteFunc(earlier, func(v string) bool { return v == "" }))
	}
	if w.Status != record.Planned {
		return nil
	}
	return next
}

// hasCancelledItself reports whether the wedding takes place, and only the system has cancelled its owner's bookings.
func (s System) hasCancelledItself() bool {
	fs := s.Snapshot.Facts
	byOthers := func(name string) bool { return fs[name].Current().Source != s.source() }
	return fs.Status() != facts.Cancelled && !slices.ContainsFunc(s.Snapshot.Team.BookingsOf(s.Recipient.Owner), byOthers)
}

// versionAt returns the wedding's version just before a time.
func (s System) versionAt(t time.Time) uint64 {
	for _, change := range s.Snapshot.History {
		if change.Stamp.Accepted >= t.UnixMicro() {
			return change.Version - 1
		}
	}
	return s.Snapshot.Version
}
