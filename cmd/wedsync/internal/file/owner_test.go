package file_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/file"
)

// service returns the user who owns the folders in these tests. Only root can give a file away, so for any other user
// it is that user, and the tests check that nothing changes.
func service() int {
	if os.Geteuid() == 0 {
		return 4711
	}
	return os.Geteuid()
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func userOf(t *testing.T, path string) int {
	t.Helper()
	var stat syscall.Stat_t
	must(t, syscall.Lstat(path, &stat))
	return int(stat.Uid)
}

func TestOnlyRootActsForAnotherUser(t *testing.T) {
	t.Parallel()
	for users, want := range map[[2]int]bool{{0, 998}: true, {0, 0}: false, {998, 998}: false, {1000, 998}: false, {998, 0}: false} {
		if file.ActsFor(users[0], users[1]) != want {
			t.Errorf("user %d in a folder of user %d: want %t", users[0], users[1], want)
		}
	}
}

func TestHandOver(t *testing.T) {
	t.Parallel()
	dir, outside := t.TempDir(), t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	linked, hard := filepath.Join(outside, "linked"), filepath.Join(outside, "hard")
	must(t, os.Chown(dir, service(), -1), file.Create(linked, nil), file.Create(hard, nil))
	failed := errors.New("interrupted")
	err := file.Folder{Path: dir, Names: []string{"log", "key", "absent", "away"}}.Write(func() error {
		must(t, file.Create(in("log/a/block"), nil), os.Link(in("log/a/block"), in("log/copy")), file.Create(in("key"), nil), file.Create(in("notes"), nil),
			os.Symlink(linked, in("log/link")), os.Symlink(outside, in("away")), os.Link(hard, in("log/hard")))
		return failed
	})
	if err == nil || err.Error() != failed.Error() {
		t.Errorf("got %v", err)
	}
	for _, name := range []string{"log", "log/a", "log/a/block", "key"} {
		if got := userOf(t, in(name)); got != service() {
			t.Errorf("%s belongs to user %d", name, got)
		}
	}
	for _, path := range []string{in("notes"), outside, linked, hard} {
		if got := userOf(t, path); got != os.Geteuid() {
			t.Errorf("%s was given to user %d", path, got)
		}
	}
}

func TestRootDoesNotWriteThroughTheOwnersLinks(t *testing.T) {
	t.Parallel()
	for target, leadsOut := range map[string]bool{t.TempDir(): true, "../../x": true, "new/../../../x": true, "up/../x": true, "../key": false, "block": false} {
		dir := t.TempDir()
		link := filepath.Join(dir, "log", "lock")
		must(t, os.Chown(dir, service(), -1), os.Mkdir(filepath.Dir(link), 0o700), os.Symlink("..", filepath.Join(dir, "log", "up")),
			os.Symlink(target, link), os.Lchown(link, service(), -1))
		wrote := false
		err := file.Folder{Path: dir, Names: []string{"log"}}.Write(func() error { wrote = true; return nil })
		if refused := leadsOut && os.Geteuid() == 0; wrote == refused || (err != nil) != refused || refused && !strings.Contains(err.Error(), link) {
			t.Errorf("link to %s: wrote %t, %v", target, wrote, err)
		}
	}
}

func TestReplaceKeepsTheOwner(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "key")
	must(t, file.Create(path, nil), os.Chown(path, service(), -1), file.Replace(path, []byte("new")))
	if got := userOf(t, path); got != service() {
		t.Errorf("it belongs to user %d", got)
	}
}
