package main

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// fault breaks something, and repairs it before run returns. The nodes that run returns may fail requests in the
// meantime; all other nodes must accept every publish. With inOrder, the affected nodes shut down gracefully and
// may only drop connections. With serving, they must keep responding and may only lose log leadership without
// noticing. With frozen, they are suspended, and the calls that they had begun reach the vendors late.
type fault struct {
	name     string
	run      faultFunc
	inOrder  bool
	serving  bool
	frozen   bool
	unsynced bool
}

// faultFunc fails through package must if it cannot inject or repair its fault.
type faultFunc func(ctx context.Context, s *stage, rng *rand.Rand) (hit []int)

func sleep(ctx context.Context, d time.Duration) { must.Do(nodeproc.Sleep(ctx, d)) }

// faults apply to three core nodes. The other topologies start from this list.
var faults = []fault{
	{name: "none", run: nothing},
	{name: "kill leader", run: killNodes(func(r roles) []int { return []int{r.leader} })},
	{name: "kill owner", run: killNodes(func(r roles) []int { return []int{r.owner} })},
	{name: "kill bystander", run: killNodes(func(r roles) []int { return []int{r.bystander} })},
	{name: "kill all", run: killNodes(roles.all)},
	{name: "power cut", run: cutPower(func(r roles) []int { return []int{r.leader} })},
	{name: "power cut all", run: cutPower(roles.all)},
	{name: "pause leader", run: pauseNode(func(r roles) int { return r.leader }), frozen: true},
	{name: "pause owner", run: pauseNode(func(r roles) int { return r.owner }), frozen: true},
	{name: "cut off one", run: partitionNode(true)},
	{name: "cut one way", run: partitionNode(false)},
	{name: "lose 30 %", run: dropPackets},
	{name: "cut a route", run: cutRoute, serving: true},
	{name: "freeze connections", run: freezeConnections, serving: true},
	{name: "delay 200 ms", run: delayLog, serving: true},
	{name: "slow disk", run: slowDisk, serving: true},
	{name: "full disk", run: fillDisk},
	{name: "empty disk", run: emptyDisk},
	{name: "full queue", run: fillQueue},
	{name: "ClickHouse away", run: killDatabase},
	{name: jumpClock, run: jumpNodeClock},
	{name: "upgrade", run: upgrade, inOrder: true},
	{name: "join", run: joinAndLeave},
	{name: "drain one", run: drainOne, inOrder: true},
	{name: "roll all", run: rollAll, inOrder: true},
}

func nothing(ctx context.Context, _ *stage, _ *rand.Rand) []int {
	sleep(ctx, 3*time.Second)
	return nil
}

// drainOne replaces one node.
func drainOne(ctx context.Context, s *stage, rng *rand.Rand) []int {
	i := rng.IntN(s.size())
	s.replace(ctx, i)
	return []int{i}
}

// rollAll replaces all nodes, one after the other.
func rollAll(ctx context.Context, s *stage, _ *rand.Rand) []int {
	return s.roll(ctx, s.runs, 2*time.Second)
}

// roll replaces each node in turn by one that runs the given binary, and pauses after each.
func (s *stage) roll(ctx context.Context, binaries []string, pause time.Duration) []int {
	for i := range s.size() {
		s.runs[i] = binaries[i]
		s.replace(ctx, i)
		sleep(ctx, pause)
	}
	return s.all()
}

// killNodes kills nodes, and restarts them a few seconds later.
func killNodes(whom func(roles) []int) faultFunc {
	return func(ctx context.Context, s *stage, rng *rand.Rand) []int {
		hit := s.kill(ctx, whom)
		s.restartLater(ctx, hit, rng)
		return hit
	}
}

// kill sends SIGKILL to the chosen nodes at the same moment, and returns them once they have exited.
func (s *stage) kill(ctx context.Context, whom func(roles) []int) []int {
	hit := whom(s.roles(ctx))
	var killed sync.WaitGroup
	for _, i := range hit {
		killed.Go(s.nodes[i].Kill)
	}
	killed.Wait()
	return hit
}

// restartLater starts killed nodes after 1 to 10 s, and waits until they are ready.
func (s *stage) restartLater(ctx context.Context, hit []int, rng *rand.Rand) {
	sleep(ctx, time.Duration(1+rng.IntN(10))*time.Second)
	s.start(ctx, hit...)
}

// pauseNode suspends a node with SIGSTOP for longer than the gossip and lease timeouts.
func pauseNode(whom func(roles) int) faultFunc {
	return func(ctx context.Context, s *stage, rng *rand.Rand) []int {
		i := whom(s.roles(ctx))
		suspend(ctx, s.nodes[i].PID(), time.Duration(4+rng.IntN(12))*time.Second)
		return []int{i}
	}
}

// suspend stops a process with SIGSTOP for the given time.
func suspend(ctx context.Context, pid int, length time.Duration) {
	must.Do(syscall.Kill(pid, syscall.SIGSTOP))
	defer func() { must.Do(syscall.Kill(pid, syscall.SIGCONT)) }()
	sleep(ctx, length)
}

// partitionNode partitions a node from the other nodes. Clients and vendors can still reach it. Unless bothWays is set,
// the packets that it sends still arrive.
func partitionNode(bothWays bool) faultFunc {
	return func(ctx context.Context, s *stage, rng *rand.Rand) []int {
		i := rng.IntN(s.size())
		var output []string
		if bothWays {
			output = s.drop("daddr", s.all(), i)
		}
		s.filtered(ctx, []int{i}, s.drop("saddr", s.all(), i), output, time.Duration(5+rng.IntN(12))*time.Second)
		return []int{i}
	}
}

// drop returns rules that drop the packets from ("saddr") or to ("daddr") the given nodes, other than self.
func (s *stage) drop(side string, nodes []int, self int) (rules []string) {
	for _, k := range nodes {
		if k != self {
			rules = append(rules, "ip "+side+" "+s.net.addr(k)+" drop")
		}
	}
	return rules
}

// dropPackets drops 30 % of the packets between nodes.
func dropPackets(ctx context.Context, s *stage, _ *rand.Rand) []int {
	var rules []string
	for k := range s.size() {
		rules = append(rules, "ip saddr "+s.net.addr(k)+" numgen random mod 100 < 30 drop")
	}
	s.filtered(ctx, s.all(), rules, nil, 10*time.Second)
	return s.all()
}

// cutRoute cuts the log's connections between two nodes, and nothing else.
func cutRoute(ctx context.Context, s *stage, rng *rand.Rand) []int {
	i := rng.IntN(s.cores)
	k := (i + 1) % s.cores
	rules := []string{
		"ip saddr " + s.net.addr(k) + " tcp dport 7947 drop", "ip saddr " + s.net.addr(k) + " tcp sport 7947 drop",
	}
	s.filtered(ctx, []int{i}, rules, nil, 8*time.Second)
	return []int{i, k}
}

// freezeConnections drops all packets on the existing connections between two nodes, but allows new connections. The
// nodes recover only if they detect the dead connections.
func freezeConnections(ctx context.Context, s *stage, rng *rand.Rand) []int {
	i := rng.IntN(s.size())
	k := (i + 1) % s.size()
	rules := func(side string) []string {
		other := "ip " + side + " " + s.net.addr(k)
		return []string{other + " tcp flags & (syn | ack) == syn ct mark set 1", other + " meta l4proto tcp ct mark != 1 drop"}
	}
	s.filtered(ctx, []int{i}, rules("saddr"), rules("daddr"), 15*time.Second)
	return []int{i, k}
}

func (s *stage) filtered(ctx context.Context, whom []int, input, output []string, length time.Duration) {
	defer func() {
		for _, i := range whom {
			s.net.filter(context.WithoutCancel(ctx), i, nil, nil)
		}
	}()
	for _, i := range whom {
		s.net.filter(ctx, i, input, output)
	}
	sleep(ctx, length)
}

// upgrade performs a rolling upgrade to the binary under test.
func upgrade(ctx context.Context, s *stage, _ *rand.Rand) []int {
	return s.roll(ctx, slices.Repeat([]string{s.binary}, s.size()), 4*time.Second)
}

// replace stops a node gracefully and starts it again.
func (s *stage) replace(ctx context.Context, i int) {
	stopNode(ctx, s.nodes[i], nodeName(i))
	s.start(ctx, i)
}
