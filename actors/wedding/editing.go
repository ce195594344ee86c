package wedding

import (
	"encoding/json"

	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Announce returns the usual events for changing facts to new values. It leaves out the values that the wedding already has. A value
// is given as it would be in a payload, a status as a JSON string, and null clears a fact. Errors are *event.FieldError.
func (w *Wedding) Announce(changes map[string]json.RawMessage) ([]facts.Announcement, error) {
	return w.editor().Announce(changes)
}

// DraftRevision identifies the draft together with the facts that it changes. Both of its parts only rise.
func (w *Wedding) DraftRevision() uint64 { return w.editor().DraftRevision() }

// ViewDraft returns the wedding's draft. Every wedding has one, which may have no changes.
func (w *Wedding) ViewDraft() *editing.DraftView { return w.editor().ViewDraft() }

// DraftChanges returns the changes that send the draft. It returns [ErrChanged] unless the draft has the given revision, and an
// *event.FieldError if it has a conflict or an unfinished item.
func (w *Wedding) DraftChanges(revision uint64) (facts.Changes, error) {
	return w.editor().DraftChanges(revision)
}

// EditDraft returns the draft for an edit, and changes nothing. It returns [ErrChanged] if the edit has an earlier revision. Other
// errors are *event.FieldError.
func (w *Wedding) EditDraft(e editing.DraftEdit) (editing.Draft, error) {
	return w.editor().EditDraft(e)
}

// Undo returns the changes that restore all values from before a version. It fails with an *event.FieldError if the history lacks any
// of them, or if one of the version's facts has changed again.
func (w *Wedding) Undo(version uint64) (facts.Changes, error) { return w.editor().Undo(version) }

// Assess prepares to find out whom a change concerns. Call it before the change is merged, and call its result afterwards.
func (w *Wedding) Assess(dir Directory) func() editing.Impact {
	before := w.assessor().Outlooks(w.Rows(dir))
	return func() editing.Impact { return w.assessor().ImpactSince(before) }
}
