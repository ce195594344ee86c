package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
)

// earlier returns a bench for the earlier binary.
func (b *bench) earlier(ctx context.Context) (*bench, error) {
	example, err := exec.CommandContext(ctx, b.before, "config", "example").Output()
	if err != nil {
		return nil, fmt.Errorf("run %s: %w", b.before, err)
	}
	return &bench{binary: b.before, noShares: !bytes.Contains(example, []byte("callPercent"))}, nil
}

// before compares the delivery rate with that of an earlier build. Single nodes run without syncing, which every
// release can do.
func before(ctx context.Context, b *bench) ([]row, error) {
	if b.before == "" {
		return nil, errors.New("name the earlier binary with -before")
	}
	old, err := b.earlier(ctx)
	if err != nil {
		return nil, err
	}
	var rows []row
	for _, setup := range []struct {
		name  string
		start func(*bench) startSide
	}{
		{"one unsynced node, 1 integration", func(b *bench) startSide { return b.one(1, "--set", "log.syncAlways=false") }},
		{"one unsynced node, 200 integrations", func(b *bench) startSide { return b.one(200, "--set", "log.syncAlways=false") }},
		{"three nodes, 1 integration", func(b *bench) startSide { return b.three(1) }},
	} {
		runs, err := inTurns(ctx, 1000, setup.start(b), setup.start(old))
		if err != nil {
			return nil, err
		}
		rows = append(rows,
			row{setup.name + ": rate, CPU time per 1,000, memory", runs[0].String(), ""},
			row{"  the earlier build", runs[1].String(), ""},
			row{"  the rate relative to the earlier build", fmt.Sprintf("%.2f", runs[0].rate/runs[1].rate), ">= 0.9"},
		)
	}
	return rows, nil
}
