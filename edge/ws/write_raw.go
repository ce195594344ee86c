//go:build linux && !race

package ws

import (
	"syscall"
	"unsafe"
)

// writeSocket writes to a non-blocking socket. It does not notify the scheduler of the system call, because the
// scheduler would hand the processor to another thread during a call that takes only microseconds.
func writeSocket(fd uintptr, b []byte) (int, error) {
	n, _, errno := syscall.RawSyscall(syscall.SYS_WRITE, fd, uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b))) // #nosec G103 -- as in syscall.Write
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil // #nosec G115 -- at most len(b)
}
