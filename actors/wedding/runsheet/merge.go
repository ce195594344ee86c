package runsheet

import (
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// SeparateItems gives a new ID to each item of a duplicate whose ID the wedding uses too, for the suppliers who would lose it.
func (sc *Schedule) SeparateItems(other *Schedule) {
	taken := func(name string) bool { return sc.facts[name] != nil || other.facts[name] != nil }
	for _, theirs := range other.slots {
		name := facts.ItemPrefix + theirs.id
		if theirs.id == facts.Ceremony || sc.facts[name] == nil || other.facts[name] == nil {
			continue
		}
		losing := collect.Filter(theirs.staff(), func(id string) bool {
			p := other.team.ParticipantByID(id)
			return p != nil && sc.lacksItem(p, theirs)
		})
		if len(losing) > 0 {
			kept := &facts.Fact{Claims: []facts.Claim{other.facts[name].Current()}}
			Reassign(kept, func([]string) []string { return losing })
			other.facts[facts.FirstFree(fmt.Sprintf("%s%.60s", facts.ItemPrefix, theirs.id), taken)] = kept
		}
	}
}

// lacksItem reports whether the wedding's item with the same ID cannot stand for one that a supplier has in a duplicate. If the
// supplier has the same role in both, an item that has the same title or was deleted is the planner's decision.
func (sc *Schedule) lacksItem(p *team.Participant, theirs *slot) bool {
	own, roles := sc.find(theirs.id), sc.counterparts(p)
	isNew := len(roles) == 0
	switch {
	case own == nil:
		return isNew
	case facts.Slug(own.Title) == facts.Slug(theirs.Title):
		getsOwn := own.forEverybody() || own.hasRole(p.Role) || own.names(sc.team.ParticipantsOf(p.PersonKey()))
		return isNew && !getsOwn
	}
	return !own.names(roles)
}

// counterparts returns the wedding's participants who are the same supplier as one in a duplicate, and not in another role.
func (sc *Schedule) counterparts(p *team.Participant) []*team.Participant {
	return collect.Filter(sc.team.ParticipantsOf(p.PersonKey()), func(own *team.Participant) bool {
		return team.MayBeSameRole(own.Role, p.Role)
	})
}

// NewAtCeremony returns the participants whom only a duplicate has, and whom its ceremony names.
func (sc *Schedule) NewAtCeremony(other *Schedule) []*team.Participant {
	ceremony := other.find(facts.Ceremony)
	return collect.Filter(other.team.Active(), func(p *team.Participant) bool {
		return ceremony != nil && slices.Contains(ceremony.staff(), p.ID) && len(sc.counterparts(p)) == 0
	})
}

// Reassign changes the participants in each claim of an item, unless that claim is for everybody.
func Reassign(f *facts.Fact, change func(participants []string) []string) {
	for i, c := range f.Claims {
		item, ok := ReadItem(c.Value)
		if !ok || len(item.Participants) == 0 {
			continue
		}
		changed := slices.Compact(slices.Sorted(slices.Values(change(item.Participants))))
		if !slices.Equal(changed, item.Participants) {
			item.Participants = changed
			text, _ := event.Encode(item) // an item cannot fail
			f.Claims[i].Value = string(text)
		}
	}
}
