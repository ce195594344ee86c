package client

import (
	"encoding/json"
	"time"
)

// WebhookBody is the body of a signed webhook in the standard format. Verify its signature before you decode it.
type WebhookBody struct {
	Type          string    `json:"type"`
	Timestamp     time.Time `json:"timestamp"`
	ID            string    `json:"id"` // unique within the channel
	Channel       string    `json:"channel"`
	WeddingID     string    `json:"weddingId,omitzero"`
	CorrelationID string    `json:"correlationId,omitzero"`
	// ChangedBy is the kind of sender: outbox, api, planner, agency, couple, supplier, client, vendor or wedsync. The node sets
	// it. It may be empty if the event names no wedding.
	ChangedBy string          `json:"changedBy,omitzero"`
	Data      json.RawMessage `json:"data"`
}
