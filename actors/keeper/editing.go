package keeper

import (
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/waits"
	"github.com/wedsync/wedsync/actors/wedding/editing"
)

// longestEdit is how long an edit can delay a wedding's notices.
const longestEdit = time.Second

// BeginEdit announces a series of changes to a wedding, so that this node wakes it once at their end instead of after each. It is
// only a hint, and locks nothing. The caller must call end once.
func (s *Service) BeginEdit(id string) (end func()) {
	key, ended := id, make(chan struct{})
	if e := s.Index.Lookup(id); e != nil {
		key = e.Key
	}
	s.edits.Store(key, ended)
	return func() {
		s.edits.CompareAndDelete(key, ended)
		close(ended)
	}
}

// AwaitEdit waits briefly for the end of this node's current edit of the wedding with a key, if there is one.
func (s *Service) AwaitEdit(ctx context.Context, key string) {
	edit, _ := s.edits.Load(key)
	if ended, ok := edit.(chan struct{}); ok {
		limited, cancel := context.WithTimeout(ctx, longestEdit)
		defer cancel()
		_ = waits.Await(limited, ended) // the notices are sent in any case
	}
}

// DismissConflict hides the conflict about a fact, or else the problem with that name.
type DismissConflict struct {
	Fact string
}

func (c *DismissConflict) validate() error { return requireID("fact", c.Fact) }

func (c *DismissConflict) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	return Result{NotFound: !k.w.Conflicts().Reject(k.Directory(), c.Fact, k.Now())}, nil
}

// SetImported stores the checksums of an import.
type SetImported struct {
	Checksums map[string]string
}

func (c *SetImported) validate() error {
	if len(c.Checksums) == 0 {
		return errors.New("it has no checksums")
	}
	return nil
}

func (c *SetImported) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	k.w.Imported = c.Checksums
	return Result{}, nil
}

// SaveDraft replaces a wedding's draft, unless its revision has changed.
type SaveDraft struct {
	Revision uint64        `json:"revision"`
	Draft    editing.Draft `json:"draft"`
}

func (c *SaveDraft) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	if err := k.verify(ctx); err != nil || k.w.Editor().DraftRevision() != c.Revision {
		return Result{Changed: true}, err
	}
	k.w.Draft.Replace(c.Draft, k.Now())
	return Result{}, nil
}
