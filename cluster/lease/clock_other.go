//go:build unix && !linux

package lease

import "golang.org/x/sys/unix"

// bootClock keeps running while the machine is suspended on macOS; see clock_gettime(3).
const bootClock = unix.CLOCK_MONOTONIC
