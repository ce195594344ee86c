package weddings

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// Patched is the outcome of [Client.Publish].
type Patched struct {
	View      *wedding.View // as the events' author may see it
	Published []keeper.Published
	Unsaved   bool // the wedding could not be stored, and gets the change from the backlog
}

// Publish publishes a prepared edit's events on each of its channels. It creates the wedding if version is 0. It publishes
// nothing and returns facts.ErrChanged if the wedding has another version.
func (c *Client) Publish(ctx context.Context, id string, version uint64, d PreparedEdit) (Patched, error) {
	if len(d.Events) == 0 || len(d.Channels) == 0 {
		return Patched{}, errors.New("a patch needs an event and a channel")
	}
	done, err := c.publishers.AdmitEdit(ctx, d.Events, len(d.Channels))
	if err != nil {
		return Patched{}, err
	}
	defer done()
	for _, ev := range d.Events {
		ev.Waited = keeper.OutboxWaitOf(ctx)
	}
	target := Located{s: c.s, id: id}
	if d.basedOn(id, version) {
		target.at.Found = d.base // the caller has just read it
	}
	result, err := target.run(ctx, &keeper.Patch{Version: version, Events: d.Events, Channels: d.Channels, Sends: d.sends})
	if result.Closed && !backoff.Sleep(ctx, deletionPoll) { // the caller tries again
		return Patched{}, ctx.Err()
	}
	return Patched{result.View, result.Published, result.Unsaved}, cmp.Or(err, result.Err())
}

// SaveDraft gives a wedding the result of [editing.Editor.EditDraft], and changes w in the same way. A zero draft discards the
// unsent changes. It returns facts.ErrChanged if the wedding or its draft is no longer as in w.
func (c *Client) SaveDraft(ctx context.Context, w *wedding.Wedding, d editing.Draft) error {
	if err := c.s.Command(ctx, w.Name().String(), &keeper.SaveDraft{Revision: w.Editor().DraftRevision(), Draft: d}); err != nil {
		return err
	}
	w.Draft.Replace(d, c.s.Now())
	return nil
}

// BeginEdit announces a series of changes to a wedding, so that this node wakes it once at their end instead of after each. It is
// only a hint, and locks nothing. The caller must call end once.
func (c *Client) BeginEdit(id string) (end func()) {
	return c.s.BeginEdit(id)
}

// AwaitEarlierEdits returns when the wedding has every event that an interrupted edit may have published. It need not be stored yet.
func (c *Client) AwaitEarlierEdits(ctx context.Context, w *wedding.Wedding) error {
	edited := *w
	_, edited.Channels = w.CoupleChannels(w.ID)
	return c.s.AwaitRouted(ctx, &edited)
}

// PreviewPatch applies the events of a [PreparedEdit] to w, which is the caller's copy of the wedding, and returns the
// deliveries that the current mappings would send. It publishes and stores nothing.
func (c *Client) PreviewPatch(w *wedding.Wedding, events []*event.Event, channels []string) (all []keeper.Notification) {
	return c.s.Previewer().Patch(w, events, channels)
}

// PreviewUpdates returns the events with which the wedding would pass on a new event's change, if sees accepts its wedding.
func (c *Client) PreviewUpdates(ctx context.Context, ev *event.Event, sees func(*wedding.Entry) bool) ([]*event.Event, error) {
	return c.s.Previewer().Updates(ctx, ev, sees)
}

// AwaitAccepted returns when the events that the log has now are routed, whichever their channels.
func (c *Client) AwaitAccepted(ctx context.Context) error {
	_, last, err := c.s.Journal.Bounds(ctx)
	if err != nil {
		return err
	}
	for {
		routed, err := c.s.Journal.Routing.RoutedUpTo(ctx)
		if routed >= last || err != nil {
			return err
		}
		if !backoff.Sleep(ctx, 50*time.Millisecond) {
			return ctx.Err()
		}
	}
}

// Relayed returns the stored event of an update as a system's mapping takes it; see [keeper.Previewer.Relayed].
func (c *Client) Relayed(ctx context.Context, stored *event.Event, integration string) *event.Event {
	return c.s.Previewer().Relayed(ctx, stored, integration)
}
