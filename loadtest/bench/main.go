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
)

// row is one line of the result table.
type row struct{ what, got, target string }

type measurement struct {
	name string
	run  func(*bench) []row
}

// slow lists the measurements that take more than ten minutes or need -before. They run only if -only names them.
var slow = []string{"lasting", "backlog", "before"}

// longest bounds one measurement.
const longest = 20 * time.Minute

func main() {
	serveBareIfAsked()
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

func run() error {
	binary := flag.String("binary", "bin/wedsync", "the wedsync binary to measure")
	earlier := flag.String("before", "", "an earlier wedsync binary, for -only before, edge-rooms, quiet and weddings")
	channels := flag.Int("rooms", 1000, "how many channels to open, for -only edge-rooms")
	count := flag.Int("weddings", 200_000, "how many weddings to store, for -only weddings")
	size := flag.Float64("size", 1, "a factor for the size and the load of -only season and -only roles")
	quietMB := flag.Int("quiet-mb", 256, "how many MB of events to store first, for -only quiet")
	quietChannels := flag.Int("quiet-channels", 40_000, "how many quiet channels to use, for -only quiet")
	only := flag.String("only", "", "comma-separated measurements to run; default: all except "+strings.Join(slow, ", "))
	flag.Parse()
	if *count < 1 {
		return fmt.Errorf("-weddings is %d; it must be at least 1", *count)
	}
	if *channels < 1 {
		return fmt.Errorf("-rooms is %d; it must be at least 1", *channels)
	}
	if !(*size > 0 && *size <= 100) {
		return fmt.Errorf("-size is %v; it must be greater than 0 and at most 100", *size)
	}
	if _, err := os.Stat(*binary); err != nil {
		return fmt.Errorf("%w; build it with \"make build\" or give its path with -binary", err)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	b := &bench{binary: *binary, before: *earlier, weddings: *count, rooms: *channels, size: *size, quiet: quietSize{*quietMB, *quietChannels}}
	all := []measurement{
		{"change", change},
		{"idle", onNode(idle)},
		{"throughput", throughput},
		{"deliveries", deliveries},
		{"unsynced", unsynced},
		{"lasting", lasting},
		{"latency", latency},
		{"edge-few", onNode(fewLarge)},
		{"edge-many", onNode(manySmall)},
		{"edge-rooms", rooms},
		{"edge-crowd", onNode(crowd)},
		{"edge-room", room},
		{"edge-steady", onNode(steady)},
		{"edge-storm", onNode(storm)},
		{"stuck", stuck},
		{"owners", owners},
		{"configured", onNode(configured)},
		{"backlog", backlog},
		{"weddings", weddings},
		{"webhooks", onNode(webhooks)},
		{"transformation", transformation},
		{"notification", onNode(notification)},
		{"health", onNode(health)},
		{"admin", onNode(adminPages)},
		{"cluster", clustered},
		{"cluster-deliveries", clusterDeliveries},
		{"workers", workers},
		{"season", season},
		{"roles", roles},
		{"quiet", quiet},
		{"kills", kills},
		{"before", before},
	}
	var rows []row
	for _, m := range all {
		if named := strings.Contains(","+*only+",", ","+m.name+","); !named && (*only != "" || slices.Contains(slow, m.name)) {
			continue
		}
		fmt.Fprintf(os.Stderr, "%s ...\n", m.name)
		err := inScope(ctx, func(s *scope) {
			b.scope = s
			rows = append(rows, m.run(b)...)
		})
		if err != nil {
			return fmt.Errorf("%s: %w", m.name, err)
		}
	}
	fmt.Fprintf(os.Stdout, "%d processors, shared by node, load and vendor; %s\n\n", runtime.NumCPU(), runtime.Version())
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "measurement\tresult\ttarget")
	for _, r := range rows {
		fmt.Fprintf(w, "%s\t%s\t%s\n", r.what, r.got, r.target)
	}
	return w.Flush()
}
