package answers

import (
	"slices"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// A supplier who does not attend the ceremony normally confirms only its date, although messages also show its time. If a change of the
// start says who must confirm it, each supplier who is asked must confirm the time too; see runsheet.Sheet.NeedsStart.

// priorStart is what one participant needed to know before a merge that changes the start.
type priorStart struct {
	person string
	facts  map[string]facts.DeliveredValue
	owed   bool // the person was asked about the last start, and has not read it yet
}

// anybodyNeedsStart reports whether the last change of the start has asked a participant about its time.
func (bk *Book) anybodyNeedsStart() bool {
	if bk.Snapshot.Sheets == nil {
		return false
	}
	for _, sheet := range bk.Snapshot.Sheets.People {
		if sheet.NeedsStart {
			return true
		}
	}
	return false
}

// startEdits returns the edits that replace the start.
func (cl *Classifier) startEdits() []factEdit {
	return collect.Filter(cl.edits, func(e factEdit) bool { return facts.IsStart(e.Name) && !e.late })
}

func (cl *Classifier) addPriorStarts() {
	if len(cl.startEdits()) == 0 {
		return
	}
	bk := cl.book
	cl.start = bk.Facts.Start().Text
	for _, p := range bk.Team.Active() {
		b, sheet := bk.Snapshot.Brief(p.PersonKey()), bk.Snapshot.SheetOf(p.PersonKey())
		owed := sheet != nil && sheet.NeedsStart && !bk.hasRead(b, facts.Start)
		cl.starts = append(cl.starts, priorStart{person: b.Key, facts: b.Facts, owed: owed})
	}
}

// noteStarts notes who must confirm a new start. The minor changes must have been noted first.
func (cl *Classifier) noteStarts() {
	sheets := cl.book.Snapshot.Sheets
	if sheets == nil || facts.Same(facts.Start, cl.start, cl.book.Facts.Start().Text) {
		return
	}
	for _, prior := range cl.starts {
		if sheet := sheets.People[prior.person]; sheet != nil {
			sheet.NeedsStart = false // asksAboutStart must not count the previous request
			sheet.NeedsStart = prior.owed || cl.asksAboutStart(prior)
		}
	}
}

// asksAboutStart reports whether the change of the start has a list of who must confirm it, and either names the person or cannot be
// minor for the person.
func (cl *Classifier) asksAboutStart(prior priorStart) bool {
	selective := collect.Filter(cl.startEdits(), func(e factEdit) bool { return e.by.Confirm != nil })
	if len(selective) == 0 {
		return false
	}
	if slices.ContainsFunc(selective, func(e factEdit) bool { return namesPerson(e.by, prior.person) }) {
		return true
	}
	return len(cl.book.MajorChanges(cl.book.Snapshot.Brief(prior.person), prior.facts)) > 0
}
