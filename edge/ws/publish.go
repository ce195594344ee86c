package ws

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/problem"
)

// clientSource is the prefix of the source of an event that a client published. The user follows it.
const clientSource = "client:"

// Publication is the data of a publish command. The server derives the event's other fields from the channel and
// the connection. Type and Payload are required.
type Publication struct {
	Type          string          `json:"type"`
	Payload       json.RawMessage `json:"payload"`
	ID            string          `json:"id,omitempty"` // deduplicates events on a channel for ten minutes
	OccurredAt    time.Time       `json:"occurredAt,omitzero"`
	CorrelationID string          `json:"correlationId,omitempty"`
	TraceParent   string          `json:"traceparent,omitempty"`
	WeddingID     string          `json:"weddingId,omitempty"`
}

// publish passes the event to the Publisher and returns once it is stored.
func (c *client) publish(ctx context.Context, req *protocol.PublishRequest) (*protocol.PublishResult, *protocol.Error) {
	if err := event.CheckChannel(req.Channel); err != nil {
		return nil, replyError(ErrUnknownChannel, err.Error())
	}
	channel, _ := event.ParsePattern(req.Channel) // every channel is a pattern
	if who := c.identity; !who.grants(who.publish, channel) {
		return nil, replyError(ErrPermissionDenied, who.denial("publish", who.publish, channel))
	}
	if req.Type != 0 || req.Key != "" || req.Removed {
		return nil, replyError(ErrNotAvailable, "map publications are not supported")
	}
	p, refused := readPublication(req.Data)
	if refused != nil {
		return nil, refused
	}
	_, err := c.server.cfg.Publisher.Publish(ctx, ingest.Draft{
		Channel:       strings.Clone(req.Channel),
		Type:          p.Type,
		Payload:       p.Payload,
		ID:            p.ID,
		OccurredAt:    p.OccurredAt,
		Source:        clientSource + c.identity.user,
		Client:        c.id,
		Sender:        c.identity.sender(),
		CorrelationID: p.CorrelationID,
		TraceParent:   p.TraceParent,
		WeddingID:     p.WeddingID,
		Author:        c.identity,
	})
	if err == nil {
		return &protocol.PublishResult{}, nil
	}
	reply := rejected(err)
	if reply.Code == ErrInternal {
		c.log().Error().Err(err).Str("channel", req.Channel).Msg("publishing failed")
	}
	return nil, reply
}

// readPublication decodes strictly, so that a misspelled field is reported instead of ignored.
func readPublication(data []byte) (Publication, *protocol.Error) {
	var p Publication
	err := input.Strict(data, &p)
	switch {
	case err == nil && p.Payload == nil:
		return p, refusal(problem.PayloadNotObject, "data has no payload; it must be an object")
	case err == nil:
		return p, nil
	}
	if malformed := input.CheckJSON(data); malformed != nil {
		return p, refusal(problem.JSONMalformed, "data: "+malformed.Error())
	}
	return p, refusal(problem.FieldInvalid, `data must be an object with "type", "payload" and optionally `+
		`"id", "occurredAt", "correlationId", "traceparent", "weddingId": `+input.Reason(err))
}
