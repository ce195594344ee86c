package cluster_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cluster"
)

func TestCoresMissing(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		cores   int
		members string // h: has log data, e: is empty, x: is an edge node
		self    int
		want    string
	}{
		{3, "eee", 0, ""},
		{3, "ee", 0, "2 of 3"},
		{3, "eex", 0, "2 of 3"},
		{3, "hhe", 2, ""},
		{3, "he", 1, "1 are running with log data"},
		{3, "hee", 1, "1 are running with log data and 2 are running without"},
		{3, "hee", 0, ""}, // this node has log data
		{3, "hhhe", 3, ""},
		{1, "e", 0, ""},
		{1, "he", 1, ""},
		{5, "hheee", 4, "2 are running with log data"},
		{5, "hhhee", 4, ""},
	} {
		var members []cluster.Member
		for i, kind := range c.members {
			roles := cluster.Core
			if kind == 'x' {
				roles = cluster.Edge
			}
			members = append(members, cluster.Member{Name: fmt.Sprint("n", i), Roles: roles, Empty: kind == 'e'})
		}
		if got := cluster.CoresMissing(fmt.Sprint("n", c.self), members, c.cores); c.want == "" && got != "" || !strings.Contains(got, c.want) {
			t.Errorf("%d of %s in %d waits for %q, want %q", c.self, c.members, c.cores, got, c.want)
		}
	}
}
