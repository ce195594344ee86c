package peers

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
)

// Config configures Peers. Node and Resolve are required.
type Config struct {
	// Node is the name of this node.
	Node string
	// Resolve returns the value of [Peers.Addr] on the named node, or false if that node is not a member.
	Resolve func(node string) (addr string, ok bool)
	// Errors maps wire codes to sentinel errors. If a handler returns one of them, errors.Is finds it in the
	// error that Ask returns.
	Errors map[string]error
	// MaxHandled limits how many incoming requests are handled concurrently. MaxAsked limits the outstanding
	// requests to each other node. Requests beyond either limit fail with ErrBusy. Both default to 256.
	MaxHandled, MaxAsked int
	Metrics              prometheus.Registerer // nil disables metrics
	Logger               zerolog.Logger
}
