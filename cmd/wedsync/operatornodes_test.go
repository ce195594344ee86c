package main

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/backup"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

func (c *busyCluster) shards() int { return c.running()[0].Journal.Shards() }

func (c *busyCluster) listMembers() {
	var want []string
	for _, n := range c.running() {
		want = append(want, fmt.Sprintf("%s up %s %s", n.Config().Node.Name, n.Config().Cluster.Bind, strings.TrimPrefix(n.URL(), "http://")))
	}
	c.everywhere("members list", fmt.Sprintf("%q, with every shard and one leader", want), func(got result) bool {
		shards := 0
		for _, cell := range readTable(got.out, "shards") {
			n, _ := strconv.Atoi(cell)
			shards += n
		}
		return got.code == exitOK && shards == c.shards() &&
			sameRows(readTable(got.out, "name,state,gossip,http"), want) &&
			sameRows(readTable(got.out, "log"), []string{"leader", "replica", "replica"})
	})
}

// checkShards waits until each shard has exactly one actor.
func (c *busyCluster) checkShards() {
	c.t.Helper()
	var want []string
	for shard := range c.shards() {
		want = append(want, fmt.Sprint(shard, " running"))
	}
	c.lists("actors --kind shard --limit 500", "shard,state", want...)
}

func (c *busyCluster) listActors() {
	c.checkShards()
	c.lists("actors --kind host", "node", busyNodeNames...)
	for _, id := range downIntegrations {
		c.lists("actors --kind integration --id "+id, "id,state,breaker,restarts", id+" backoff open 0")
	}
	c.lists("actors --kind integration --id paused", "id,state", "paused paused")
	c.lists("actors --kind integration --id orders", "id,state,breaker", "orders running closed")
}

func (c *busyCluster) drain() {
	n1 := c.nodes[0].Load()
	c.expect(c.runOn(n1, "drain"), exitOK, "the node at "+n1.URL()+" is drained")
	c.prints(exitOK, "actors --kind shard --node n1", "No actors found")
	c.includes("members list", "name,state,shards", "n1 draining 0")
	c.checkShards()
	c.checkPending()
	c.checkHealth()
	c.waitOrders()
}

func (c *busyCluster) removeMember() {
	c.prints(exitFailed, "members remove n3", "member_alive")
	c.stop(2)
	c.includes("members list", "name,state,log", "n3 missing offline")
	c.once(exitOK, "members remove n3", "node n3 removed")
	c.lists("members list", "name,state", "n1 up", "n2 up")
	c.checkShards()
	c.waitOrders()
}

func (c *busyCluster) showLog() {
	c.includes("log status", "stream,entries",
		fmt.Sprint(layout.Work, " ", len(c.pending)),
		fmt.Sprint(layout.Dead, " ", len(c.dead)+1), // with the form
		fmt.Sprint("WED ", len(c.weddings)))
}

// Orders stop during the backup, because one that happened to be queued would change its counts.
func (c *busyCluster) backUp() {
	c.stopOrders()
	defer c.startOrders()
	c.waitOrders()
	c.waitQueued(len(c.pending))
	c.backup, c.backedUp = filepath.Join(c.t.TempDir(), "backup"), slices.Clone(c.pending)
	c.once(exitOK, "log backup --to '"+c.backup+"'", "log backed up to "+c.backup)
	manifest := succeeded(backup.ParseManifest(succeeded(os.ReadFile(filepath.Join(c.backup, backup.ManifestFile)))(c.t)))(c.t)
	if !manifest.Online || manifest.Shards != c.shards() {
		c.t.Fatalf("the manifest is %+v", manifest)
	}
}

func (c *busyCluster) rehearse() {
	got := c.runAlone(fmt.Sprintf("log rehearse --from '%s' '%s'", c.backup, strings.Join(clusterFlags(c.configs[0]), "' '")))
	c.expect(got, exitOK, "can be restored",
		fmt.Sprintf("weddings %d (%[1]d would need a review) integrations %d ", len(c.weddings), len(c.vendors)),
		fmt.Sprintf("pending deliveries %d dead letters %d", len(c.pending), len(c.dead)+1)) // with the form

	// The configuration has the cluster key from before the rotation.
	c.expect(got, exitOK, "cluster.keys fits the backup")
	recovery := c.configs[0]
	recovery.Data = c.t.TempDir()
	copyKeys(c.t, c.configs[0].Data, recovery.Data)
	for _, command := range []string{"rehearse", "restore"} {
		got = c.runAlone(fmt.Sprintf("log %s --from '%s' '%s'", command, c.backup, strings.Join(clusterFlags(recovery), "' '")))
		c.expect(got, exitFailed, "the cluster key does not fit the backup")
	}
}

// restore replaces the cluster by new nodes with empty disks.
func (c *busyCluster) restore() {
	c.stopOrders()
	c.stop(0, 1)
	lost := c.configs[0].Data
	c.configs = cores(c.t, patientNode, func(cfg *node.Config) {
		cfg.Cluster.Key = event.SecretOf(c.newKey.Reveal())
		cfg.Log.AwaitRestore = cfg.Node.Name != "n1"
	})
	copyKeys(c.t, lost, c.configs[0].Data)
	for _, id := range downIntegrations {
		c.vendors[id].Forget()
	}

	restored := make(chan result, 1)
	go func() {
		got := c.runAlone(fmt.Sprintf("log restore --from '%s' '%s'", c.backup, strings.Join(clusterFlags(c.configs[0]), "' '")))
		if got.code != exitOK {
			c.t.Errorf("restoring: %s", got.transcript()) // the other nodes are waiting for the restore
		}
		restored <- got
	}()
	for i, n := range startAll(c.t, c.configs[1:]...) {
		c.nodes[i+1].Store(n)
	}
	c.expect(<-restored, exitOK, "log restored", "wedsync weddings review")
	c.start(0)

	c.pending = c.backedUp
	c.checkPending()
	c.listWeddings()
}

// The vendors work again, so only the review holds their restored deliveries back.
func (c *busyCluster) review() {
	c.lists("weddings review", "id", slices.Collect(maps.Keys(c.weddings))...)
	for _, id := range downIntegrations {
		c.once(exitOK, "integrations reset "+id)
		c.lists("deliveries list --pending --integration "+id, "hold", slices.Repeat([]string{"review"}, c.pendingFor(id))...)
	}
	for _, id := range downIntegrations {
		if got := c.vendors[id].Counts(); got.Calls > 0 {
			c.t.Fatalf("%s was called before the review: %+v", id, got)
		}
	}
	c.once(exitOK, "weddings review --all", fmt.Sprint(len(c.weddings), " weddings marked as reviewed"))
	for _, id := range downIntegrations {
		c.waitCurrent(id)
	}
	c.prints(exitOK, "weddings review", "no upcoming wedding needs a review")
}
