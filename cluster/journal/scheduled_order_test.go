package journal_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// No delivery is released before earlier scheduled deliveries of its lane. A digest accepts entries while it is open
// and nothing is scheduled behind it.
func TestScheduledDeliveriesKeepLaneOrder(t *testing.T) {
	t.Parallel()
	j := open(t)
	at := func(minutes int) time.Time { return evening.Add(time.Duration(minutes) * time.Minute) }
	digest := func(wedding string, due time.Time) *event.Delivery {
		d := newScheduled(99, "crm", "", due)
		d.WeddingID, d.Digest = wedding, []uint64{99}
		return d
	}
	each := func(due time.Time) *event.Delivery { return newScheduled(99, "crm", "", due) }
	seq := uint64(0)
	for _, c := range []struct {
		name      string
		scheduled []*event.Delivery
		d         *event.Delivery
		want      time.Time
	}{
		{"no rules behind quiet hours", []*event.Delivery{each(at(5))}, each(time.Time{}), at(5)},
		{"no rules behind a digest", []*event.Delivery{digest("w", at(5))}, each(time.Time{}), at(5).Add(time.Millisecond)},
		{"no rules behind both", []*event.Delivery{digest("w", at(5)), each(at(9))}, each(time.Time{}), at(9)},
		{"no rules behind what is due", []*event.Delivery{digest("w", at(-5))}, each(time.Time{}), at(-5).Add(time.Millisecond)},
		{"shorter quiet hours", []*event.Delivery{each(at(9))}, each(at(5)), at(9)},
		{"longer quiet hours", []*event.Delivery{each(at(5))}, each(at(9)), at(9)},
		{"a digest behind quiet hours", []*event.Delivery{each(at(9))}, digest("w", at(5)), at(9).Add(time.Millisecond)},
		{"a digest that is open", []*event.Delivery{digest("w", at(5))}, digest("w", at(9)), at(5)},
		{"a digest that is open, with another", []*event.Delivery{digest("w", at(5)), digest("v", at(7))}, digest("w", at(9)), at(5)},
		{"a digest that is over", []*event.Delivery{digest("w", at(-5))}, digest("w", at(9)), at(9)},
		{"an overdue entry", []*event.Delivery{digest("w", at(-5))}, digest("w", at(-4)), at(-5)},
		{"an overdue entry without a digest", []*event.Delivery{digest("v", at(-5))}, digest("w", at(-4)), at(-4)},
		{"an overdue entry behind something else", []*event.Delivery{digest("w", at(-5)), each(at(-3))}, digest("w", at(-4)), at(-3).Add(time.Millisecond)},
		{"a digest with something behind it", []*event.Delivery{digest("w", at(5)), each(at(7))}, digest("w", at(6)), at(7).Add(time.Millisecond)},
		{"another recipient", []*event.Delivery{newScheduled(99, "crm", "other", at(5))}, each(time.Time{}), time.Time{}},
		{"another integration", []*event.Delivery{newScheduled(99, "mail", "", at(5))}, each(time.Time{}), time.Time{}},
	} {
		for _, d := range append(c.scheduled, c.d) {
			d.Channel = "couple:" + c.name
		}
		for _, d := range c.scheduled {
			seq++
			d.EventSeq = seq
		}
		must(t, j.Work.Enqueue(t.Context(), c.scheduled...))
		snapshot, err := j.Work.Scheduled.On(t.Context(), c.d.Channel)
		must(t, err)
		if got := snapshot.Behind(c.d, evening); !got.Equal(c.want) {
			t.Errorf("%s: held until %v, want %v", c.name, got, c.want)
		}
	}
}
