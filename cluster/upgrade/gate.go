// Package upgrade keeps features off while a node that does not understand them is running.
//
// Each node announces its [Level] by gossip. Code that needs every node to understand a request calls [Gate.Require]
// before its first write. The package starts no goroutines.
package upgrade

import (
	"context"
	"fmt"
	"strings"
)

// Level says what a node understands. Nodes exchange the numbers, so they never change.
type Level uint8

// The levels, oldest first. A release adds one if its predecessor would ignore or undo part of a request.
const (
	Unannounced   Level = iota // release 1.3 or earlier
	Earliest                   // release 1.2 or earlier
	After6fb8f1f3              // has contacts, run sheets, remarks, agencies and people
	After84fabde1              // announces its level
	After7d8ab4b2              // reads format 2 of the log
	AfterA141b95b              // keeps the links between weddings and vendors' records
	AfterA8549827              // keeps two suppliers' bookings with one ID apart
	After475938d1              // lets only updates and declared types change a wedding

	// Current is the level of this program.
	Current = After475938d1
)

// Node is a running node.
type Node struct {
	Name        string
	Incarnation uint64 // changes with each start
	Level       Level
}

// Probe asks a node that announces no level. No Gate calls it, because nodes no longer run beside release 1.3.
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
}

// NewGate returns a Gate. nodes lists the running nodes, and must not block. The Probe is ignored.
func NewGate(nodes func() []Node, _ Probe) *Gate {
	return &Gate{nodes: nodes}
}

// Require returns an *UnfinishedError unless every running node has reached a level. It does not block.
func (g *Gate) Require(_ context.Context, level Level, feature string) error {
	if g == nil {
		return nil
	}
	var older []string
	for _, node := range g.nodes() {
		if node.Level < level {
			older = append(older, node.Name)
		}
	}
	if len(older) > 0 {
		return &UnfinishedError{Feature: feature, Nodes: older}
	}
	return nil
}
