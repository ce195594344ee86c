package event

import "encoding/json"

// Presence describes the subscribers of a channel across all nodes.
type Presence struct {
	Clients int       `json:"clients"` // number of connections
	Users   int       `json:"users"`
	Items   []Present `json:"items" nullable:"false"` // one for each client; empty if there are too many to list
	// Partial is true if a node did not respond in time, so that its clients may be missing.
	Partial bool `json:"partial,omitempty"`
}

// Present is a client that is subscribed to a channel.
type Present struct {
	Client string          `json:"client"` // connection ID
	User   string          `json:"user"`
	Info   json.RawMessage `json:"info,omitempty"` // data from the client's token that other subscribers may see
}
