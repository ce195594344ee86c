package keeper

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// earlierAuthor returns the author of an event that an earlier release has accepted from an unknown API key. If an
// owner's key could have published it, it counts as that owner's. If there are several, it changes no wedding.
func (at attributor) earlierAuthor(ev *event.Event) facts.Owner {
	if at.publishers == nil {
		return nil
	}
	switch owners := at.publishers(ev.Channel, ev.AcceptedAt); len(owners) {
	case 0:
		return nil
	case 1:
		return owners[0]
	}
	return facts.Owner{event.AuthorChannel: ev.Channel}
}

// outdated reports whether an earlier release has stored a wedding in a form that saving it again corrects.
func (s *Service) outdated(ctx context.Context, w *wedding.Wedding) bool {
	return w.AdoptComments() || s.hasOldList(ctx, w)
}

// AwaitReplay returns once the weddings have the retained events of earlier releases, or ctx is done.
func (s *Service) AwaitReplay(ctx context.Context) {
	for {
		if done, _ := s.Journal.Weddings().Upgraded(ctx); done || !backoff.Sleep(ctx, pollEvery) { // the next poll retries
			return
		}
	}
}
