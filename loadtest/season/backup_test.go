package season_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/backup"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// backupFiles has the contents of a backup's files by name.
type backupFiles map[string]*bytes.Buffer

func (b backupFiles) create(name string) (io.Writer, error) {
	b[name] = new(bytes.Buffer)
	return b[name], nil
}

func (b backupFiles) open(name string) (io.ReadCloser, error) {
	if b[name] == nil {
		return nil, os.ErrNotExist
	}
	return io.NopCloser(bytes.NewReader(b[name].Bytes())), nil
}

// setDate replaces the real time in the manifest, where a restore's gap begins.
func (b backupFiles) setDate(made time.Time) {
	var manifest map[string]json.RawMessage
	must.Do(json.Unmarshal(b[backup.ManifestFile].Bytes(), &manifest))
	manifest["made"] = must.Get(json.Marshal(made.UTC().Truncate(time.Second)))
	b[backup.ManifestFile] = bytes.NewBuffer(must.Get(json.Marshal(manifest)))
}

// backUpOnline takes a backup through one of the running nodes.
func (s *stage) backUpOnline(i int) backupFiles {
	files := backupFiles{}
	must.Do(s.nodes[i].Journal.Backup(s.ctx, true, files.create, nil))
	files.setDate(s.now())
	return files
}

// backUpOffline stops the only node, and takes a backup of its files.
func (s *stage) backUpOffline() backupFiles {
	files := backupFiles{}
	must.Do(s.stopNode(0))
	must.Do(journal.BackupStopped(s.ctx, filepath.Join(s.nodes[0].Config().Data, node.LogFolder), zerolog.Nop(), files.create, nil))
	files.setDate(s.now())
	return files
}

// restoreNodes follows the manual. All nodes lose their data, and only the first one gets the key files back. It restores the backup
// while the others wait.
func (s *stage) restoreNodes(files backupFiles, how journal.Restore) {
	must.Do(s.onAllNodes(s.stopNode))
	how.Open = files.open
	must.Do(s.onAllNodes(func(i int) error {
		cfg := s.nodes[i].Config()
		cfg.Log.AwaitRestore = i > 0
		err := emptyDataFolder(cfg.Data, i == 0)
		if err == nil && i == 0 {
			_, err = node.Restore(s.ctx, cfg, "season", how)
		}
		if err != nil {
			return err
		}
		return s.startNode(i, cfg)
	}))
}

func emptyDataFolder(dir string, keepKeys bool) error {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if !keepKeys || filepath.Ext(e.Name()) != ".key" {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
		}
	}
	return err
}
