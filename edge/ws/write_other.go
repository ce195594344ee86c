//go:build !linux || race

package ws

import "syscall"

// writeSocket writes to a non-blocking socket. The race detector needs syscall.Write to see that a write precedes
// the peer's read.
func writeSocket(fd uintptr, b []byte) (int, error) { return syscall.Write(int(fd), b) }
