package journal_test

import (
	"slices"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// Each step restores a backup of the log that the previous step has restored.
func TestRestoresLeaveGaps(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	cfg := journal.Config{Dir: t.TempDir(), Shards: 1, Logger: zerolog.Nop()}
	var want []layout.Gap
	j := openWith(t, cfg)
	for _, step := range []struct{ online, usedSince, nothingMissing, gap bool }{
		{},
		{online: true, gap: true},
		{online: true, nothingMissing: true},
		{usedSince: true, gap: true},
	} {
		began, before := time.Now(), len(want)
		f := backUp(t, j, step.online)
		cfg.Dir = t.TempDir()
		err := f.restore(t, cfg, func(r *journal.Restore) {
			r.UsedSince, r.NothingMissing, r.Missing = step.usedSince, step.nothingMissing, func(g layout.Gap) { want = append(want, g) }
		})
		if err != nil || len(want) > before != step.gap {
			t.Fatalf("%+v: reported %v, %v", step, want[before:], err)
		}
		if step.gap && (want[before].From.Before(began.Truncate(time.Second)) || want[before].To.Before(began)) {
			t.Errorf("%+v: the gap of a backup after %v is %v", step, began, want[before])
		}
		j = openWith(t, cfg)
		got, err := j.Gaps(t.Context())
		if err != nil || !slices.EqualFunc(got, want, func(a, b layout.Gap) bool { return a.From.Equal(b.From) && a.To.Equal(b.To) }) {
			t.Errorf("%+v: the gaps are %v, want %v: %v", step, got, want, err)
		}
	}
}

func TestRestoreSyncsItsGap(t *testing.T) {
	t.Parallel()
	disk := &fakeDisk{content: map[string][]byte{}, listed: map[string]bool{}}
	cfg := journal.Config{Dir: t.TempDir(), Logger: zerolog.Nop()}
	cfg.SetFsync(disk.fsync)
	must(t, backUp(t, open(t), true).restore(t, cfg))
	disk.expect(t, "KV_config", "restores")
}
