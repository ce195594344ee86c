package lease

import "golang.org/x/sys/unix"

// bootClock keeps running while the machine is suspended; see clock_gettime(2).
const bootClock = unix.CLOCK_BOOTTIME
