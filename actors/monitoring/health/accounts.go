package health

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/times"
)

// withUsers returns the given IDs, and those of the integrations that share their accounts.
func (s *Service) withUsers(ids []string) []string {
	all := slices.Clone(ids)
	for _, id := range ids {
		all = append(all, s.Registry.AccountUsers(id)...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// addUsers adds the integrations that share an account to the account's health. It does nothing for any other integration.
func (s *Service) addUsers(h *event.Health, found *surveyResult) {
	users := s.Registry.AccountUsers(h.Integration)
	h.Shared.Addresses = len(users)
	for _, id := range users {
		user := found.live[id]
		h.Shared.Pending += user.InLine()
		h.Shared.Scheduled += user.Scheduled + found.scheduled[id].Count
		h.Shared.WaitingSince = times.Earlier(h.Shared.WaitingSince, user.WaitingSince)
		if user.Attempts > 0 {
			succeeded := h.SuccessRate*float64(h.Attempts) + user.SuccessRate*float64(user.Attempts)
			h.Attempts += user.Attempts
			h.SuccessRate = succeeded / float64(h.Attempts)
		}
	}
	if h.State == event.Idle && h.Attempts > 0 {
		h.State = event.Healthy
	}
}
