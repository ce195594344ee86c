package keeper

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Patch publishes events that change a wedding, unless it has changed since the given version.
type Patch struct {
	Version  uint64         `json:"version"`
	Events   []*event.Event `json:"events"`   // only a proposal keeps its channel
	Channels []string       `json:"channels"` // each gets every event
	// Sends is set if the events carry out the wedding's draft. It is the Draft.Saves that the draft must still have.
	Sends uint64 `json:"sends,omitempty"`
}

func (p *Patch) validate() error {
	if len(p.Events) == 0 || len(p.Channels) == 0 {
		return errors.New("it needs an event and a channel")
	}
	if slices.Contains(p.Events, nil) {
		return errors.New("one of its events is null")
	}
	return nil
}

// publication holds the events that a patch has appended, and its result.
type publication struct {
	events []*event.Event
	result Result
}

// run appends the events and merges them right away, so that the next patch sees the new version. After a crash or with
// a full store, routing merges them instead. A patch that has appended an event has succeeded, and is in k.published.
func (p *Patch) run(ctx context.Context, k *Keeper, name event.WeddingName) (Result, error) {
	if k.published[p] == nil {
		if err := k.verify(ctx); err != nil || p.outdated(k) {
			return Result{Changed: true, Closed: k.closed()}, err
		}
	}
	if err := k.create(ctx, name); err != nil {
		return Result{}, err
	}
	if k.published[p] == nil {
		if err := p.publish(ctx, k, k.copies(p)); err != nil {
			return Result{}, err
		}
	}
	var result Result
	statements := k.admitted(k.w, k.published[p].events)
	for _, ev := range k.published[p].events {
		if !isProposal(ev) {
			result.Published = append(result.Published, Published{ID: ev.ID, Type: ev.Type, Channel: ev.Channel, Seq: ev.Seq})
			k.awaitRouting(ev.Channel, ev.Seq)
		}
	}
	if len(k.w.CoupleIDs) == 0 && event.CoupleOf(p.Channels[0]) == k.w.WeddingID && strings.HasPrefix(p.Channels[0], "couple:") {
		k.w.Strict = false // vendors now know the couple by the wedding's ID
	}
	k.merge(ctx, statements...)
	if p.Sends != 0 && p.Sends == k.w.Draft.Saves {
		k.w.Draft.Replace(editing.Draft{}, k.Now())
	}
	k.patched = collect.Map(statements, func(s *facts.Statement) event.Stamp { return s.Stamp })
	result.View = k.w.View(p.Events[0].Author)
	k.published[p].result = result
	return result, nil
}

// outdated reports whether the wedding is no longer the one that the patch was made for.
func (p *Patch) outdated(k *Keeper) bool {
	redrafted := p.Sends != 0 && p.Sends != k.w.Draft.Saves
	return k.w.Version != p.Version || redrafted || k.closed()
}

// publish appends the copies of the patch's events, and adds them to k.published. It fails only if none was appended.
func (p *Patch) publish(ctx context.Context, k *Keeper, events []*event.Event) error {
	appended, err := k.Journal.AppendAll(ctx, events)
	if len(appended) == 0 {
		return err
	}
	if err != nil {
		k.Log.Warn().Err(err).Str("wedding", k.w.ID).Msg("a change was published on only some of its channels")
	}
	for i, done := range appended {
		events[i].Seq = done.Seq
	}
	collect.Put(&k.published, p, &publication{events: events[:len(appended)]})
	return nil
}

// admitted returns the statements of those events whose authors may change a wedding.
func (s *Service) admitted(w *wedding.Wedding, events []*event.Event) []*facts.Statement {
	return slices.DeleteFunc(collect.Map(events, s.Statement), func(st *facts.Statement) bool { return st == nil || !w.Admits(st.Author) })
}

// unsaved returns the results of commands whose changes could not be stored.
func (k *Keeper) unsaved(requests []Request) []Result {
	results := make([]Result, len(requests))
	for i, r := range requests {
		patch, _ := r.Command.(*Patch)
		if p := k.published[patch]; p != nil && p.result.View != nil {
			results[i] = p.result
			results[i].Unsaved = true
		}
	}
	return results
}

// Published identifies an event that a patch has published.
type Published struct {
	ID      string `json:"id"`
	Type    string `json:"type"`
	Channel string `json:"channel"`
	Seq     uint64 `json:"seq"`
}

// copies returns a patch's events for each of its channels. They are newer than every fact, even if another node's
// clock is ahead.
func (k *Keeper) copies(p *Patch) []*event.Event {
	at := k.Now().UTC()
	for _, f := range k.w.Facts {
		latest := f.Current().Stamp.Time()
		if f.Dissent != nil && f.Dissent.Stamp.Time().After(latest) {
			latest = f.Dissent.Stamp.Time()
		}
		if !at.After(latest) {
			at = latest.Add(time.Microsecond)
		}
	}
	return p.copiesAt(at)
}

// channelsOf returns the channels that get one of the patch's events.
func (p *Patch) channelsOf(ev *event.Event) []string {
	if isProposal(ev) {
		return []string{ev.Channel}
	}
	return p.Channels
}

// copiesAt returns the patch's events for each of its channels. The first has the given time.
func (p *Patch) copiesAt(at time.Time) (events []*event.Event) {
	for _, ev := range p.Events {
		channels := p.channelsOf(ev)
		for _, channel := range channels {
			own := *ev
			own.Channel = channel
			own.OccurredAt = at
			own.AcceptedAt = at
			if len(channels) > 1 {
				own.Copies = len(channels)
			}
			if own.Author == nil {
				own.Author = map[string]string{} // the product itself
			}
			events = append(events, &own)
		}
		at = at.Add(time.Microsecond)
	}
	return events
}
