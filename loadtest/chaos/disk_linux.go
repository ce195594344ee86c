package main

import (
	"os"
	"syscall"
)

// detach unmounts a file system, even if it is in use.
func detach(dir string) error { return syscall.Unmount(dir, syscall.MNT_DETACH) }

// allocate reserves disk space for a part of a file.
func allocate(f *os.File, offset, size int64) error {
	return syscall.Fallocate(int(f.Fd()), 0, offset, size)
}
