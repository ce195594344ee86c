package main

import (
	"fmt"
	"os"
	"slices"
	"strings"
)

const wayRounds = 3

// wayCase is a case of "make compare" that measures one way on a number of nodes.
type wayCase struct {
	way   way
	nodes int
}

func (c wayCase) String() string {
	if c.nodes == 1 {
		return c.way.name
	}
	return fmt.Sprintf("%s-%d", c.way.name, c.nodes)
}

// wayCases returns the cases for one node, and those for three.
func wayCases() (groups [][]wayCase) {
	for _, nodes := range []int{1, 3} {
		var group []wayCase
		for _, w := range ways {
			group = append(group, wayCase{w, nodes})
		}
		groups = append(groups, group)
	}
	return groups
}

// wayResult has one way's values for both builds.
type wayResult struct{ rate, cpu, idle series }

// compareWays measures cases that have the same number of nodes. They share the nodes and take turns, so that they can also be compared
// with each other.
func (b *bench) compareWays(cases []wayCase) []row {
	defer b.Section()()
	fmt.Fprintf(os.Stderr, "  %s ...\n", strings.Trim(fmt.Sprint(cases), "[]"))
	newer, older := b.startProduct(cases[0].nodes), b.earlier().startProduct(cases[0].nodes)
	var loads []*wayLoad
	var busy, idle []rivals
	for _, c := range cases {
		n, o := newer.newLoad(c.way), older.newLoad(c.way)
		loads = append(loads, n, o)
		busy = append(busy, rivals{n.busyTurn, o.busyTurn})
		idle = append(idle, rivals{n.idleTurn, o.idleTurn})
	}
	b.Together(newer.rest, older.rest)
	for _, l := range loads {
		l.warmUp()
	}
	b.Together(newer.rest, older.rest)

	rounds := b.roundsOr(wayRounds)
	loaded := alternate(rounds, busy...)
	waited := alternate(rounds, idle...)
	results := make([]wayResult, len(cases))
	for i := range results {
		results[i] = wayResult{rate: loaded[i][0], cpu: loaded[i][1], idle: waited[i][0]}
	}
	return wayRows(cases, results)
}

// wayRows compares each case with the earlier build, and the couple's channel with a PATCH if both are among the cases.
func wayRows(cases []wayCase, results []wayResult) (rows []row) {
	idleFigure := figure{"to the last supplier when idle, median, ms", true}
	for i, c := range cases {
		r, name := results[i], c.String()
		rows = append(rows, changeFigures[0].rowOf(name, r.rate), changeFigures[1].rowOf(name, r.cpu), idleFigure.rowOf(name, r.idle))
	}
	indexOf := func(way string) int {
		return slices.IndexFunc(cases, func(c wayCase) bool { return c.way.name == way })
	}
	patch, couple := indexOf(patchWay), indexOf(coupleWay)
	if patch < 0 || couple < 0 {
		return rows
	}
	name, c, p := cases[couple].String(), results[couple], results[patch]
	return append(rows,
		row{name + ": CPU time against the earlier build's PATCH, ms", ratioOf(c.cpu.newer, p.cpu.older), "<= 1.25"},
		row{name + ": idle median against this build's PATCH, ms", ratioOf(c.idle.newer, p.idle.newer), "<= 2"},
	)
}
