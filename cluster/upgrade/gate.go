// Package upgrade keeps features off while a node that does not understand them is running.
//
// Each node announces its [Level] by gossip. Code that needs every node to understand a request calls [Gate.Require]
// before its first write. The package starts no goroutines.
package upgrade

import (
	"fmt"
	"strings"
)

// Level says what a node understands. Nodes exchange the numbers, so they never change.
type Level uint8

// The levels, oldest first. A release adds one if its predecessor would ignore or undo part of a request.
const (
	After475938d1 Level = 7 // release 1.8, the oldest that can run beside this one

	// Current is the level of this program.
	Current = After475938d1
)

// Node is a running node.
type Node struct {
	Name  string
	Level Level
}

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

// NewGate returns a Gate. nodes lists the running nodes, and must not block.
func NewGate(nodes func() []Node) *Gate {
	return &Gate{nodes: nodes}
}

// Require returns an *UnfinishedError unless every running node has reached a level. It does not block.
func (g *Gate) Require(level Level, feature string) error {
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
