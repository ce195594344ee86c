package lease

import (
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// Uptime returns a monotonic clock that, unlike Go's, keeps running while the machine is suspended.
func Uptime() func() time.Duration { return (&uptime{began: time.Now()}).now }

// uptime measures the time since boot, including suspension. The system call is slow, so uptime makes it at most
// once per millisecond and uses Go's clock in between.
type uptime struct {
	began time.Time
	asked atomic.Int64 // time of the last system call, on Go's clock and relative to began
	ahead atomic.Int64 // how far the system clock was ahead at that call
}

func (u *uptime) now() time.Duration {
	ran := time.Since(u.began)
	if asked := u.asked.Load(); asked == 0 || int64(ran)-asked > int64(time.Millisecond) {
		var t unix.Timespec
		_ = unix.ClockGettime(bootClock, &t) // fails only if the clock does not exist
		u.ahead.Store(t.Nano() - int64(ran))
		u.asked.Store(int64(ran))
	}
	return ran + time.Duration(u.ahead.Load())
}
