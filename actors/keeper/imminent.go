package keeper

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
)

// Imminent reports whether a delivery is about one of today's weddings; see [wedding.Entry.Urgent].
func (s *Service) Imminent(d *event.Delivery) bool {
	return slices.ContainsFunc(append([]string{d.WeddingID}, d.OtherWeddings...), func(id string) bool {
		e := s.Index.Lookup(id)
		return e != nil && e.Urgent(s.Now())
	})
}
