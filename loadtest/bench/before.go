package main

import "fmt"

// earlier returns a bench for the earlier binary.
func (b *bench) earlier() *bench {
	old := *b
	old.binary = b.before
	return &old
}

// builds returns a bench for this build, and one for the earlier build if -before names one.
func (b *bench) builds() []*bench {
	if b.before == "" {
		return []*bench{b}
	}
	return []*bench{b, b.earlier()}
}

// compared returns a row with a value for each of the builds.
func (b *bench) compared(what, target string, value func(build int) float64) row {
	got := fmt.Sprintf("%.1f", value(0))
	if b.before != "" {
		got += fmt.Sprintf(", %.2f times the earlier build's %.1f", value(0)/value(1), value(1))
	}
	return row{what, got, target}
}
