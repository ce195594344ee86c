package quota

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func TestBatchesGrowOnlyDuringABulkChange(t *testing.T) {
	t.Parallel()
	const short, long = ShortBatchWait, LongBatchWait
	for name, c := range map[string]struct {
		messages, weddings int
		every              time.Duration
		waits              []time.Duration
	}{
		"a burst":           {40, 40, 20 * time.Millisecond, []time.Duration{short}},
		"an import":         {500, 500, 400 * time.Millisecond, []time.Duration{short, long, longestBatchWait}},
		"one wedding":       {4, 1, 5 * time.Second, []time.Duration{short, short, short, short}},
		"two in turn":       {4, 2, 5 * time.Second, []time.Duration{short, short, short, short}},
		"one in each pause": {4, 4, time.Minute, []time.Duration{short, short, short, short}},
	} {
		var b batch
		var waits []time.Duration
		for i := range c.messages {
			now, before := morning.Add(time.Duration(i)*c.every), b.Due
			if b.add(fmt.Sprint(i%c.weddings), short, now); !b.Due.Equal(before) {
				waits = append(waits, b.Due.Sub(now))
			}
		}
		if !slices.Equal(waits, c.waits) {
			t.Errorf("%s: the batches wait %v, want %v", name, waits, c.waits)
		}
	}
}
