package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

func main() {
	embedded.MaybeRunChild() // the embedded ClickHouse re-executes this program
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := must.Catch(func() { run(ctx, os.Args[1:], os.Stdout, os.Stderr) })
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "chaos:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string, out, progress io.Writer) {
	if len(args) > 2 && args[0] == gateCommand {
		execGated(args[1], args[2:])
	}
	c := campaign{progress: progress}
	flags := flag.NewFlagSet("chaos", flag.ContinueOnError)
	flags.SetOutput(progress)
	flags.StringVar(&c.binary, "binary", "bin/wedsync", "the wedsync binary to test")
	flags.StringVar(&c.before, "before", "", "the binary that nodes run until the fault \"upgrade\"; default: -binary")
	flags.Uint64Var(&c.seed, "seed", uint64(time.Now().UnixNano()), "random seed; the same seed injects the same faults") // #nosec G115 -- any number will do
	shape := flags.String("topology", "cores", "the shape of the cluster: "+topologyNames())
	only := flags.String("faults", "", "comma-separated faults to inject; default: all. See go doc ./loadtest/chaos")
	flags.IntVar(&c.rounds, "rounds", 1, "how many times to inject each fault")
	flags.DurationVar(&c.soak, "soak", 0, "inject a random fault every 20 s for this long, instead of running rounds")
	flags.DurationVar(&c.pace, "pace", 0, "the interval between two events of a channel; raise it if the load alone fills the CPU. Default: 500ms, or 1s with more than three nodes")
	flags.DurationVar(&c.hold, "hold", time.Minute, "how long the lasting faults last; below 40s, their repair can hide a slow recovery")
	flags.DurationVar(&c.roundTrip, "round-trip", 0, "the time to add to each round trip between nodes, such as 2ms")
	flags.DurationVar(&c.syncDelay, "sync-delay", 0, "the time to add to each sync of a core node, such as 3ms")
	flags.BoolVar(&c.lenient, "lenient", false, "for slow machines: only report waits above their limit, and allow publishes and duplicate deliveries that take longer than a node waits for its log")
	keepAll := flags.Bool("keep", false, "keep node logs and histories even if all rounds pass")
	asJSON := flags.Bool("json", false, "print JSON")
	must.Do(flags.Parse(args))
	if c.pace < 0 {
		must.Failf("-pace is %v; use a positive interval, such as 500ms", c.pace)
	}
	for name, d := range map[string]time.Duration{"hold": c.hold, "round-trip": c.roundTrip, "sync-delay": c.syncDelay} {
		if d < 0 {
			must.Failf("-%s is %v; use 0 or a positive duration", name, d)
		}
	}
	c.topology = topologyNamed(*shape)
	c.pace = cmp.Or(c.pace, c.defaultPace())
	c.chosen, c.binary = c.pick(*only), must.Get(filepath.Abs(c.binary))
	if _, err := os.Stat(c.binary); err != nil {
		must.Failf("%w; build it with \"make build\" or give its path with -binary", err)
	}
	checkNetworkSupport()
	c.before = must.Get(filepath.Abs(cmp.Or(c.before, c.binary)))
	c.dir = must.Get(os.MkdirTemp("", fmt.Sprintf("wedsync-chaos-%x-*", os.Getpid())))
	fmt.Fprintf(progress, "seed %d\n", c.seed)
	err, write := c.run(ctx), writeTable
	if *asJSON {
		write = writeJSON
	}
	must.Do(c.leave(c.results, *keepAll, errors.Join(err, write(out, c.results))))
}
