package weddings

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// Patch publishes events that change a wedding, unless it has changed since the given version.
type Patch struct {
	Version  uint64         `json:"version"`
	Events   []*event.Event `json:"events"`   // their channels are ignored
	Channels []string       `json:"channels"` // each gets every event
}

// patch appends the events and merges them right away, so that the next patch sees the new version. Routing merges
// them again, which also covers a crash in between. published holds the events that an earlier attempt has appended.
func (k *Keeper) patch(ctx context.Context, p *Patch, published map[*Patch][]*event.Event) (Result, error) {
	if published[p] == nil {
		if err := k.verify(ctx); err != nil || k.w.Version != p.Version {
			return Result{Changed: true}, err
		}
		events := k.copies(p)
		appended, err := k.Journal.AppendAll(ctx, events)
		if err != nil {
			return Result{}, err
		}
		for i, done := range appended {
			events[i].Seq = done.Seq
		}
		published[p] = events
	}
	var result Result
	var statements []*wedding.Statement
	for _, ev := range published[p] {
		if st := k.Statement(ev); st != nil && k.w.Admits(st.Author) {
			statements = append(statements, st)
		}
		result.Published = append(result.Published, Published{ID: ev.ID, Type: ev.Type, Channel: ev.Channel, Seq: ev.Seq})
	}
	k.create()
	k.w.Merge(k.Now(), statements...)
	result.View = k.w.View(p.Events[0].Author)
	return result, nil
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
func (k *Keeper) copies(p *Patch) (events []*event.Event) {
	at := k.Now().UTC()
	for _, f := range k.w.Facts {
		if latest := f.Current().Stamp.Time(); !at.After(latest) {
			at = latest.Add(time.Microsecond)
		}
	}
	for _, ev := range p.Events {
		for _, channel := range p.Channels {
			own := *ev
			own.Channel, own.OccurredAt, own.AcceptedAt = channel, at, at
			if own.Author == nil {
				own.Author = map[string]string{} // the product itself
			}
			events = append(events, &own)
		}
		at = at.Add(time.Microsecond)
	}
	return events
}
