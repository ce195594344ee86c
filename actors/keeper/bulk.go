package keeper

import (
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// The introductions that follow an import are bulk work too. A later command may add their notices, so the Keeper remembers the
// import, in memory only.

// bulkLasts is how long after a request of bulk work a wedding's introductions belong to that work.
const bulkLasts = time.Minute

// introduces reports whether a command can cause an introduction.
func introduces(c Command) bool {
	switch c.(type) {
	case *SetParticipant, *Welcome, *AskAgain:
		return true
	}
	return false
}

func (k *Keeper) inBulkWork() bool { return !k.bulkAt.IsZero() && k.Now().Sub(k.bulkAt) <= bulkLasts }

// markBulk marks the introductions that bulk work has caused, among the notices after a number. w may be nil.
func (k *Keeper) markBulk(w *wedding.Wedding, after uint64) {
	if w == nil || !k.inBulkWork() {
		return
	}
	for _, n := range w.Notices {
		if n.Number > after && n.Update != nil && n.Update.Occasion == event.Introduction {
			n.Update.Bulk = true
		}
	}
}
