package operate

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/wedsync/wedsync/cluster/journal/backup"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
)

func TestProgressIsPrintedOnlyWhenItTakesLong(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		report := progress(&out, false, "restored")
		report(backup.Progress{File: "first", Done: true})
		synctest.Sleep(cli.ProgressInterval)
		report(backup.Progress{File: "large", Bytes: 1 << 20})
		synctest.Sleep(cli.ProgressInterval)
		report(backup.Progress{File: "large", Bytes: 2 << 20, Done: true})
		report(backup.Progress{File: "last", Done: true})
		if want := "large: 1.0 MiB so far\nlarge restored (2.0 MiB)\n"; out.String() != want {
			t.Errorf("printed %q, want %q", out.String(), want)
		}
	})
}
