package rig

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// Node is a name, an address and a data directory, at which one process after another runs. While one goroutine launches it,
// others may use only its addresses and its API.
type Node struct {
	// Name and Config apply to the next launch.
	Name string
	nodeproc.Config

	Process *nodeproc.Node   // the latest one; nil before the first launch
	API     *nodeproc.Client // has the node's own key, and outlasts restarts; nil until the node has been ready

	log string // the file that collects the output of all processes
}

// AddFlags adds flags for the following launches. If a flag is repeated, the last value wins.
func (n *Node) AddFlags(flags ...string) { n.Flags = slices.Concat(n.Flags, flags) }

// URL returns the node's base URL, such as http://127.0.0.1:20123.
func (n *Node) URL() string { return "http://" + n.Addr }

// WebSocketURL returns the URL of the node's WebSocket endpoint.
func (n *Node) WebSocketURL() string { return "ws://" + n.Addr + "/connection/websocket" }

// PID returns the ID of the latest process.
func (n *Node) PID() int { return n.Process.PID() }

// Launch starts a process without waiting for it. The previous one must have exited.
func (n *Node) Launch() error {
	cfg := n.Config
	cfg.Flags = slices.Concat([]string{"--name", n.Name}, n.Flags)
	if cfg.Stderr == nil {
		log, err := os.OpenFile(n.log, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
		if err != nil {
			return err
		}
		defer func() { _ = log.Close() }() // the process has its own descriptor
		cfg.Stderr = log
	}
	process, err := nodeproc.Start(cfg)
	if err != nil {
		return fmt.Errorf("%s: %w", n.Name, err)
	}
	n.Process = process
	return nil
}

// Ready waits until the node serves requests. Its error includes the end of the node's log.
func (n *Node) Ready(ctx context.Context) (err error) {
	if err := n.Process.Ready(ctx); err != nil {
		const shown = 2000 // bytes
		log, _ := n.Log()  // the error is useful without it
		return fmt.Errorf("%s: %w\n%s", n.Name, err, log[max(0, len(log)-shown):])
	}
	if n.API == nil {
		n.API, err = n.Process.Client()
	}
	return err
}

// Stop shuts the node down gracefully. It fails unless the exit code is 0. If ctx is done first, it kills the process.
func (n *Node) Stop(ctx context.Context) error {
	defer n.closeConnections()
	if err := n.Process.Stop(ctx); err != nil {
		return fmt.Errorf("stopping %s: %w", n.Name, err)
	}
	return nil
}

// Kill sends SIGKILL and waits for the process to exit. It does nothing if no process runs.
func (n *Node) Kill() {
	if n.Process != nil {
		n.Process.Kill()
	}
	n.closeConnections()
}

// Pause suspends the node with SIGSTOP for d, or until ctx is done.
func (n *Node) Pause(ctx context.Context, d time.Duration) error { return n.Process.Pause(ctx, d) }

// closeConnections keeps the first request to the next process from failing on a connection to the previous one.
func (n *Node) closeConnections() {
	if n.API != nil {
		n.API.Close()
	}
}

// Log returns the output of all the node's processes so far. It is empty if Stderr is set.
func (n *Node) Log() (string, error) {
	text, err := os.ReadFile(n.log)
	if errors.Is(err, os.ErrNotExist) {
		return "", nil
	}
	return string(text), err
}

// Stored is the response to a publish.
type Stored struct {
	Seq       uint64
	Duplicate bool // the log already had the event
}

// Publish publishes an event, whose body is {"type":..., "payload":{...}, "id":...}, on a channel.
func (n *Node) Publish(ctx context.Context, channel string, body []byte) (stored Stored, err error) {
	response, err := n.API.Send(ctx, http.MethodPost, "/api/channels/"+channel+"/publish", body)
	if err == nil {
		err = json.Unmarshal(response, &stored)
	}
	return stored, err
}

// Metric returns the value of a metric, and whether the node exports it. The name includes the labels, as in /metrics.
func (n *Node) Metric(ctx context.Context, name string) (value float64, found bool, err error) {
	text, err := n.API.Send(ctx, http.MethodGet, "/metrics", nil)
	if err != nil {
		return 0, false, err
	}
	for line := range strings.Lines(string(text)) {
		if number, ok := strings.CutPrefix(line, name+" "); ok {
			value, err = strconv.ParseFloat(strings.TrimSpace(number), 64)
			return value, true, err
		}
	}
	return 0, false, nil
}
