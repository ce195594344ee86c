package cluster_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/cluster"
)

// upAs returns members of this release that are up, named prefix1, prefix2 and so on.
func upAs(roles cluster.Roles, prefix string, n, shards int) (members []cluster.Member) {
	for i := range n {
		members = append(members, cluster.Member{Name: fmt.Sprint(prefix, i+1), Roles: roles, State: cluster.Up, Shards: shards})
	}
	return members
}

// shares returns how many shards each owner has.
func shares(v *cluster.View, shards int) map[string]int {
	owned := map[string]int{}
	for shard := range shards {
		owned[v.Owner(shard)]++
	}
	return owned
}

// movedShards counts the shards whose owners differ.
func movedShards(before, after *cluster.View, shards int) (moved int) {
	for shard := range shards {
		if before.Owner(shard) != after.Owner(shard) {
			moved++
		}
	}
	return moved
}

func TestWorkersTakeShardsFromCores(t *testing.T) {
	t.Parallel()
	const shards = 64
	member := func(name string, roles cluster.Roles, state cluster.State, shards int) cluster.Member {
		return cluster.Member{Name: name, Roles: roles, State: state, Shards: shards}
	}
	worker := member("w", cluster.Worker, cluster.Up, shards)
	failed := worker
	failed.Failed = true
	cores := []string{"n1", "n2", "n3"}
	for name, c := range map[string]struct {
		others []cluster.Member
		want   []string
	}{
		"no worker":              {nil, cores},
		"a worker":               {[]cluster.Member{worker}, []string{"w"}},
		"a core that also works": {[]cluster.Member{worker, member("both", cluster.Core|cluster.Worker, cluster.Up, shards)}, []string{"both", "w"}},
		"a joining worker":       {[]cluster.Member{member("w", cluster.Worker, cluster.Joining, 0)}, cores},
		"a draining worker":      {[]cluster.Member{member("w", cluster.Worker, cluster.Draining, shards)}, cores},
		"a failed worker":        {[]cluster.Member{failed}, cores},
		"a joining edge":         {[]cluster.Member{worker, member("e", cluster.Edge, cluster.Joining, 0)}, []string{"w"}},
	} {
		v := cluster.NewView(append(upAs(cluster.Core, "n", 3, shards), c.others...)...)
		if got := slices.Sorted(maps.Keys(shares(v, shards))); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q own shards, want %q", name, got, c.want)
		}
	}
	if v := cluster.NewView(worker); v.Owner(-1) != "" || v.Owner(shards) != "" {
		t.Errorf("shards that do not exist belong to %q and %q", v.Owner(-1), v.Owner(shards))
	}
}

func TestWorkersGetEqualShares(t *testing.T) {
	t.Parallel()
	for _, shards := range []int{1, 8, 64, 256} {
		for _, n := range []int{1, 2, 3, 4, 7, 24, 63, 100} {
			members := upAs(cluster.Worker, "w", n, shards)
			owned := shares(cluster.NewView(members...), shards)
			for _, m := range members {
				if has := owned[m.Name]; has < shards/n || has > (shards+n-1)/n || owned[""] > 0 {
					t.Fatalf("%d shards on %d workers: %v", shards, n, owned)
				}
			}
		}
	}
}

// Equal shares move more shards than those of the worker that joins or leaves, but at most an eighth of all shards more.
func TestFewShardsMoveBetweenWorkers(t *testing.T) {
	t.Parallel()
	const shards = 64
	for _, n := range []int{2, 3, 4, 8, 16, 32} {
		members := upAs(cluster.Worker, "w", n, shards)
		all, moved := cluster.NewView(members...), 0
		for i := range members {
			moved += movedShards(all, cluster.NewView(slices.Delete(slices.Clone(members), i, i+1)...), shards)
		}
		// Each worker has left once, so each shard had to move once.
		t.Logf("%d workers: %.1f shards move for each change, %.1f must", n, float64(moved)/float64(n), shards/float64(n))
		if moved > shards+n*shards/8 {
			t.Errorf("%d workers: %d moves, where %d are necessary", n, moved, shards)
		}
	}
}

// The placement is part of what nodes of different releases must agree on.
func TestWorkerPlacementStaysTheSameOverReleases(t *testing.T) {
	t.Parallel()
	v := cluster.NewView(upAs(cluster.Worker, "", 5, 32)...)
	var got string
	for shard := range 32 {
		got += v.Owner(shard)
	}
	if want := "21411523425545334515143254422133"; got != want {
		t.Errorf("workers %s own the shards, want %s", got, want)
	}
}
