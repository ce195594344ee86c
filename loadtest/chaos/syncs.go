package main

import (
	"math"
	"sync/atomic"
	"time"
)

// gateCommand is the first argument with which this program runs itself as the wrapper of a node. The further arguments
// are the socket of a syncGate, and the node's command.
const gateCommand = "gate-syncs"

// stalled is a delay that does not end.
const stalled = time.Duration(math.MaxInt64)

// syncGate delays or fails the fsync and fdatasync calls of a node, across its restarts. After the delay the kernel
// performs the call, so a power cut loses the same writes as without a gate.
type syncGate struct {
	socket  string       // the path to which each wrapper sends its seccomp listener
	delay   atomic.Int64 // a time.Duration; it also applies to the calls that are already waiting
	failing atomic.Bool  // calls return EIO
}

// delaySyncs sets the delay of the nodes' syncs until repair is called.
func (s *stage) delaySyncs(nodes []int, delay time.Duration) (repair func()) {
	for _, i := range nodes {
		s.gates[i].delay.Store(int64(delay))
	}
	return func() { s.delaySyncs(nodes, s.syncDelay) }
}
