package tree

// Messages between a shard and all kinds of its children.
type (
	// AskIdle asks a child that has received no work for a while whether it can be stopped. If so, it replies with Idle.
	AskIdle struct{}

	// Idle reports that a child may be stopped. The shard compares Seen with the number of work messages that it has
	// sent, to check that no work is still in the child's mailbox.
	Idle struct {
		Child *Child
		Seen  uint64
	}

	// Resume reports that the lease is valid again, or that the handover has begun.
	Resume struct{}

	// Drain ends the handover of a shard. Each child replies with Idle when the log has all that its successor needs.
	Drain struct{}
	// Calling is an integration's early reply to Drain. It has stored its offers, and only needs to finish its calls.
	Calling Idle
)

// Callback is a function that a worker or a timer asks its actor to run. The actor passes it to [Incarnation.Run],
// which ignores it if the actor has restarted since.
type Callback struct {
	to  *Incarnation
	run func()
}
