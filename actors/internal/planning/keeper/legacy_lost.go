package keeper

import (
	"context"

	"github.com/wedsync/wedsync/actors/wedding"
)

// This file exists only for nodes of release 1.4, which do not know LoseNotice.

// Lost is a vendor's report that one of the wedding's own messages did not arrive. The address counts as failed immediately.
type Lost struct {
	To     wedding.Address `json:"to"`
	Reason string          `json:"reason"`
}

// loseNoticeDuringUpgrade reports a lost message in the way that every node knows. The message is not sent again.
func (s *Service) loseNoticeDuringUpgrade(ctx context.Context, key string, to wedding.Address, reason string) error {
	_, err := s.Wake(ctx, key, Wake{Lost: &Lost{To: to, Reason: reason}})
	return err
}
