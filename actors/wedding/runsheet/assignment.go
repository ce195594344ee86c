package runsheet

import (
	"encoding/json"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// CheckParticipants returns an error if an entry of a published list names a participant that the team has never had. scope is that
// of facts.Statement: a supplier's list cannot assign items to others. mayJoin, if set, accepts the IDs of suppliers whom events
// may be about to add.
func CheckParticipants(list json.RawMessage, tm team.Team, scope string, mayJoin func(id string) bool) *event.FieldError {
	var all []json.RawMessage
	_ = event.Decode(list, &all) // CheckList reports the error
	for i, raw := range all {
		var e entry
		_ = event.Decode(raw, &e.fields) // a line has no fields
		ids, _ := e.participants()
		for _, id := range ids {
			own := slices.ContainsFunc(tm.ParticipantsOf(scope), func(p *team.Participant) bool { return p.ID == id })
			switch {
			case scope != "" && !own:
				return entryError(i, facts.InvalidField("participants", "%.80q cannot be named in a supplier's own list; leave the field out", id))
			case !hasWorked(tm, id) && (mayJoin == nil || !mayJoin(id)):
				return entryError(i, facts.InvalidField("participants", "%.80q does not work on this wedding; correct the id, or add the participant first", id))
			}
		}
	}
	return nil
}

func hasWorked(tm team.Team, id string) bool {
	return tm.Find(func(p *team.Participant) bool { return p.ID == id }) != nil
}

// assignEntries gives the items of a merged list the participants that its entries name. A list of release 1.7 or earlier may mean guests
// by that field, so it counts only if it names a person who works or has worked on the wedding.
func (sc *Schedule) assignEntries(l *list) {
	for _, e := range l.entries {
		ids, given := e.participants()
		known := slices.ContainsFunc(ids, func(id string) bool { return hasWorked(sc.team, id) })
		if given && (len(ids) == 0 || known || l.Partial) {
			e.slot.Participants, e.slot.Info = ids, false
		}
	}
}

// participants returns the sorted IDs in an entry's field of that name, which has one ID or a list of them. Any other value is
// returned as JSON.
func (e *entry) participants() (ids []string, given bool) {
	raw := e.fields["participants"]
	if facts.IsBlank(raw) {
		return nil, false
	}
	var values []json.RawMessage
	if event.Decode(raw, &values) != nil {
		values = []json.RawMessage{raw}
	}
	for _, value := range slices.DeleteFunc(values, facts.IsBlank) {
		id, ok := textOf(value)
		if !ok {
			id = string(value)
		}
		ids = append(ids, id)
	}
	return slices.Compact(slices.Sorted(slices.Values(ids))), true
}
