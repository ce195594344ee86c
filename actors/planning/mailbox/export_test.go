package mailbox

import (
	"context"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/registry"
)

var ErrRefused = errRefused

// SignIn opens a session, and lists its folders.
func (s *Service) SignIn(ctx context.Context, conn contract.Connection) error {
	x, err := s.open(ctx, &account{conn.(connection), &registry.Entry{}})
	if err != nil {
		return err
	}
	defer x.close()
	_, _, err = x.folders(maxFolders)
	return err
}
