package reminders_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/wedsync/wedsync/actors/planning/reminders"
)

func TestProgramsDifferByTheirBuildIDs(t *testing.T) {
	t.Parallel()
	installed := func(buildID string) uint64 {
		path := filepath.Join(t.TempDir(), "wedsync")
		if err := os.WriteFile(path, append(make([]byte, 4096), buildID...), 0o600); err != nil {
			t.Fatal(err)
		}
		return reminders.ProgramHash(path)
	}
	first := installed("a")
	if installed("a") != first {
		t.Error("two copies of a program have different hashes")
	}
	if installed("b") == first {
		t.Error("two programs have the same hash")
	}
	if unreadable := reminders.ProgramHash(""); reminders.ProgramHash("") == unreadable {
		t.Error("two programs that cannot be read have the same hash")
	}
}
