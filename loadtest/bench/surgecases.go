package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

const (
	kindThreefold = "3x"
	kindTenfold   = "10x"
	kindKill      = "kill"
)

// surgeCase is one measurement of -only surge. It has a name such as 3/300ms/10x.
type surgeCase struct {
	nodes   int
	latency time.Duration // of the vendors
	kind    string
}

func (c surgeCase) parts() []string {
	return []string{strconv.Itoa(c.nodes), fmt.Sprintf("%dms", c.latency.Milliseconds()), c.kind}
}

func (c surgeCase) String() string { return strings.Join(c.parts(), "/") }

// matches reports whether the case's name has all parts of a filter, such as 3/10x.
func (c surgeCase) matches(filter string) bool {
	for part := range strings.SplitSeq(filter, "/") {
		if !slices.Contains(c.parts(), part) {
			return false
		}
	}
	return true
}

// allSurgeCases lists a cluster's lighter cases first, because a node keeps the memory that it has used for a while.
func allSurgeCases() (all []surgeCase) {
	for _, nodes := range []int{1, 3} {
		for _, kind := range []string{kindThreefold, kindTenfold, kindKill} {
			if kind != kindKill || nodes > 1 {
				all = append(all, surgeCase{nodes, 300 * time.Millisecond, kind}, surgeCase{nodes, 0, kind})
			}
		}
	}
	return all
}

// chooseSurgeCases returns the cases that match any of the comma-separated filters, or all cases if there are none.
func chooseSurgeCases(list string) []surgeCase {
	all := allSurgeCases()
	if list == "" {
		return all
	}
	filters := strings.Split(list, ",")
	for _, filter := range filters {
		if !slices.ContainsFunc(all, func(c surgeCase) bool { return c.matches(filter) }) {
			must.Failf("-cases has %q, which matches none of %v", filter, all)
		}
	}
	return slices.DeleteFunc(all, func(c surgeCase) bool { return !slices.ContainsFunc(filters, c.matches) })
}
