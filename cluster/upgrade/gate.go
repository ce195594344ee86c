// Package upgrade keeps features off while a node that does not understand them is running.
//
// Each node announces its [Level] by gossip. Code that needs every node to understand a request calls [Gate.Require]
// before its first write. The package starts no goroutines.
package upgrade

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// Level says what a node understands. Nodes exchange the numbers, so they never change.
type Level uint8

// The levels, oldest first. A release adds one if its predecessor would ignore or undo part of a request.
const (
	Unannounced   Level = iota // 84fabde1 or earlier; a Probe finds out which
	Earliest                   // 6fb8f1f3 or earlier
	After6fb8f1f3              // has contacts, run sheets, remarks, agencies and people
	After84fabde1              // announces its level
	After7d8ab4b2              // reads format 2 of the log

	// Current is the level of this program.
	Current = After7d8ab4b2
)

// Node is a running node.
type Node struct {
	Name        string
	Incarnation uint64 // changes with each start
	Level       Level
}

// Probe asks a node that announces no level, and returns Earliest or After6fb8f1f3. ctx has a deadline.
type Probe func(ctx context.Context, node string) (Level, error)

// UnfinishedError means that a request was refused, without any effect, because some nodes are too old for it.
type UnfinishedError struct {
	Feature string // such as "merging weddings"
	Nodes   []string
}

func (e *UnfinishedError) Error() string {
	return fmt.Sprintf("finish the upgrade first: %s is not possible while an earlier release runs on %s", e.Feature, strings.Join(e.Nodes, ", "))
}

// Gate knows the levels of the running nodes. It is safe for concurrent use. A nil Gate allows everything, as on a
// single node.
type Gate struct {
	nodes func() []Node
	probe Probe

	mu     sync.Mutex
	probed map[Node]Level
}

// NewGate returns a Gate. nodes lists the running nodes, and must not block.
func NewGate(nodes func() []Node, probe Probe) *Gate {
	return &Gate{nodes: nodes, probe: probe, probed: map[Node]Level{}}
}

// A node that does not respond is probed again until gossip has had time to declare it dead.
const (
	probeFor   = 5 * time.Second
	probePause = 100 * time.Millisecond
)

// Require returns an *UnfinishedError unless every running node has reached a level. A node whose level cannot be
// determined counts as too old. Require blocks only while it probes a node, which it does once for each start of that node.
func (g *Gate) Require(ctx context.Context, level Level, feature string) error {
	if g == nil {
		return nil
	}
	var older []string
	for _, node := range g.nodes() {
		if g.blocks(ctx, node, level) {
			older = append(older, node.Name)
		}
	}
	if len(older) > 0 {
		return &UnfinishedError{Feature: feature, Nodes: older}
	}
	return nil
}

// blocks reports whether a node is below a level and still running.
func (g *Gate) blocks(ctx context.Context, node Node, level Level) bool {
	if node.Level != Unannounced || level >= After84fabde1 {
		return node.Level < level
	}
	ctx, cancel := context.WithTimeout(ctx, probeFor)
	defer cancel()
	for slices.Contains(g.nodes(), node) {
		if found, err := g.levelOf(ctx, node); err == nil {
			return found < level
		}
		select {
		case <-time.After(probePause):
		case <-ctx.Done():
			return true
		}
	}
	return false
}

// levelOf probes a node, unless it has responded before.
func (g *Gate) levelOf(ctx context.Context, node Node) (Level, error) {
	g.mu.Lock()
	level, known := g.probed[node]
	g.mu.Unlock()
	if known {
		return level, nil
	}
	level, err := g.probe(ctx, node.Name)
	if err != nil {
		return Unannounced, err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.probed[node] = level
	return level, nil
}
