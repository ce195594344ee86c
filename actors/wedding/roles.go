package wedding

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Refresh gives the participants without a role of their own the current role of their contact, and updates their items. From its
// first call on, new participants get that role too.
func (st Staffing) Refresh(now time.Time) {
	if st.w.Sheets != nil {
		if st.w.ContactRoles == "" { // an earlier release may have read the times in a list differently
			st.w.Sheets.Basis = ""
		}
		defer st.w.noteChanges(st.w.beginChange(), now)
	}
	st.resolveRoles()
	st.w.Vacancies.close(st.w.Participants)
}

// noteJoined resolves the roles after a participant has been added, unless the wedding has never been refreshed.
func (st Staffing) noteJoined() {
	if st.w.ContactRoles != "" {
		st.resolveRoles()
	}
}

// resolveRoles takes the hash first, so that it is outdated if a contact changes meanwhile.
func (st Staffing) resolveRoles() {
	if st.w.policy != nil {
		st.w.ContactRoles = team.HashRoles(st.w.policy, collect.Map(st.w.Participants.Active(), (*team.Participant).PersonKey))
		st.w.Participants.ResolveRoles(st.w.policy)
	}
}

// Channels returns one channel for each supplier who works on the wedding in a role, or in any role if that is empty. It leaves out
// those whom wanted rejects. The channel is the supplier's dashboard, unless the supplier has only others.
func (st Staffing) Channels(role string, wanted func(*team.Participant) bool) (channels []string) {
	snapshot := st.w.Snapshot()
	for _, p := range st.w.Participants.Active() {
		hasRole := role == "" || team.SameRole(p.Role, role)
		if !hasRole || !wanted(p) || snapshot.Withdrawn(p.Owner) {
			continue
		}
		own := st.w.Participants.EntryOf(p.Owner).ChannelsOrDefault() // the same for all of the supplier's roles
		if slices.Contains(own, p.Dashboard()) {
			channels = collect.AppendNew(channels, p.Dashboard())
		} else if len(own) > 0 {
			channels = collect.AppendNew(channels, own[0])
		}
	}
	return channels
}

// Audience says whom an item concerns, given the rows of a wedding's table. The item may be a draft's. It returns the participants
// whom the item names or who have one of its roles, the roles that none of them has, and whether it is for everybody instead.
func Audience(item runsheet.Item, rows []messaging.Row) (named []messaging.Row, unfilled []string, everybody bool) {
	rows = collect.Filter(rows, func(r messaging.Row) bool { return r.Kind == tracking.KindParticipant })
	members := collect.Map(rows, func(r messaging.Row) *team.Participant { return &team.Participant{ID: r.ID, Role: r.Role} })
	audience := runsheet.AudienceOf(members, item)
	named = collect.Filter(rows, func(r messaging.Row) bool { return slices.Contains(audience.Participants, r.ID) })
	return named, audience.Unfilled, audience.Everybody
}
