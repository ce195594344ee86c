package admission

import (
	"context"
	"errors"
	"sync"

	"github.com/wedsync/wedsync/cluster/journal"
)

// deadIndex caches which deliveries are dead letters, for one integration at a time. It lets a replay of thousands
// of dead letters read each of them only once.
type deadIndex struct {
	mu          sync.Mutex
	integration string
	last        uint64            // sequence number of the newest dead letter read
	letters     map[string]uint64 // dead letter sequence numbers by delivery ID
}

// has reports whether a delivery is currently a dead letter.
func (x *deadIndex) has(ctx context.Context, log *journal.Journal, integration, delivery string) (bool, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.integration != integration {
		x.integration, x.last, x.letters = integration, 0, map[string]uint64{}
	}
	for {
		found, err := log.DeadLetters(ctx, journal.DeadQuery{Integration: integration, After: x.last, Limit: deadPage})
		if err != nil {
			return false, err
		}
		if len(found) == 0 {
			break
		}
		for _, l := range found {
			x.last, x.letters[l.Letter.Delivery.ID] = l.Seq, l.Seq
		}
	}
	seq, ok := x.letters[delivery]
	if !ok {
		return false, nil
	}
	_, err := log.DeadLetter(ctx, seq)
	if errors.Is(err, journal.ErrNotFound) { // it was replayed or discarded
		delete(x.letters, delivery)
		return false, nil
	}
	return true, err
}

const deadPage = 1000
