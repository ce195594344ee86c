package admission

import (
	"fmt"
	"os"
	"runtime"
	"runtime/metrics"
	"time"
)

// fullDemand is the share of its cores that a process must want for its CPU to count as used up.
const fullDemand = 0.8

// cpuMeter finds out whether the process lacks CPU. The zero value is ready for use.
type cpuMeter struct {
	at     time.Time
	demand time.Duration
}

// full reports whether the CPU has been used up since the last call. Without a recent call, or on other systems than Linux,
// it reports whether goroutines are waiting for a core now.
func (c *cpuMeter) full() bool {
	cores, before := runtime.GOMAXPROCS(0), *c
	*c = cpuMeter{time.Now(), cpuDemand()}
	if elapsed := c.at.Sub(before.at); c.demand > before.demand && elapsed < calmAfter {
		return float64(c.demand-before.demand) >= fullDemand*float64(cores)*float64(elapsed)
	}
	runnable := []metrics.Sample{{Name: "/sched/goroutines/runnable:goroutines"}}
	metrics.Read(runnable)
	return runnable[0].Value.Uint64() >= uint64(cores)
}

// cpuDemand returns how long the process's threads have run or waited for a core, or 0 if that is unknown. Usage alone would
// look low while other processes take the cores. See Documentation/scheduler/sched-stats.rst in Linux.
func cpuDemand() (sum time.Duration) {
	threads, _ := os.ReadDir("/proc/self/task") // only Linux has it
	for _, thread := range threads {
		text, _ := os.ReadFile("/proc/self/task/" + thread.Name() + "/schedstat") // the thread may have ended
		var ran, waited time.Duration
		if _, err := fmt.Sscan(string(text), &ran, &waited); err == nil {
			sum += ran + waited
		}
	}
	return sum
}
