package localcluster

import (
	"context"
	"fmt"
	"os"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// Node is a node of a Cluster. It keeps its addresses and its data when it is killed and started again.
type Node struct {
	*nodeproc.Node // the latest process

	Name string
	Edge bool // the node only serves clients

	cfg nodeproc.Config
	log string // the file that receives the process's stderr
}

// Addr returns the host and port on which the node serves HTTP.
func (n *Node) Addr() string { return n.cfg.Addr }

// Start starts a process for the node, without waiting for it. The previous one must have exited.
func (n *Node) Start() error {
	log, err := os.OpenFile(n.log, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }() // the process has its own descriptor
	cfg := n.cfg
	cfg.Stderr = log
	process, err := nodeproc.Start(cfg)
	if err != nil {
		return err
	}
	n.Node = process
	return nil
}

// Ready waits until the node serves requests. Its error includes the node's log.
func (n *Node) Ready(ctx context.Context) error {
	if err := n.Node.Ready(ctx); err != nil {
		log, _ := os.ReadFile(n.log) // the error is useful without it
		return fmt.Errorf("%s: %w\n%s", n.Name, err, log)
	}
	return nil
}
