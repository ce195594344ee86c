package live

import (
	"context"
	"errors"
	"testing"
	"time"
)

// A quiet channel is remembered for the retention time, while another channel gets an event every hour.
func TestPrevIsKnownForTheRetentionTime(t *testing.T) {
	t.Parallel()
	at := func(hour int) time.Time { return time.Unix(0, 0).Add(time.Duration(hour) * time.Hour) }
	for hours, want := range map[int]bool{1: true, 72: true, 145: false} {
		for begun := range 72 {
			heads := channelHeads{age: 72 * time.Hour}
			for hour := range begun + hours {
				if heads.swap("busy", 1, at(hour)); hour == begun {
					heads.swap("quiet", 2, at(hour))
				}
			}
			if got := heads.swap("quiet", 3, at(begun+hours)) == 2; got != want {
				t.Errorf("an event from hour %d is known %d hours later: %t, want %t", begun, hours, got, want)
			}
		}
	}
}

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
	if _, err := l.Listen("live.a.b", func(e Entry) { heard <- e }); err != nil {
		t.Fatal(err)
	}
	l.Publish(1, "ev.0.a.b", nil)
	l.Publish(2, "ev.0.a.b", nil)
	if e := <-heard; e.Seq != 2 || e.Prev != 1 || l.Dropped() != 1 {
		t.Errorf("got event %d with Prev %d, and %d dropped; want 2, 1 and 1", e.Seq, e.Prev, l.Dropped())
	}
}
