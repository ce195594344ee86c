package quota

import (
	"context"
	"fmt"
	"strconv"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
	"github.com/wedsync/wedsync/cluster/stream"
)

// AddDeadLetter stores a dead letter. If its owner's share is full, the owner's oldest dead letters are evicted first.
// A webhook with an unknown name is not worth that, and fails with journal.ErrFull.
func (s *Shares) AddDeadLetter(ctx context.Context, letter *event.DeadLetter) error {
	var r Reservation
	if sh := s.dead.shareOf(letter.Delivery.Integration); sh != nil {
		data, err := event.Encode(letter)
		if err != nil {
			return fmt.Errorf("encode the dead letter: %w", err)
		}
		if r, err = sh.reserveDead(ctx, int64(len(data)), !letter.HasUnknownName()); err != nil {
			return err
		}
	}
	err := s.Journal.AddDeadLetter(ctx, letter)
	r.Release(err == nil)
	return err
}

// reserveDead reserves room for a dead letter. It evicts only as much as the node adds, so an owner who was already
// above the limit keeps that much. If there is too little to evict, the dead letter is stored anyway, and the credit
// stays negative until the next eviction.
func (sh *share) reserveDead(ctx context.Context, size int64, mayEvict bool) (Reservation, error) {
	if err := sh.lock.Acquire(ctx, 1); err != nil {
		return Reservation{}, err
	}
	defer sh.lock.Release(1)
	if sh.raiseCredit(0) < size {
		room, err := sh.room(ctx, size+sh.step())
		if err != nil {
			return Reservation{}, err
		}
		sh.part.mu.Lock()
		sh.credit = max(sh.credit, room)
		need := size - sh.credit
		sh.part.mu.Unlock()
		if need > 0 {
			if !mayEvict {
				return Reservation{}, fmt.Errorf("the owner's share of the dead letters (%s): %w", sh.part.setting, stream.ErrFull)
			}
			if err := sh.evict(ctx, need); err != nil {
				return Reservation{}, err
			}
		}
	}
	sh.part.mu.Lock()
	defer sh.part.mu.Unlock()
	return sh.reserve(size), nil
}

// raiseCredit adds to the credit and returns the result.
func (sh *share) raiseCredit(size int64) int64 {
	sh.part.mu.Lock()
	defer sh.part.mu.Unlock()
	sh.credit += size
	return sh.credit
}

// evict removes the owner's oldest dead letters to free need bytes. The caller must hold the lock.
func (sh *share) evict(ctx context.Context, need int64) error {
	s := sh.part.shares
	count, freed, err := sh.usage.Evict(ctx, need, sh.step(), s.recordEviction)
	sh.raiseCredit(freed)
	if count > 0 {
		s.reached.WithLabelValues(sh.part.setting).Add(float64(count))
		s.Log.Warn().Str("owner", sh.tenant).Int64("count", count).Str("setting", sh.part.setting).
			Msg("an owner's share of the dead letters is full; its oldest dead letters were removed and recorded in the audit log")
	}
	return err
}

// recordEviction writes an audit record for a dead letter that is about to be evicted.
func (s *Shares) recordEviction(ctx context.Context, l workqueue.StoredDeadLetter) error {
	d := &l.Letter.Delivery
	audit := &event.Audit{
		At: s.Now().UTC(), Actor: "system", Action: "dead.evict", Target: strconv.FormatUint(l.Seq, 10), Outcome: "ok",
		Detail: fmt.Sprintf("delivery %s to integration %s (%s) was removed because of owners.deadPercent", d.ID, d.Integration, l.Letter.Reason),
	}
	if entry, ok := s.Registry.Lookup(d.Integration); ok {
		audit.Owner = entry.Integration.Owner
	}
	return s.Journal.Record(ctx, "evict:"+audit.Target+":"+d.ID, &event.Record{V: event.Version, Node: s.Node, Audit: audit})
}
