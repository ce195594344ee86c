package wedding

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Absorb adds everything in another record of the same wedding, and makes its ID an alias. It changes the other record.
func (w *Wedding) Absorb(other *Wedding, now time.Time) {
	w.absorbIDs(other)
	w.Agency = cmp.Or(w.Agency, other.Agency)
	other.adoptSheets()
	w.absorbEntries(other)
	before := w.beginChange()
	w.absorbTeam(other, now)
	w.absorbFacts(other)
	w.Channels = addChannels(w.Channels, other.Channels...)
	w.absorbAnswers(other)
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
			w.add(name, c)
		}
		if c := other.Facts[name].Dissent; c != nil {
			w.dispute(name, *c)
		}
	}
	for name, c := range other.Problems {
		w.addProblem(name, c)
	}
}

// absorbAnswers adds another record's links and remarks, and keeps each person's later answer.
func (w *Wedding) absorbAnswers(other *Wedding) {
	w.Secrets = append(w.Secrets, other.Secrets...)
	for key, p := range other.People {
		own := w.person(key)
		revoked := mergeRevocations(own.Revoked, p.Revoked)
		if own.Answer == nil || p.Answer != nil && p.Answer.At.After(own.Answer.At) {
			*own = *p
		}
		own.Revoked = revoked
	}
	for _, r := range other.Remarks {
		w.keepRemark(r)
	}
}

// absorbDeliveries adds what another record has sent, is sending and still has to send.
func (w *Wedding) absorbDeliveries(other *Wedding) {
	w.inheritDigests(other)
	w.Notified = max(w.Notified, other.Notified) // a turn's key has the number of its notice, and must stay unique
	for _, n := range other.Notices {
		other.Peek(n.To).rekey(updateKey(n.Number), updateKey(w.Notified+1))
		w.notify(n)
	}
	for _, theirs := range other.Recipients {
		if !theirs.Personal {
			w.absorbRecipient(theirs)
			continue
		}
		theirs.doubt() // the other record's actor may have started an attempt
		r := w.inheritTold(theirs)
		r.Finished = max(r.Finished, theirs.Finished)
		r.Pending = append(r.Pending, theirs.Pending...)
	}
}
