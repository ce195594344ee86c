package mirror

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// subject has the three versions of a wedding or a contact: the product's, the one that was last read, and wedsync's.
type subject struct {
	env environment
	*tables
	name string
	base baseline

	id      string           // leads to the wedding; empty for a contact
	wedding *wedding.Wedding // empty if there is none
	present map[rowKey]bool  // the rows that wedsync has
}

// openSubject reads a subject's baseline and wedsync's version. marks has the writes in the outbox.
func openSubject(ctx context.Context, env environment, name string, t *tables, marks *mirror) (_ *subject, err error) {
	s := &subject{env: env, tables: t, name: name}
	if s.base, err = env.loadBaseline(ctx, name); err != nil {
		return nil, err
	}
	if key, ok := strings.CutPrefix(name, kindWedding+" "); ok {
		if s.id, err = s.resolve(ctx, key, marks); err != nil {
			return nil, err
		}
	}
	if err := s.refresh(ctx); err != nil {
		return nil, err
	}
	if s.base.Open && s.id != "" {
		if err := env.Weddings.AwaitEarlierEdits(ctx, s.wedding); err != nil {
			return nil, err
		}
		if err := s.refresh(ctx); err != nil {
			return nil, err
		}
	}
	for _, row := range s.rows {
		row.localize(cmp.Or(s.rows[weddingRow].text(facts.TimeZone), s.wedding.Facts[facts.TimeZone].Current().Value))
	}
	return s, nil
}

// resolve returns the ID of the wedding that a key means. Once the key has been found to be a stranger's too, it stays explicit.
func (s *subject) resolve(ctx context.Context, key string, marks *mirror) (string, error) {
	explicit := event.WeddingName{Kind: event.WeddingID, ID: key}.String()
	if s.base.Explicit {
		return explicit, nil
	}
	couple := s.rows[weddingRow].text(facts.Couple)
	switch {
	case s.base.Existed:
		couple = "" // either side may have renamed them
	case marks.combineOne(setWedding) != nil:
		couple = marks.coupleNames()
	}
	id, err := s.env.resolveKey(ctx, key, couple, !marks.Quiet)
	s.base.Explicit = id == explicit
	if err != nil || id != key || s.base.Existed || !event.ParseWeddingName(key).IsNumber() {
		return id, err
	}
	found, err := visible.WeddingOrNew(ctx, s.env.Weddings, key)
	if err != nil || found.V == 0 || found.Named(explicit) || !s.contradicts(found, marks) {
		return key, err
	}
	s.base.Explicit = s.rows[weddingRow] != nil
	return explicit, nil
}

// contradicts reports whether the product's tables show that a wedding which only a couple's number names is not theirs: they have no row
// for it, or a new one with another date. The date counts only if the couple's names cannot decide.
func (s *subject) contradicts(w *wedding.Wedding, marks *mirror) bool {
	if s.lacks(weddingRow) {
		return len(marks.combine(setWedding, removeWedding)) == 0
	}
	row, written := s.rows[weddingRow], marks.combineOne(setWedding)
	isNew := written != nil && len(written.unchanged) == 0 && len(written.fields) > 1
	if !isNew || row.text(facts.Couple) != "" && w.Entry().Couple != "" {
		return false
	}
	start, invalid := event.ReadMoment(row.text(facts.Start))
	return invalid == nil && !start.IsZero() && !w.Facts.Start().IsZero() && start.Sub(w.Facts.Start().Time).Abs() > 24*time.Hour
}

// refresh reads wedsync's version.
func (s *subject) refresh(ctx context.Context) error {
	s.wedding, s.present = wedding.New(s.id), map[rowKey]bool{}
	if root := s.root(); root.kind == kindContact {
		if s.contact(root.id).ID != "" {
			s.present[root] = true
		}
		return nil
	}
	w, _, err := visible.FindWedding(ctx, s.env.Weddings, s.id)
	if errors.Is(err, facts.ErrNotFound) {
		return nil
	} else if err != nil {
		return err
	}
	s.wedding, s.present[weddingRow] = w, true
	for _, p := range w.Participants.Active() {
		s.present[rowKey{kindParticipant, p.ID}] = true
	}
	for _, item := range w.RunSheet(nil).Items {
		s.present[rowKey{kindItem, item.ID}] = true
	}
	return nil
}

// root returns the row of the wedding or the contact itself.
func (s *subject) root() rowKey {
	if id, ok := strings.CutPrefix(s.name, kindContact+" "); ok {
		return rowKey{kindContact, id}
	}
	return weddingRow
}

func (s *subject) exists() bool { return s.present[s.root()] }

// vanished reports whether the subject was erased, deleted or has expired in wedsync.
func (s *subject) vanished() bool {
	if root := s.root(); root.kind == kindContact && !s.base.Kinds[kindContact] {
		return s.lostContact(root.id)
	}
	return s.base.Existed && !s.exists()
}

// lacks reports whether the product is known not to have a row.
func (s *subject) lacks(key rowKey) bool { return s.complete[key.kind] && s.rows[key] == nil }

func (s *subject) contact(supplier string) contacts.Contact {
	return s.env.Contacts.Of(contacts.Editor{}, facts.Owner{facts.SupplierVar: supplier})
}

func (s *subject) lostContact(supplier string) bool {
	return s.contact(supplier).ID == "" && s.env.Contacts.EverStored(facts.Owner{facts.SupplierVar: supplier})
}

// sum returns a checksum that differs between subjects.
func (s *subject) sum(text string) string { return digest(s.name+"\n"+text, 6) }

// lastRead returns a row's state in the baseline, or nil.
func (s *subject) lastRead(key rowKey) rowState { return s.base.Rows[s.sum(key.String())] }

// current returns the fields of a row as wedsync has them. A field for an address lists all of the person's addresses.
func (s *subject) current(key rowKey) Fields {
	fields := Fields{}
	copyFrom := func(value any) { _ = json.Unmarshal(encode(value), &fields) } // each is an object
	switch w := s.wedding; key.kind {
	case kindWedding:
		view := w.View(nil)
		for name, f := range view.Facts {
			fields[name] = f.Value
		}
		status := view.Status
		if w.Facts.Start().IsZero() && status != facts.Cancelled && s.rows[key].text(facts.Status) == facts.Postponed {
			status = facts.Postponed
		}
		copyFrom(map[string]any{
			facts.Start: view.Start, facts.End: view.End, facts.Status: status, agencyField: w.Agency,
			coupleAddressesField: addressesOf(s.env.Contacts.OfCouple(contacts.Editor{}, w)),
		})
	case kindItem:
		for _, item := range w.RunSheet(nil).Items {
			if item.ID == key.id {
				copyFrom(item)
			}
		}
	case kindParticipant:
		p := w.Participants.ParticipantByID(key.id)
		c := s.env.Contacts.Of(contacts.Editor{}, p.Owner)
		copyFrom(p)
		copyFrom(map[string]any{"role": p.OwnRole(), "prefers": c.Prefers, "email": addressesOf(c), "mobile": addressesOf(c)})
	case kindContact:
		c := s.contact(key.id)
		copyFrom(c)
		copyFrom(map[string]any{"email": addressesOf(c), "mobile": addressesOf(c), "addresses": addressesOf(c)})
	}
	return fields
}

func addressesOf(c contacts.Contact) (all []string) {
	for _, a := range c.Addresses {
		all = append(all, a.Address)
	}
	return all
}
