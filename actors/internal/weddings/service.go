// Package weddings applies commands to the stored records of weddings, and connects them to routing and delivery.
//
// A [Keeper] holds one wedding's record for its actor. [Service] sends it commands for the other actors, and [Client]
// does so for the API. Every write is a compare-and-swap, so if no node owns a wedding's shard, any node can run a
// Keeper itself. The package's only goroutines are those that run [Index.Follow], [Marks.Follow] and [Service.Maintain].
package weddings

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/deps"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/journal"
)

// ErrNoActor means that no reachable node runs a wedding's actor.
var ErrNoActor = errors.New("no node runs the wedding's actor")

// Service sends commands to weddings. Its methods may be called concurrently.
type Service struct {
	*deps.Common
	Index      *Index
	FactOwners map[string]string // see wedding.Owns
	Reminders  wedding.Reminders
	Notify     bool // see wedding.Policy
	// Marks holds the addresses that are known to fail.
	Marks *Marks
	// Ask sends a command to a wedding's actor on any node. It returns ErrNoActor if it cannot.
	Ask func(ctx context.Context, id string, cmd *Command) (Result, error)
	// Correct enqueues corrections. cause identifies what made them necessary, and channel is where that happened.
	Correct func(ctx context.Context, cause, channel string, all []wedding.Correction) error
	// Erased reports whether a delivery belongs to a couple or a person who was erased after its event was accepted.
	Erased func(*event.Delivery) bool
	// Leads reports whether this node maintains the weddings; see [Service.Maintain].
	Leads func() bool
	// Publishers is documented in actors.Config. It may be nil.
	Publishers func(channel string, at time.Time) []map[string]string
	Unapplied  prometheus.Counter // events added to the backlog
	Backlog    prometheus.Gauge   // positions in the backlog

	SharePercent int                    // an agency's share of the store; 0 for no limit
	Reached      *prometheus.CounterVec // counts the times that a share was full, by setting

	linkPrefix  atomic.Pointer[string]
	gaps        atomic.Pointer[wedding.Gaps]
	bypassUntil atomic.Int64 // until then, in Unix nanoseconds, deliveries do not wait for weddings
	loggedAt    atomic.Int64 // when a failed update was last logged, in Unix seconds
}

// Command is a request to a wedding's actor. One field below the first group is set. Every command may be repeated.
type Command struct {
	Name   event.WeddingName `json:"name,omitzero"`    // for the wedding, if the command creates it
	Notify *bool             `json:"notify,omitempty"` // whether a participant who is removed is told
	// Checkpoint marks a Report that was first sent with Defer. It may wait for other commands, to share their write.
	Checkpoint bool `json:"checkpoint,omitempty"`
	// IfVersion is the version that the wedding must have, if it is set.
	IfVersion *uint64 `json:"ifVersion,omitempty"`

	Apply             *Apply               `json:"apply,omitempty"`
	Report            *wedding.Report      `json:"report,omitempty"`
	Patch             *Patch               `json:"patch,omitempty"`
	SetParticipant    *wedding.Participant `json:"setParticipant,omitempty"`
	Assign            *string              `json:"assign,omitempty"` // an agency, or "" for none
	RemoveParticipant string               `json:"removeParticipant,omitempty"`
	DismissConflict   string               `json:"dismissConflict,omitempty"`
	Import            *Import              `json:"import,omitempty"`
	Reply             *Reply               `json:"reply,omitempty"`
	Remark            *wedding.Remark      `json:"remark,omitempty"`
	ReadRemarks       *ReadRemarks         `json:"readRemarks,omitempty"`
	WithdrawDecline   string               `json:"withdrawDecline,omitempty"`
	AskAgain          string               `json:"askAgain,omitempty"`
	Review            bool                 `json:"review,omitempty"`
	Readdress         *Readdress           `json:"readdress,omitempty"`
	Wake              *Wake                `json:"wake,omitempty"`
	Forget            *Forget              `json:"forget,omitempty"`
	Reconsider        bool                 `json:"reconsider,omitempty"` // addresses have changed or become unreachable
	Close             bool                 `json:"close,omitempty"`      // see wedding.Wedding.ClosedUntil
	Delete            *Delete              `json:"delete,omitempty"`
	Imported          map[string]string    `json:"imported,omitempty"` // see wedding.Wedding.Imported
	Merge             string               `json:"merge,omitempty"`    // the key of a duplicate
	Scrub             *Scrub               `json:"scrub,omitempty"`
	Yield             *event.WeddingName   `json:"yield,omitempty"` // see wedding.Wedding.Yield
	Repair            *wedding.Repair      `json:"repair,omitempty"`
	Prune             bool                 `json:"prune,omitempty"` // removes the recipients of deleted integrations, and converts old data
	Flush             bool                 `json:"flush,omitempty"` // stores the changes that are only in memory
}

// Result is the response to a Command.
type Result struct {
	// Redirect is the key of the record to which the command must be sent instead.
	Redirect string `json:"redirect,omitempty"`
	// The command had no effect if one of these is set.
	NotFound    bool              `json:"notFound,omitempty"`
	Over        bool              `json:"over,omitempty"`
	Unreachable bool              `json:"unreachable,omitempty"`
	Changed     bool              `json:"changed,omitempty"`
	Closed      bool              `json:"closed,omitempty"` // with Changed, the wedding is being deleted
	Invalid     *event.FieldError `json:"invalid,omitempty"`

	ID          string                `json:"id,omitempty"`      // the key of the record
	Renamed     string                `json:"renamed,omitempty"` // the wedding's ID, if the bare ID in the statement is another wedding's
	Unsaved     bool                  `json:"unsaved,omitempty"` // a patch has published events, but the record lacks them for now
	Summary     *event.WeddingSummary `json:"summary,omitempty"`
	Dues        []DueResult           `json:"dues,omitempty"`
	Superseded  bool                  `json:"superseded,omitempty"`
	Deferred    bool                  `json:"deferred,omitempty"` // a report is only in memory
	Reviewed    bool                  `json:"reviewed,omitempty"`
	Corrections []wedding.Correction  `json:"corrections,omitempty"`
	Record      *wedding.Wedding      `json:"record,omitempty"`
	View        *wedding.View         `json:"view,omitempty"`
	Published   []Published           `json:"published,omitempty"`
}

// Err returns why a command had no effect, or nil.
func (r *Result) Err() error {
	switch {
	case r.NotFound:
		return wedding.ErrNotFound
	case r.Changed:
		return wedding.ErrChanged
	case r.Over:
		return wedding.ErrOver
	case r.Unreachable:
		return wedding.ErrUnreachable
	case r.Invalid != nil:
		return r.Invalid
	}
	return nil
}

// refusal is the inverse of [Result.Err], for the errors of package wedding.
func refusal(err error) Result {
	return Result{
		NotFound: errors.Is(err, wedding.ErrNotFound), Changed: errors.Is(err, wedding.ErrChanged),
		Over: errors.Is(err, wedding.ErrOver), Unreachable: errors.Is(err, wedding.ErrUnreachable),
	}
}

// mostRedirects is the longest chain of aliases, followed by a private record, that can arise.
const mostRedirects = 8

var errAliasLoop = errors.New("its aliases form a loop")

// do runs a command on the record with the given key, or on the one that it points to.
func (s *Service) do(ctx context.Context, id string, cmd *Command) (Result, error) {
	for range mostRedirects {
		result, err := s.Ask(ctx, id, cmd)
		if errors.Is(err, ErrNoActor) && ctx.Err() == nil {
			result, err = s.NewKeeper(id, 0).ProcessOne(ctx, cmd)
		}
		if err != nil || result.Redirect == "" {
			return result, err
		}
		id = result.Redirect
	}
	return Result{}, fmt.Errorf("wedding %.80q: %w", id, errAliasLoop)
}

// patience is how long a delivery waits for a wedding while the log is unavailable or slow. It covers several leader
// elections, because an outage of the whole log stops deliveries anyway.
const patience = 2 * time.Minute

var errBypassed = errors.New("the weddings' records were unavailable a moment ago")

// try is like do, for routing and delivery, which must go on if the wedding is unavailable. After a timeout, it fails
// immediately for a while.
func (s *Service) try(ctx context.Context, id string, cmd *Command) (Result, error) {
	if time.Now().UnixNano() < s.bypassUntil.Load() {
		return Result{}, errBypassed
	}
	limited, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		result, err := s.do(limited, id, cmd)
		switch {
		case err == nil, ctx.Err() != nil:
			return result, err
		case limited.Err() != nil:
			s.bypassUntil.Store(time.Now().Add(patience).UnixNano())
		case errors.Is(err, journal.ErrUnavailable):
			deps.Pause(limited, 100*time.Millisecond)
			continue
		}
		if now := time.Now().Unix(); s.loggedAt.Swap(now) != now { // one cause can affect every event
			s.Log.Error().Err(err).Str("wedding", wedding.PublicID(id)).Msg("cannot update the wedding; delivering its events as they are")
		}
		return result, err
	}
}

// read returns a stored record and its revision. It returns nil if there is none.
func (s *Service) read(ctx context.Context, id string) (*wedding.Wedding, journal.Value, error) {
	gaps, err := s.loadGaps(ctx)
	if err != nil {
		return nil, journal.Value{}, err
	}
	stored, err := s.Journal.Weddings().Get(ctx, id)
	if errors.Is(err, journal.ErrNotFound) {
		return nil, journal.Value{}, nil
	}
	if err != nil {
		return nil, stored, err
	}
	w, err := decode(stored.Data)
	if err != nil {
		return nil, stored, &undecodableError{id, err}
	}
	w.StoredAs(id)
	w.AdoptComments()
	w.Recover(gaps)
	w.Obey(s)
	return w, stored, nil
}

// At returns the record with a key, or the one that it has been merged into. It returns nil if there is none.
func (s *Service) At(ctx context.Context, id string) (*wedding.Wedding, error) {
	for range mostRedirects {
		w, _, err := s.read(ctx, id)
		if w == nil || w.AliasOf == "" {
			return w, err
		}
		id = w.AliasOf
	}
	return nil, fmt.Errorf("wedding %.80q: %w", id, errAliasLoop)
}
