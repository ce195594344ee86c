package keeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/keeper/index"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/stream"
)

var (
	// ErrNoActor means that a command has not run, because no reachable node runs the wedding's actor.
	ErrNoActor = errors.New("no node runs the wedding's actor")
	// ErrOutcomeUnknown means that a command may have taken effect. It wraps journal.ErrUnavailable.
	ErrOutcomeUnknown = fmt.Errorf("the command's outcome is unknown: %w", stream.ErrUnavailable)
)

// Service sends commands to weddings. Its methods may be called concurrently.
type Service struct {
	*deps.Common
	*Store
	Index      *index.Index
	FactOwners map[string]string // see facts.Owns
	Reminders  messaging.Reminders
	// Suppressions holds the addresses that are known to fail.
	Suppressions *suppression.List
	// Ask sends a request to a wedding's actor on any node. Without a reply, it returns ErrNoActor or ErrOutcomeUnknown.
	Ask func(ctx context.Context, id string, r Request) (Result, error)
	// Correct enqueues corrections. cause identifies what made them necessary, and channel is where that happened.
	Correct func(ctx context.Context, cause, channel string, all []tracking.Correction) error
	// Compose is compose.Composer.Preview.
	Compose func(w *wedding.Wedding, r Routed, events []*event.Event, token string) []*event.Event
	// Erased reports whether a delivery belongs to a couple or a person who was erased after its event was accepted.
	Erased func(event.Delivery) bool
	// Unheard returns why the replies to an agency's mails may not arrive, or nil.
	Unheard func(ctx context.Context, agency string) *readiness.Unheard
	// Leads reports whether this node maintains the weddings; see [Maintainer.Run].
	Leads func() bool
	// ExpireContacts deletes the contacts that expired weddings have left. It may be nil.
	ExpireContacts func(context.Context) error
	// Publishers is documented in actors.Config. It may be nil.
	Publishers func(channel string, at time.Time) []map[string]string
	Unapplied  prometheus.Counter // events added to the backlog
	Backlog    prometheus.Gauge   // positions in the backlog

	SharePercent int                    // an agency's share of the store; 0 for no limit
	Reached      *prometheus.CounterVec // counts the times that a share was full, by setting

	parsed      parsedEvents
	fallbacks   fallbacks
	unrouted    unroutedEvents
	edits       sync.Map   // by key, a channel that is closed when the edit ends; see BeginEdit
	linking     sync.Map   // by integration, a channel that is closed when its link is stored; see lockLinks
	suspects    sync.Map   // the keys of weddings; see suspectEntry
	catchingUp  sync.Mutex // see PauseCatchUp
	ways        atomic.Pointer[waysCache]
	linkPrefix  atomic.Pointer[string]
	bypassUntil atomic.Int64 // until then, in Unix nanoseconds, deliveries do not wait for weddings
	loggedAt    atomic.Int64 // when a failed update was last logged, in Unix seconds
}

// mostRedirects is the longest chain of aliases, followed by a private copy, that can arise.
const mostRedirects = 8

var errAliasLoop = errors.New("its aliases form a loop")

// Do runs a command on the wedding with the given key, or on the one that it points to.
func (s *Service) Do(ctx context.Context, id string, cmd Command) (Result, error) {
	return s.send(ctx, id, Request{Command: cmd}, nil)
}

// send validates a request, sends it to the wedding with a key, and follows redirects. before is the wedding if the caller
// has read it.
func (s *Service) send(ctx context.Context, id string, r Request, before *wedding.Wedding) (Result, error) {
	if err := r.validate(); err != nil {
		return Result{}, err
	}
	r.Waited = OutboxWaitOf(ctx)
	r.Bulk = priority.FromContext(ctx) == priority.Bulk && introduces(r.Command)
	if needsID(r.Command) {
		r.CommandID = newCommandID()
	}
	for range mostRedirects {
		result, err := s.askOrRun(ctx, id, &r, before)
		if err != nil || result.Redirect == "" {
			return result, err
		}
		id = result.Redirect
	}
	return Result{}, fmt.Errorf("wedding %.80q: %w", id, errAliasLoop)
}

// askOrRun sends a request to a wedding's actor. If that does not reply, it runs the request itself, so that no caller waits for a takeover.
func (s *Service) askOrRun(ctx context.Context, id string, r *Request, before *wedding.Wedding) (Result, error) {
	if r.lost == nil {
		switch result, err := s.askActor(ctx, id, *r); {
		case ctx.Err() != nil:
			return result, err
		case errors.Is(err, ErrOutcomeUnknown):
			r.markRepeated(before)
		case !errors.Is(err, ErrNoActor):
			return result, err
		}
	}
	return s.runHere(ctx, id, *r)
}

// IsPatient reports whether a request waits for an actor that is alive but late. Requests for routing and delivery do. There are so
// many that running them elsewhere would slow the log down further, and make the actor's own writes conflict.
func IsPatient(r Request) bool {
	switch r.Command.(type) {
	case *Apply, *Report, *Checkpoint, *Forget, *Flush:
		return true
	}
	return false
}

// patience is how long a delivery waits for a wedding while the log is unavailable or slow. It covers several leader
// elections, because an outage of the whole log stops deliveries anyway.
const patience = 2 * time.Minute

var errBypassed = errors.New("the weddings' records were unavailable a moment ago")

// try runs a command for routing and delivery, which must go on if the wedding is unavailable. After a timeout, it fails
// immediately for a while.
func (s *Service) try(ctx context.Context, id string, cmd Command) (Result, error) {
	if time.Now().UnixNano() < s.bypassUntil.Load() {
		return Result{}, errBypassed
	}
	limited, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	result, err := s.Do(limited, id, cmd)
	for errors.Is(err, stream.ErrUnavailable) && backoff.Sleep(limited, 100*time.Millisecond) {
		err = s.Journal.Repeat(limited, func(ctx context.Context) (err error) {
			result, err = s.Do(ctx, id, cmd)
			return err
		})
	}
	if err == nil || ctx.Err() != nil {
		return result, err
	}
	if limited.Err() != nil {
		s.bypassUntil.Store(time.Now().Add(patience).UnixNano())
	}
	if now := time.Now().Unix(); s.loggedAt.Swap(now) != now { // one cause can affect every event
		s.Log.Error().Err(err).Str("wedding", facts.PublicID(id)).Msg("cannot update the wedding; delivering its events as they are")
	}
	return result, err
}

// Read returns a stored wedding and its revision. It returns nil if there is none.
func (s *Service) Read(ctx context.Context, id string) (*wedding.Wedding, stream.Value, error) {
	w, stored, err := s.readStored(ctx, id)
	s.ShowRoles(w)
	return w, stored, err
}

// readStored returns a wedding with only the roles that are stored, for a caller that will write it.
func (s *Service) readStored(ctx context.Context, id string) (*wedding.Wedding, stream.Value, error) {
	w, stored, err := s.get(ctx, id)
	if w != nil {
		w.SetPolicy(s.Policy())
	}
	return w, stored, err
}

// At returns the wedding with a key, or the one that it has been merged into. It returns nil if there is none.
func (s *Service) At(ctx context.Context, id string) (*wedding.Wedding, error) {
	for range mostRedirects {
		w, _, err := s.Read(ctx, id)
		if w == nil || w.AliasOf == "" {
			return w, err
		}
		id = w.AliasOf
	}
	return nil, fmt.Errorf("wedding %.80q: %w", id, errAliasLoop)
}

// AwaitLoaded returns once this node has loaded the index and the suppression list. Routing, messages and access checks read both from
// memory, and cannot tell a missing entry from one that is still loading.
//
// It gives up after a timeout, so that an unreadable index does not stop deliveries. It fails only when ctx is done.
func (s *Service) AwaitLoaded(ctx context.Context) error {
	limited, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	err := cmp.Or(s.Index.AwaitLoaded(limited), s.Suppressions.Await(limited))
	if err != nil && ctx.Err() == nil {
		s.Log.Error().Msg("cannot load the index of weddings or the unreachable addresses; continuing without them")
	}
	return ctx.Err()
}

// UnheardAt returns why the replies to an agency's mails may not arrive, or nil if they do.
func (s *Service) UnheardAt(ctx context.Context, agency string) *readiness.Unheard {
	if s.Unheard == nil {
		return nil
	}
	return s.Unheard(ctx, agency)
}

// HasSeveralUpcoming reports whether a participant has several weddings that are neither over nor cancelled.
// It rarely searches the whole index.
func (s *Service) HasSeveralUpcoming(owner facts.Owner) bool {
	yesterday := s.Now().UTC().AddDate(0, 0, -1).Format(time.DateOnly)
	return s.Index.HasSeveralFrom(owner.String(), yesterday)
}
