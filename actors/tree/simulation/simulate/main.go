// Simulate runs the deterministic simulation of the delivery core. See docs/develop/testing.md.
//
// It exits with 1 if a seed fails, and with 2 if the arguments are invalid.
package main

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/tree/simulation"
)

func main() {
	debug.SetGCPercent(1000) // the live heap is tiny, so the default would collect almost continuously
	os.Exit(run(os.Args[1:], os.Stdout, os.Stderr))
}

func run(args []string, stdout, stderr io.Writer) int {
	c := campaign{out: stdout, counts: map[string]int{}}
	flags := flag.NewFlagSet("simulate", flag.ContinueOnError)
	flags.SetOutput(stderr)
	flags.Uint64Var(&c.from, "from", 1, "the first seed")
	flags.Uint64Var(&c.seeds, "seeds", 10_000, "the number of seeds; with -for, the default is no limit")
	flags.DurationVar(&c.limit, "for", 0, "stop after this time, such as 10m")
	workers := flags.Int("workers", runtime.GOMAXPROCS(0), "the number of seeds to run at once")
	seed := flags.Uint64("seed", 0, "replay this seed and print its trace")
	if err := flags.Parse(args); errors.Is(err, flag.ErrHelp) {
		return 0
	} else if err != nil {
		return 2
	}
	set := map[string]bool{}
	flags.Visit(func(f *flag.Flag) { set[f.Name] = true })
	switch {
	case flags.NArg() > 0:
		fmt.Fprintf(stderr, "simulate: unexpected argument %q; to replay a seed, use -seed\n", flags.Arg(0))
		return 2
	case *workers < 1 || c.seeds < 1 || c.limit < 0:
		fmt.Fprintf(stderr, "simulate: -workers (%d), -seeds (%d) and -for (%v) must be positive\n", *workers, c.seeds, c.limit)
		return 2
	case set["seed"]:
		trace := bufio.NewWriter(stdout)
		result := simulation.Trace(*seed, trace)
		if err := trace.Flush(); err != nil {
			fmt.Fprintln(stderr, "simulate: writing the trace:", err)
			return 1
		}
		return report(stdout, *seed, result.Findings)
	case c.limit > 0 && !set["seeds"]:
		c.seeds = ^uint64(0)
	}
	return c.run(*workers)
}

// report prints the result of a seed and returns the exit code.
func report(out io.Writer, seed uint64, findings []string) int {
	if len(findings) == 0 {
		fmt.Fprintf(out, "seed %d is clean\n", seed)
		return 0
	}
	fmt.Fprintln(out, simulation.Failure(seed, findings))
	return 1
}

// campaign runs consecutive seeds until one fails.
type campaign struct {
	out         io.Writer
	from, seeds uint64
	limit       time.Duration

	mu            sync.Mutex
	began, shown  time.Time
	started, done uint64
	counts        map[string]int
	failed        uint64 // the lowest seed that failed, if there are findings
	findings      []string
}

func (c *campaign) run(workers int) int {
	c.began, c.shown = time.Now(), time.Now()
	var group sync.WaitGroup
	for range workers {
		group.Go(c.work)
	}
	group.Wait()
	if len(c.findings) > 0 {
		return report(c.out, c.failed, c.findings)
	}
	for _, name := range slices.Sorted(maps.Keys(c.counts)) {
		fmt.Fprintf(c.out, "%12d  %s\n", c.counts[name], name)
	}
	fmt.Fprintf(c.out, "%d seeds from %d are clean (%v)\n", c.done, c.from, time.Since(c.began).Round(time.Millisecond))
	return 0
}

// work runs seeds until the campaign is over. It holds the lock except while a seed runs.
func (c *campaign) work() {
	c.mu.Lock()
	defer c.mu.Unlock()
	timeLeft := func() bool { return c.limit == 0 || c.started == 0 || time.Since(c.began) < c.limit }
	for len(c.findings) == 0 && c.started < c.seeds && timeLeft() {
		seed := c.from + c.started
		c.started++
		c.mu.Unlock()
		result := simulation.Run(seed)
		c.mu.Lock()
		c.add(seed, result)
	}
}

func (c *campaign) add(seed uint64, result simulation.Result) {
	c.done++
	for name, n := range result.Counts {
		c.counts[name] += n
	}
	if len(result.Findings) > 0 && (len(c.findings) == 0 || seed < c.failed) {
		c.failed, c.findings = seed, result.Findings
	}
	if time.Since(c.shown) >= 10*time.Second {
		c.shown = time.Now()
		fmt.Fprintf(c.out, "%d seeds, %.0f a minute\n", c.done, float64(c.done)/time.Since(c.began).Minutes())
	}
}
