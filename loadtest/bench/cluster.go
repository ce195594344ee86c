package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// trio is a cluster of three nodes on this machine.
type trio []*node

// startTrio starts three nodes with empty stores together and waits until all are ready.
func (b *bench) startTrio(ctx context.Context) (_ trio, err error) {
	raw := make([]byte, 32)
	_, _ = rand.Read(raw) // never fails
	var seeds []string
	for range 3 {
		seed, err := nodeproc.FreeBind()
		if err != nil {
			return nil, err
		}
		seeds = append(seeds, seed)
	}
	var t trio
	for i, seed := range seeds {
		n, err := b.launch("--name", "n"+strconv.Itoa(i+1), "--bind", seed, "--join", strings.Join(seeds, ","),
			"--cluster-key", base64.StdEncoding.EncodeToString(raw))
		if err != nil {
			return nil, errors.Join(err, t.stop(ctx))
		}
		t = append(t, n)
	}
	for _, n := range t {
		if err := n.await(ctx); err != nil {
			return nil, errors.Join(err, t.stop(ctx))
		}
	}
	return t, nil
}

// join starts a node with the given roles in core's cluster, and waits until it is ready.
func (b *bench) join(ctx context.Context, core *node, name, roles string) (*node, error) {
	flag := func(name string) string { return core.flags[slices.Index(core.flags, name)+1] }
	bind, err := nodeproc.FreeBind()
	if err != nil {
		return nil, err
	}
	return b.start(ctx, "--name", name, "--roles", roles, "--bind", bind, "--join", flag("--join"), "--cluster-key", flag("--cluster-key"))
}

func (t trio) stop(ctx context.Context) error {
	var errs []error
	for _, n := range t {
		errs = append(errs, n.stop(ctx))
	}
	return errors.Join(errs...)
}

// clustered compares three nodes on this machine with a single node. They take turns, because the machine's
// speed varies. The two setups peak under different loads, so each runs both loads and its better result counts.
func clustered(ctx context.Context, b *bench) ([]row, error) {
	const rounds, events = 3, 30_000
	loads := []load{few, many}
	var rows []row
	alone, together := make([][]floodResult, len(loads)), make([][]floodResult, len(loads))
	for range rounds {
		for i, l := range loads {
			one, err := b.alone(ctx, l, events)
			if err != nil {
				return nil, err
			}
			three, idle, err := b.together(ctx, l, events, rows == nil)
			if err != nil {
				return nil, err
			}
			alone[i], together[i], rows = append(alone[i], one), append(together[i], three), append(rows, idle...)
		}
	}
	var one, three float64
	for i, l := range loads {
		a, t := median(alone[i]), median(together[i])
		one, three = max(one, a.rate), max(three, t.rate)
		rows = append(rows,
			row{fmt.Sprintf("one node, %v: accepted by HTTP and delivered, sustained", l), a.String(), ""},
			row{fmt.Sprintf("three nodes, three replicas, %v: same measurement", l), t.String(), ""},
			row{"CPU time per 1,000 events: one node, three nodes", fmt.Sprintf("%.2f s, %.2f s", a.nodes, t.nodes), ""},
		)
	}
	return append(rows, row{"throughput of three nodes relative to one node", fmt.Sprintf("%.2f", three/one), ""}), nil
}

// clusterDeliveries compares three nodes with one node, using one integration and 1,000 events in flight. A
// third setup, three nodes that only store events, gives the upper bound for faster delivery.
func clusterDeliveries(ctx context.Context, b *bench) ([]row, error) {
	runs, err := inTurns(ctx, 1000, b.one(1), b.three(1), b.three(0))
	if err != nil {
		return nil, err
	}
	compared := func(t windowResult) string { return fmt.Sprintf("%v; %.2f of one node's rate", t, t.rate/runs[0].rate) }
	return []row{
		{"one node, 1 integration, 1000 in flight", runs[0].String(), ""},
		{"three nodes, same load", compared(runs[1]), ""},
		{"three nodes that store the events and deliver none", compared(runs[2]), ""},
	}, nil
}

// median returns the run with the median rate.
func median(all []floodResult) floodResult {
	slices.SortFunc(all, func(a, b floodResult) int { return cmp.Compare(a.rate, b.rate) })
	return all[len(all)/2]
}

// together measures three nodes under load. If idle is true, it first measures them without load.
func (b *bench) together(ctx context.Context, l load, events int64, idle bool) (s floodResult, rows []row, err error) {
	t, err := b.startTrio(ctx)
	if err != nil {
		return s, nil, err
	}
	defer func() { _ = t.stop(context.WithoutCancel(ctx)) }()
	if idle {
		if rows, err = t.idle(ctx); err != nil {
			return s, nil, err
		}
	}
	v, err := startVendor(ctx, false)
	if err != nil {
		return s, nil, err
	}
	defer v.close()
	if err = t[0].connectAll(ctx, v); err == nil {
		s, err = sustain(ctx, v, l, events, t...)
	}
	return s, rows, err
}

func (b *bench) alone(ctx context.Context, l load, events int64) (floodResult, error) {
	n, v, err := b.connected(ctx, false)
	if err != nil {
		return floodResult{}, err
	}
	defer v.close()
	s, err := sustain(ctx, v, l, events, n)
	return s, errors.Join(err, n.stop(ctx))
}

// idle measures the memory and CPU use of idle nodes.
func (t trio) idle(ctx context.Context) ([]row, error) {
	const warmUp, watch = 5 * time.Second, 20 * time.Second
	if err := nodeproc.Sleep(ctx, warmUp); err != nil {
		return nil, err
	}
	before, err := allCPU(t)
	if err != nil {
		return nil, err
	}
	if err := nodeproc.Sleep(ctx, watch); err != nil {
		return nil, err
	}
	after, err := allCPU(t)
	if err != nil {
		return nil, err
	}
	most, err := largest(t)
	if err != nil {
		return nil, err
	}
	return []row{
		{"idle cluster node: resident memory, the largest of three", fmt.Sprintf("%.0f MB", most), "< 100 MB"},
		{"idle cluster node: average CPU use, in percent of a core", fmt.Sprintf("%.1f %%", 100*(after-before).Seconds()/float64(len(t))/watch.Seconds()), "< 3 %"},
	}, nil
}
