package main

import (
	"fmt"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// threePorts returns a loopback address whose port and the next two ports are free.
func threePorts(t *testing.T) string {
	t.Helper()
	addr, err := nodeproc.FreeBind()
	if err != nil {
		t.Fatal(err)
	}
	return addr
}

// defaultShards leaves the number of shards to the log.
func defaultShards(c *node.Config) { c.Log.Shards = 0 }

// cores returns the configurations of a three-node cluster.
func cores(t *testing.T, change ...func(*node.Config)) [3]node.Config {
	t.Helper()
	testkit.Integration(t)
	var all [3]node.Config
	key := event.SecretOf(cluster.GenerateKey().Reveal())
	join := []string{threePorts(t), threePorts(t), threePorts(t)}
	for i := range all {
		all[i] = testConfig(t, clusterTime, defaultShards)
		all[i].Node.Name = fmt.Sprint("n", i+1)
		all[i].Cluster.Bind, all[i].Cluster.Join, all[i].Cluster.Key = join[i], join, key
		for _, c := range change {
			c(&all[i])
		}
	}
	return all
}
