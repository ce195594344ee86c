package wedding

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

// absorbTeam adds another wedding's participants, vacancies and draft. The same ID can mean another supplier here, so it also changes
// that stored wedding to use the IDs that its participants get.
func (w *Wedding) absorbTeam(other *Wedding, now time.Time) {
	own := slices.Clone(w.Participants)
	ids := map[string]string{}
	for _, p := range other.Participants {
		old := p.ID
		if same := w.Participants.ParticipantOf(p.Owner); same != nil && len(same.Channels)+len(p.Channels) > 0 {
			w.keepDefaultChannel(same)
			w.keepDefaultChannel(p)
		}
		if !w.Participants.Absorb(own, p) && p.Removed.IsZero() {
			w.NoteSurplus(limitParticipants, p.ID, &facts.Statement{Stamp: facts.StampAt(now), Source: "api"})
		}
		if p.Removed.IsZero() || ids[old] == "" { // a replacement has taken over the items
			ids[old] = p.ID
		}
	}
	w.noteJoined()
	renamed := func(id string) string { return cmp.Or(ids[id], id) }
	for name, f := range other.Facts {
		if strings.HasPrefix(name, facts.ItemPrefix) {
			runsheet.Reassign(f, func(participants []string) []string { return collect.Map(participants, renamed) })
		}
	}
	w.absorbDraft(other, renamed, now)
	for _, v := range other.Vacancies {
		v.Participant = renamed(v.Participant)
		w.addVacancy(v)
	}
}
