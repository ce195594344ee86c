package weddings

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// cancelSiblings applies a cancellation that names only a couple to the couple's other upcoming weddings. key is that of
// the wedding that has it already.
func (s *Service) cancelSiblings(ctx context.Context, st *wedding.Statement, key string) error {
	if st.ForSibling(event.WeddingName{}) == nil || key != wedding.PublicID(key) {
		return nil
	}
	couple, now, agency := st.Named()[0].ID, s.Now(), s.Index.AgencyOf(key)
	siblings, err := NewClient(s).Find(ctx, wedding.Query{Match: func(e *wedding.Entry) bool {
		return slices.Contains(e.CoupleIDs, couple) && e.Key != key && e.Private == "" && e.Agency == agency && e.OnOrAfter(now)
	}})
	for _, e := range siblings {
		if err == nil {
			_, err = s.try(ctx, e.Key, &Command{Apply: &Apply{Statement: st.ForSibling(e.Names()[0])}})
		}
	}
	return err
}
