package wsclient

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/centrifugal/protocol"
)

// Event is what a client publishes. Type and Payload are required.
type Event struct {
	Type          string          `json:"type"`
	Payload       json.RawMessage `json:"payload"`
	ID            string          `json:"id,omitempty"` // deduplicates events for ten minutes
	OccurredAt    time.Time       `json:"occurredAt,omitzero"`
	CorrelationID string          `json:"correlationId,omitempty"`
	TraceParent   string          `json:"traceparent,omitempty"`
	WeddingID     string          `json:"weddingId,omitempty"`
}

// Publish publishes an event and returns once it is stored. If the server rejects the event, the error wraps an
// *Error. After any other error the event may have been stored; it is safe to retry with the same ID.
func (c *Client) Publish(ctx context.Context, channel string, e Event) error {
	data, err := json.Marshal(e)
	if err == nil {
		_, err = c.do(ctx, &protocol.Command{Publish: &protocol.PublishRequest{Channel: channel, Data: data}})
	}
	if err != nil {
		return fmt.Errorf("publishing on %s: %w", channel, err)
	}
	return nil
}

// HistoryQuery selects publications. By default they are returned in order, after Since or from the oldest if
// Since is nil. With Newest, the latest are returned, newest first. The server may return fewer than Limit. If
// Limit is 0, it returns only the position.
type HistoryQuery struct {
	Since  *Position
	Limit  int
	Newest bool
}

// History returns a channel's publications and the position of the log's end. If the server rejects the request,
// the error wraps an *Error.
func (c *Client) History(ctx context.Context, channel string, q HistoryQuery) ([]Publication, Position, error) {
	req := &protocol.HistoryRequest{Channel: channel, Limit: int32(min(q.Limit, 1<<30)), Reverse: q.Newest}
	if q.Since != nil {
		req.Since = &protocol.StreamPosition{Offset: q.Since.Offset, Epoch: q.Since.Epoch}
	}
	reply, err := c.do(ctx, &protocol.Command{History: req})
	if err != nil {
		return nil, Position{}, fmt.Errorf("reading the history of %s: %w", channel, err)
	}
	res := reply.History
	pubs := make([]Publication, 0, len(res.GetPublications()))
	for _, p := range res.GetPublications() {
		pubs = append(pubs, Publication{Channel: channel, Offset: p.Offset, Data: json.RawMessage(p.Data)})
	}
	return pubs, Position{Offset: res.GetOffset(), Epoch: res.GetEpoch()}, nil
}
