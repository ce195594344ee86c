// Package remote sends requests and messages to other nodes, and serves theirs.
package remote

import (
	"context"
	"encoding/json"
	"time"

	"github.com/wedsync/wedsync/cluster/job"
)

// Asker sends a request to another node and returns its response.
type Asker interface {
	Ask(ctx context.Context, node, kind string, body []byte) ([]byte, error)
}

// Peers sends requests and one-way messages to other nodes. *peers.Peers implements it, and documents the methods.
type Peers interface {
	Asker
	Tell(node, kind string, body []byte, within time.Duration) error
	Listen(kind string, receive func(from string, body []byte))
}

// Ask sends a request to another node as JSON, and decodes the response.
func Ask[T any](ctx context.Context, peers Asker, node, kind string, request any) (response T, err error) {
	body, err := json.Marshal(request)
	if err == nil {
		body, err = peers.Ask(ctx, node, kind, body)
	}
	if err == nil && len(body) > 0 {
		err = json.Unmarshal(body, &response)
	}
	return response, err
}

// AskEach calls ask for all nodes concurrently, and then passes each result to use, in order.
func AskEach[T any](nodes []string, ask func(node string) (T, error), use func(node string, response T, err error)) {
	responses, errs := make([]T, len(nodes)), make([]error, len(nodes))
	var all job.Group
	for i, node := range nodes {
		all.Go(func() error {
			responses[i], errs[i] = ask(node)
			return nil
		})
	}
	_ = all.Wait() // the errors are in errs
	for i, node := range nodes {
		use(node, responses[i], errs[i])
	}
}

// Serve returns the handler for the requests that [Ask] sends.
func Serve[Q, R any](handle func(context.Context, Q) (R, error)) func(context.Context, string, []byte) ([]byte, error) {
	return func(ctx context.Context, _ string, body []byte) ([]byte, error) {
		var request Q
		if err := json.Unmarshal(body, &request); err != nil {
			return nil, err
		}
		response, err := handle(ctx, request)
		if err != nil {
			return nil, err
		}
		return json.Marshal(response)
	}
}
