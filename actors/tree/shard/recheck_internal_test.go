package shard

import "testing"

func TestIdleShardsCheckTheQueueLessOften(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		version func(tick uint64) uint64
		want    int
	}{
		"idle":        {func(uint64) uint64 { return 7 }, 11},
		"busy":        {func(tick uint64) uint64 { return tick + 1 }, 100},
		"single node": {func(uint64) uint64 { return 0 }, 100},
	} {
		due, checks := new(recheck).due, 0
		for tick := range uint64(100) {
			if due(c.version(tick)) {
				checks++
			}
		}
		if checks != c.want {
			t.Errorf("%s: %d checks in 100 ticks, want %d", name, checks, c.want)
		}
	}
}
