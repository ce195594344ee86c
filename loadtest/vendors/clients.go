package vendors

import (
	"errors"
	"net/http"
	"sync"
)

// profileType is the event type of a request that carries a client profile.
const profileType = "client.profile"

// clients stores the profiles that a studio's service received by webhook. It responds with 201 for a new client
// and 200 for a known one. A duplicate webhook gets the same status as the original.
type clients struct {
	mu      sync.Mutex
	byID    map[string]map[string]any
	answers map[string]int // statuses by webhook ID
}

func (c *clients) take(webhook string, client map[string]any) reply {
	id, _ := client["client_id"].(string)
	c.mu.Lock()
	defer c.mu.Unlock()
	status, repeated := c.answers[webhook]
	if !repeated {
		status = http.StatusCreated
		if _, known := c.byID[id]; known {
			status = http.StatusOK
		}
		c.answers[webhook], c.byID[id] = status, client
	}
	return takenReply(status, map[string]string{"client_id": id})
}

func checkClient(b map[string]any) error {
	fields := []string{"client_id", "email", "name", "notes", "phone", "venue", "wedding_date"}
	if err := onlyKnown(b, fields...); err != nil {
		return err
	}
	for _, f := range fields {
		if _, ok := b[f].(string); b[f] != nil && !ok {
			return errors.New(f + " must be a string")
		}
	}
	return missing(b, "client_id", "name")
}
