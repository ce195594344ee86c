package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// Only root can give a folder away. For any other user, this test checks that the owner stays the same.
func TestCommandsLeaveFilesToTheFoldersOwner(t *testing.T) {
	t.Parallel()
	n := startNode(t, testConfig(t))
	publishOn(t, n, "a:b", `{"n":1}`)
	backup, data := filepath.Join(t.TempDir(), "backup"), t.TempDir()
	if got := wedsync(t, "log", "backup", "--to", backup, "--addr", n.URL(), "--data", n.Config().Data); got.code != exitOK {
		t.Fatalf("%+v", got)
	}
	service := os.Geteuid()
	if service == 0 {
		service = 4711
	}
	if err := os.Chown(data, service, -1); err != nil {
		t.Fatal(err)
	}
	copyKeys(t, n.Config().Data, data)
	for _, args := range [][]string{
		{"log", "restore", "--from", backup},
		{"log", "backup", "--offline", "--to", filepath.Join(t.TempDir(), "again")},
		{"master-key", "add"},
		{"master-key", "add", "--file", filepath.Join(data, "new-"+node.MasterKeyFile)},
	} {
		if got := wedsync(t, append(args, "--data", data)...); got.code != exitOK {
			t.Fatalf("%q: %+v", args, got)
		}
		err := filepath.WalkDir(data, func(path string, _ fs.DirEntry, _ error) error {
			var stat syscall.Stat_t
			err := syscall.Lstat(path, &stat)
			if int(stat.Uid) != service {
				t.Errorf("after %s, %s belongs to user %d", strings.Join(args[:2], " "), path, stat.Uid)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
