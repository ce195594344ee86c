package migration

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/progress"
)

var errNotLeading = errors.New("another node maintains the weddings now")

// separateWeddings checks the stored weddings in which release 1.2 may have merged several weddings, and takes them apart.
func (m *Migration) separateWeddings(ctx context.Context) error {
	unchecked, keyOf, err := m.findUnchecked(ctx)
	if err != nil || len(unchecked) == 0 {
		return err
	}
	m.Weddings.Log.Info().Int("weddings", len(unchecked)).Msg("checking the weddings of an earlier release")
	// A repair adds events to the backlog. If they were applied before it, they would be lost with the other weddings' facts.
	resume, err := m.Weddings.PauseCatchUp(ctx)
	if err != nil {
		return err
	}
	defer resume()
	seen, pairs, err := m.sightings(ctx, keyOf)
	var others []*facts.Statement
	for i := 0; i < len(unchecked) && err == nil; i++ {
		var more []*facts.Statement
		more, err = m.repair(ctx, unchecked[i], seen[unchecked[i]], pairs)
		others = append(others, more...)
	}
	// A couple's ID leads to a wedding only after its pair.
	slices.SortStableFunc(others, func(a, b *facts.Statement) int { return len(b.Names) - len(a.Names) })
	for _, st := range others {
		_, failed := m.Weddings.Do(ctx, st.IDs[0], &keeper.Apply{Statement: st})
		err = errors.Join(err, failed)
	}
	return err
}

// findUnchecked returns the keys of the unchecked weddings, and the key for each of their bare IDs. It does not use the index, because an
// interrupted repair may have saved only the entry.
func (m *Migration) findUnchecked(ctx context.Context) (keys []string, keyOf map[string]string, err error) {
	keyOf = map[string]string{}
	err = m.eachWedding(ctx, func(w *wedding.Wedding, _ []byte) {
		if !w.Unchecked() {
			return
		}
		keys = append(keys, w.Key())
		for _, id := range append([]string{w.ID}, w.Aliases...) {
			if id == event.ParseWeddingName(id).ID {
				keyOf[id] = w.Key()
			}
		}
	})
	return keys, keyOf, err
}

// sightings returns, by key, the retained events that an earlier release has added to the unchecked weddings. It also returns the names
// that the product has stated in pairs.
func (m *Migration) sightings(ctx context.Context, keyOf map[string]string) (map[string][]facts.Sighting, wedding.Pairs, error) {
	seen, pairs := map[string][]facts.Sighting{}, wedding.Pairs{}
	err := m.Weddings.Journal.Eraser.EachEvent(ctx, func(ev *event.Event) {
		st := m.Weddings.Statement(ev)
		if st == nil {
			return
		}
		one := st.Sighting()
		pairs.Add(one)
		if key := keyOf[st.IDs[0]]; key != "" && ev.Intent == nil {
			seen[key] = append(seen[key], one)
		}
	})
	for _, all := range seen { // the copies of removed events came last
		slices.SortFunc(all, func(a, b facts.Sighting) int { return cmp.Compare(a.Seq, b.Seq) })
	}
	return seen, pairs, err
}

// repair repairs one wedding, and returns the statements for the other weddings.
func (m *Migration) repair(ctx context.Context, key string, seen []facts.Sighting, pairs wedding.Pairs) ([]*facts.Statement, error) {
	s := m.Weddings
	if !s.Leads() { // the new leader has not paused its catch-up
		return nil, errNotLeading
	}
	w, _, err := s.Read(ctx, key)
	if w == nil || err != nil || !w.Unchecked() {
		return nil, err
	}
	r := w.PlanRepair(seen, pairs)
	if r.Mixed {
		s.Log.Warn().Str("wedding", w.ID).Int("events", len(r.Events)).Msg("an earlier release may have merged other weddings into this one; separating and flagging them")
		replay := collect.Map(r.Replay, func(seq uint64) progress.Span { return progress.Span{From: seq, To: seq, Cause: progress.Earlier} })
		if err := s.Journal.Routing.AddToBacklog(ctx, replay...); err != nil {
			return nil, err
		}
	}
	if _, err := s.NewKeeper(key, 0).ProcessOne(ctx, keeper.Request{Command: &keeper.Repair{Changes: r}}); err != nil {
		return nil, fmt.Errorf("wedding %.80q: %w", w.ID, err)
	}
	return r.Statements(s.Now()), nil
}
