package live

import (
	"context"
	"errors"
	"testing"
	"time"
)

func TestEventIsDroppedIfItCannotBeSynced(t *testing.T) {
	t.Parallel()
	l := NewLocal(time.Hour, func(_ context.Context, seq uint64) error {
		if seq == 1 {
			return errors.New("the disk failed")
		}
		return nil
	})
	defer l.Close()
	heard := make(chan Entry, 2)
	if _, err := l.Listen("cast.a.b", func(e Entry) { heard <- e }); err != nil {
		t.Fatal(err)
	}
	l.Publish(1, "ev.0.a.b", nil)
	l.Publish(2, "ev.0.a.b", nil)
	if e := <-heard; e.Seq != 2 || e.Prev != 1 || l.Dropped() != 1 {
		t.Errorf("got event %d with Prev %d, and %d dropped; want 2, 1 and 1", e.Seq, e.Prev, l.Dropped())
	}
}
