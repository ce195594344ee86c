package keeper

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Inherit is the command for [wedding.Wedding.Inherit].
type Inherit struct {
	Duplicate string   `json:"duplicate"` // its key
	People    []string `json:"people"`
	// Doubtful is set if it may be another couple's wedding. It must then send the people away, and their rows here are only flagged.
	Doubtful bool `json:"doubtful,omitempty"`
}

func (c *Inherit) validate() error { return requireID("duplicate", c.Duplicate) }

func (c *Inherit) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	duplicate, _, err := k.Read(ctx, c.Duplicate)
	if duplicate == nil || duplicate.AliasOf != "" || duplicate.Agency != k.w.Agency {
		return Result{NotFound: true}, err
	}
	if c.Doubtful {
		k.w.NoteMisled(duplicate, c.People)
		return Result{}, nil
	}
	k.w.Inherit(duplicate, c.People)
	k.reconsider()
	return Result{}, nil
}

// Relinquish is the command for [wedding.Wedding.Relinquish].
type Relinquish struct {
	People []string `json:"people"`
}

func (c *Relinquish) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	roster := k.w.Participants.Roster()
	k.w.Relinquish(c.People, k.Now())
	k.tellRemoved(roster, nil)
	return Result{}, nil
}

// transferredMessage returns the message content for a pending message of a deleted wedding, or facts.ErrNotFound if its
// reader was not transferred to a possible duplicate. That duplicate sends the facts itself, so only an event with a text of
// its own is still sent.
func (rp Reporter) transferredMessage(ctx context.Context, d *event.Delivery, c event.Content, t messaging.PendingMessage) (*MessageContent, error) {
	successors, err := rp.s.Index.FindCurrent(ctx, wedding.Query{Match: func(e *wedding.Entry) bool { return e.Replaces(c.Wedding) }})
	if err != nil {
		return nil, err
	}
	for _, e := range successors {
		w, err := rp.s.At(ctx, e.Key)
		works := func(to tracking.Address) bool {
			return w.Participants.ParticipantOf(w.Recipients.Peek(to).Owner) != nil
		}
		switch {
		case err != nil:
			return nil, err
		case w == nil, !slices.ContainsFunc(rp.s.Addresses(d), works):
		case c.Correction != "", !t.Reminder.IsZero(), facts.OnlyFacts(c) && !t.Again:
			return &MessageContent{Skip: event.ReasonSuperseded}, nil
		default:
			return rp.MessageFrom(w, d, c, t), nil
		}
	}
	return nil, facts.ErrNotFound
}
