package reminders

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/admission"
	"github.com/wedsync/wedsync/actors/internal/origin"
	"github.com/wedsync/wedsync/actors/internal/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/journal"
)

// The updates to one address are held in a batch, and so are the changes of an import. When a batch is due, it becomes as few
// messages as the vendor allows.

// maxBatchEvents limits the events in one message, so that they all fit in the reference that a bounce quotes.
const maxBatchEvents = 34

// Batch holds a delivery for its recipient's batch, after any quiet hours that it waits for. It leaves the delivery as it is if the
// wedding is near, or the log fails. first is as for [quota.Accounts.Batch].
func (d *Dispatcher) Batch(ctx context.Context, entry *registry.Entry, dl *event.Delivery, about *event.WeddingSummary, first time.Duration) {
	immediate := dl.Critical || about == nil || entry.Integration.Limits.Unpaced
	if immediate || adapter.ReachOf(dl.Category).Weddings < 2 {
		return
	}
	due, err := d.Accounts.Batch(ctx, dl, first)
	if err != nil {
		d.Log.Warn().Err(err).Str("event_id", dl.EventID).Msg("cannot combine a message with others; sending it separately")
		return
	}
	if dl.NotBefore.After(due) {
		due = dl.NotBefore
	}
	if now := d.Now(); due.After(now) && !wedding.Urgent(about, due, now) {
		dl.Paced, dl.NotBefore, dl.Digest, dl.Window = true, due, []uint64{dl.EventSeq}, event.Duration(due.Sub(now))
	}
}

// Joiner implements journal.Joiner for batches, as well as for digests.
type Joiner struct {
	admission.Joiner
	Dispatcher *Dispatcher
}

// Join implements journal.Joiner. Of a batch, it combines the earliest weddings. A message is from one agency.
func (j Joiner) Join(ctx context.Context, ds []*event.Delivery) (*event.Delivery, error) {
	own := slices.DeleteFunc(slices.Clone(ds), func(d *event.Delivery) bool { return d.Agency != ds[0].Agency })
	if !journal.Batched(ds[0]) {
		if len(own) < len(ds) {
			return nil, nil
		}
		return j.Joiner.Join(ctx, ds)
	}
	groups := j.Dispatcher.nextMessage(own)
	if IsReminder(ds[0].Channel) {
		return j.Dispatcher.joinUpdates(ctx, groups)
	}
	if ds = slices.Concat(groups...); len(ds) == 1 {
		return ds[0], nil
	}
	return j.Joiner.Join(ctx, ds)
}

// nextMessage returns the deliveries of as many of the earliest weddings as fit in a message, grouped by wedding.
func (d *Dispatcher) nextMessage(ds []*event.Delivery) (groups [][]*event.Delivery) {
	byWedding, starts := map[string][]*event.Delivery{}, map[string]string{}
	var ids []string
	for _, dl := range ds {
		if id := dl.WeddingID; byWedding[id] == nil {
			ids, starts[id] = append(ids, id), cmp.Or(d.Weddings.Index.Lookup(id), &wedding.Entry{}).Start
		}
		byWedding[dl.WeddingID] = append(byWedding[dl.WeddingID], dl)
	}
	slices.SortStableFunc(ids, func(a, b string) int { return cmp.Compare(starts[a], starts[b]) })
	events := 0
	for _, id := range ids[:min(len(ids), max(adapter.ReachOf(ds[0].Category).Weddings, 1))] {
		if events += len(byWedding[id]); events > maxBatchEvents && len(groups) > 0 {
			break
		}
		groups = append(groups, byWedding[id])
	}
	return groups
}

// joinUpdates returns one delivery with the current values for the groups of updates. If a group cannot be part of it, the
// result is for that group alone.
func (d *Dispatcher) joinUpdates(ctx context.Context, groups [][]*event.Delivery) (*event.Delivery, error) {
	var joined event.Delivery
	var parts []*update
	var contents []event.Content
	var seqs []uint64
	for _, group := range groups {
		var own []event.Content
		for _, dl := range group {
			own, seqs = append(own, dl.Contents...), append(seqs, dl.EventSeq)
		}
		if joined = *group[len(group)-1]; len(own) == 0 { // a removal whose introduction has left after all
			return group[0], nil
		}
		u, err := d.refresh(ctx, &joined, own)
		if errors.Is(err, admission.ErrSuperseded) || admission.RefusalOf(err) != nil {
			return d.drop(ctx, group, admission.RefusalOf(err))
		}
		if err != nil {
			return nil, d.unlessTransient(ctx, err)
		}
		parts, contents = append(parts, u), append(contents, own...)
	}
	joined.Contents, joined.Digest = contents, seqs
	joined.News = joinNews(&joined, slices.Concat(groups...))
	var err error
	if joined.Body, err = encodeAll(&joined, parts); err != nil {
		return nil, d.unlessTransient(ctx, err)
	}
	return &joined, nil
}

// joinNews returns the news of a delivery that replaces some updates. It counts toward the SLO if any of them would have, with
// the longest of their latencies. The others' causes stay in their own records.
func joinNews(joined *event.Delivery, members []*event.Delivery) *event.News {
	counts, waited := false, time.Duration(0)
	for _, dl := range members {
		if dl.News != nil {
			counts, waited = true, max(waited, dl.AcceptedAt.Sub(dl.News.Since))
		}
	}
	if !counts {
		return nil
	}
	news := &event.News{Since: joined.AcceptedAt.Add(-waited)}
	if joined.News != nil {
		news.Causes = joined.News.Causes
	}
	return news
}

// unlessTransient returns err if another try may succeed. Otherwise the updates are sent as they were held.
func (d *Dispatcher) unlessTransient(ctx context.Context, err error) error {
	if ctx.Err() != nil || errors.Is(err, journal.ErrUnavailable) {
		return err
	}
	d.Log.Warn().Err(err).Msg("cannot combine the updates of several weddings; sending them separately")
	return nil
}

// drop skips one wedding's updates, because they are refused or, if refusal is nil, no longer needed.
func (d *Dispatcher) drop(ctx context.Context, group []*event.Delivery, refusal *origin.RefusalError) (*event.Delivery, error) {
	nothing, b := &event.Delivery{}, d.Writer.NewBatch(nil)
	for _, dl := range group {
		own, reason := *dl, event.ReasonSuperseded
		if own.Contents = slices.Clone(dl.Contents); refusal != nil {
			reason = refusal.Reason
		} else if len(own.Contents) > 0 {
			own.Contents[0].Facts = nil // none of them has failed
		}
		if err := d.Weddings.Failed(ctx, &own, event.Skipped, reason); err != nil {
			return nil, err
		}
		b.End(dl, event.Skipped, reason, d.Now().UTC())
		nothing.Digest = append(nothing.Digest, dl.EventSeq)
	}
	return nothing, d.Writer.Store(ctx, &b)
}

// LoseOthers reports to the weddings of the events in a failed message that it has not reached a recipient.
func (d *Dispatcher) LoseOthers(ctx context.Context, events []uint64, to wedding.Address, reason string) error {
	for _, seq := range events {
		ev, err := d.Journal.EventAt(ctx, seq)
		if err == nil && IsReminder(ev.Channel) {
			var w *wedding.Wedding
			if w, err = weddings.NewClient(d.Weddings).Get(ctx, ev.WeddingID); err == nil {
				_, err = d.Weddings.Wake(ctx, w.Key(), weddings.Wake{Lost: &weddings.Lost{To: to, Reason: reason}})
			}
		}
		if err != nil && !errors.Is(err, journal.ErrNotFound) && !errors.Is(err, wedding.ErrNotFound) {
			return err
		}
	}
	return nil
}
