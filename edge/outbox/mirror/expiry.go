package mirror

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/stream"
)

// A baseline keeps the unchanged rows of an expired or erased wedding from bringing it back. Once the date in those rows is long past, one
// horizon takes the place of all such baselines: rows that are dated before it create no wedding.

const (
	horizonKey = "mirrored-horizon"
	// markerKeptFor is the life of a baseline's delete marker, which no node needs to see.
	markerKeptFor = 24 * time.Hour
)

// Expire deletes the baselines of the weddings that no longer exist, and whose dates are more than [wedding.KeptFor] ago.
func (svc *Service) Expire(ctx context.Context) error {
	ctx, env := svc.begin(ctx)
	stored, err := env.Baselines.List(ctx, baselinePrefix+"*")
	if err != nil {
		return err
	}
	existing, err := existingSubjects(ctx, env)
	if err != nil {
		return err
	}
	now := env.Now()
	horizon := now.Add(-wedding.KeptFor)
	storeHorizon := sync.OnceValue(func() error {
		_, err := env.Baselines.Reserved().Put(ctx, horizonKey, horizon.UTC().AppendFormat(nil, time.RFC3339Nano))
		return err
	})
	for _, v := range stored {
		if existing[v.Key] != "" {
			continue
		}
		if day := decodeBaseline(v.Data).Day; day.IsZero() || !day.Before(horizon) {
			continue
		}
		if err := storeHorizon(); err != nil {
			return err
		}
		err := env.Baselines.ExpiringAt(now.Add(markerKeptFor)).DeleteRevision(ctx, v.Key, nil, v.Revision)
		if err != nil && !errors.Is(err, stream.ErrConflict) { // after a conflict, the product has changed the rows
			return err
		}
	}
	return nil
}

// rowDay returns the date in the product's row for a wedding, or zero if there is none.
func (s *subject) rowDay() time.Time {
	for _, name := range []string{facts.Start, "date"} {
		text := s.rows[weddingRow].text(name)
		if day, err := time.Parse(time.DateOnly, text[:min(len(text), len(time.DateOnly))]); err == nil {
			return day
		}
	}
	return time.Time{}
}

// nextDay returns the next value of baseline.Day.
func (s *subject) nextDay() time.Time {
	switch {
	case s.root() != weddingRow:
		return time.Time{}
	case s.lacks(weddingRow): // the row may return with its last date
		return slices.MaxFunc([]time.Time{s.base.Day, s.env.Now().UTC()}, time.Time.Compare)
	}
	return s.rowDay()
}

// hasExpired reports whether wedsync has nothing of a wedding, and its row is dated before the horizon.
func (s *subject) hasExpired(ctx context.Context) (bool, error) {
	day := s.rowDay()
	if s.exists() || s.lastRead(weddingRow) != nil {
		return false, nil
	}
	if day.IsZero() || s.env.Now().Sub(day) < wedding.KeptFor { // a wrong clock may have stored a later horizon
		return false, nil
	}
	stored, err := s.env.Baselines.Get(ctx, horizonKey)
	if errors.Is(err, stream.ErrNotFound) {
		return false, nil
	}
	horizon, _ := time.Parse(time.RFC3339, string(stored.Data)) // it is zero after an error
	return day.Before(horizon), err
}
