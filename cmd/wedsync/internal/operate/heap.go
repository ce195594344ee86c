package operate

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// heapGoal is the size that the heap may reach before a collection. minRatio and maxRatio bound the GC
// percentage, which is the garbage allowed relative to the live heap.
const (
	heapGoal = 120 << 20 // bytes
	minRatio = 50
	maxRatio = 400
)

// burstRoom limits the garbage that a medium heap keeps during a burst, when collections would take a fifth of the CPU.
const burstRoom = 256 << 20 // bytes

// collectEvery is the target time between collections. Collecting less often saves little CPU, so the heap
// keeps no more garbage than is allocated in this time.
const collectEvery = 6 * time.Second

// Every spareEvery, unused memory is returned to the operating system if it exceeds both leastSpare and the
// amount allocated since the last check. Otherwise the runtime keeps most of the memory that a burst of events
// needed.
const (
	leastSpare = 64 << 20 // bytes
	spareEvery = 30 * time.Second
)

// tuneGC adjusts the GC percentage to the heap size and allocation rate, and releases unused memory, until ctx
// is cancelled. With the default of 100 %, a busy node with a 50 MB heap collects several times a second, and a
// node with 100,000 integrations uses more memory than necessary. tuneGC does nothing if GOGC is set.
func tuneGC(ctx context.Context) {
	if _, given := os.LookupEnv("GOGC"); given {
		return
	}
	heap := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/free:bytes"},
	}
	tick := time.Tick(time.Second)
	pace := pace{}
	looked, before := time.Now(), uint64(0)
	for set := 0; ; {
		metrics.Read(heap)
		live, total, objects, free := heap[0].Value.Uint64(), heap[1].Value.Uint64(), heap[2].Value.Uint64(), heap[3].Value.Uint64()
		if ratio := gcRatio(live, uint64(collectEvery.Seconds())*pace.update(total)); ratio != set {
			debug.SetGCPercent(ratio)
			set = ratio
		}
		if time.Since(looked) >= spareEvery {
			if free+max(objects, live)-live > max(leastSpare, total-before) {
				debug.FreeOSMemory()
			}
			looked, before = time.Now(), total
		}
		select {
		case <-tick:
		case <-ctx.Done():
			return
		}
	}
}

// pace tracks the bytes allocated per second. It rises immediately and halves in about 20 s, so that a short
// lull does not change the GC percentage.
type pace struct{ total, peak uint64 }

// update takes the total bytes ever allocated and returns the rate. It must be called once a second.
func (p *pace) update(total uint64) uint64 {
	p.peak = max(total-p.total, p.peak-p.peak/32)
	p.total = total
	return p.peak
}

// gcRatio returns the GC percentage for the given live heap and allowed garbage, both in bytes. It uses steps
// of 25, because each change briefly stops the world. If heapGoal leaves no room, the result is minRatio, or up
// to 150 when allocation is fast.
func gcRatio(live, garbage uint64) int {
	room := max(min(garbage, heapGoal-min(live, heapGoal)), min(garbage, live/2*3, burstRoom), min(garbage/2, live/4*3))
	return int(min(maxRatio, max(minRatio, room*100/max(live, 1)/25*25))) // #nosec G115 -- at most maxRatio
}
