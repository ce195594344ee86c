package journal_test

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/backup"
)

func TestBackupOfAnUnusedLog(t *testing.T) {
	t.Parallel()
	j := openWith(t, journal.Config{URL: startNATS(t).url(), LeaseTTL: 100 * time.Millisecond, Logger: logger(t)})
	mustAppend(t, j, newEvent("a:b"))
	exact := folder{}
	must(t, j.BackupUnused(t.Context(), exact.create, nil))
	if m, err := backup.ParseManifest(exact[backup.ManifestFile].Bytes()); err != nil || m.Online {
		t.Errorf("online: %t, %v", m.Online, err)
	}
	late := folder{}
	err := j.BackupUnused(t.Context(), func(file string) (io.Writer, error) {
		mustAppend(t, j, newEvent("a:b"))
		return late.create(file)
	}, nil)
	if err == nil || !strings.Contains(err.Error(), "stop all nodes") || late[backup.ManifestFile] != nil {
		t.Errorf("a backup of a log that is in use: %v", err)
	}
}
