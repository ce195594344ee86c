package core_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/internal/rules/core"
)

func TestOnlyAWaitForTheVendorFreesTheWindowAndSpillsSoon(t *testing.T) {
	t.Parallel()
	for behind, want := range map[bool]struct{ taken, spilled int }{false: {1, 10}, true: {0, 100}} {
		h := newHarness(core.Retries{})
		h.offer(routed("a", 1))
		taken, spilled := 0, 0
		for sweep := 1; sweep <= 100; sweep++ {
			effects := h.Step(core.Sweep{Behind: behind}, h.now)
			if replies := all[core.Reply](effects); len(replies) > 0 && replies[0].Taken == 1 {
				taken = sweep
			}
			if syncs := all[core.Sync](effects); len(syncs) > 0 && len(syncs[0].Store) == 1 {
				spilled = sweep
			}
		}
		if taken != want.taken || spilled != want.spilled {
			t.Errorf("behind %t: taken in sweep %d and spilled in sweep %d, want %+v", behind, taken, spilled, want)
		}
	}
}
