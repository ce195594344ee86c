package integration

// Command is a request from any node; see [Client]. It must be idempotent. The reply is the integration's
// event.Health, unless the command says otherwise.
type Command interface {
	wire() wireCommand
}

// The commands.
type (
	// GetHealth asks for the health. It also starts a health probe if there has been none.
	GetHealth struct{}

	// GetPending asks when deliveries will next be attempted. The reply is a status.Pending for those that are in memory.
	GetPending struct{ Deliveries []string }

	// GiveUp dead-letters a pending delivery. The reply is a giveUpResult.
	GiveUp struct{ Delivery string }

	// ResetBreaker closes the circuit breaker, so that the pending deliveries are retried immediately.
	ResetBreaker struct{}

	// Reinstate ends a suspension.
	Reinstate struct{}

	// ReadQueue makes the actor read the deliveries that a service has added to its work queue.
	ReadQueue struct{}
)

// Messages that stay within a node. Send them to the integration's shard.
type (
	// Envelope makes the shard forward a message to an integration's actor, and start the actor if necessary.
	Envelope struct {
		ID      string
		Message any
	}

	// Survey asks the running actors for their health: those with the given IDs, or all if IDs is nil.
	Survey struct {
		To  *Collector
		IDs []string
	}

	// Reload makes the actor read its configuration again.
	Reload struct{}
)

// Refused is a shard's reply to an Envelope for an actor that has stopped for a handover.
type Refused struct{}
