package contacts

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// Upkeep has the background jobs for contacts. Every node runs them.
type Upkeep struct {
	*deps.Common
	Contacts *Service
}

// repairEvery is how often a node looks for changes of contacts that were interrupted.
const repairEvery = time.Second

// Repair reconciles each contact that has been pending since the previous look, until ctx is done.
func (u *Upkeep) Repair(ctx context.Context) {
	previous := u.Registry.Contacts.Pending()
	for {
		pending := u.Registry.Contacts.Pending()
		for id, revision := range pending {
			if previous[id] != revision {
				continue // its request is probably still running
			}
			if err := u.Registry.Contacts.Reconcile(ctx, id); err != nil && ctx.Err() == nil {
				u.Log.Warn().Err(err).Str("contact", id).Msg("cannot complete an interrupted change of a contact; retrying")
			}
		}
		previous = pending
		if !backoff.Sleep(ctx, repairEvery) {
			return
		}
	}
}
