package keeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/progress"
)

// Repair removes what belongs to other weddings from a wedding.
type Repair struct {
	Changes wedding.Repair
}

func (c *Repair) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	// The pointers go first, because a repair that is interrupted starts again.
	if err := k.deletePointers(ctx, c.Changes.Aliases); err != nil {
		return Result{}, err
	}
	k.w.Repair(&c.Changes, k.Now())
	return Result{}, nil
}

// separate checks the stored weddings in which an earlier release may have merged several weddings, and takes them apart.
func (s *Service) separate(ctx context.Context) error {
	if err := s.Index.Await(ctx); err != nil {
		return err
	}
	unchecked := s.Index.Find(wedding.Query{Match: (*wedding.Entry).Unchecked})
	if len(unchecked) == 0 {
		return nil
	}
	seen, pairs, err := s.sightings(ctx, unchecked)
	var others []*facts.Statement
	logged := time.Now()
	for i, e := range unchecked {
		if err != nil || !s.Leads() {
			break
		}
		var more []*facts.Statement
		more, err = s.repairWedding(ctx, e.Key, seen[e.Key], pairs)
		others = append(others, more...)
		if time.Since(logged) > progressEvery {
			logged = time.Now()
			s.Log.Info().Int("left", len(unchecked)-i-1).Msg("checking the weddings of an earlier release")
		}
	}
	slices.SortStableFunc(others, func(a, b *facts.Statement) int { return len(b.Names) - len(a.Names) }) // a couple's ID leads to a wedding only after its pair
	for _, st := range others {
		_, failed := s.Do(ctx, firstKey(st), &Apply{Statement: st})
		err = errors.Join(err, failed)
	}
	return err
}

// sightings returns the retained events that an earlier release has added to each wedding, and the names that the product
// has stated in pairs.
func (s *Service) sightings(ctx context.Context, entries []*wedding.Entry) (map[string][]facts.Sighting, wedding.Pairs, error) {
	records := map[string]string{} // keys, by ID
	for _, e := range entries {
		for _, id := range append([]string{e.ID}, e.Aliases...) {
			if id == event.ParseWeddingName(id).ID {
				records[id] = e.Key
			}
		}
	}
	seen, pairs := map[string][]facts.Sighting{}, wedding.Pairs{}
	err := s.Journal.Eraser.EachEvent(ctx, func(ev *event.Event) {
		st := s.Statement(ev)
		if st == nil {
			return
		}
		one := st.Sighting()
		pairs.Add(one)
		if key := records[st.IDs[0]]; key != "" && ev.Intent == nil {
			seen[key] = append(seen[key], one)
		}
	})
	for _, all := range seen { // the copies of removed events came last
		slices.SortFunc(all, func(a, b facts.Sighting) int { return cmp.Compare(a.Seq, b.Seq) })
	}
	return seen, pairs, err
}

// repairWedding repairs one wedding, and returns the statements for the other weddings.
func (s *Service) repairWedding(ctx context.Context, key string, seen []facts.Sighting, pairs wedding.Pairs) ([]*facts.Statement, error) {
	w, _, err := s.Read(ctx, key)
	if w == nil || err != nil || !w.Unchecked() {
		return nil, err
	}
	r := w.PlanRepair(seen, pairs)
	if r.Mixed {
		s.Log.Warn().Str("wedding", w.ID).Int("events", len(r.Events)).Msg("an earlier release may have merged other weddings into this one; separating and flagging them")
		if err := s.Journal.Weddings().AddToBacklog(ctx, spansOf(r.Replay, progress.Earlier)...); err != nil {
			return nil, err
		}
	}
	// The wedding is changed from here, because its actor may run on a node of that release.
	if _, err := s.NewKeeper(key, 0).ProcessOne(ctx, Request{Command: &Repair{Changes: r}}); err != nil {
		return nil, fmt.Errorf("wedding %.80q: %w", w.ID, err)
	}
	return r.Statements(s.Now()), nil
}
