package quota

import (
	"context"
	"maps"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/loop"
)

// One author's messages to one person are paced; see [answers.Pace]. Only the messages of one channel and wedding can be
// combined, so each such series has its own pace.

const (
	// pacePrefix, followed by a hash of an author and a recipient, is the key of their paces.
	pacePrefix = "pace."
	// busyLevel is the number of recent messages in all series from which each series has a burst of one.
	busyLevel = 10
	// seriesKept is the number of series with a pace of their own. All further ones share one.
	seriesKept = 32
)

// series is the stored state of one series.
type series struct {
	answers.Pace
	Seq uint64 `json:"seq"` // of the event that began the last message
}

// paces holds the series by a hash of their channel and wedding.
type paces map[string]series

// add returns until when an event must wait, or the zero time, and reports whether the paces have changed.
func (all paces) add(name string, seq uint64, burst int, now time.Time, urgent bool) (until time.Time, changed bool) {
	maps.DeleteFunc(all, func(_ string, s series) bool { return s.Level(now) == 0 })
	s, known := all[name]
	switch {
	case known && seq == s.Seq: // events are routed again after a takeover
		return s.Until(), false
	case known && seq < s.Seq && !s.Until().After(now):
		return time.Time{}, false
	case !known && len(all) >= seriesKept:
		name = ""
		s = all[name]
	}
	level := 0
	for _, other := range all {
		level += other.Level(now)
	}
	if level >= busyLevel {
		burst = min(burst, 1)
	}
	if changed = s.Add(now, burst, urgent); changed {
		s.Seq = seq
		all[name] = s
	}
	return s.Until(), changed
}

// Pace returns until when a delivery with an author must wait, or the zero time. It may be repeated. urgent means that
// the wedding is near.
func (a *Accounts) Pace(ctx context.Context, d *event.Delivery, urgent bool) (until time.Time, err error) {
	key := pacePrefix + shorthash.Of(d.Author+"\x00"+d.Integration+"\x00"+d.Recipient, 16)
	burst := answers.PaceBurst
	if d.Author == loop.Author { // its first messages were sent before it was detected
		burst = 0
	}
	err = updateCounter(ctx, a, key, func(all *paces) (changed bool) {
		if *all == nil {
			*all = paces{}
		}
		until, changed = all.add(shortHash(d.Channel+"\x00"+d.WeddingID), d.EventSeq, burst, a.Now(), urgent)
		return changed
	})
	return until, err
}

// During bulk work, the messages to one address about different weddings wait for each other, and are sent as one batch.
const (
	batchPrefix = "batch." // followed by a hash of the recipient

	// ShortBatchWait is how long the first messages of a series wait.
	ShortBatchWait = 1500 * time.Millisecond
	// LongBatchWait is how long the first batch of a bulk change waits. A series ends after a pause of this length.
	LongBatchWait = 30 * time.Second
	// longestBatchWait is how long each further batch waits.
	longestBatchWait = 5 * time.Minute
	// bulkWeddings is the number of different weddings in a series that makes it a bulk change.
	bulkWeddings = 3
)

// batch is the stored state of one address's series.
type batch struct {
	Due      time.Time `json:"due"`
	Long     bool      `json:"long,omitempty"`    // it waits at least LongBatchWait
	Weddings int       `json:"weddings"`          // in the series, up to bulkWeddings
	Last     string    `json:"last"`              // a hash of the last wedding that was counted
	Earlier  string    `json:"earlier,omitempty"` // a hash of the one before
}

// add joins the open batch or starts one, and reports whether the state has changed. An empty wedding is not counted.
func (b *batch) add(wedding string, first time.Duration, now time.Time) (changed bool) {
	if wait := b.Due.Sub(now); wait < -LongBatchWait || wait > longestBatchWait+LongBatchWait { // or a clock was wrong
		*b = batch{}
	}
	if changed = b.Weddings < bulkWeddings && b.Last != wedding && b.Earlier != wedding; changed {
		b.Weddings++
		b.Earlier, b.Last = b.Last, wedding
	}
	if b.Due.After(now) {
		return changed
	}
	wait := first
	switch {
	case b.Weddings < bulkWeddings:
	case b.Long:
		wait = longestBatchWait
	default:
		wait = LongBatchWait
	}
	b.Due, b.Long = now.Add(wait).UTC().Truncate(time.Millisecond), wait >= LongBatchWait
	return true
}

// Batch returns when the batch that a delivery joins is due. first is the wait if the delivery begins a series. Deliveries
// whose first is LongBatchWait have a series of their own. Batch may be repeated.
func (a *Accounts) Batch(ctx context.Context, d *event.Delivery, first time.Duration) (due time.Time, err error) {
	return a.join(ctx, d, max(first, ShortBatchWait).String(), shortHash(d.WeddingID), first)
}

// Gather returns when the messages about the events of a single change are due. They wait for each other, but for no longer than
// ShortBatchWait, whatever bulk work is under way. Gather may be repeated.
func (a *Accounts) Gather(ctx context.Context, d *event.Delivery) (due time.Time, err error) {
	return a.join(ctx, d, "single", "", ShortBatchWait)
}

// join adds a delivery to one of its recipient's series.
func (a *Accounts) join(ctx context.Context, d *event.Delivery, series, wedding string, first time.Duration) (due time.Time, err error) {
	key := batchPrefix + shorthash.Of(d.Integration+"\x00"+d.Recipient+"\x00"+series, 16)
	err = updateCounter(ctx, a, key, func(b *batch) bool {
		changed := b.add(wedding, first, a.Now())
		due = b.Due
		return changed
	})
	return due, err
}
