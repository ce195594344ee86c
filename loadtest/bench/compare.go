package main

import (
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
	for _, c := range chooseComparisons(b.cases) {
		fmt.Fprintf(os.Stderr, "  %s ...\n", c.name)
		rows = append(rows, c.run(b)...)
	}
	return rows
}

// chooseComparisons returns the comparisons in a comma-separated list, or all of them if it is empty.
func chooseComparisons(list string) (chosen []comparison) {
	if list == "" {
		return comparisons
	}
	var names []string
	for _, c := range comparisons {
		names = append(names, c.name)
	}
	for name := range strings.SplitSeq(list, ",") {
		i := slices.Index(names, name)
		if i < 0 {
			must.Failf("-cases names the unknown comparison %q; use %s", name, strings.Join(names, ", "))
		}
		chosen = append(chosen, comparisons[i])
	}
	return chosen
}

func (c comparison) run(b *bench) (rows []row) {
	defer b.Section()()
	type build struct {
		turn   func(string) []float64
		values [][]float64 // by figure and round
	}
	newer := &build{c.prepare(b), make([][]float64, len(c.figures))}
	older := &build{c.prepare(b.earlier()), make([][]float64, len(c.figures))}
	order := []*build{newer, older}
	for round := range c.rounds {
		for _, side := range order {
			for i, value := range side.turn(prefixOf(round + 1)) {
				side.values[i] = append(side.values[i], value)
			}
		}
		slices.Reverse(order) // a steady drift of the machine's speed then affects both alike
	}
	for i, f := range c.figures {
		f.what = c.name + ": " + f.what
		rows = append(rows, f.row(newer.values[i], older.values[i]))
	}
	return rows
}

// row returns the median of the rounds' ratios, half of their range as the noise, and each build's median.
func (f figure) row(newer, older []float64) row {
	ratios := make([]float64, len(newer))
	for i := range ratios {
		ratios[i] = newer[i] / older[i]
	}
	noise := (slices.Max(ratios) - slices.Min(ratios)) / 2
	target := ">= 1"
	if f.lowerIsBetter {
		target = "<= 1"
	}
	ratio, decimals := medianOf(ratios), 2
	if ratio > 0 && ratio < 0.01 {
		decimals = 1 - int(math.Floor(math.Log10(ratio))) // two significant digits
	}
	got := fmt.Sprintf("%.*f ±%.*f (%.4g against %.4g)", decimals, ratio, decimals, noise, medianOf(newer), medianOf(older))
	return row{f.what, got, target}
}

func medianOf(values []float64) float64 {
	sorted, n := slices.Sorted(slices.Values(values)), len(values)
	return (sorted[(n-1)/2] + sorted[n/2]) / 2
}
