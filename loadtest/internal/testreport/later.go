package main

import (
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// laterLine matches what testkit.Variant logs.
var laterLine = regexp.MustCompile(`\.go:\d+: left to make verify\n`)

// laterTests has the top-level tests that are left to "make verify". Each key is a package and a name, such as "./edge TestNode".
type laterTests map[string]bool

func laterKey(dir, test string) string { return "./" + dir + " " + test }

// note adds a test of the package dir if a line of its output says that it, or a subtest, was left.
func (l laterTests) note(dir, test, line string) {
	if laterLine.MatchString(line) {
		l[laterKey(dir, test)] = true
	}
}

// list returns a line for each test, in order.
func (l laterTests) list() string {
	return strings.Join(append(slices.Sorted(maps.Keys(l)), ""), "\n")
}

// summarize says what "make verify" adds.
func (l laterTests) summarize(out io.Writer) {
	if len(l) > 0 {
		fmt.Fprintf(out, "This ran the tests of the rules and the packages, and one scene for each real part.\n"+
			"\"make verify\" adds %d variants and tests of whole nodes, and the cluster, crash, browser, race, upgrade and chaos tests.\n", len(l))
	}
}
