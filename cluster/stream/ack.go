package stream

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"
)

// Ack is where a message was stored.
type Ack struct {
	Seq       uint64
	Duplicate bool // a message with this id was stored recently, and Seq is the sequence of that message
}

// parseAck parses JetStream's response to a publish: {"stream":"EV","seq":7}, optionally with "duplicate" or an
// "error" object.
func parseAck(data []byte) (Ack, error) {
	var answer struct {
		Error     *jetstream.APIError `json:"error"`
		Seq       uint64              `json:"seq"`
		Duplicate bool                `json:"duplicate"`
	}
	if err := json.Unmarshal(data, &answer); err != nil {
		return Ack{}, fmt.Errorf("the response %.80q is not an acknowledgement: %w", data, err)
	}
	if answer.Error != nil {
		return Ack{}, answer.Error
	}
	if answer.Seq == 0 {
		return Ack{}, errors.New("the acknowledgement has no sequence")
	}
	return Ack{Seq: answer.Seq, Duplicate: answer.Duplicate}, nil
}
