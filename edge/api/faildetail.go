package api

import (
	"context"
	"sort"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/access"
)

const (
	// deadDisorder is how far the times of dead letters may be out of their order in the log.
	deadDisorder = 5 * time.Second
	// deadSearched is the number of dead letters near a given time that failureDetail reads.
	deadSearched = 1000
)

// failureDetail explains why a delivery was dead-lettered at the given time without an attempt. Only its dead letter
// has that text, so the result is "" if the letter is gone, cannot be read, or is hidden from the caller.
func (a *API) failureDetail(ctx context.Context, c caller, integration, id string, died time.Time) string {
	if !c.Has(access.DeadRead) {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, logWait)
	defer cancel()
	read := func(after, limit int) []journal.StoredDeadLetter {
		letters, _ := a.cfg.Dead.DeadLetters(ctx, journal.DeadQuery{Integration: integration, After: uint64(after), Limit: limit})
		return letters
	}
	reached := func(after int) bool {
		next := read(after, 1)
		return len(next) == 0 || next[0].Letter.DiedAt.After(died.Add(-deadDisorder))
	}
	end := 0
	for !reached(end) {
		end = 16*end + 16
	}
	for _, stored := range read(sort.Search(end, reached), deadSearched) {
		if stored.Letter.Delivery.ID == id {
			detail := stored.Letter.Detail
			a.maskTexts(integration, &detail)
			return detail
		}
	}
	return ""
}
