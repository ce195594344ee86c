package mirror

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// replacesItems reports whether a mirror's writes remove items and add at least as many valid ones, as a form does that saves a run sheet
// with new IDs. It changes the mirror, but not the wedding.
func (s *subject) replacesItems(ctx context.Context, trial *mirror) bool {
	removed, added := 0, [][]int{} // the writes of each new item
	for _, n := range trial.combine(setItem, removeItem) {
		switch key := (rowKey{kindItem, n.id}); {
		case n.removed && s.present[key]:
			removed++
		case !n.removed && s.isNew(key):
			added = append(added, n.rows)
		}
	}
	if removed == 0 || len(added) < removed {
		return false
	}
	trial.rehearsed = s.withNewcomers(trial)
	if trial.writeFacts(ctx, nil) != nil {
		return false
	}
	refusals := trial.allRefusals()
	added = slices.DeleteFunc(added, func(writes []int) bool {
		return slices.ContainsFunc(writes, func(i int) bool { return refusals[i] != nil })
	})
	return len(added) >= removed
}

// withNewcomers returns the wedding with the participants that a mirror's writes add, because their items may name them.
func (s *subject) withNewcomers(m *mirror) *wedding.Wedding {
	w := *s.wedding
	w.Participants = slices.Clone(w.Participants)
	for _, n := range m.combine(setParticipant, removeParticipant) {
		if !n.removed && w.Participants.ParticipantByID(n.id) == nil {
			newcomer := &team.Participant{ID: n.id, Role: n.given(true).text("role"), Owner: facts.Owner{facts.SupplierVar: n.id}}
			w.Participants = append(w.Participants, newcomer)
		}
	}
	return &w
}
