package weddingstore

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/internal/disksync"
)

// Search finds the records that pass a filter. It reads the whole store once, and afterwards only the records saved since.
// It is not safe for concurrent use.
type Search struct {
	store  *Store
	filter func(id string, data []byte) bool
	last   uint64   // the messages up to this sequence have been filtered
	keys   []string // of the records that have passed, in that order
	passed map[string]bool
}

// Search returns a Search. filter gets each record's last complete save and, with an empty id, the beginning
// in its overlay. A record passes if either does, even if that part is outdated.
func (s *Store) Search(filter func(id string, data []byte) bool) *Search {
	return &Search{store: s, filter: filter, passed: map[string]bool{}}
}

// SkipBefore makes a new search ignore the records saved before a time, by the log's clock.
func (s *Search) SkipBefore(ctx context.Context, at time.Time) error {
	_, last, err := s.store.jet.Bounds(ctx, Records)
	if err == nil {
		var first uint64
		first, err = s.store.jet.Since(ctx, Records, ">", at)
		s.last = cmp.Or(first, last+1) - 1
	}
	return s.store.jet.Fail("searching the weddings", err)
}

// Each calls do with the current data of every record that has ever passed, and stops at its first error.
func (s *Search) Each(ctx context.Context, do func(id string, data []byte) error) error {
	if err := s.catchUp(ctx); err != nil {
		return err
	}
	for _, key := range s.keys {
		r, err := s.store.readRecord(ctx, key)
		if ignoreMissing(err) != nil {
			return s.store.jet.Fail("searching the weddings", err)
		}
		if err != nil {
			continue // it has been removed
		}
		if err := do(r.Key, r.Data); err != nil {
			return err
		}
	}
	return nil
}

// Scrub completes the rewriting of the records that have passed; see [Store.Scrub].
func (s *Search) Scrub(ctx context.Context) error {
	err := s.catchUp(ctx)
	for i := 0; i < len(s.keys) && err == nil; i++ {
		err = s.store.clearOutdatedOverlay(ctx, s.keys[i])
	}
	log := s.store.cfg.Log
	return s.store.jet.Fail("scrubbing the weddings", cmp.Or(err, log.Sync(ctx, Records, disksync.All), log.Sync(ctx, Index, disksync.All)))
}

func (s *Search) catchUp(ctx context.Context) (err error) {
	s.last, err = s.store.scan(ctx, ">", s.last, func(seq uint64, subject string, body []byte) error {
		_, key, _ := strings.Cut(subject, ".")
		if !s.passed[key] && s.passes(seq, subject, body) {
			s.passed[key] = true
			s.keys = append(s.keys, key)
		}
		return nil
	})
	return err
}

func (s *Search) passes(seq uint64, subject string, body []byte) bool {
	if strings.HasPrefix(subject, OverlayPrefix) {
		beginning, ok := beginningOf(body)
		return len(body) > 0 && (!ok || s.filter("", beginning))
	}
	r, err := recordOf(body, seq)
	if err != nil {
		s.store.jet.Undecodable(Records, seq, subject, err)
		return false
	}
	return s.filter(r.Key, r.Data)
}
