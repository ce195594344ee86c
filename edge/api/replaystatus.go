package api

import (
	"context"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// ReplayedSought selects the replays for [Local.ReplayEnd].
type ReplayedSought struct {
	Deliveries []string // delivery ids, in full or shortened by ShortID
	After      uint64   // the highest sequence number among the replayed dead letters
}

// ShortID shortens a delivery id for use in forms. The result is still unique among thousands of ids.
func ShortID(id string) string { return id[:min(len(id), 20)] }

// ReplayEnd counts pending and failed replays. The remaining replays were delivered or skipped.
type ReplayEnd struct {
	Waiting int
	Failed  map[string]int // replays that failed again, by reason
}

// ReplayEnd returns the status of replays. It requires the same scopes as list-dead-letters.
func (l Local) ReplayEnd(ctx context.Context, what ReplayedSought) (ReplayEnd, error) {
	return valueOf(call(ctx, l, "list-dead-letters", l.api.replayEnd, &what))
}

func (a *API) replayEnd(ctx context.Context, what *ReplayedSought) (*ReplayEnd, error) {
	open := map[string]bool{}
	for _, id := range what.Deliveries {
		open[ShortID(id)] = true
	}
	// Read the queue first. A failed delivery becomes a dead letter before it leaves the queue, so none is missed.
	waiting, all, err := a.cfg.Incidents.ReadPending(ctx, 0)
	if err != nil {
		return nil, err
	}
	waits := map[string]bool{}
	for _, d := range waiting {
		waits[ShortID(d.ID)] = true
	}
	end := &ReplayEnd{Failed: map[string]int{}}
	const most = 1000
	for after, more := what.After, true; more; {
		letters, err := a.selectDead(ctx, deadFilter{}, after, most)
		if err != nil {
			return nil, err
		}
		for _, b := range letters {
			id := ShortID(b.Letter.Delivery.ID)
			if after = b.Seq; open[id] {
				delete(open, id)
				end.Failed[failedOf(b.Letter)]++
			}
		}
		more = len(letters) == most
	}
	for id := range open {
		if waits[id] || !all { // it may be in the part of the queue that was not read
			end.Waiting++
		}
	}
	return end, nil
}

// failedOf formats a dead letter's reason for display.
func failedOf(l *event.DeadLetter) string { return strings.ReplaceAll(l.Reason, "http_", "HTTP ") }
