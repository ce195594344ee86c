package cores

import (
	"fmt"
	"slices"
	"testing"
)

// layoutOf returns a layout with one stream of 10 MiB for each number of replicas, stored on the first nodes.
func layoutOf(cores int, replicas ...int) (l layout) {
	for i := range cores {
		l.cores = append(l.cores, fmt.Sprint("n", i+1))
	}
	for i, r := range replicas {
		l.streams = append(l.streams, placement{name: fmt.Sprint("s", i), replicas: r, nodes: l.cores[:min(r, cores)], bytes: 10 << 20})
	}
	return l
}

func TestWantedReplicas(t *testing.T) {
	t.Parallel()
	copying := layoutOf(5, 5, 5)
	copying.streams[1].changing = true
	returned := func(l layout) layout {
		l.waiting = []string{"n9"}
		return l
	}
	const waits = "n9 has no replica and waits to join the log, which takes about five minutes after a removal"
	const oneOfTwo = "1 of 2 streams have 5 replicas, so the log cannot survive the loss of two core nodes yet"
	for name, c := range map[string]struct {
		layout
		fixed, wanted int
		says          string
	}{
		"three":                     {layoutOf(3, 3, 3), 0, 3, ""},
		"five":                      {layoutOf(5, 5, 5), 0, 5, ""},
		"five of an older release":  {layoutOf(5, 5, 3), 0, 5, oneOfTwo},
		"five, still copying":       {copying, 0, 5, oneOfTwo},
		"three and a replacement":   {layoutOf(4, 3, 3), 0, 0, ""},
		"five and a replacement":    {layoutOf(6, 5, 5), 0, 5, ""},
		"five, one removed":         {layoutOf(4, 5, 3), 0, 0, "the log needs 5 core nodes for its replicas but has 4; add a core node"},
		"five, two removed":         {layoutOf(3, 5, 5), 0, 3, "0 of 2 streams have 3 replicas"},
		"three, one removed":        {layoutOf(2, 3, 3), 0, 0, "the log needs 3 core nodes for its replicas but has 2; add a core node"},
		"three, one returned":       {returned(layoutOf(2, 3, 3)), 0, 0, "the log needs 3 core nodes for its replicas but has 2; " + waits},
		"replaced, then returned":   {returned(layoutOf(3, 3, 3)), 0, 3, waits},
		"one of two returned":       {returned(layoutOf(3, 5, 5)), 5, 0, "the log needs 5 core nodes for its replicas but has 3; " + waits + "; add a core node"},
		"three replicas on five":    {layoutOf(5, 3, 3), 3, 3, ""},
		"five replicas on three":    {layoutOf(3, 3, 3), 5, 0, "the log needs 5 core nodes for its replicas but has 3; add a core node"},
		"never lowered below three": {layoutOf(3, 3, 3), 1, 0, ""},
	} {
		if wanted, says := c.layout.wanted(c.fixed), c.describe(c.fixed); wanted != c.wanted || says != c.says {
			t.Errorf("%s: got %d, %q; want %d, %q", name, wanted, says, c.wanted, c.says)
		}
	}
}

func TestObstacles(t *testing.T) {
	t.Parallel()
	l := layoutOf(5, 5, 3, 3) // n4 and n5 each lack 20 MiB
	for name, c := range map[string]struct {
		node string
		has  *capacity
		says string
	}{
		"just enough room":      {"n5", &capacity{Spare: 20 << 20}, ""},
		"room for one stream":   {"n5", &capacity{Spare: 15<<20 + 1}, "n5 needs 5 MiB more free disk space"},
		"nothing to copy":       {"n1", &capacity{Spare: -1}, ""},
		"no response":           {"n2", nil, "n2 is offline"},
		"failed":                {"n1", &capacity{Failed: true}, "the replicas on n1 are not working"},
		"an equivalent setting": {"n1", &capacity{Fixed: 5}, ""},
		"a conflicting setting": {"n1", &capacity{Fixed: 3}, "n1 is configured for a different number of replicas"},
	} {
		nodes := map[string]capacity{}
		for _, node := range l.cores {
			nodes[node] = capacity{Spare: 1 << 30}
		}
		if delete(nodes, c.node); c.has != nil {
			nodes[c.node] = *c.has
		}
		if says := l.obstacle(0, nodes); says != c.says {
			t.Errorf("%s: got %q, want %q", name, says, c.says)
		}
	}
}

// Node a leads, and each pair of letters is a route that does not work.
func TestBetterLeader(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		nodes, want string
		cut         []string
	}{
		{"bc", "b", []string{"ac"}},
		{"bc", "", []string{"ac", "bc"}},
		{"bcde", "", []string{"ad", "bd", "cd", "ae", "be", "ce"}},
		{"bcde", "d", []string{"ae", "bc"}},
		{"bcde", "c", []string{"ad", "ae", "be"}},
		{"bcde", "", []string{"ae", "bc", "de"}},
	} {
		reaches := func(from, to string) bool {
			return !slices.Contains(c.cut, from+to) && !slices.Contains(c.cut, to+from)
		}
		var reached, unreached []string
		for _, r := range c.nodes {
			if node := string(r); reaches("a", node) {
				reached = append(reached, node)
			} else {
				unreached = append(unreached, node)
			}
		}
		if got := betterLeader(reached, reached, unreached, reaches); got != c.want {
			t.Errorf("without %v: got %q, want %q", c.cut, got, c.want)
		}
	}
}
