package keeper

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// ChannelOf returns a wedding's channel with the given prefix. An ID that is not a valid segment is replaced by its hash.
func ChannelOf(prefix, id string) string {
	if !event.ValidSegment(id) {
		return prefix + shorthash.Of(id, 12)
	}
	return prefix + id
}

// ReportsStates reports whether a mapping asks for the states of a wedding's participants.
func (s *Service) ReportsStates(agency, id string) bool {
	return s.Registry.Asks(ChannelOf(event.PlannerChannelOf(agency), id), event.ParticipantChanged)
}

// reportStates adds the notices that tell a product the participants' states. They are stored with the change that
// causes them, whichever command that is.
func (k *Keeper) reportStates() {
	if k.w.Private != nil || !k.ReportsStates(k.w.Agency, k.w.ID) {
		k.w.Reported = nil
		return
	}
	k.w.ReportStates(k.Directory(), k.Now())
}

// outboxProblem is the subject and the source of the problem that lists the product's rows which cannot be applied.
const outboxProblem = "outbox"

// SetOutboxProblem says which of the product's rows cannot be applied to the wedding.
type SetOutboxProblem struct {
	Detail string `json:"detail"` // empty if there are none
}

func (c *SetOutboxProblem) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	delete(k.w.Problems, outboxProblem)
	if now := k.Now().UnixMicro(); c.Detail != "" {
		collect.Put(&k.w.Problems, outboxProblem, facts.Claim{Value: c.Detail, Stamp: event.Stamp{At: now, Accepted: now}, Source: outboxProblem})
	}
	return Result{}, nil
}
