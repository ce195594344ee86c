// Package migration converts the data of earlier releases.
//
// The migration is an ordered list of steps. A key in the config bucket records that a step has finished, so a restored backup gets the
// steps that it lacks. A step can be interrupted at any point, and then starts again.
//
// The first step converts the stored weddings before a node uses them, so reading a wedding converts nothing. The other steps need
// running actors, and nodes serve requests meanwhile. The rules that still apply to an earlier release's values are in the files named
// legacy*.go.
package migration

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/logparts"
	"github.com/wedsync/wedsync/cluster/stream"
)

// step is one conversion.
type step struct {
	key string // exists in the config bucket once the step has finished
	run func(*Migration, context.Context) error
}

// steps returns the steps in their order. To convert something else, append a step with a new key. The first step needs a new key
// whenever Wedding.Convert gains a conversion.
func steps() []step {
	return []step{
		{"weddings-converted-1.9", (*Migration).convertWeddings},
		{"weddings-separated", (*Migration).separateWeddings},
		{"contacts-adopted", (*Migration).adoptContacts}, // releases 1.3 to 1.7 store this key too
		{"choices-completed-1.8", (*Migration).completeChoices},
		{"calendars-imported", (*Migration).importCalendars},
		{"weddings-rewritten-1.8", (*Migration).rewriteWeddings},
	}
}

// errAgainAtNextStart means that a step has succeeded, but must not be recorded.
var errAgainAtNextStart = errors.New("the step must run again at the next start")

const (
	pollEvery = time.Second
	// A step that fails is repeated after a pause that doubles, because it may read every wedding and event.
	firstPause   = 10 * time.Second
	longestPause = time.Hour
)

// Migration runs the steps.
type Migration struct {
	Weddings *keeper.Service
	Contacts *contacts.Service
	// OfferedTypes returns the declared event types that the portal offers.
	OfferedTypes func() []string
	// ImportCalendars adds the entries of old calendars to the weddings, and reports whether any have yet to expire.
	ImportCalendars func(context.Context) (remain bool, err error)
}

// SkipIfNew records every step as finished if the log has never stored anything. Call it before anything else writes to the log.
func SkipIfNew(ctx context.Context, log *logparts.Log, config *buckets.Bucket) error {
	if _, last, err := log.Bounds(ctx); err != nil || last > 0 {
		return err
	}
	if revision, err := log.Weddings().Revision(ctx); err != nil || revision > 0 {
		return err
	}
	for _, s := range steps() {
		if err := s.record(ctx, config); err != nil {
			return err
		}
	}
	return nil
}

// RunFirst runs the first step, unless it has finished. It uses only Weddings. Every node calls it before its actors start, and
// several may do so together. Run repeats the step if it fails.
//
// It does not wait for the end of a rolling upgrade, so it can only convert forms that the previous release no longer writes.
func (m *Migration) RunFirst(ctx context.Context) error { return m.runStep(ctx, steps()[0]) }

// Run returns when every step has finished, or ctx is done. Every node calls it, but the steps run only where the weddings are
// maintained.
func (m *Migration) Run(ctx context.Context) {
	pending := slices.DeleteFunc(steps(), func(s step) bool { return m.isFinished(ctx, s) })
	for failures := 0; len(pending) > 0 && ctx.Err() == nil; {
		if !m.mayRun() {
			backoff.Sleep(ctx, pollEvery)
			continue
		}
		switch err := m.runStep(ctx, pending[0]); {
		case err == nil:
			pending, failures = pending[1:], 0
		case ctx.Err() == nil:
			m.Weddings.Log.Warn().Err(err).Str("step", pending[0].key).Msg("cannot convert the data of an earlier release; retrying later")
			backoff.Sleep(ctx, backoff.Double(firstPause, longestPause, failures))
			failures++
		}
	}
}

// mayRun reports whether the steps may run on this node. They wait for the end of a rolling upgrade, because an older node can store
// more of what they convert.
func (m *Migration) mayRun() bool {
	return m.Weddings.Leads() && !m.Weddings.BesideEarlierRelease()
}

// isFinished reports whether a step is known to have finished.
func (m *Migration) isFinished(ctx context.Context, s step) bool {
	_, err := m.Weddings.ConfigBucket().Get(ctx, s.key)
	return err == nil
}

// runStep runs a step and records it, unless another node has done so.
func (m *Migration) runStep(ctx context.Context, s step) error {
	config := m.Weddings.ConfigBucket()
	if _, err := config.Get(ctx, s.key); !errors.Is(err, stream.ErrNotFound) {
		return err
	}
	err := s.run(m, ctx)
	if errors.Is(err, errAgainAtNextStart) {
		return nil
	}
	if err != nil {
		return err
	}
	m.Weddings.Log.Info().Str("step", s.key).Msg("finished a step of the migration")
	return s.record(ctx, config)
}

func (s step) record(ctx context.Context, config *buckets.Bucket) error {
	_, err := config.Reserved().Put(ctx, s.key, []byte(`{"v":1}`))
	return err
}
