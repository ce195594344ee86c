package wedding

import (
	"cmp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// A person does not know which stored wedding a message came from. When a duplicate goes, the wedding therefore inherits what it has
// told the person, and the usual comparison with the brief finds what must be sent.

// AbsorbDuplicate merges a wedding that was entered twice into w, and makes its ID an alias. It changes the duplicate. The wedding
// keeps its own values, even if those of the duplicate are newer.
func (w *Wedding) AbsorbDuplicate(dir Directory, other *Wedding, now time.Time) {
	other.adoptSheets()
	other.Tracker().NoteShownPlace()
	mg := merger{into: w, other: other}
	mg.addEntries() // while it still has its dates
	mg.noteReplaced()
	other.closeJobs(dir, now)
	w.Recipients.OverruleSystems(&other.Recipients)
	attending := w.Schedule().NewAtCeremony(other.Schedule())
	w.Schedule().SeparateItems(other.Schedule())
	w.Facts.Overrule(other.Facts)
	own := len(w.Channels)
	w.Absorb(other, now)
	w.Channels = slices.Concat(w.Channels[own:], w.Channels[:own]) // the last one decides the CoupleID
	w.addToCeremony(attending, now)
}

// addToCeremony adds participants to the ceremony, unless it is for everybody.
func (w *Wedding) addToCeremony(all []*team.Participant, now time.Time) {
	ceremony := w.Facts[facts.ItemPrefix+facts.Ceremony]
	if ceremony == nil || len(all) == 0 {
		return
	}
	defer w.noteChanges(w.beginChange(), now)
	ids := collect.Map(all, func(p *team.Participant) string { return p.ID })
	runsheet.Reassign(ceremony, func(named []string) []string { return slices.Concat(named, ids) })
}

// closeJobs replaces a duplicate's updates to systems with a removal for each system that is kept up to date. Such a system has
// a separate job under the duplicate's ID, unless it knows the supplier's work by a booking.
func (w *Wedding) closeJobs(dir Directory, now time.Time) {
	w.Notices = slices.DeleteFunc(w.Notices, func(n messaging.Notice) bool {
		return n.Update != nil && n.Update.Removed == nil && !w.Recipients.Peek(n.To).Personal
	})
	for _, p := range w.Participants.FirstRoles() {
		w.Messenger().CloseJobsOf(w.Bind(dir), p, now)
	}
	for _, n := range w.Notices {
		if n.Update != nil && !w.Recipients.Peek(n.To).Personal {
			n.Update.Job = &messaging.DuplicateJob{Wedding: w.ID, Key: w.RecordKey(), Couple: w.CoupleID(), Start: w.Facts.Start().Text, Record: w.Records[n.To.Integration]}
		}
	}
}

// forgetDuplicates removes the calendar entries of the duplicates whose IDs the wedding may no longer store.
func (w *Wedding) forgetDuplicates(unwanted func(id string) bool) {
	for person, entries := range w.Duplicates {
		w.Duplicates[person] = slices.DeleteFunc(entries, func(e event.CalendarEntry) bool { return unwanted(e.Wedding) })
	}
}

// NoteMisled flags the participants whom a duplicate is about to send away by being deleted. Nothing will record when they read that,
// so only [team.Team.NoteTold] clears the flag.
func (w *Wedding) NoteMisled(duplicate *Wedding, people []string) {
	for _, p := range w.Participants.Active() {
		hears := slices.ContainsFunc(duplicate.Recipients.Reaching(p), func(r *tracking.Recipient) bool { return r.Personal })
		if hears && slices.Contains(people, p.PersonKey()) {
			p.Misled = duplicate.ID
		}
	}
}

// Inherit notes what a duplicate has told some of the wedding's participants, before the duplicate is deleted. It changes the duplicate.
func (w *Wedding) Inherit(duplicate *Wedding, people []string) {
	duplicate.Tracker().NoteShownPlace()
	told := *duplicate
	told.Recipients = collect.Filter(duplicate.Recipients, func(r *tracking.Recipient) bool { return slices.Contains(people, w.Tracker().PersonKey(r)) })
	mg := merger{into: w, other: &told}
	mg.addEntries()
	mg.addDigests()
	mg.noteReplaced()
	for _, theirs := range told.Recipients {
		p := w.Participants.ParticipantOf(theirs.Owner)
		if there := duplicate.Participants.EntryOf(p.Owner); there != nil {
			p.Notify = cmp.Or(p.Notify, there.Notify)
		}
		duplicate.Tracker().SuspectAttempts(theirs) // their results will find no wedding
		w.Messenger().InheritRecipient(theirs)
	}
}

// Relinquish removes the people whom another wedding has inherited, in such a way that [messaging.Messenger.TellRemoved] notifies only their systems.
func (w *Wedding) Relinquish(people []string, now time.Time) {
	for _, p := range w.Participants {
		key := p.PersonKey()
		if !slices.Contains(people, key) {
			continue
		}
		own := func(r *tracking.Recipient) bool { return r.Personal && p.Owner.Includes(r.Owner) }
		w.Notices = slices.DeleteFunc(w.Notices, func(n messaging.Notice) bool { return own(w.Recipients.Peek(n.To)) })
		w.Recipients = slices.DeleteFunc(w.Recipients, own)
		if person := w.People[key]; person != nil {
			*person = answers.Person{Revoked: person.Revoked}
		}
		if p.Removed.IsZero() {
			w.Staffing().Remove(p.ID, now)
		}
	}
}

// Replaces reports whether the stored wedding with a key was a duplicate of the wedding. Its messages may still be pending.
func (w *Wedding) Replaces(key string) bool { return hasHash(w.Replaced, key) }

// Replaces reports whether the stored wedding with a key was a duplicate of the entry's wedding.
func (e *Entry) Replaces(key string) bool { return hasHash(e.Replaced, key) }

func hasHash(hashes []string, text string) bool {
	return len(hashes) > 0 && slices.Contains(hashes, facts.Hash(text))
}
