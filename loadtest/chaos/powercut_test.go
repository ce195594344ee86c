package main

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestCrashLosesOnlyUnsyncedWrites(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	d := &disk{dir: filepath.Join(t.TempDir(), "n1")}
	if err := must.Catch(func() { d.create(t.Context()) }); err != nil {
		t.Fatalf("this test needs root, mkfs.ext4 and loop devices, as make chaos does: %v", err)
	}
	t.Cleanup(d.remove)
	path, want := filepath.Join(d.dir, "log"), ""
	for range 2 { // the disk must work again after a cut
		f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		_, first := f.WriteString("synced;")
		synced := f.Sync()
		_, second := f.WriteString("cached;")
		if err := errors.Join(first, synced, second, f.Close()); err != nil {
			t.Fatal(err)
		}
		if err := must.Catch(d.powerOff); err != nil {
			t.Fatal(err)
		}
		if err := must.Catch(func() { d.powerOn(t.Context()) }); err != nil {
			t.Fatal(err)
		}
		want += "synced;"
		if got, err := os.ReadFile(path); err != nil || string(got) != want {
			t.Fatalf("after the power cut the file has %q, %v; want %q", got, err, want)
		}
	}

	// Only holds is called here, because a wrong answer must not shut anything down.
	root, err := os.Open(d.dir)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = root.Close() }()
	other := &disk{dir: filepath.Join(t.TempDir(), "n2")}
	if err := os.WriteFile(other.image(), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if other.holds(root) {
		t.Error("a disk holds the file system of another image")
	}
}

func TestUnmountedDiskHoldsNothing(t *testing.T) {
	t.Parallel()
	d := &disk{dir: filepath.Join(t.TempDir(), "n1")}
	image, err := os.Create(d.image())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = image.Close() }()
	if d.holds(image) {
		t.Error("a disk that is not mounted holds the file system around it")
	}
}
