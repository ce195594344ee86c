package compose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
	"github.com/wedsync/wedsync/cluster/stream"
)

// maxEvents limits the events in one message, so that they all fit in the reference that a bounce quotes.
const maxEvents = 34

// Join implements scheduled.Joiner. The result is based on the last delivery, so its ID is stable
// for the same events and changes if an event is added. Of a batch, it has the earliest weddings. A message is from one agency.
func (c *Composer) Join(ctx context.Context, ds []*event.Delivery) (*event.Delivery, error) {
	if slices.ContainsFunc(ds, func(d *event.Delivery) bool { return d.WeddingID != ds[0].WeddingID }) {
		if err := c.Weddings.AwaitAssignments(ctx); err != nil { // another node may have just reassigned one of the weddings
			return nil, err
		}
	}
	agency := c.agencyOf(ds[0])
	members := collect.Filter(ds, func(d *event.Delivery) bool { return d == ds[0] || c.agencyOf(d) == agency })
	if scheduled.Batched(ds[0]) {
		members = c.nextMessage(members)
	} else if len(members) < len(ds) {
		return nil, nil
	}
	joined, err := c.join(ctx, members)
	if err == nil || ctx.Err() != nil || errors.Is(err, stream.ErrUnavailable) {
		return joined, err
	}
	c.Log.Warn().Err(err).Str("integration", ds[0].Integration).Str("channel", ds[0].Channel).
		Msg("cannot combine updates into a digest; sending them separately")
	return nil, nil
}

// agencyOf returns the agency in whose name a held delivery would be sent now.
func (c *Composer) agencyOf(d *event.Delivery) string {
	if IsPendingMessage(d) {
		if e := c.Weddings.Index.At(d.Contents[0].Wedding); e != nil {
			return e.Agency
		}
	}
	return d.Agency
}

// join fails if the vendor has no format for the members together. That must be known now, while they can still be sent separately.
func (c *Composer) join(ctx context.Context, members []*event.Delivery) (joined *event.Delivery, err error) {
	if origin.IsNotice(members[0]) {
		joined = joinUpdates(members)
	} else if joined, err = c.joinEvents(ctx, members); err != nil {
		return nil, err
	}
	for _, d := range members {
		joined.Urgent, joined.Bulk = joined.Urgent || d.Urgent, joined.Bulk && d.Bulk
	}
	if len(joined.Digest) == 1 {
		return joined, nil
	}
	trial := *joined
	switch err := c.Render(ctx, &trial); {
	case err == nil && !trial.Unencoded:
		trial.Unencoded = true // its attempt leaves out the events that are refused by then
		return &trial, nil
	case err == nil, errors.Is(err, submit.ErrSuperseded), submit.RefusalOf(err) != nil: // its attempt decides
		return joined, nil
	default:
		return nil, err
	}
}

// nextMessage returns the deliveries of as many of the earliest weddings as fit in a message.
func (c *Composer) nextMessage(ds []*event.Delivery) (members []*event.Delivery) {
	byWedding, starts := map[string][]*event.Delivery{}, map[string]string{}
	var ids []string
	for _, d := range ds {
		if id := d.WeddingID; byWedding[id] == nil {
			ids = append(ids, id)
			starts[id] = cmp.Or(c.Weddings.Index.Lookup(id), &wedding.Entry{}).Start
		}
		byWedding[d.WeddingID] = append(byWedding[d.WeddingID], d)
	}
	slices.SortStableFunc(ids, func(a, b string) int { return cmp.Compare(starts[a], starts[b]) })
	for _, id := range ids[:min(len(ids), max(contract.ReachOf(ds[0].Medium()).Weddings, 1))] {
		if len(members) > 0 && len(members)+len(byWedding[id]) > maxEvents {
			break
		}
		members = append(members, byWedding[id]...)
	}
	return members
}

// joinUpdates returns one pending message for some updates. A removal that an earlier release has held has no content, and
// stays as it is.
func joinUpdates(members []*event.Delivery) *event.Delivery {
	joined := *members[len(members)-1]
	joined.Contents, joined.Digest = nil, nil
	joined.Body, joined.Unencoded = nil, true
	for _, d := range members {
		if len(d.Contents) == 0 {
			return d
		}
		joined.Contents = append(joined.Contents, d.Contents...)
		joined.Digest = append(joined.Digest, d.EventSeq)
	}
	joined.News = joinNews(&joined, members)
	joined.OtherWeddings = otherWeddings(&joined, members)
	return &joined
}

// joinNews returns the news of a delivery that replaces some others. It counts toward the SLO if any of them would have, with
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

// joinEvents returns the digest of some routed events. If all are refused by now, its attempt makes it a dead letter.
func (c *Composer) joinEvents(ctx context.Context, members []*event.Delivery) (*event.Delivery, error) {
	entry, ok := c.Registry.Lookup(members[0].Integration)
	if !ok {
		return nil, fmt.Errorf("%w: %q", routing.ErrUnknown, members[0].Integration)
	}
	var admitted, refused []uint64
	var contents []event.Content
	joined := *members[len(members)-1]
	for _, d := range members {
		_, err := c.readPart(ctx, entry, d, d.EventSeq)
		switch {
		case err == nil:
			joined = *d
			admitted = append(admitted, d.EventSeq)
		case submit.RefusalOf(err) != nil:
			refused = append(refused, d.EventSeq)
		default:
			return nil, err
		}
		contents = facts.Join(contents, d.Contents, err == nil)
	}
	for i := range contents {
		kept := func(own event.Content) bool { return own.Keep && own.Wedding == contents[i].Wedding }
		contents[i].Keep = slices.ContainsFunc(members, func(d *event.Delivery) bool { return slices.ContainsFunc(d.Contents, kept) })
	}
	joined.Contents = contents
	joined.News = joinNews(&joined, members)
	joined.Author = commonAuthor(members)
	included := collect.Filter(members, func(d *event.Delivery) bool { return slices.Contains(admitted, d.EventSeq) })
	joined.OtherWeddings = otherWeddings(&joined, included)
	joined.Digest = slices.Concat(refused, admitted) // a reference ends with the event that the ID is based on
	joined.Body, joined.Unencoded = nil, true
	return &joined, nil
}

// otherWeddings returns the further weddings for which the result of a joined delivery counts.
func otherWeddings(joined *event.Delivery, members []*event.Delivery) (ids []string) {
	for _, d := range members {
		if d.WeddingID != "" && d.WeddingID != joined.WeddingID {
			ids = collect.AppendNew(ids, d.WeddingID)
		}
	}
	return ids
}

// commonAuthor returns the author of all the deliveries. If they have several, it returns the product's, so that one
// author's spent budget cannot cost another's change its delivery.
func commonAuthor(ds []*event.Delivery) string {
	if slices.ContainsFunc(ds, func(d *event.Delivery) bool { return d.Author != ds[0].Author }) {
		return ""
	}
	return ds[0].Author
}

// skipReason returns the reason to record for a delivery that a digest replaced.
func (c *Composer) skipReason(ctx context.Context, d *event.Delivery) string {
	if entry, ok := c.Registry.Lookup(d.Integration); ok && !origin.IsNotice(d) { // no mapping routes the event of a notice
		_, err := c.readPart(ctx, entry, d, d.EventSeq)
		if refusal := submit.RefusalOf(err); refusal != nil {
			return refusal.Reason
		}
	}
	return event.ReasonDigested
}

// Joined implements scheduled.Joiner. It records the deliveries that a digest replaced as skipped.
func (c *Composer) Joined(ctx context.Context, ds []*event.Delivery) error {
	var all job.Group // write concurrently, because each write waits for the log's replicas
	for _, d := range ds {
		all.Go(func() error {
			r := event.RecordOf(d)
			r.Result = &event.Result{Outcome: event.Skipped, Reason: c.skipReason(ctx, d), FinishedAt: c.Now().UTC()}
			if r.Result.Reason == event.ReasonDigested {
				r.DigestID = d.DigestID
			}
			if err := c.Writer.Record(ctx, r); err != nil {
				return fmt.Errorf("record the deliveries in a digest: %w", err)
			}
			c.Writer.Outcomes.WithLabelValues(d.Vendor, string(event.Skipped)).Inc()
			c.Writer.Finished(r)
			return nil
		})
	}
	return all.Wait()
}
