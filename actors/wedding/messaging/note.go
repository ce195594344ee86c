package messaging

import (
	"slices"
	"strconv"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// An update includes the notes of the changes that it passes on. The wedding keeps only their events' stamps, and the composer reads
// the text from the log.

// hasNoteForAll reports whether the product or the couple has published a note on the couple's channel. Any other note is meant only
// for the readers of its channel.
func (rc *RecentChanges) hasNoteForAll(s *facts.Statement) bool {
	name := facts.DetailPrefix + facts.Hash(s.Event.Type+" notes")
	if !facts.HasFact(s.Details, name) || facts.BySupplier(s) {
		return false
	}
	return slices.Contains(rc.Snapshot.Couple().Channels, s.Channel)
}

// missedNotes returns a detail for each note of the changes that an update brings to a participant's address.
func (rc *RecentChanges) missedNotes(r *tracking.Recipient, names []string) (notes []event.Fact) {
	p := rc.Team.ParticipantOf(r.Owner)
	if p == nil || !r.Personal {
		return nil
	}
	for _, c := range rc.missedChanges(r, names...) {
		if c.Note.Seq != 0 && !p.Joined.After(c.Accepted) {
			position := strconv.FormatUint(c.Note.Seq, 10)
			notes = append(notes, event.Fact{Name: facts.DetailPrefix + "note" + position, Value: position, Stamp: c.Note})
		}
	}
	return notes
}
