package keeper

import (
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/progress"
)

// MaintenanceLoop names the loop of [Maintainer.Run].
const MaintenanceLoop = "maintenance"

const (
	pollEvery = time.Second
	// A backlog that does not shrink is tried again after a pause that doubles up to longestPause. The pause is at least
	// restFactor times as long as the last pass.
	longestPause = time.Minute
	restFactor   = 10

	firstSweep = 10 * time.Minute // after the node starts
	sweepEvery = 6 * time.Hour

	// lostKeptFor is how long lost events stay in the backlog, and thereby raise an incident.
	lostKeptFor = 24 * time.Hour
)

// Maintainer is the background job that keeps the stored weddings and their index in order.
type Maintainer struct{ s *Service }

// Maintainer returns the Service's background job.
func (s *Service) Maintainer() Maintainer { return Maintainer{s} }

// Run applies the backlog and removes expired weddings whenever this node leads, until ctx is done. It is safe
// for two nodes to do so while the lead changes. Every node also repairs the index entries that it suspects.
func (mt Maintainer) Run(ctx context.Context) {
	loop := mt.s.Clock.NewLoop(mt.s.LoopName(MaintenanceLoop))
	defer loop.End()
	sweepAt := mt.s.Now().Add(firstSweep)
	var retry retryState
	for loop.Poll(ctx, pollEvery) {
		mt.checkSuspects(ctx)
		if !mt.s.Leads() {
			mt.s.Backlog.Set(0)
			continue
		}
		mt.applyBacklog(ctx, &retry)
		if mt.s.Now().Before(sweepAt) {
			continue
		}
		sweepAt = mt.s.Now().Add(sweepEvery)
		if err := mt.sweep(ctx); err != nil && ctx.Err() == nil {
			sweepAt = mt.s.Now().Add(firstSweep)
			mt.s.Log.Warn().Err(err).Msg("cannot remove expired weddings; retrying later")
		}
	}
}

// retryState spaces out the passes over a backlog.
type retryState struct {
	left     progress.Backlog // by the last pass
	pause    time.Duration
	earliest time.Time // of the next pass
	latest   time.Time // of the next pass, if the backlog is unchanged
	lostAt   time.Time // when this node last found lost events
}

// PauseCatchUp waits until this node is not applying the backlog, and keeps it from doing so until resume is called.
func (s *Service) PauseCatchUp(ctx context.Context) (resume func(), err error) {
	for !s.catchingUp.TryLock() {
		if !backoff.Sleep(ctx, pollEvery/10) {
			return nil, ctx.Err()
		}
	}
	return s.catchingUp.Unlock, nil
}

func (mt Maintainer) applyBacklog(ctx context.Context, r *retryState) {
	if !mt.s.catchingUp.TryLock() {
		return
	}
	defer mt.s.catchingUp.Unlock()
	backlog, err := mt.noteLost(ctx, r)
	if err != nil {
		return // routing reports an unavailable log
	}
	mt.s.Backlog.Set(float64(backlog.Size()))
	began := time.Now()
	tooSoon := began.Before(r.earliest) || began.Before(r.latest) && slices.Equal(backlog, r.left)
	if len(backlog) == 0 || tooSoon {
		return
	}
	applied, err := mt.catchUp(ctx, backlog)
	if ctx.Err() != nil {
		return
	}
	r.left, _ = mt.s.Journal.Routing.Backlog(ctx) // after an error, the next poll finds a change
	r.pause = min(max(2*r.pause, pollEvery), longestPause)
	if !slices.Equal(backlog, r.left) {
		r.pause = 0
	}
	r.earliest, r.latest = time.Now().Add(min(restFactor*time.Since(began), longestPause)), time.Now().Add(r.pause)
	switch {
	case err != nil:
		mt.s.Log.Warn().Err(err).Int("applied", applied).Uint64("left", r.left.Size()).Msg("cannot update weddings from the log; retrying")
	case applied > 0:
		mt.s.Log.Info().Int("applied", applied).Uint64("left", r.left.Size()).Msg("updated weddings from the log")
	}
}

// noteLost marks the events that have left the log before they could be applied, and returns the backlog.
func (mt Maintainer) noteLost(ctx context.Context, r *retryState) (progress.Backlog, error) {
	store := mt.s.Journal.Routing
	backlog, err := store.Backlog(ctx)
	if len(backlog) == 0 || err != nil {
		return nil, err
	}
	first, _, err := mt.s.Journal.Bounds(ctx)
	if err != nil {
		return nil, err
	}
	before, _ := backlog.Count(progress.Lost)
	lost, from := backlog.MarkLost(first).Count(progress.Lost)
	if lost > before || lost > 0 && r.lostAt.IsZero() {
		r.lostAt = mt.s.Now()
		mt.s.Log.Error().Uint64("events", lost).Uint64("seq", from).Msg("events have left the log before they could be added to their weddings")
	}
	if expired := mt.s.Now().Sub(r.lostAt) > lostKeptFor; lost > before || lost > 0 && expired {
		err = store.ChangeBacklog(ctx, func(b progress.Backlog) progress.Backlog {
			backlog = b.MarkLost(first)
			if expired {
				backlog = backlog.Remove(progress.Span{To: first, Cause: progress.Lost})
			}
			return backlog
		})
	}
	return backlog, err
}
