package analytics_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/ClickHouse/clickhouse-go/v2"

	"github.com/wedsync/wedsync/analytics"
)

func TestKeyFilter(t *testing.T) {
	t.Parallel()
	_, conn := newStore(t)
	const stored, step = 1 << 20, 0x9E3779B97F4A7C15 // as many keys as the smallest filter has room for
	if err := conn.Exec(t.Context(), "INSERT INTO result_index SELECT number * $1, now() FROM numbers($2)", uint64(step), stored); err != nil {
		t.Fatal(err)
	}
	f := analytics.NewKeyFilter(0)
	passed := func() (share float64) {
		random := rand.New(rand.NewPCG(1, 2))
		for range 100_000 {
			if f.MayHave(random.Uint64()) {
				share++
			}
		}
		return share / 100_000
	}

	cutShort := clickhouse.Context(t.Context(), clickhouse.WithSettings(clickhouse.Settings{"limit": 10}))
	if err := f.Load(cutShort, conn, stored); err == nil || !strings.Contains(err.Error(), "10 of 1048576 rows") {
		t.Errorf("loading a part of the keys: got %v, want an error with both counts", err)
	}
	if share := passed(); share != 1 {
		t.Errorf("an incomplete filter passes %v of new keys, want all", share)
	}

	if err := f.Load(t.Context(), conn, stored); err != nil {
		t.Fatal(err)
	}
	for i := range uint64(stored) {
		if !f.MayHave(i * step) {
			t.Fatalf("the filter rules out the stored key %#x", i*step)
		}
	}
	if share := passed(); share > 0.04 {
		t.Errorf("a full filter passes %v of new keys, want about 3%%", share)
	}
}
