package integration

import (
	"fmt"

	"github.com/wedsync/wedsync/cluster/peers"
)

// Kind is the kind of the request that carries a command to an integration's actor on another node.
const Kind = "actors.integration"

// wireCommand is a Command between nodes. Earlier releases use the same format.
type wireCommand struct {
	Integration string   `json:"integration"`
	Do          string   `json:"do"`
	Deliveries  []string `json:"deliveries,omitempty"`
	Delivery    string   `json:"delivery,omitempty"`
}

func (GetHealth) wire() wireCommand    { return wireCommand{Do: "health"} }
func (c GetPending) wire() wireCommand { return wireCommand{Do: "awaited", Deliveries: c.Deliveries} }
func (c GiveUp) wire() wireCommand     { return wireCommand{Do: "give-up", Delivery: c.Delivery} }
func (ResetBreaker) wire() wireCommand { return wireCommand{Do: "reset-breaker"} }
func (Reinstate) wire() wireCommand    { return wireCommand{Do: "reinstate"} }
func (ReadQueue) wire() wireCommand    { return wireCommand{Do: "queue-ahead"} }

// command returns the Command, or peers.ErrUnsupported if only a later release knows it.
func (w wireCommand) command() (Command, error) {
	for _, c := range []Command{GetHealth{}, GetPending{w.Deliveries}, GiveUp{w.Delivery}, ResetBreaker{}, Reinstate{}, ReadQueue{}} {
		if c.wire().Do == w.Do {
			return c, nil
		}
	}
	return nil, fmt.Errorf("%w: %q", peers.ErrUnsupported, w.Do)
}
