package api

import (
	"context"
	"maps"
	"strings"

	"github.com/wedsync/wedsync/cluster/journal"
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
	return run(ctx, l, "list-dead-letters", func(ctx context.Context) (ReplayEnd, error) { return l.api.replayEnd(ctx, what) })
}

func (a *API) replayEnd(ctx context.Context, what ReplayedSought) (end ReplayEnd, err error) {
	open := map[string]bool{}
	for _, id := range what.Deliveries {
		open[ShortID(id)] = true
	}
	// Read the queue first. A failed delivery becomes a dead letter before it leaves the queue, so none is missed.
	waiting, all, err := a.cfg.Incidents.ReadPending(ctx, 0)
	if err != nil {
		return end, err
	}
	waits := map[string]bool{}
	for _, d := range waiting {
		waits[ShortID(d.ID)] = true
	}
	end.Failed = map[string]int{}
	for after, more := what.After, true; more; {
		letters, next, err := a.selectDead(ctx, DeadFilter{}, after, 1000)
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

// DeadLetter is the API representation of a dead letter.
type DeadLetter = buriedLetter

// Replayed is the result of [Local.ReplayMany].
type Replayed = replayedMany

// DeadLetters returns a page of dead letters (list-dead-letters). Pass next as after to get the next page. On
// the last page, next is 0.
func (l Local) DeadLetters(ctx context.Context, f DeadFilter, after uint64, limit int) (_ []DeadLetter, next uint64, err error) {
	p, err := bodyOf(call(ctx, l, "list-dead-letters", l.api.listDead, &deadListInput{f, after, limit}))
	return p.Items, p.Next, err
}

// DeadLetter returns a dead letter (get-dead-letter).
func (l Local) DeadLetter(ctx context.Context, seq uint64) (DeadLetter, error) {
	return bodyOf(call(ctx, l, "get-dead-letter", l.api.getDead, &deadInput{seq}))
}

// Replay replays a dead letter (replay-dead-letter).
func (l Local) Replay(ctx context.Context, seq uint64) (ReplayedOne, error) {
	done, err := bodyOf(call(ctx, l, "replay-dead-letter", l.api.replayDead, &deadInput{seq}))
	return ReplayedOne{Seq: seq, Delivery: done.Delivery, Superseded: done.Superseded}, err
}

// ReplayMany replays the dead letters that match the filter (replay-dead-letters).
func (l Local) ReplayMany(ctx context.Context, f DeadFilter, after uint64, limit int, dryRun bool) (Replayed, error) {
	in := &replayManyInput{}
	in.Body.DeadFilter, in.Body.After, in.Body.Limit, in.Body.DryRun = f, after, limit, dryRun
	return bodyOf(call(ctx, l, "replay-dead-letters", l.api.replayMany, in))
}

// Discard deletes a dead letter (discard-dead-letter).
func (l Local) Discard(ctx context.Context, seq uint64) error {
	return errOf(call(ctx, l, "discard-dead-letter", l.api.discardDead, &deadInput{seq}))
}

// deadCounter is implemented by a Dead that can count without listing.
type deadCounter interface {
	DeadCounts(ctx context.Context) (map[string]uint64, error)
}

var _ deadCounter = (*journal.Journal)(nil)

// DeadCounts returns the number of dead letters of each integration that the caller can access. It has the requirements of
// list-dead-letters.
func (l Local) DeadCounts(ctx context.Context) (map[string]uint64, error) {
	return run(ctx, l, "list-dead-letters", func(ctx context.Context) (map[string]uint64, error) {
		counter, ok := l.api.cfg.Dead.(deadCounter)
		if !ok {
			return map[string]uint64{}, nil
		}
		counts, err := counter.DeadCounts(ctx)
		maps.DeleteFunc(counts, func(id string, _ uint64) bool { return !l.api.reachable(callerOf(ctx), id) })
		return counts, err
	})
}
