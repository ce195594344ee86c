// Command bench measures a node. It starts the wedsync binary, a vendor that accepts everything, and open-loop
// and closed-loop load, all on loopback. It prints a table of results and targets. Each measurement starts its
// own node.
//
//	go run ./loadtest/bench -binary bin/wedsync [-only name,name]
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// row is one line of the result table.
type row struct{ what, got, target string }

type measurement struct {
	name string
	run  func(*bench) []row
}

var measurements = []measurement{
	{"release", release},
	{"change", change},
	{"planner", planner},
	{"idle", onNode(idle)},
	{"throughput", throughput},
	{"deliveries", deliveries},
	{"unsynced", unsynced},
	{"lasting", lasting},
	{"latency", latencies},
	{"edge-few", onNode(fewLarge)},
	{"edge-many", onNode(manySmall)},
	{"edge-rooms", rooms},
	{"edge-crowd", onNode(crowd)},
	{"edge-room", room},
	{"edge-steady", onNode(steady)},
	{"edge-storm", onNode(storm)},
	{"stuck", stuck},
	{"configured", onNode(configured)},
	{"backlog", backlog},
	{"weddings", weddings},
	{"agencies", agencies},
	{"webhooks", onNode(webhooks)},
	{"transformation", transformation},
	{"notification", onNode(notification)},
	{"health", onNode(health)},
	{"admin", onNode(adminPages)},
	{"cluster", clustered},
	{"cluster-deliveries", clusterDeliveries},
	{"traffic", traffic},
	{"workers", workers},
	{"season", season},
	{"roles", roles},
	{"sizing", sizing},
	{"quiet-change", quietChange},
	{"quiet", quiet},
	{"kills", kills},
	{"compare", compare},
	{"profile", profile},
	{"surge", surges},
}

// slow lists the measurements that take more than ten minutes, need another flag or repeat others. They run only if -only names them.
var slow = []string{"release", "lasting", "backlog", "compare", "profile", "surge"}

func measurementNames() string {
	var names []string
	for _, m := range measurements {
		names = append(names, m.name)
	}
	return strings.Join(names, ", ")
}

// longest bounds one measurement.
const longest = time.Hour

func main() {
	serveBareIfAsked()
	if err := must.Catch(run); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

func run() {
	var b bench
	flag.StringVar(&b.binary, "binary", "bin/wedsync", "the wedsync binary to measure")
	flag.StringVar(&b.before, "before", "", "an earlier wedsync binary, for -only compare, edge-rooms, planner, quiet and weddings")
	flag.StringVar(&b.profile, "profile", "", "the file for a node's CPU profile, for -only profile")
	flag.IntVar(&b.rooms, "rooms", 1000, "how many channels to open, for -only edge-rooms")
	flag.IntVar(&b.weddings, "weddings", 200_000, "how many weddings to store, for -only weddings")
	flag.Float64Var(&b.size, "size", 1, "a factor for the size of the longer measurements, such as agencies, change, deliveries and season, "+
		"and of the three ways in compare")
	flag.IntVar(&b.rounds, "rounds", 0, "how many turns each build takes in each case, for -only compare; default: 2 to 5, depending on the case")
	flag.IntVar(&b.quiet.mb, "quiet-mb", 256, "how many MB of events to store first, for -only quiet")
	flag.IntVar(&b.quiet.channels, "quiet-channels", 40_000, "how many quiet channels to use, for -only quiet")
	flag.StringVar(&b.cases, "cases", "", "comma-separated cases for -only compare, such as patch,couple-3,burst, "+
		"or for -only surge, such as 3/0ms/10x or 1/3x. "+
		"A surge's parts are the nodes (1, 3), the vendors' latency (0ms, 300ms) and the kind (3x, 10x, kill); default: all")
	flag.StringVar(&b.surge.plots, "plots", "", "a directory for each case's plot, for -only surge")
	flag.DurationVar(&b.surge.recoverWithin, "recover-within", 3*time.Minute, "how long a backlog may last, for -only surge")
	only := flag.String("only", "", "comma-separated measurements to run, of "+measurementNames()+"; default: all except "+strings.Join(slow, ", "))
	flag.Parse()
	switch _, err := os.Stat(b.binary); {
	case b.weddings < 1:
		must.Failf("-weddings is %d; it must be at least 1", b.weddings)
	case b.surge.recoverWithin <= 0:
		must.Failf("-recover-within is %v; it must be more than 0", b.surge.recoverWithin)
	case b.rounds < 0:
		must.Failf("-rounds is %d; it must not be negative", b.rounds)
	case b.rooms < 1:
		must.Failf("-rooms is %d; it must be at least 1", b.rooms)
	case !(b.size > 0 && b.size <= 100):
		must.Failf("-size is %v; it must be greater than 0 and at most 100", b.size)
	case err != nil:
		must.Failf("%w; build it with \"make build\" or give its path with -binary", err)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	var rows []row
	for _, m := range choose(*only) {
		fmt.Fprintf(os.Stderr, "%s ...\n", m.name)
		limited, cancel := context.WithTimeout(ctx, longest)
		err := must.InScope(limited, func(s *must.Scope) {
			b.Scope = s
			rows = append(rows, m.run(&b)...)
		})
		if cancel(); err != nil {
			must.Failf("%s: %w", m.name, err)
		}
	}
	fmt.Fprintf(os.Stdout, "%d processors, shared by node, load and vendor; %s\n\n", runtime.NumCPU(), runtime.Version())
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "measurement\tresult\ttarget")
	for _, r := range rows {
		fmt.Fprintf(w, "%s\t%s\t%s\n", r.what, r.got, r.target)
	}
	must.Do(w.Flush())
}

// choose returns the measurements that -only asks for.
func choose(only string) (chosen []measurement) {
	if only == "" {
		return slices.DeleteFunc(slices.Clone(measurements), func(m measurement) bool { return slices.Contains(slow, m.name) })
	}
	for name := range strings.SplitSeq(only, ",") {
		i := slices.IndexFunc(measurements, func(m measurement) bool { return m.name == name })
		if i < 0 {
			must.Failf("-only names the unknown measurement %q; use %s", name, measurementNames())
		}
		chosen = append(chosen, measurements[i])
	}
	return chosen
}
