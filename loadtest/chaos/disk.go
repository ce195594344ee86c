package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// diskSize is the size of a node's disk. The image is sparse, so it uses only the space that the node writes.
const diskSize = 2 << 30

// disk is one node's file system on a loop device, so that it can be filled or stopped independently.
type disk struct {
	dir string // the mount point, which is the node's data directory
}

// create creates and mounts the disk.
func (d *disk) create(ctx context.Context) {
	must.Do(errors.Join(os.WriteFile(d.image(), nil, 0o600), os.Truncate(d.image(), diskSize), os.MkdirAll(d.dir, 0o700)))
	must.Do(command(ctx, "mkfs.ext4", "-q", "-m", "0", d.image()))
	d.mount(ctx)
}

// image returns the path of the file behind the loop device.
func (d *disk) image() string { return d.dir + ".img" }

// mount mounts the image on a loop device. Unmounting releases the device.
func (d *disk) mount(ctx context.Context) {
	if err := command(ctx, "mount", "-o", "loop", d.image(), d.dir); err != nil {
		must.Failf("mounting a disk: %w; are loop devices permitted here?", err)
	}
}

// remove deletes the disk, ignoring parts that do not exist. The node must have exited.
func (d *disk) remove() {
	_ = d.control(fsThaw, 0) // a killed run may have left it frozen
	_ = detach(d.dir)
	_ = os.Remove(d.image())
}

// empty deletes all files, to simulate a replaced disk.
func (d *disk) empty() {
	for _, e := range must.Get(os.ReadDir(d.dir)) {
		must.Do(os.RemoveAll(filepath.Join(d.dir, e.Name())))
	}
}

// fill uses up all free space.
func (d *disk) fill() {
	f := must.Get(os.OpenFile(filepath.Join(d.dir, "filler"), os.O_CREATE|os.O_WRONLY, 0o600))
	defer func() { _ = f.Close() }()
	offset := must.Get(f.Stat()).Size()
	for size := int64(256 << 20); size >= 4<<10; {
		if err := allocate(f, offset, size); err == nil {
			offset += size
		} else if errors.Is(err, syscall.ENOSPC) {
			size /= 2
		} else {
			must.Failf("filling %s: %w", d.dir, err)
		}
	}
}

func (d *disk) unfill() { must.Do(os.Remove(filepath.Join(d.dir, "filler"))) }
