package main

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// comparison is one case of "make compare".
type comparison struct {
	name    string
	rounds  int
	figures []figure
	// prepare sets one build up, and warms it up. The function that it returns takes a turn, and returns a value for each figure.
	prepare func(*bench) (turn func(prefix string) []float64)
}

// figure is one value that a comparison measures.
type figure struct {
	what          string
	lowerIsBetter bool
}

// compare runs this build and the earlier one in turns, and returns a ratio for each figure.
func compare(b *bench) (rows []row) {
	if b.before == "" {
		must.Failf("name the earlier binary with -before, or run \"make compare\"")
	}
	groups, others := chooseCases(b.cases)
	for _, group := range groups {
		rows = append(rows, b.compareWays(group)...)
	}
	for _, c := range others {
		fmt.Fprintf(os.Stderr, "  %s ...\n", c.name)
		rows = append(rows, c.run(b)...)
	}
	return rows
}

// chooseCases returns the cases in a comma-separated list, or all of them if it is empty. The ways are grouped by their number of nodes.
func chooseCases(list string) (groups [][]wayCase, others []comparison) {
	asked := strings.Split(list, ",")
	var known []string
	skip := func(name string) bool {
		known = append(known, name)
		return list != "" && !slices.Contains(asked, name)
	}
	for _, group := range wayCases() {
		if group = slices.DeleteFunc(group, func(c wayCase) bool { return skip(c.String()) }); len(group) > 0 {
			groups = append(groups, group)
		}
	}
	others = slices.DeleteFunc(slices.Clone(comparisons), func(c comparison) bool { return skip(c.name) })
	for _, name := range asked {
		if list != "" && !slices.Contains(known, name) {
			must.Failf("-cases names the unknown comparison %q; use %s", name, strings.Join(known, ", "))
		}
	}
	return groups, others
}

// roundsOr returns the number of rounds that -rounds asks for, or else a case's own.
func (b *bench) roundsOr(usual int) int { return cmp.Or(b.rounds, usual) }

func (c comparison) run(b *bench) (rows []row) {
	defer b.Section()()
	numbered := func(turn func(prefix string) []float64) func() []float64 {
		taken := 0
		return func() []float64 {
			taken++
			return turn(prefixOf(taken))
		}
	}
	values := alternate(b.roundsOr(c.rounds), rivals{numbered(c.prepare(b)), numbered(c.prepare(b.earlier()))})[0]
	for i, f := range c.figures {
		rows = append(rows, f.rowOf(c.name, values[i]))
	}
	return rows
}

// rivals are the turns of both builds under one load. A turn returns a value for each figure.
type rivals struct{ newer, older func() []float64 }

// series has one figure's value in each round.
type series struct{ newer, older []float64 }

// alternate takes all turns once in each round, and returns their values by load and figure.
func alternate(rounds int, loads ...rivals) [][]series {
	values := make([][]series, len(loads))
	for round := range rounds {
		for i, load := range loads {
			var newer, older []float64
			if round%2 == 0 { // a steady drift of the machine's speed then affects both alike
				newer, older = load.newer(), load.older()
			} else {
				older, newer = load.older(), load.newer()
			}
			if round == 0 {
				values[i] = make([]series, len(newer))
			}
			for f := range newer {
				s := &values[i][f]
				s.newer = append(s.newer, newer[f])
				s.older = append(s.older, older[f])
			}
		}
	}
	return values
}

// rowOf returns the figure's row for the case with a name.
func (f figure) rowOf(name string, values series) row {
	target := ">= 1"
	if f.lowerIsBetter {
		target = "<= 1"
	}
	return row{name + ": " + f.what, ratioOf(values.newer, values.older), target}
}

// ratioOf returns the median of the rounds' ratios, half of their range as the noise, and the median of each side.
func ratioOf(values, base []float64) string {
	ratios := make([]float64, len(values))
	for i := range ratios {
		ratios[i] = values[i] / base[i]
	}
	noise := (slices.Max(ratios) - slices.Min(ratios)) / 2
	ratio, decimals := medianOf(ratios), 2
	if ratio > 0 && ratio < 0.01 {
		decimals = 1 - int(math.Floor(math.Log10(ratio))) // two significant digits
	}
	return fmt.Sprintf("%.*f ±%.*f (%.4g against %.4g)", decimals, ratio, decimals, noise, medianOf(values), medianOf(base))
}

func medianOf(values []float64) float64 {
	sorted, n := slices.Sorted(slices.Values(values)), len(values)
	return (sorted[(n-1)/2] + sorted[n/2]) / 2
}
