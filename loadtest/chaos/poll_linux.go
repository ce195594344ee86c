package main

import (
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// idlePoll is how soon a waiting gate or relay notices a new delay, or the end of the run.
const idlePoll = 50 * time.Millisecond

// prioritize lets this goroutine run ahead of the nodes until restore is called, if that is permitted. A real network or
// disk does not slow down when the nodes fill the CPU.
func prioritize() (restore func()) {
	runtime.LockOSThread()
	thread := unix.Gettid()
	before, _ := unix.Getpriority(unix.PRIO_PROCESS, thread) // 20 minus the nice value; it cannot fail for this thread
	_ = unix.Setpriority(unix.PRIO_PROCESS, thread, -20)
	return func() {
		_ = unix.Setpriority(unix.PRIO_PROCESS, thread, 20-before)
		runtime.UnlockOSThread()
	}
}

// poll reports whether a descriptor became ready within limit. Go's timers can be a millisecond late, which is too
// coarse for the delays here.
func poll(fds []unix.PollFd, limit time.Duration) bool {
	timeout := unix.NsecToTimespec(int64(max(0, limit)))
	n, err := unix.Ppoll(fds, &timeout, nil)
	return err == nil && n > 0
}
