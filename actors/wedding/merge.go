package wedding

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Absorb adds everything that was stored about the same wedding under another ID, and makes that ID an alias. It changes other.
func (w *Wedding) Absorb(other *Wedding, now time.Time) {
	w.absorbIDs(other)
	w.Agency = cmp.Or(w.Agency, other.Agency)
	other.adoptSheets()
	w.absorbEntries(other)
	before := w.beginChange()
	w.alignBookings(other)
	w.absorbTeam(other, now)
	w.absorbFacts(other)
	w.Channels = team.AddChannels(w.Channels, other.Channels...)
	w.absorbAnswers(other)
	w.absorbRecords(other)
	if gap := other.Recovery.Gap; gap != nil {
		w.awaitReview(*gap)
	}
	if other.Version > 0 { // the clients of both IDs must see the version rise
		w.Version, w.Sequence = max(w.Version, other.Version)+1, max(w.Sequence, other.Sequence)+1
	}
	w.noteChanges(before, now)
	w.absorbDeliveries(other) // it needs the merged facts
}

func (w *Wedding) absorbFacts(other *Wedding) {
	for _, name := range slices.Sorted(maps.Keys(other.Facts)) { // the end precedes the start, whose trimming depends on it
		for _, c := range other.Facts[name].Claims {
			w.Facts.Add(name, c)
		}
		if c := other.Facts[name].Dissent; c != nil {
			w.Facts.Dispute(name, *c)
		}
	}
	for name, c := range other.Problems {
		w.addProblem(name, c)
	}
}

// absorbAnswers adds another wedding's links and remarks, and keeps each person's later answer.
func (w *Wedding) absorbAnswers(other *Wedding) {
	w.Secrets = append(w.Secrets, other.Secrets...)
	for key, p := range other.People {
		own := w.People.Ensure(key)
		revoked := answers.MergeRevocations(own.Revoked, p.Revoked)
		if own.Answer == nil || p.Answer != nil && p.Answer.At.After(own.Answer.At) {
			*own = *p
		}
		own.Revoked = revoked
	}
	for _, r := range other.Remarks {
		r.Version = 0 // the weddings count their versions separately
		w.RemarkLog().Add(r)
	}
}

// absorbDeliveries adds what another wedding has sent, is sending and still has to send.
func (w *Wedding) absorbDeliveries(other *Wedding) {
	w.inheritDigests(other)
	w.Notified = max(w.Notified, other.Notified) // a pending message's key has the number of its notice, and must stay unique
	for _, n := range other.Notices {
		tracking.RekeyUpdate(other.Recipients.Peek(n.To), messaging.UpdateKey(n.Number), messaging.UpdateKey(w.Notified+1))
		w.Queue().Add(n)
	}
	for _, theirs := range other.Recipients {
		if !theirs.Personal {
			w.Recipients.Absorb(theirs)
			continue
		}
		tracking.DoubtAttempts(theirs) // the other wedding's actor may have started an attempt
		r := w.Messenger().InheritRecipient(theirs)
		r.Finished = max(r.Finished, theirs.Finished)
		r.Pending = append(r.Pending, theirs.Pending...)
	}
}

// absorbEntries notes the calendar entries that an absorbed wedding may have sent, so that they are withdrawn.
func (w *Wedding) absorbEntries(other *Wedding) {
	for _, r := range other.Recipients {
		if !r.Personal {
			continue
		}
		key := other.Tracker().PersonKey(r)
		if p := other.Participants.EverIncluding(r.Owner); p != nil {
			key = p.PersonKey() // the removal may not have arrived
		}
		for _, e := range other.Snapshot().Brief(key).Entries() {
			if e.Wedding == w.calendarID() { // a private wedding has the entries of the shared one
				continue
			}
			withdrawn := event.CalendarEntry{Wedding: e.Wedding, Day: e.Day, Off: true, Sequence: cmp.Or(e.Sequence, other.Sequence+1)}
			collect.Put(&w.Duplicates, facts.Hash(key), collect.AppendNew(w.Duplicates[facts.Hash(key)], withdrawn))
		}
	}
}

// absorbDraft adds the values of another wedding's draft that the wedding's own lacks. renamed returns the ID that one of its
// participants has here.
func (w *Wedding) absorbDraft(other *Wedding, renamed func(string) string, now time.Time) {
	if len(other.Draft.Values) == 0 {
		return
	}
	values := maps.Clone(other.Draft.Values)
	for name, v := range values {
		if item, ok := runsheet.ReadItem(v.Value); ok && facts.IsSchedulePart(name) {
			item.Participants = collect.Map(item.Participants, renamed)
			v.Value = runsheet.StoredItem(name[len(facts.ItemPrefix):], item)
			values[name] = v
		}
	}
	maps.Copy(values, w.Draft.Values)
	w.Draft.Replace(editing.Draft{Values: values}, now)
}
