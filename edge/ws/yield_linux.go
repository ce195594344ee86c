package ws

import "golang.org/x/sys/unix"

// yield gives the processor to other runnable threads (sched_yield(2)).
func yield() { _, _, _ = unix.Syscall(unix.SYS_SCHED_YIELD, 0, 0, 0) }
