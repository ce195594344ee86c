// Package schema contains the ClickHouse migrations as numbered files. Released statements never change, so every
// change needs a new file. All statements are idempotent.
package schema

import (
	"embed"
	"io/fs"
	"slices"
	"strings"
)

//go:embed *.sql
var files embed.FS

// Step is one migration file.
type Step struct {
	Version    uint32 // the file name's numeric prefix, starting at 1; 0 for an unnumbered file
	Name       string
	Statements []string
}

// File returns a file without a version. An unnumbered file belongs to no schema version, so that earlier releases
// can still use the database.
func File(name string) Step {
	text, err := files.ReadFile(name)
	if err != nil {
		panic(err) // the files are embedded
	}
	blank := func(s string) bool { return strings.TrimSpace(s) == "" }
	return Step{Name: name, Statements: slices.DeleteFunc(strings.Split(string(text), ";\n"), blank)}
}

// Steps returns the numbered files in order.
func Steps() (steps []Step) {
	names, _ := fs.Glob(files, "0*.sql") // the pattern is valid, and the result is sorted
	for i, name := range names {
		step := File(name)
		step.Version = uint32(i + 1)
		steps = append(steps, step)
	}
	return steps
}
