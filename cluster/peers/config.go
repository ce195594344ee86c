package peers

import (
	"cmp"
	"errors"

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

// WithDefaults returns the configuration with zero fields set to their defaults.
func (c Config) WithDefaults() Config {
	c.MaxHandled = cmp.Or(c.MaxHandled, 256)
	c.MaxAsked = cmp.Or(c.MaxAsked, 256)
	return c
}

// Validate returns an error if a required field is missing.
func (c Config) Validate() error {
	if c.Node == "" || c.Resolve == nil {
		return errors.New("peers: Node and Resolve are required")
	}
	return nil
}
