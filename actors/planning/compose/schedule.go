package compose

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/answers"
)

// Timing has what decides when a delivery is due.
type Timing struct {
	Match  registry.Match // its target may have quiet hours or a digest
	Type   string         // the event type to which those apply
	Now    bool           // it passes them
	Urgent bool           // it has that class, whatever its deadline
	// Deadline is the time from which a message about its wedding is urgent, or zero.
	Deadline time.Time
	// Batch lets it wait for the recipient's messages about other weddings, at first for FirstWait. It is only for bulk work.
	Batch     bool
	FirstWait time.Duration
	// Gather lets it wait briefly for the other events of a single change.
	Gather bool
}

func (t Timing) urgentAt(at time.Time) bool { return !t.Deadline.IsZero() && !at.Before(t.Deadline) }

// Schedule applies its target's quiet hours and digest to a new delivery, unless it is urgent. It reports whether
// [Composer.Prepare] must follow, which uses the log.
func (c *Composer) Schedule(d *event.Delivery, t Timing) (prepare bool) {
	d.Quiet = t.Match.Quiet(t.Type)
	d.Critical = t.Match.Critical(t.Type)
	digests := t.Match.Digests(t.Type) && !origin.IsNotice(d)
	if digests || d.Quiet != nil {
		d.NotBefore = t.Match.ScheduledFor(t.Type, d.RoutedAt)
	}
	if digests {
		collectUntil(d, d.NotBefore, d.RoutedAt)
	}
	hasFacts := len(d.Contents) > 0 && len(d.Contents[0].Facts) > 0
	cannotWait := hasFacts && t.urgentAt(d.Due())
	imminent := cannotWait || t.urgentAt(d.RoutedAt)
	d.Urgent = t.Urgent || d.Critical || imminent
	if t.Now || cannotWait {
		d.SendNow()
	}
	if !d.NotBefore.IsZero() { // thousands can become due together, and must not delay new changes
		d.Heavy = true
	}
	if d.News != nil && !d.NotBefore.IsZero() { // creating it sooner would not have sent it sooner
		d.News = &event.News{Since: d.AcceptedAt, Causes: d.News.Causes}
	}
	return paceable(d, t)
}

// collectUntil makes a delivery a member of the digest that is due at a time.
func collectUntil(d *event.Delivery, due, now time.Time) {
	d.NotBefore = due
	d.Digest = []uint64{d.EventSeq}
	d.Window = event.Duration(max(due.Sub(now), 0))
}

// paceable reports whether a delivery may have to wait for its author's pace or for a batch. A target's digest replaces both.
func paceable(d *event.Delivery, t Timing) bool {
	if d.Author == "" && !t.Batch && !t.Gather || len(d.Digest) > 0 {
		return false
	}
	conn, _ := t.Match.Entry.Connection() // a misconfigured integration has no digests
	_, combines := conn.(contract.Digester)
	return combines && keeper.IsPersonal(d.Medium()) && !t.Match.Entry.Integration.Limits.Unpaced
}

// Prepare holds a message that follows too many others. If the log fails, the message is sent as usual.
// Prepare may be repeated.
func (c *Composer) Prepare(ctx context.Context, d *event.Delivery, t Timing) error {
	if paceable(d, t) {
		wait := c.pace
		if d.Author == "" {
			wait = c.batch
		}
		until, err := wait(ctx, d, t)
		c.warnUnchecked(ctx, d, err, "the pace of the recipient's messages")
		if !until.IsZero() {
			d.Paced = true
			collectUntil(d, until, c.Now())
		}
	}
	return ctx.Err()
}

// pace returns until when a message must wait because its author has sent too many in a row, or the zero time.
func (c *Composer) pace(ctx context.Context, d *event.Delivery, t Timing) (time.Time, error) {
	passedQuietHours := d.Critical && !t.Match.Critical(t.Type)
	until, err := c.Accounts.Pace(ctx, d, passedQuietHours || t.urgentAt(c.Now().Add(answers.LongestPaceWait)))
	if err != nil || until.IsZero() {
		return time.Time{}, err
	}
	c.Paced.Inc()
	if afterQuiet := d.NotBefore.Add(time.Second); afterQuiet.After(until) {
		return afterQuiet, nil // after the messages that the same quiet hours hold
	}
	return until, nil
}

// batch returns until when a message waits for the others of its bulk work or of its change, or the zero time.
func (c *Composer) batch(ctx context.Context, d *event.Delivery, t Timing) (due time.Time, err error) {
	if d.Critical || !IsPendingMessage(d) || contract.ReachOf(d.Medium()).Weddings < 2 {
		return time.Time{}, nil
	}
	if t.Batch {
		due, err = c.Accounts.Batch(ctx, d, t.FirstWait)
	} else {
		due, err = c.Accounts.Gather(ctx, d)
	}
	due = times.Later(due, d.NotBefore)
	if err != nil || !due.After(c.Now()) || t.urgentAt(due) {
		return time.Time{}, err
	}
	return due, nil
}

// Lifted implements scheduled.Joiner. It reports whether the current mappings would send d immediately.
func (c *Composer) Lifted(ctx context.Context, d *event.Delivery) bool {
	if d.Paced && d.Quiet == nil { // no mapping holds it
		return false
	}
	// Rule out most deliveries without reading their events, which only the mappings' conditions need.
	channel, eventType := origin.Route(d)
	chosen, passed := c.Registry.Explain(&event.Event{Channel: channel, Type: eventType, Payload: json.RawMessage(`{}`)})
	matches := collect.Filter(slices.Concat(chosen, passed), func(m registry.Match) bool { return m.Entry.Integration.ID == d.Integration })
	if !slices.ContainsFunc(matches, func(m registry.Match) bool { return m.Immediate(eventType) }) {
		return false
	}
	if origin.IsNotice(d) { // its own event matches no mapping, so none that may reach her must hold it
		return !slices.ContainsFunc(matches, func(m registry.Match) bool {
			return (m.Recipient == "" || m.Recipient == d.Recipient) && !m.Immediate(eventType)
		})
	}
	entry, ok := c.Registry.Lookup(d.Integration)
	ev, err := c.Journal.EventAt(ctx, d.EventSeq)
	if !ok || err != nil {
		return false // it stays held until the next check
	}
	match, err := c.Admission.AdmitTo(entry, d, ev)
	return err == nil && match.Immediate(d.EventType)
}
