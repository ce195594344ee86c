package main

import (
	"bytes"
	"fmt"
	"os/exec"
	"slices"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// earlier returns a bench for the earlier binary.
func (b *bench) earlier() *bench {
	example, err := exec.CommandContext(b.Ctx, b.before, "config", "example").Output()
	if err != nil {
		must.Failf("run %s: %w", b.before, err)
	}
	old := *b
	old.binary, old.noShares = b.before, !bytes.Contains(example, []byte("callPercent"))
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

// before compares the delivery rate with that of an earlier build. Single nodes run without syncing, which every
// release can do.
func before(b *bench) []row {
	if b.before == "" {
		must.Failf("name the earlier binary with -before")
	}
	old := b.earlier()
	compare := func(name string, start func(*bench) *side) []row {
		defer b.Section()()
		runs := b.inTurns(b.scaled(windowEvents), 1000, start(b), start(old))
		return []row{
			{name + ": rate, CPU time per 1,000, memory", runs[0].String(), ""},
			{"  the earlier build", runs[1].String(), ""},
			{"  the rate relative to the earlier build", fmt.Sprintf("%.2f", runs[0].rate/runs[1].rate), ">= 0.9"},
		}
	}
	return slices.Concat(
		compare("one unsynced node, 1 integration", func(b *bench) *side { return b.with(noSync).one(1) }),
		compare("one unsynced node, 200 integrations", func(b *bench) *side { return b.with(noSync).one(200) }),
		compare("three nodes, 1 integration", func(b *bench) *side { return b.three(1) }),
	)
}
