// Package schema contains the ClickHouse migrations as numbered files. Released statements never change, so every
// change needs a new file. All statements are idempotent.
package schema

import (
	"embed"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"
)

//go:embed 0*.sql
var files embed.FS

//go:embed additions.sql
var additions string

// Additions returns the file that belongs to no schema version, so that earlier releases can still use the database.
func Additions() Step { return Step{Name: "additions.sql", Statements: statements(additions)} }

func statements(file string) []string {
	return slices.DeleteFunc(strings.Split(file, ";\n"), func(s string) bool { return strings.TrimSpace(s) == "" })
}

// Step is one migration file.
type Step struct {
	Version    uint32 // the file name's numeric prefix, starting at 1; 0 for Additions
	Name       string
	Statements []string
}

// Steps returns the files in order.
func Steps() ([]Step, error) {
	entries, err := fs.ReadDir(files, ".") // sorted by name
	if err != nil {
		return nil, err
	}
	steps := make([]Step, 0, len(entries))
	for i, entry := range entries {
		number, _, _ := strings.Cut(entry.Name(), "_")
		version, err := strconv.ParseUint(number, 10, 32)
		if err != nil || version != uint64(i)+1 {
			return nil, fmt.Errorf("schema file %s: its number should be %d", entry.Name(), i+1)
		}
		text, err := fs.ReadFile(files, entry.Name())
		if err != nil {
			return nil, err
		}
		steps = append(steps, Step{Version: uint32(version), Name: entry.Name(), Statements: statements(string(text))})
	}
	return steps, nil
}
