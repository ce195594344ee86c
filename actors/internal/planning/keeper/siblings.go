package keeper

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/rules/facts"
	"github.com/wedsync/wedsync/actors/wedding"
)

// cancelSiblings applies a cancellation that names only a couple to the couple's other upcoming weddings. key is that of
// the wedding that has it already.
func (s *Service) cancelSiblings(ctx context.Context, st *facts.Statement, key string) error {
	siblings, err := s.siblings(ctx, st, key)
	for _, e := range siblings {
		if err == nil {
			_, err = s.try(ctx, e.Key, &Apply{Statement: st.ForSibling(e.Names()[0])})
		}
	}
	return err
}

// siblings returns the weddings that a statement cancels besides the one with the given key.
func (s *Service) siblings(ctx context.Context, st *facts.Statement, key string) ([]*wedding.Entry, error) {
	if st.ForSibling(event.WeddingName{}) == nil || key != facts.PublicID(key) {
		return nil, nil
	}
	couple, now, agency := st.Named()[0].ID, s.Now(), s.Index.AgencyOf(st.Named()[0].String())
	return s.Index.FindCurrent(ctx, wedding.Query{Match: func(e *wedding.Entry) bool {
		other := e.Key != key && e.Private == "" && e.Agency == agency
		return other && slices.Contains(e.CoupleIDs, couple) && e.OnOrAfter(now)
	}})
}
