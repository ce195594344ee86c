package keeper

import (
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
)

// A wedding notifies each node once when it has saved that node's deferred reports, so that no delivery has to ask.

const (
	// saveResultTimeout is how long a node waits for a SaveResult. One of its deliveries then asks for a checkpoint.
	saveResultTimeout = time.Second
	// saveKeptFor is how long a late SaveResult is still recognized.
	saveKeptFor = 20 * time.Second
)

// SaveResult reports the end of the write that Result.SaveID has named.
type SaveResult struct {
	ID     uint64
	Stored bool
}

// AnnounceSave prepares a deferred report's result for another node. notify is called after the write, unless an earlier
// result has arranged that for the same node.
func (r *Result) AnnounceSave(node string, notify func(SaveResult)) {
	n := r.save
	if n == nil {
		return
	}
	r.SaveID = n.id
	if _, arranged := n.announced.LoadOrStore(node, true); !arranged {
		n.then(func(stored bool) { notify(SaveResult{ID: n.id, Stored: stored}) })
	}
}

// RemoteSaves follows the writes of weddings on other nodes. The zero value is ready for concurrent use.
type RemoteSaves struct {
	mu    sync.Mutex
	saves map[uint64]*nextSave
}

// Expect lets a result from another node wait for its write.
func (s *RemoteSaves) Expect(r *Result) {
	if r.SaveID != 0 {
		r.save = s.find(r.SaveID)
	}
}

// Finish ends the waits for a write. The notice may arrive before the results that name it.
func (s *RemoteSaves) Finish(notice SaveResult) { s.find(notice.ID).finish(notice.Stored) }

func (s *RemoteSaves) find(id uint64) *nextSave {
	s.mu.Lock()
	defer s.mu.Unlock()
	if n := s.saves[id]; n != nil {
		return n
	}
	n := new(nextSave)
	collect.Put(&s.saves, id, n)
	time.AfterFunc(saveResultTimeout, func() { n.finish(false) })
	time.AfterFunc(saveKeptFor, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.saves, id)
	})
	return n
}
