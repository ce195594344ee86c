package keeper

import (
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// NeedsRefresh reports whether a wedding must be woken to follow the roles in its participants' contacts. It reads only memory.
func (s *Service) NeedsRefresh(e *wedding.Entry) bool {
	return e.ContactRoles != team.HashRoles(s.Policy(), e.Owners)
}

// ShowRoles resolves the roles in a reader's copy of a wedding that has never been refreshed, such as an earlier release's past wedding.
func (s *Service) ShowRoles(w *wedding.Wedding) {
	if w != nil && w.ContactRoles == "" {
		w.Participants.ResolveRoles(s.Policy())
	}
}
