package deliveries

import (
	"context"
	"maps"
	"strings"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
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
func (svc *Service) ReplayEnd(ctx context.Context, what ReplayedSought) (ReplayEnd, error) {
	return op.Run(ctx, svc.cfg.Audit, "list-dead-letters", op.Needs(access.DeadRead), func(ctx context.Context) (ReplayEnd, error) { return svc.replayEnd(ctx, what) })
}

func (svc *Service) replayEnd(ctx context.Context, what ReplayedSought) (end ReplayEnd, err error) {
	open := map[string]bool{}
	for _, id := range what.Deliveries {
		open[ShortID(id)] = true
	}
	// Read the queue first. A failed delivery becomes a dead letter before it leaves the queue, so none is missed.
	waiting, all, err := svc.cfg.Incidents.ReadPending(ctx, 0)
	if err != nil {
		return end, err
	}
	waits := map[string]bool{}
	for _, d := range waiting {
		waits[ShortID(d.ID)] = true
	}
	end.Failed = map[string]int{}
	for after, more := what.After, true; more; {
		letters, next, err := svc.selectDead(ctx, DeadFilter{}, after, 1000)
		if err != nil {
			return end, err
		}
		for _, b := range letters {
			id := ShortID(b.Letter.Delivery.ID)
			if open[id] {
				delete(open, id)
				end.Failed[strings.ReplaceAll(b.Letter.Reason, "http_", "HTTP ")]++
			}
		}
		after, more = next, next != 0
	}
	for id := range open {
		if waits[id] || !all { // it may be in the part of the queue that was not read
			end.Waiting++
		}
	}
	return end, nil
}

// DeadCounts returns the number of dead letters of each integration that the caller can access. It has the requirements of
// list-dead-letters.
func (svc *Service) DeadCounts(ctx context.Context) (map[string]uint64, error) {
	return op.Run(ctx, svc.cfg.Audit, "list-dead-letters", op.Needs(access.DeadRead), func(ctx context.Context) (map[string]uint64, error) {
		counts, err := svc.cfg.Log.DeadCounts(ctx)
		maps.DeleteFunc(counts, func(id string, _ uint64) bool { return !visible.Reachable(svc.cfg.Registry, op.CallerOf(ctx), id) })
		return counts, err
	})
}
