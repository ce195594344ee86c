package main

import (
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// fault breaks something, and repairs it before run returns. The nodes that run returns may fail requests in the
// meantime; all other nodes must accept every publish. With inOrder, the affected nodes shut down gracefully and
// may only drop connections. With serving, they must keep responding and may only lose log leadership without
// noticing. With frozen, they are suspended, and the calls that they had begun reach the vendors late.
type fault struct {
	name          string
	run           faultFunc
	inOrder       bool
	serving       bool
	frozen        bool
	unsynced      bool
	overload      bool // any node may refuse publishes with a retryable error
	mustReplicate bool // other nodes are stopped afterwards, to prove that the affected replica works
	needsGate     bool // see syncGate
	needsNames    bool // see nameServer
	bound         bound
}

// faultFunc fails through package must if it cannot inject or repair its fault.
type faultFunc func(s *stage) (hit []int)

// seconds returns a random number of whole seconds, from least to most.
func (s *stage) seconds(least, most int) time.Duration {
	return time.Duration(least+s.rng.IntN(most-least+1)) * time.Second
}

// faults apply to three core nodes. The other topologies start from this list. Lasting faults with the same cause are
// far apart, because a node returns later if its fault recurs.
var faults = []fault{
	{name: "none", run: nothing},
	{name: "stalled disk", run: delayLeaderSyncs(stalled), needsGate: true, bound: tenSeconds},
	{name: "no DNS", run: failLookups, needsNames: true, serving: true, bound: inTimeAfter(30 * time.Second)},
	{name: "split followers", run: split(func(r roles) []int { return r.followers()[:2] }), serving: true, bound: inTimeAfter(20 * time.Second)},
	{name: "kill leader", run: killNodes(func(r roles) []int { return []int{r.leader} }), bound: inTime},
	{name: "restart leader", run: restartLeader, bound: inTime},
	{name: "kill owner", run: killNodes(func(r roles) []int { return []int{r.owner} }), bound: inTime},
	{name: "kill bystander", run: killNodes(func(r roles) []int { return []int{r.bystander} }), bound: inTime},
	{name: "kill all", run: killNodes(roles.all)},
	{name: "power cut", run: cutPower(func(r roles) []int { return []int{r.leader} }), bound: inTime},
	{name: "power cut all", run: cutPower(roles.all)},
	{name: "pause leader", run: pauseNode(func(r roles) int { return r.leader }), frozen: true, bound: inTime},
	{name: "pause owner", run: pauseNode(func(r roles) int { return r.owner }), frozen: true, bound: inTime},
	{name: "cut off one", run: cutOffOne, bound: inTime},
	{name: "cut one way", run: cutOneWay},
	{name: "disk errors", run: failSyncs, needsGate: true, mustReplicate: true, bound: tenSeconds},
	{name: "lose 30 %", run: dropPackets},
	{name: "cut a route", run: cutRoute, serving: true, bound: inTimeAfter(20 * time.Second)},
	{name: "freeze connections", run: freezeConnections, serving: true},
	{name: "delay 200 ms", run: delayLog, serving: true},
	{name: "no route to vendors", run: cutOffVendors, needsNames: true, serving: true, bound: inTimeAfter(30 * time.Second)},
	{name: "all vendors down", run: undisturbed(stopAllVendors), needsNames: true},
	{name: "frozen disk", run: freezeDisk, bound: tenSeconds},
	{name: "full disk", run: fillDisk, mustReplicate: true, bound: tenSeconds},
	{name: "all disks stall", run: undisturbed(stallAllDisks), needsGate: true},
	{name: "bad page", run: damagePage, inOrder: true},
	{name: "empty disk", run: emptyDisk, bound: inTime},
	{name: "full queue", run: fillQueue},
	{name: "ClickHouse away", run: killDatabase},
	{name: jumpClock, run: jumpNodeClock},
	{name: "upgrade", run: upgrade, inOrder: true},
	{name: "join", run: joinAndLeave, bound: inTime},
	{name: "drain one", run: drainOne, inOrder: true, bound: inTime},
	{name: "roll all", run: rollAll, inOrder: true},
	{name: "split leader", run: split(func(r roles) []int { return []int{r.leader, r.bystander} }), serving: true, bound: inTimeAfter(20 * time.Second)},
	{name: "slow disk", run: delayLeaderSyncs(500 * time.Millisecond), needsGate: true, bound: inTimeAfter(30 * time.Second)},
	{name: "surge", run: undisturbed(offerSurge), overload: true},
}

func nothing(s *stage) []int {
	s.Sleep(3 * time.Second)
	return nil
}

// drainOne replaces one node.
func drainOne(s *stage) []int { return s.replace(s.rng.IntN(s.size())) }

// rollAll replaces all nodes, one after the other.
func rollAll(s *stage) []int { return s.roll(2 * time.Second) }

// roll replaces each node in turn, and pauses after each.
func (s *stage) roll(pause time.Duration) []int {
	for i := range s.size() {
		s.replace(i)
		s.Sleep(pause)
	}
	return s.all()
}

// killNodes kills nodes, and restarts them a few seconds later.
func killNodes(whom func(roles) []int) faultFunc {
	return func(s *stage) []int { return s.restartLater(s.kill(whom(s.roles()))) }
}

// restartLeader kills the leader, and restarts it immediately.
func restartLeader(s *stage) []int {
	hit := s.kill([]int{s.roles().leader})
	s.start(hit...)
	return hit
}

// kill sends SIGKILL to nodes at the same moment, and returns them once they have exited.
func (s *stage) kill(hit []int) []int {
	s.Parallel(len(hit), len(hit), func(i int) { s.nodes[hit[i]].Kill() })
	return hit
}

// restartLater starts killed nodes after a few seconds, and returns them once they are ready.
func (s *stage) restartLater(hit []int) []int {
	s.Sleep(s.seconds(1, 10))
	s.start(hit...)
	return hit
}

// pauseNode suspends a node with SIGSTOP for longer than the gossip and lease timeouts.
func pauseNode(whom func(roles) int) faultFunc {
	return func(s *stage) []int {
		i := whom(s.roles())
		must.Do(s.nodes[i].Pause(s.Ctx, s.seconds(4, 15)))
		return []int{i}
	}
}

// cutOffOne partitions a node from the other nodes. Clients and vendors can still reach it.
func cutOffOne(s *stage) []int {
	return s.cutOff([]int{s.rng.IntN(s.size())}, s.all(), s.seconds(5, 16))
}

// cutOneWay is like cutOffOne, but the packets that the node sends still arrive.
func cutOneWay(s *stage) []int {
	hit := []int{s.rng.IntN(s.size())}
	return s.filtered(hit, s.drop("saddr", s.all(), hit), nil, s.seconds(5, 16))
}

// cutOff partitions the places in hit from the other places in from, and returns hit.
func (s *stage) cutOff(hit, from []int, length time.Duration) []int {
	return s.filtered(hit, s.drop("saddr", from, hit), s.drop("daddr", from, hit), length)
}

// drop returns rules that drop the packets from ("saddr") or to ("daddr") the given places, apart from the exceptions.
func (s *stage) drop(side string, places, exceptions []int) (rules []string) {
	for _, k := range places {
		if !slices.Contains(exceptions, k) {
			rules = append(rules, "ip "+side+" "+s.net.addr(k)+" drop")
		}
	}
	return rules
}

// dropPackets drops 30 % of the packets between nodes.
func dropPackets(s *stage) []int {
	var rules []string
	for k := range s.size() {
		rules = append(rules, "ip saddr "+s.net.addr(k)+" numgen random mod 100 < 30 drop")
	}
	return s.filtered(s.all(), rules, nil, 10*time.Second)
}

// cutRoute cuts the log's connections between two nodes, and nothing else.
func cutRoute(s *stage) []int {
	i := s.rng.IntN(s.cores)
	k := (i + 1) % s.cores
	rules := []string{
		"ip saddr " + s.net.addr(k) + " tcp dport 7947 drop", "ip saddr " + s.net.addr(k) + " tcp sport 7947 drop",
	}
	s.net.filter([]int{i}, rules, nil)
	return s.holdFault([]int{i, k}, func() { s.net.filter([]int{i}, nil, nil) })
}

// split drops all packets between two nodes. Both still reach the others.
func split(pair func(roles) []int) faultFunc {
	return func(s *stage) []int {
		hit := pair(s.roles())
		s.net.filter(hit[:1], s.drop("saddr", hit[1:], nil), nil)
		s.net.filter(hit[1:], s.drop("saddr", hit[:1], nil), nil)
		return s.holdFault(hit, func() { s.net.filter(hit, nil, nil) })
	}
}

// freezeConnections drops all packets on the existing connections between two nodes, but allows new connections. The
// nodes recover only if they detect the dead connections.
func freezeConnections(s *stage) []int {
	i := s.rng.IntN(s.size())
	k := (i + 1) % s.size()
	mark := strconv.Itoa(1 + len(s.windows)) // connections keep the marks of earlier rounds
	rules := func(side string) []string {
		other := "ip " + side + " " + s.net.addr(k)
		return []string{other + " tcp flags & (syn | ack) == syn ct mark set " + mark, other + " meta l4proto tcp ct mark != " + mark + " drop"}
	}
	s.filtered([]int{i}, rules("saddr"), rules("daddr"), 15*time.Second)
	return []int{i, k}
}

// filtered applies nftables rules to places for the given time, and returns the places.
func (s *stage) filtered(places []int, input, output []string, length time.Duration) []int {
	defer s.net.filter(places, nil, nil)
	s.net.filter(places, input, output)
	s.Sleep(length)
	return places
}

// upgrade performs a rolling upgrade to the binary under test.
func upgrade(s *stage) []int {
	for _, n := range s.nodes {
		n.Binary = s.binary
	}
	return s.roll(4 * time.Second)
}

// replace stops a node gracefully and starts it again. It returns that node, as a fault does.
func (s *stage) replace(i int) []int {
	s.stopNode(s.nodes[i])
	s.start(i)
	return []int{i}
}
