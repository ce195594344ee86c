package season_test

import (
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// killAfterChange kills a node as soon as the planner has her response, wherever the change has got to by then.
func (t *turn) killAfterChange() {
	t.someChange()()
	t.readWeddings()
	victim := t.IntN(len(t.nodes))
	t.kill(victim, "")
	t.reviveNode(victim, t.someDowntime())
}

// killInFlight kills a node while a vendor accepts one of its messages. The planner may then take the change back, so that
// the values are again those that the node has last recorded as delivered.
func (t *turn) killInFlight() {
	change, victim := t.someChange(), t.IntN(len(t.nodes))
	v := pick[vendors.Vendor](t.dice, t.mail, t.mail, t.texts, t.crm)
	called, respond := withholdResponses(v)
	defer respond()
	change()
	t.readWeddings()

	advanced := make(chan error, 1)
	go func() { advanced <- must.Catch(func() { t.advance(5 * time.Second) }) }()
	select {
	case <-called:
		victim = max(0, slices.IndexFunc(t.nodes, func(n *node.Node) bool { return n.System.InFlight() > 0 }))
		t.kill(victim, " during a call to the "+v.Name()+" vendor")
		respond()
		must.Do(<-advanced)
	case err := <-advanced: // the change has caused no call, or the call is held
		must.Do(err)
		respond()
		t.kill(victim, "")
	}
	t.reviveNode(victim, t.someDowntime())
	if t.oneIn(2) {
		t.undo()
	}
}

// someChange returns an operation that makes one request, and does not wait for its messages.
func (t *turn) someChange() func() {
	changes := []func(){t.moveCeremony, t.setPlace}
	if t.features.has(items) {
		changes = append(changes, t.setItem)
	}
	if t.features.has(cancelling) {
		changes = append(changes, t.cancel)
	}
	if t.features.has(replacing) && t.hasColleague() {
		changes = append(changes, t.removeSupplier)
	}
	return pick(t.dice, changes...)
}

func (w *world) kill(victim int, circumstances string) {
	defer w.clock.Begin("a kill")() // no time passes meanwhile
	w.tell("Node %d is killed%s", victim, circumstances)
	w.nodes[victim].Kill()
	w.killedAt = append(w.killedAt, w.now())
}

// withholdResponses makes a vendor wait with each complete request until respond is called. The first request closes called.
func withholdResponses(v vendors.Vendor) (called <-chan struct{}, respond func()) {
	arrived, released := make(chan struct{}), make(chan struct{})
	announce := sync.OnceFunc(func() { close(arrived) })
	remove := v.Faults().Add(vendors.Fault{Delay: func(*vendors.Receipt) time.Duration {
		announce()
		<-released
		return 0
	}})
	return arrived, sync.OnceFunc(func() {
		close(released)
		remove()
	})
}
