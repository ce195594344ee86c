package mirror

import (
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/keeper/privacy"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// predatesErasure reports whether anyone has been erased since one of the writes was made.
func (w Writes) predatesErasure() bool {
	return slices.ContainsFunc(w.List, func(write Write) bool { return len(w.Tombstones.Since(write.Inserted)) > 0 })
}

// withoutErased returns writes without the data of the people who have been erased since each was made.
func (s *subject) withoutErased(writes Writes) Writes {
	writes.List = slices.Clone(writes.List)
	for i := range writes.List {
		w := &writes.List[i]
		row := Fields{}
		maps.Copy(row, w.Unchanged)
		maps.Copy(row, w.Fields)
		for _, name := range s.erasedFields(writes.Tombstones.Since(w.Inserted), w.row(), row) {
			w.Fields, w.Unchanged = maps.Clone(w.Fields), maps.Clone(w.Unchanged)
			delete(w.Fields, name)
			delete(w.Unchanged, name)
		}
	}
	return writes
}

// noteErasedPeople withholds the tables' values that some erasures have taken, unless the product has written them since.
func (p *plan) noteErasedPeople(erased privacy.Tombstones) {
	for key, row := range p.rows {
		for _, name := range p.erasedFields(erased, key, row) {
			if p.marked[key][name] == nil {
				p.next.Erased[p.currentKey(key, name)] = identifies(name)
			}
		}
	}
}

// erasedFields returns the fields of a row that some erasures cover: those that have an erased address, those that identify an erased
// supplier, and all of a contact that is gone.
func (s *subject) erasedFields(erased privacy.Tombstones, key rowKey, row Fields) (names []string) {
	if len(erased) == 0 {
		return nil
	}
	theirs := s.isErasedSupplier(erased, key, row)
	gone := theirs && key.kind == kindContact && !s.exists()
	for name, value := range row {
		identifying := theirs && identifies(name) && len(spellings(value)) > 0
		if gone || identifying || erased.Mention(s.wedding.Agency, value) {
			names = append(names, name)
		}
	}
	return names
}

// isErasedSupplier reports whether a participant's or a contact's row is an erased person's. Its addresses decide if it has any, because
// the product may have given the key to someone else.
func (s *subject) isErasedSupplier(erased privacy.Tombstones, key rowKey, row Fields) bool {
	if key.kind != kindParticipant && key.kind != kindContact {
		return false
	}
	addresses := Fields{}
	for _, name := range []string{"email", "mobile", "phone", "addresses"} {
		if len(spellings(row[name])) > 0 {
			addresses[name] = row[name]
		}
	}
	if len(addresses) > 0 {
		return erased.Mention(s.wedding.Agency, encode(addresses))
	}
	owner := facts.Owner{facts.SupplierVar: key.id}
	if p := s.wedding.Participants.ParticipantByID(key.id); p != nil {
		owner = p.Owner
	}
	return erased.HasPerson(s.wedding.Agency, owner.String())
}
