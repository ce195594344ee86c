package mirror

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/keeper/privacy"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Write is one write from the product's database; see docs/build/database.md.
type Write struct {
	Operation string // such as set_item
	ID        string // of the participant, the item or the contact's supplier
	Fields    map[string]json.RawMessage
	// Unchanged has the other fields. They count only if the write has to create what it changes.
	Unchanged map[string]json.RawMessage
	// Blocked is set if none of the write has taken effect, because it waits with a removal.
	Blocked bool
	// BlockedAt is the log's position when the write was first blocked, or nil. Facts that have been stated since keep their values.
	BlockedAt *uint64
	// Inserted is when the product made the write.
	Inserted time.Time
}

// Writes are the writes of one transaction to one wedding, or to contacts.
type Writes struct {
	Wedding   string // empty for contacts
	List      []Write
	Quiet     bool // they belong to a first load
	OneOfMany bool // the transaction changes other weddings too
	// Interrupted is set if an earlier attempt may have carried out some of them. It is the log's position before that attempt.
	Interrupted *uint64
	// Reading is set if some of them are marks.
	Reading Reading
	// Tombstones are the recent erasures. A write loses the data of the people who were erased after it was made.
	Tombstones privacy.Tombstones
	// Guard is optional. Without it, no removal waits.
	Guard Guard

	blockedAt map[string]uint64 // the result of blockedFacts for the given writes
}

// The operations of a Write. Nothing else can be reached.
const (
	setWedding        = "set_wedding"
	setAgency         = "set_agency"
	setCouple         = "set_couple"
	removeWedding     = "remove_wedding"
	setParticipant    = "set_participant"
	removeParticipant = "remove_participant"
	setItem           = "set_item"
	removeItem        = "remove_item"
	setContact        = "set_contact"
	removeContact     = "remove_contact"
)

// mirror carries out Writes.
type mirror struct {
	Writes
	environment
	rehearsed *wedding.Wedding          // if set, edits are only checked against it
	refusals  []error                   // by index in List
	invalid   map[int]map[string]string // by index in List and by field, why that field was left out

	// These are only for writes that come from a plan.
	calendar   facts.Changes            // the product's start and time zone, which place items while the wedding has no date
	dateWaits  bool                     // the wedding does not take that start yet, so it places items too
	unassigned map[string]bool          // the items whose participants were refused before
	placed     map[string]string        // the result of placeOf for each item whose start was written
	toldBefore func(person string) bool // see baseline.Told
}

// Apply carries out some writes as one change, with the matching operations. It returns the reason for each
// write that is wholly or partly invalid, and nil for the others. After an error, it must be called again with the same writes.
//
// A write whose reason begins with "log_full: " may be partly done, and must be repeated once the log has room.
func (svc *Service) Apply(ctx context.Context, writes Writes) (refusals []error, err error) {
	ctx, env := svc.begin(ctx)
	env.shortage = new(shortage)
	refusals, err = apply(ctx, env, writes)
	if env.shortage.note(err) {
		refusals, err = slices.Repeat([]error{errNoRoom}, len(writes.List)), nil
	}
	env.shortage.label(refusals)
	return refusals, err
}

func apply(ctx context.Context, env environment, writes Writes) (refusals []error, err error) {
	writes.blockedAt = writes.blockedFacts()
	if writes.Reading.Tables != "" {
		return reconcile(ctx, env, writes)
	}
	m := newMirror(env, writes)
	if m.Wedding != "" {
		if m.Wedding, err = env.resolveKey(ctx, m.Wedding, m.coupleNames(), !m.Quiet); err != nil {
			return m.refusals, m.refuseIfInvalid(m.unrefused(), err)
		}
	}
	if m.Guard != nil && m.mayRemove() || m.predatesErasure() {
		return m.runGuarded(ctx)
	}
	err = m.run(ctx)
	return m.allRefusals(), err
}

func newMirror(env environment, writes Writes) *mirror {
	m := &mirror{environment: env, Writes: writes, refusals: make([]error, len(writes.List)), invalid: map[int]map[string]string{}}
	m.List = slices.Clone(m.List)
	for i, w := range m.List {
		m.refusals[i] = w.check(m.Wedding)
	}
	return m
}

func (m *mirror) run(ctx context.Context) error {
	if len(m.List) == 0 {
		return nil
	}
	if m.Wedding == "" {
		return m.changeContacts(ctx)
	}
	return m.changeWedding(ctx)
}

func (m *mirror) changeContacts(ctx context.Context) error {
	for _, c := range m.combine(setContact, removeContact) {
		err := m.writeContact(ctx, c)
		for m.refuseField(c, err) {
			err = m.writeContact(ctx, c)
		}
		if err := m.refuseIfInvalid(c.rows, err); err != nil {
			return err
		}
	}
	return nil
}

func (w Write) removes() bool { return strings.HasPrefix(w.Operation, "remove_") }

// check returns an error if a write has an unknown operation, or the wrong keys for it.
func (w Write) check(wedding string) error {
	ofWedding := []string{setWedding, setAgency, setCouple, removeWedding}
	ofPart := []string{setParticipant, removeParticipant, setItem, removeItem}
	ofContact := []string{setContact, removeContact}
	all := slices.Concat(ofWedding, ofPart, ofContact)
	needsWedding, needsID := !slices.Contains(ofContact, w.Operation), !slices.Contains(ofWedding, w.Operation)
	must := map[bool]string{true: "must", false: "must not"}
	switch {
	case !slices.Contains(all, w.Operation):
		return fmt.Errorf("%.60q is not an operation; use one of %s", w.Operation, strings.Join(all, ", "))
	case needsWedding != (wedding != ""):
		return fmt.Errorf("%s %s have a wedding", w.Operation, must[needsWedding])
	case needsID != (w.ID != ""):
		return fmt.Errorf("%s %s have an id", w.Operation, must[needsID])
	case w.removes() && len(w.Fields) > 0:
		return fmt.Errorf("%s must not have fields", w.Operation)
	}
	return nil
}

// netChange is the result of all writes to one thing.
type netChange struct {
	id        string
	rows      []int // indexes in Writes.List
	removed   bool
	replaced  bool // it was removed and then set again, so it keeps none of its fields
	fields    Fields
	unchanged Fields
}

// combine combines the writes with some operations that have not been refused, by ID.
func (m *mirror) combine(operations ...string) (all []*netChange) {
	byID := map[string]*netChange{}
	for i, w := range m.List {
		if m.refusals[i] != nil || !slices.Contains(operations, w.Operation) {
			continue
		}
		n := byID[w.ID]
		if n == nil {
			n = &netChange{id: w.ID, fields: Fields{}, unchanged: Fields{}}
			byID[w.ID], all = n, append(all, n)
		}
		n.rows = append(n.rows, i)
		if n.removed = w.removes(); n.removed {
			n.replaced, n.fields, n.unchanged = true, Fields{}, Fields{}
		}
		maps.Copy(n.fields, w.Fields)
		maps.Copy(n.unchanged, w.Unchanged)
	}
	return all
}

// combineOne combines the writes of an operation that takes no ID. It returns nil if there is no such write.
func (m *mirror) combineOne(operation string) *netChange {
	if all := m.combine(operation); len(all) > 0 {
		return all[0]
	}
	return nil
}

// given returns the fields to write. If the thing is missing, they include the unchanged ones.
func (n *netChange) given(missing bool) Fields {
	all := Fields{}
	if missing {
		maps.Copy(all, n.unchanged)
	}
	maps.Copy(all, n.fields)
	all.normalize()
	return all
}
