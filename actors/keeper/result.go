package keeper

import (
	"errors"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/recordsync"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Result is the response to a Command.
type Result struct {
	// Redirect is the key of the wedding to which the command must be sent instead.
	Redirect string `json:"redirect,omitempty"`
	// The command had no effect if one of these is set.
	NotFound    bool              `json:"notFound,omitempty"`
	Over        bool              `json:"over,omitempty"`
	Unreachable bool              `json:"unreachable,omitempty"`
	Changed     bool              `json:"changed,omitempty"`
	Closed      bool              `json:"closed,omitempty"` // with Changed, the wedding is being deleted
	Invalid     *event.FieldError `json:"invalid,omitempty"`

	ID          string                `json:"id,omitempty"`        // the key of the wedding
	Renamed     string                `json:"renamed,omitempty"`   // the wedding's ID, if the bare ID in the statement is another wedding's
	RecordKey   string                `json:"recordKey,omitempty"` // see wedding.Wedding.RecordKey
	Unsaved     bool                  `json:"unsaved,omitempty"`   // a patch has published events, but the stored wedding lacks them for now
	Summary     *event.WeddingSummary `json:"summary,omitempty"`
	Dues        []DueResult           `json:"dues,omitempty"`
	Others      [][]DueResult         `json:"others,omitempty"`  // the results for each of Apply.Others
	Looping     []string              `json:"looping,omitempty"` // the facts that are in a loop
	Message     *MessageContent       `json:"letter,omitempty"`
	Reopened    *messaging.Notice     `json:"reopened,omitempty"` // see LoseNotice
	Superseded  bool                  `json:"superseded,omitempty"`
	Deferred    bool                  `json:"deferred,omitempty"`  // a report is only in memory
	Postponed   bool                  `json:"postponed,omitempty"` // see Wake.Patient
	Reviewed    bool                  `json:"reviewed,omitempty"`
	Corrections []tracking.Correction `json:"corrections,omitempty"`
	Wedding     *wedding.Wedding      `json:"record,omitempty"`
	View        *wedding.View         `json:"view,omitempty"`
	Published   []Published           `json:"published,omitempty"`
	Screening   *recordsync.Screening `json:"screening,omitempty"`

	SaveID uint64    `json:"saveId,omitempty"` // with Deferred, a SaveResult with this ID follows
	save   *nextSave // the write that stores a deferred report; if nil, the sender needs a Checkpoint
}

// Err returns why a command had no effect, or nil.
func (r *Result) Err() error {
	switch {
	case r.NotFound:
		return facts.ErrNotFound
	case r.Changed:
		return facts.ErrChanged
	case r.Over:
		return facts.ErrOver
	case r.Unreachable:
		return messaging.ErrUnreachable
	case r.Invalid != nil:
		return r.Invalid
	}
	return nil
}

// refusal is the inverse of [Result.Err], for the errors of package wedding.
func refusal(err error) Result {
	return Result{
		NotFound: errors.Is(err, facts.ErrNotFound), Changed: errors.Is(err, facts.ErrChanged),
		Over: errors.Is(err, facts.ErrOver), Unreachable: errors.Is(err, messaging.ErrUnreachable),
	}
}
