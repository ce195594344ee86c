package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// The ext4 shutdown request, from the kernel's include/uapi/linux/ext4.h.
const (
	ext4Shutdown   = 0x8004587d // EXT4_IOC_SHUTDOWN
	ext4NoLogFlush = 2          // EXT4_GOING_FLAGS_NOLOGFLUSH: write neither data nor the journal
)

// The requests that block and resume all writes to a file system, from include/uapi/linux/fs.h.
const (
	fsFreeze = 0xc0045877 // FIFREEZE
	fsThaw   = 0xc0045878 // FITHAW
)

// cutPower kills nodes, discards the writes that they had not synced, and restarts them a few seconds later.
func cutPower(whom func(roles) []int) faultFunc {
	return func(s *stage) []int {
		hit := s.kill(whom(s.roles()))
		// Stop all disks before the slower restarts, so that the kernel has no time to write anything back.
		cores := slices.DeleteFunc(slices.Clone(hit), func(i int) bool { return i >= s.cores }) // workers have no disk
		for _, i := range cores {
			s.disks[i].powerOff()
		}
		for _, i := range cores {
			s.disks[i].powerOn(s.Ctx)
		}
		return s.restartLater(hit)
	}
}

// powerOff shuts the file system down without writing what it has cached.
func (d *disk) powerOff() {
	if err := d.control(ext4Shutdown, ext4NoLogFlush); err != nil {
		must.Failf("cutting the power of %s: %w; it needs root and the ext4 shutdown ioctl", d.dir, err)
	}
}

// control sends a request to the disk's file system.
func (d *disk) control(request uint, argument int) error {
	root, err := os.Open(d.dir)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	if !d.holds(root) {
		return fmt.Errorf("%s is not mounted from %s, so its file system is left running", d.dir, d.image())
	}
	return unix.IoctlSetPointerInt(int(root.Fd()), request, argument)
}

// holds reports whether an open file is on this disk's loop device. A request applies to the whole file system
// of a file, so it must never be sent to any other.
func (d *disk) holds(f *os.File) bool {
	var st unix.Stat_t
	if unix.Fstat(int(f.Fd()), &st) != nil {
		return false
	}
	device := uint64(st.Dev) //nolint:unconvert // It has another type on macOS.
	name, err := os.ReadFile(fmt.Sprintf("/sys/dev/block/%d:%d/loop/backing_file", unix.Major(device), unix.Minor(device)))
	if err != nil {
		return false
	}
	backing, err := os.Stat(strings.TrimSuffix(string(name), "\n"))
	if err != nil {
		return false
	}
	image, err := os.Stat(d.image())
	return err == nil && os.SameFile(backing, image)
}

// powerOn mounts what had reached the disk before powerOff. It mounts a copy of the image, because the mount
// namespaces of the other nodes can keep the stopped file system attached to the original.
func (d *disk) powerOn(ctx context.Context) {
	copied := d.image() + ".copy"
	must.Do(command(ctx, "cp", "--sparse=always", d.image(), copied))
	if err := detach(d.dir); err != nil {
		must.Failf("unmounting %s: %w", d.dir, err)
	}
	must.Do(os.Rename(copied, d.image()))
	d.mount(ctx)
}
