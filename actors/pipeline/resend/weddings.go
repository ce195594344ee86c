package resend

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Run sends a system the events of a period, and then its upcoming weddings. The caller keeps it between the parts.
type Run struct {
	Integration  string
	Period       *Backfill // the rest of the period, or nil if there is none
	AfterWedding string    // the key of the last wedding that was visited
	DryRun       bool
	Done         bool
	Totals
}

// Totals counts what a Run has done so far.
type Totals struct {
	Events       int `json:"events" doc:"Number of the period's events that are queued."`
	Superseded   int `json:"superseded" doc:"Number of events skipped because newer values replace everything in them."`
	Dead         int `json:"dead" doc:"Number of events that could not be encoded for the vendor. They became dead letters."`
	Weddings     int `json:"weddings" doc:"Number of weddings whose current state is queued."`
	WeddingsLeft int `json:"weddingsLeft" doc:"Number of weddings that remain to be checked."`
}

// ImpossibleError says why something cannot be sent again, and what to do instead.
type ImpossibleError struct{ Reason string }

func (e *ImpossibleError) Error() string { return e.Reason }

// The number of weddings in one part of a run, and the number that are visited at a time.
const (
	weddingsPerPart = 100
	weddingsAtOnce  = 8
)

// Resend carries out the next part of a run, and updates the run.
func (s *Service) Resend(ctx context.Context, run *Run) error {
	ctx = priority.NewContext(ctx, priority.Bulk)
	entry, err := s.admit(ctx, run.Integration, run.DryRun)
	if err != nil {
		return err
	}
	left, err := s.upcoming(ctx, entry.Integration.Principal(), run.AfterWedding)
	if err != nil {
		return err
	}
	run.WeddingsLeft = len(left)
	if err := s.resendEvents(ctx, run); err != nil || run.Period != nil {
		return err
	}
	part := left[:min(len(left), weddingsPerPart)]
	var sent atomic.Int64
	var visits job.Group
	visits.SetLimit(weddingsAtOnce)
	for _, e := range part {
		run.AfterWedding = e.Key
		visits.Go(func() error {
			queued, err := s.resendWedding(ctx, entry, e.Key, run.DryRun)
			if queued {
				sent.Add(1)
			}
			return err
		})
	}
	err = visits.Wait()
	run.Weddings += int(sent.Load())
	run.WeddingsLeft -= len(part)
	run.Done = run.WeddingsLeft == 0
	return err
}

// admit returns an integration if its system can be sent anything again. Except in a dry run, it applies the owner's limits.
func (s *Service) admit(ctx context.Context, id string, dryRun bool) (*registry.Entry, error) {
	entry, err := s.enabled(id)
	if err != nil {
		return nil, err
	}
	if m, _ := s.Weddings.Directory().Describe(tracking.Address{Integration: id}); m.Kind != tracking.KindSystem {
		return nil, &ImpossibleError{fmt.Sprintf(`integration %s sends to people or to a channel, not to a system; use "Ask again" or a backfill`, id)}
	}
	if dryRun {
		return entry, nil
	}
	if err := s.Writer.Shares.RequireHeadroom(ctx, id); err != nil {
		return nil, err
	}
	return entry, s.Accounts.ChargeResend(ctx, entry.Integration.Tenant())
}

// upcoming returns the weddings after a key that may be upcoming and may concern an owner. They are ordered by key, because a date
// can change during a run.
func (s *Service) upcoming(ctx context.Context, owner facts.Owner, after string) ([]*wedding.Entry, error) {
	earliest := s.Now().UTC().AddDate(0, 0, -2).Format(time.DateOnly) // allows for time zones, and for parties past midnight
	recent := func(day string) bool { return day == "" || day >= earliest }
	found, err := s.Weddings.Index.FindCurrent(ctx, wedding.Query{Match: func(e *wedding.Entry) bool {
		if e.Key <= after || !recent(e.Day()) && !slices.ContainsFunc(e.Days, recent) {
			return false
		}
		return e.Admits(owner) || e.HasRemoved(owner)
	}})
	slices.SortFunc(found, func(a, b *wedding.Entry) int { return strings.Compare(a.Key, b.Key) })
	return found, err
}

// resendEvents sends the next part of a run's period, if it has one.
func (s *Service) resendEvents(ctx context.Context, run *Run) error {
	if run.Period == nil {
		return nil
	}
	b := *run.Period
	b.Run, b.DryRun = newRunID(), run.DryRun
	part, err := s.Backfill(ctx, run.Integration, b)
	if err != nil {
		return err
	}
	run.Events += part.Sent
	run.Superseded += part.Superseded
	run.Dead += part.Dead
	if run.Period.After = part.Next; part.Next == 0 {
		run.Period = nil
	}
	return nil
}

// newRunID returns the ID for one backfill. A repeated part gets another, because its weddings expect deliveries that the work queue
// would otherwise discard as duplicates.
func newRunID() string { return "run_" + strings.ToLower(rand.Text()) }

// resendWedding sends a system the current state of the wedding with a key, and reports whether there is anything to send.
func (s *Service) resendWedding(ctx context.Context, entry *registry.Entry, key string, dryRun bool) (bool, error) {
	c := &keeper.SendAgain{Integration: entry.Integration.ID, Owner: entry.Integration.Principal()}
	w, err := s.Weddings.At(ctx, key)
	if _, damaged := errors.AsType[*keeper.UndecodableError](err); damaged { // it must not stop the others
		s.Log.Warn().Err(err).Str("integration", c.Integration).Msg("cannot send a damaged wedding again")
		return false, nil
	}
	if w == nil || !w.Messenger().Resend(w.Bind(s.Weddings.Directory()), c.Integration, c.Owner, s.Now()) { // w is a copy
		return false, err
	}
	if dryRun {
		return true, nil
	}
	result, err := s.Weddings.Do(ctx, key, c)
	if result.Changed {
		return false, fmt.Errorf("%w: wedding %q has too many unsent updates", stream.ErrUnavailable, facts.PublicID(w.ID))
	}
	return err == nil && result.Err() == nil, err
}
