package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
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
func roles(b *bench) []row {
	s, cores := newInstallation(b.scaled(rolesChannels), b.startVendor()), b.startTrio()
	worker, edge := cores.join("worker", "worker"), cores.join("edge", "edge")
	s.connect(cores[0])
	cores[0].mapAll()
	leader := cores.leader()
	c := roleCluster{cores[leader], cores[(leader+1)%len(cores)], worker, edge}
	shares := b.idleShares(c.pids(), 10*time.Second)
	idle := []row{
		{"roles: " + strings.Join(roleNames, ", "), "", ""},
		roleRow("idle CPU use, in percent of a core", "%.1f %%", func(i int) float64 { return shares[i] }),
		c.memory("idle memory"),
	}
	clients := c.clients(b)
	events := c.events(s, b.scaled(rolesRate))
	if cores.leader() != leader {
		must.Failf("the log's leader changed during the measurement; repeat it on an idle machine")
	}
	return slices.Concat(idle, events, clients)
}

// roleRow formats one value for each role.
func roleRow(what, format string, value func(role int) float64) row {
	values := make([]string, len(roleNames))
	for i := range values {
		values[i] = fmt.Sprintf(format, value(i))
	}
	return row{"  " + what, strings.Join(values, ", "), ""}
}

func (c roleCluster) memory(what string) row {
	return roleRow(what, "%.0f MB", func(i int) float64 { return rssOf(c.pids()[i]) })
}

// events publishes a season's load on the edge node, while no client is connected.
func (c roleCluster) events(s *installation, rate int) []row {
	s.offer(c.edge, prefixOf(0), rate, 2*rate) // to warm up
	count, before := rate*rolesSeconds, c.follower.streamBytes()
	used := cpuDuring(c.pids(), func() { s.offer(c.edge, prefixOf(1), rate, count) })
	after := c.follower.streamBytes()
	perEvent := func(stream string) int64 { return (after[stream] - before[stream]) / int64(count) }
	return []row{
		roleRow(fmt.Sprintf("CPU time per 1,000 events, at %d/s", rate), "%.2f s", func(i int) float64 { return perThousand(used[i], count) }),
		c.memory("memory under that load"),
		{"  disk per event on each core node: the event, its records", fmt.Sprintf("%d B, %d B", perEvent("EV"), perEvent("REC")), ""},
	}
}

// streamBytes returns the size of the files of each of the node's streams.
func (n *node) streamBytes() map[string]int64 {
	sizes := map[string]int64{}
	must.Do(filepath.WalkDir(n.Dir, func(path string, d fs.DirEntry, err error) error {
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
	}))
	return sizes
}

// clients connects rooms of clients to the edge node. It publishes on a follower, so that the edge node only sends.
func (c roleCluster) clients(b *bench) []row {
	defer b.Section()()
	rooms, rate := b.scaled(roomCount), b.scaled(roomRate)
	empty := c.edge.rss()
	a := c.edge.subscribe(rooms, roomClients, numbered("supplier:dashboard:rooms:", rooms), nil)
	idle := b.idleShares(c.pids(), 10*time.Second)
	count := rate * rolesSeconds
	used := cpuDuring(c.pids(), func() {
		b.atRate(rate, count, func(i int, _ time.Time) { c.follower.publish("rooms", strconv.Itoa(i%rooms), "room"+strconv.Itoa(i)) })
		limited, cancel := context.WithTimeout(b.Ctx, 30*time.Second) // a client that was disconnected never catches up
		defer cancel()
		a.await(limited, count)
	})
	return []row{
		roleRow(fmt.Sprintf("idle CPU use with %d clients in rooms of %d", rooms*roomClients, roomClients), "%.1f %%", func(i int) float64 { return idle[i] }),
		{fmt.Sprintf("  edge: CPU time per 1,000 messages to clients, at %d/s", rate*roomClients), fmt.Sprintf("%.3f s", perThousand(used[len(used)-1], count*roomClients)), ""},
		{"  edge: memory per client under that load", fmt.Sprintf("%.0f KB", (c.edge.rss()-empty)*1024/float64(rooms*roomClients)), ""},
	}
}
