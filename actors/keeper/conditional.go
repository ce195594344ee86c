package keeper

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// closedFor is how long a deletion holds back changes. It outlasts the request, and ends in case that is interrupted.
const closedFor = 30 * time.Second

// Close holds back changes while the wedding is being deleted; see wedding.Wedding.ClosedUntil.
type Close struct{}

func (*Close) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	k.w.ClosedUntil = k.Now().UTC().Add(closedFor)
	return Result{}, nil
}

// closed reports whether the wedding is being deleted.
func (k *Keeper) closed() bool { return k.Now().Before(k.w.ClosedUntil) }

// outdates reports whether the wedding fails a request's condition. A merge that has begun must be completed.
func (k *Keeper) outdates(r Request) bool {
	_, merges := r.Command.(*Merge)
	if merges && k.closed() {
		return true
	}
	resumes := merges && k.w.Merging
	return r.IfVersion != nil && *r.IfVersion != k.w.Version && !resumes
}
