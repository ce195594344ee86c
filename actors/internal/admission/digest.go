package admission

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/submit"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Joiner combines held deliveries into one digest delivery.
type Joiner struct {
	*Checker
	Writer *submit.Writer
}

var (
	_ journal.Joiner = Joiner{}
	_ journal.Lifter = Joiner{}
)

// Lifted implements journal.Lifter. It reports whether the current mappings would send d immediately.
func (j Joiner) Lifted(ctx context.Context, d *event.Delivery) bool {
	if d.Paced && d.Quiet == nil { // no mapping holds it
		return false
	}
	// Rule out most deliveries without reading their events, which only the mappings' conditions need.
	chosen, passed := j.Registry.Explain(&event.Event{Channel: d.Channel, Type: d.EventType, Payload: json.RawMessage(`{}`)})
	if !slices.ContainsFunc(slices.Concat(chosen, passed), func(m registry.Match) bool {
		return m.Entry.Integration.ID == d.Integration && m.Immediate(d.EventType)
	}) {
		return false
	}
	entry, ok := j.Registry.Lookup(d.Integration)
	ev, err := j.Journal.EventAt(ctx, d.EventSeq)
	if !ok || err != nil {
		return false // it stays held until the next check
	}
	match, err := j.AdmitTo(entry, d, ev)
	return err == nil && match.Immediate(d.EventType)
}

// Join implements journal.Joiner. The digest is based on the last delivery, so its ID is stable for the same events
// and changes if an event is added. If the events cannot be combined, Join returns nil and each delivery is sent
// separately.
func (j Joiner) Join(ctx context.Context, ds []*event.Delivery) (*event.Delivery, error) {
	joined, err := j.join(ctx, ds)
	if err == nil || ctx.Err() != nil || errors.Is(err, journal.ErrUnavailable) {
		return joined, err
	}
	j.Log.Warn().Err(err).Str("integration", ds[0].Integration).Str("channel", ds[0].Channel).
		Msg("cannot combine updates into a digest; sending them separately")
	return nil, nil
}

// join builds the digest. It replaces all of ds, but its body leaves out the events that are refused by now.
func (j Joiner) join(ctx context.Context, ds []*event.Delivery) (*event.Delivery, error) {
	entry, ok := j.Registry.Lookup(ds[0].Integration)
	if !ok {
		return nil, fmt.Errorf("%w: %q", routing.ErrUnknown, ds[0].Integration)
	}
	var parts []Part
	var admitted, refused []uint64
	var contents []event.Content
	joined := *ds[len(ds)-1]
	for _, d := range ds {
		part, err := j.readPart(ctx, entry, d, d.EventSeq)
		switch {
		case RefusalOf(err) != nil:
			refused, contents = append(refused, d.EventSeq), wedding.Join(contents, d.Contents, false)
		case err != nil:
			return nil, err
		default:
			joined, parts, admitted = *d, append(parts, part), append(admitted, d.EventSeq)
			contents = wedding.Join(contents, d.Contents, true)
		}
	}
	joined.Contents = contents
	joined.Author = commonAuthor(ds)
	if joined.Paced && len(contents) == 1 { // another author's change may have passed it
		contents[0].Keep = slices.ContainsFunc(ds, func(d *event.Delivery) bool { return !wedding.Replaceable(contents[0], d.Contents) })
	}
	joined.Digest = slices.Concat(refused, admitted) // a reference ends with the event that the ID is based on
	// A digest without events gets no body. Its attempt is then refused, which makes it a dead letter.
	joined.Body, joined.Unencoded = nil, len(parts) == 0 || joined.Paced
	var err error
	if len(parts) > 0 {
		joined.Body, err = encodeSorted(entry, parts)
	}
	return &joined, err
}

// commonAuthor returns the author of all the deliveries. If they have several, it returns the product's, so that one
// author's spent budget cannot cost another's change its delivery.
func commonAuthor(ds []*event.Delivery) string {
	if slices.ContainsFunc(ds, func(d *event.Delivery) bool { return d.Author != ds[0].Author }) {
		return ""
	}
	return ds[0].Author
}

// Part is an admitted event of a digest.
type Part struct {
	Event *event.Event
	Match registry.Match
}

// readPart reads the event at seq and admits it to the recipient of d.
func (c *Checker) readPart(ctx context.Context, entry *registry.Entry, d *event.Delivery, seq uint64) (Part, error) {
	ev, err := c.Journal.EventAt(ctx, seq)
	if err != nil {
		return Part{}, err
	}
	match, err := c.AdmitTo(entry, d, ev)
	if err != nil {
		return Part{}, err
	}
	return Part{c.Weddings.Describe(ctx, match, ev), match}, nil
}

// encodeSorted is like EncodeDigest, but first sorts the events by their stamps.
func encodeSorted(entry *registry.Entry, parts []Part) (json.RawMessage, error) {
	slices.SortStableFunc(parts, func(a, b Part) int { return cmp.Compare(a.Event.Stamp().At, b.Event.Stamp().At) })
	return EncodeDigest(entry, parts)
}

// EncodeDigest returns one body for one or more events, each as its match maps it.
func EncodeDigest(entry *registry.Entry, parts []Part) (_ json.RawMessage, err error) {
	if len(parts) == 1 {
		return routing.Encode(parts[0].Match, parts[0].Event)
	}
	defer routing.Recovered(&err)
	conn, err := entry.ConnectionFor(parts[len(parts)-1].Event.Agency())
	if err != nil {
		return nil, err
	}
	digester, ok := conn.(adapter.Digester)
	if !ok {
		return nil, errors.New("the vendor does not support digests")
	}
	mapped := make([]*event.Event, len(parts))
	for i, p := range parts {
		if mapped[i], err = p.Match.Event(p.Event); err != nil {
			return nil, err
		}
	}
	return digester.EncodeDigest(mapped)
}

// skipReason returns the reason to record for a delivery that a digest replaced.
func (j Joiner) skipReason(ctx context.Context, d *event.Delivery) string {
	if entry, ok := j.Registry.Lookup(d.Integration); ok {
		_, err := j.readPart(ctx, entry, d, d.EventSeq)
		if refusal := RefusalOf(err); refusal != nil {
			return refusal.Reason
		}
	}
	return event.ReasonDigested
}

// Joined implements journal.Joiner. It records the deliveries that a digest replaced as skipped.
func (j Joiner) Joined(ctx context.Context, ds []*event.Delivery) error {
	var all job.Group // write concurrently, because each write waits for the log's replicas
	for _, d := range ds {
		all.Go(func() error {
			r := event.RecordOf(d)
			r.Result = &event.Result{Outcome: event.Skipped, Reason: j.skipReason(ctx, d), FinishedAt: j.Now().UTC()}
			if r.Result.Reason == event.ReasonDigested {
				r.DigestID = d.DigestID
			}
			if err := j.Writer.Record(ctx, r); err != nil {
				return fmt.Errorf("record the deliveries in a digest: %w", err)
			}
			j.Writer.Outcomes.WithLabelValues(d.Vendor, string(event.Skipped)).Inc()
			j.Writer.Finished(r)
			return nil
		})
	}
	return all.Wait()
}
