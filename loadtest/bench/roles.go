package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

const (
	rolesChannels = 5_000
	rolesRate     = 1000
	rolesSeconds  = 12
	roomCount     = 1000
	roomClients   = 10
	roomRate      = 500
)

// roleNames are the roles that are measured, in the order of roleCluster.pids.
var roleNames = []string{"core leader", "core follower", "worker", "edge"}

// roleCluster is a cluster in which each node has one job. The third core node is not measured.
type roleCluster struct{ leader, follower, worker, edge *node }

func (c roleCluster) pids() []int {
	return []int{c.leader.PID(), c.follower.PID(), c.worker.PID(), c.edge.PID()}
}

// roles measures what each role costs in a cluster of three core nodes, a worker and an edge node.
func roles(ctx context.Context, b *bench) (rows []row, err error) {
	v, err := startVendor(ctx, true)
	if err != nil {
		return nil, err
	}
	defer v.close()
	b = &bench{binary: b.binary, env: b.env, size: b.size, flags: []string{"--set", seasonSlots}}
	cores, err := b.startTrio(ctx)
	if err != nil {
		return nil, err
	}
	var others []*node
	defer func() { _ = slices.Concat(others, cores).stop(context.WithoutCancel(ctx)) }()
	for _, role := range []string{"worker", "edge"} {
		n, err := b.join(ctx, cores[0], role, role)
		if err != nil {
			return nil, err
		}
		others = append(others, n)
	}
	s := newInstallation(b.scaled(rolesChannels), v)
	if err := errors.Join(s.connect(ctx, cores[0]), cores[0].mapAll(ctx)); err != nil {
		return nil, err
	}
	leader, err := cores.leader(ctx)
	if err != nil {
		return nil, err
	}
	c := roleCluster{cores[leader], cores[(leader+1)%len(cores)], others[0], others[1]}
	idle, err := c.idle(ctx)
	if err != nil {
		return nil, err
	}
	clients, err := c.clients(ctx, b)
	if err != nil {
		return nil, err
	}
	events, err := c.events(ctx, s, b.scaled(rolesRate))
	if err != nil {
		return nil, err
	}
	last, err := cores.leader(ctx)
	if err == nil && last != leader {
		err = errors.New("the log's leader changed during the measurement; repeat it on an idle machine")
	}
	return slices.Concat([]row{{"roles: " + strings.Join(roleNames, ", "), "", ""}}, idle, events, clients), err
}

// leader returns the index of the node that leads the log.
func (t trio) leader(ctx context.Context) (int, error) {
	for {
		var members struct{ Items []struct{ Name, Log string } }
		if err := t[0].api.Call(ctx, http.MethodGet, "/api/cluster/members", nil, &members); err != nil {
			return 0, err
		}
		for _, m := range members.Items {
			if m.Log == "leader" {
				return slices.IndexFunc(t, func(n *node) bool { return slices.Contains(n.flags, m.Name) }), nil
			}
		}
		if err := nodeproc.Sleep(ctx, 200*time.Millisecond); err != nil {
			return 0, fmt.Errorf("the log has no leader: %w", err)
		}
	}
}

// roleRow formats one value for each role.
func roleRow(what, format string, value func(role int) float64) row {
	values := make([]string, len(roleNames))
	for i := range values {
		values[i] = fmt.Sprintf(format, value(i))
	}
	return row{"  " + what, strings.Join(values, ", "), ""}
}

func (c roleCluster) memory(what string) (row, error) {
	var failed error
	r := roleRow(what, "%.0f MB", func(i int) float64 {
		mb, err := rssOf(c.pids()[i])
		failed = errors.Join(failed, err)
		return mb
	})
	return r, failed
}

func (c roleCluster) idle(ctx context.Context) ([]row, error) {
	shares, err := idleShares(ctx, c.pids(), 10*time.Second)
	if err != nil {
		return nil, err
	}
	memory, err := c.memory("idle memory")
	return []row{roleRow("idle CPU use, in percent of a core", "%.1f %%", func(i int) float64 { return shares[i] }), memory}, err
}

// events publishes a season's load on the edge node, while no client is connected.
func (c roleCluster) events(ctx context.Context, s *installation, rate int) ([]row, error) {
	if _, err := s.offer(ctx, c.edge, prefixOf(0), rate, 2*rate); err != nil { // to warm up
		return nil, err
	}
	before, err := c.follower.streamBytes()
	if err != nil {
		return nil, err
	}
	count := rate * rolesSeconds
	used, err := cpuDuring(c.pids(), func() error {
		_, err := s.offer(ctx, c.edge, prefixOf(1), rate, count)
		return err
	})
	if err != nil {
		return nil, err
	}
	after, err := c.follower.streamBytes()
	if err != nil {
		return nil, err
	}
	perEvent := func(stream string) int64 { return (after[stream] - before[stream]) / int64(count) }
	memory, err := c.memory("memory under that load")
	return []row{
		roleRow(fmt.Sprintf("CPU time per 1,000 events, at %d/s", rate), "%.2f s", func(i int) float64 { return perThousand(used[i], count) }),
		memory,
		{"  disk per event on each core node: the event, its records", fmt.Sprintf("%d B, %d B", perEvent("EV"), perEvent("REC")), ""},
	}, err
}

// streamBytes returns the size of the files of each of the node's streams.
func (n *node) streamBytes() (map[string]int64, error) {
	sizes := map[string]int64{}
	return sizes, filepath.WalkDir(n.dir, func(path string, d fs.DirEntry, err error) error {
		if _, inStream, ok := strings.Cut(path, "/streams/"); ok && err == nil && !d.IsDir() {
			var info fs.FileInfo
			if info, err = d.Info(); err == nil {
				stream, _, _ := strings.Cut(inStream, "/")
				sizes[stream] += info.Size()
			}
		}
		if errors.Is(err, fs.ErrNotExist) { // the node has just removed it
			return nil
		}
		return err
	})
}

// clients connects rooms of clients to the edge node. It publishes on a follower, so that the edge node only sends.
func (c roleCluster) clients(ctx context.Context, b *bench) ([]row, error) {
	rooms, rate := b.scaled(roomCount), b.scaled(roomRate)
	lane := func(i int) string { return strconv.Itoa(i % rooms) }
	a := newAudience(c.edge.address(), rooms*roomClients, rooms, func(i int) string { return "supplier:dashboard:rooms:" + lane(i) }, nil)
	defer closeAll(a.all)
	empty, err := c.edge.rss()
	if err != nil {
		return nil, err
	}
	if err := connectAll(ctx, a.all); err != nil {
		return nil, err
	}
	idle, err := idleShares(ctx, c.pids(), 10*time.Second)
	if err != nil {
		return nil, err
	}
	count := rate * rolesSeconds
	used, err := cpuDuring(c.pids(), func() error {
		_, err := atRate(ctx, rate, count, func(ctx context.Context, i int, _ time.Time) error {
			return c.follower.publish(ctx, "rooms", lane(i), "room"+strconv.Itoa(i))
		})
		if err != nil {
			return err
		}
		limited, cancel := context.WithTimeout(ctx, 30*time.Second) // a client that was disconnected never catches up
		defer cancel()
		return a.await(limited, int64(count))
	})
	if err != nil {
		return nil, err
	}
	if err := a.wrong.Load(); err != nil {
		return nil, *err
	}
	full, err := c.edge.rss()
	return []row{
		roleRow(fmt.Sprintf("idle CPU use with %d clients in rooms of %d", len(a.all), roomClients), "%.1f %%", func(i int) float64 { return idle[i] }),
		{fmt.Sprintf("  edge: CPU time per 1,000 messages to clients, at %d/s", rate*roomClients), fmt.Sprintf("%.3f s", perThousand(used[len(used)-1], count*roomClients)), ""},
		{"  edge: memory per client under that load", fmt.Sprintf("%.0f KB", (full-empty)*1024/float64(len(a.all))), ""},
	}, err
}
