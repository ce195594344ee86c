package vendors

import (
	"maps"
	"sync"
)

// bridgeRecords has the record of each client in a system behind a bridge.
type bridgeRecords struct {
	idField string

	mu   sync.Mutex
	byID map[string]map[string]any
}

func newBridgeRecords(idField string) *bridgeRecords {
	return &bridgeRecords{idField: idField, byID: map[string]map[string]any{}}
}

// enter updates a record from a request's body. It keeps the fields that the body leaves out, and erases those that are null.
func (r *bridgeRecords) enter(body map[string]any) {
	if data, wrapped := body["data"].(map[string]any); wrapped {
		body = data
	}
	id, _ := body[r.idField].(string)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byID[id] == nil {
		r.byID[id] = map[string]any{}
	}
	maps.Copy(r.byID[id], body)
	maps.DeleteFunc(r.byID[id], func(_ string, value any) bool { return value == nil })
}

func (r *bridgeRecords) of(id string) map[string]any {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.byID[id])
}
