package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/latency"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// rssOf returns a process's resident memory in MB.
func rssOf(pid int) float64 {
	var size, resident int // in pages
	must.Get(fmt.Sscan(procFile(pid, "statm"), &size, &resident))
	return float64(resident*os.Getpagesize()) / (1 << 20)
}

// cpuOf returns the CPU time that a process has used, with a resolution of 10 ms.
func cpuOf(pid int) time.Duration {
	text := procFile(pid, "stat")
	fields := strings.Fields(text[strings.LastIndexByte(text, ')')+1:])
	user, system := must.Get(strconv.Atoi(fields[11])), must.Get(strconv.Atoi(fields[12]))
	return time.Duration(user+system) * 10 * time.Millisecond
}

// bytesRead returns how much a process has read from files and sockets, including reads from the page cache.
func bytesRead(pid int) (read int64) {
	must.Get(fmt.Sscanf(procFile(pid, "io"), "rchar: %d", &read))
	return read
}

func procFile(pid int, name string) string {
	return string(must.Get(os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, name))))
}

// childOf returns the ID of a process's only child.
func childOf(pid int) int {
	var children []string
	for _, list := range must.Get(filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))) {
		text, _ := os.ReadFile(list) // a thread may have exited
		children = append(children, strings.Fields(string(text))...)
	}
	if len(children) != 1 {
		must.Failf("process %d has %d children, not one", pid, len(children))
	}
	return must.Get(strconv.Atoi(children[0]))
}

// cpuDuring returns the CPU time that each process uses while do runs.
func cpuDuring(pids []int, do func()) []time.Duration {
	used := make([]time.Duration, len(pids))
	for i, pid := range pids {
		used[i] = -cpuOf(pid)
	}
	do()
	for i, pid := range pids {
		used[i] += cpuOf(pid)
	}
	return used
}

// idleShares lets the processes finish their work, and then returns their CPU use in percent of a core.
func (b *bench) idleShares(pids []int, watch time.Duration) (shares []float64) {
	b.Sleep(3 * time.Second)
	for _, cpu := range cpuDuring(pids, func() { b.Sleep(watch) }) {
		shares = append(shares, 100*cpu.Seconds()/watch.Seconds())
	}
	return shares
}

// use is the resource use of a group of processes.
type use struct {
	took, cpu time.Duration
	rss       float64 // MB, of the largest process at the end
}

// useOf measures the targets while do runs.
func useOf(targets []target, do func()) (u use) {
	for _, t := range targets {
		u.cpu -= cpuOf(t.pid)
	}
	u.took = timed(do)
	for _, t := range targets {
		u.cpu, u.rss = u.cpu+cpuOf(t.pid), max(u.rss, rssOf(t.pid))
	}
	return u
}

func (u use) plus(v use) use { return use{u.took + v.took, u.cpu + v.cpu, max(u.rss, v.rss)} }

func (u use) processors() float64 { return u.cpu.Seconds() / u.took.Seconds() }

// perThousand returns the seconds of CPU time for 1,000 of count units of work.
func perThousand(cpu time.Duration, count int) float64 { return cpu.Seconds() * 1000 / float64(count) }

func timed(do func()) time.Duration {
	begun := time.Now()
	do()
	return time.Since(begun)
}

// timings times count calls, one after the other.
func timings(count int, do func(i int)) latency.Samples {
	took := make(latency.Samples, count)
	for i := range took {
		took[i] = timed(func() { do(i) })
	}
	return took
}
