package main

import (
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// missingLine matches what testkit.Need logs: a part, and how to get it.
var missingLine = regexp.MustCompile(`\.go:\d+: missing part: ([^;]+); (.+)`)

// missingPart is something that tests need and this machine lacks.
type missingPart struct {
	remedy string
	tests  map[string]int // the number of tests and subtests in each package
}

// missingParts is keyed by the part's name.
type missingParts map[string]missingPart

// note counts a test of the package dir if a line of its output names a missing part.
func (m missingParts) note(dir, line string) {
	match := missingLine.FindStringSubmatch(line)
	if match == nil {
		return
	}
	name, remedy := match[1], match[2]
	if _, known := m[name]; !known {
		m[name] = missingPart{remedy: remedy, tests: map[string]int{}}
	}
	m[name].tests[dir]++
}

func (m missingParts) list(out io.Writer) {
	if len(m) == 0 {
		return
	}
	fmt.Fprintln(out, "\nSome tests did not run, because this machine lacks:")
	for _, name := range slices.Sorted(maps.Keys(m)) {
		part := m[name]
		var counts []string
		for _, dir := range slices.Sorted(maps.Keys(part.tests)) {
			counts = append(counts, fmt.Sprintf("%d in %s", part.tests[dir], dir))
		}
		fmt.Fprintf(out, "  %s\n    tests and subtests: %s\n    to get it: %s\n", name, strings.Join(counts, ", "), part.remedy)
	}
}
