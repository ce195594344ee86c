package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

var (
	// argumentPattern matches a word of a command line, or a text in single quotes.
	argumentPattern = regexp.MustCompile(`'[^']*'|\S+`)
	// cellPattern matches a cell of a printed table, in which two spaces separate the columns.
	cellPattern = regexp.MustCompile(`\S+( \S+)*`)
)

// runAlone runs a command line without adding a node's address.
func (c *busyCluster) runAlone(line string) result {
	c.t.Helper()
	c.ran = append(c.ran, line)
	args := argumentPattern.FindAllString(line, -1)
	for i := range args {
		args[i] = strings.Trim(args[i], "'")
	}
	return wedsync(c.t, args...)
}

func (c *busyCluster) runOn(n *testnode.Node, line string) result {
	c.t.Helper()
	return c.runAlone(fmt.Sprintf("%s --addr %s --data '%s'", line, n.URL(), n.Config().Data))
}

// once runs a command on the node whose turn it is, checks its exit code and texts, and returns its standard output.
// Like an operator, it tries again if the node is unavailable, as during an election.
func (c *busyCluster) once(code int, line string, texts ...string) string {
	c.t.Helper()
	nodes := c.running()
	var got result
	testkit.Eventually(c.t, fmt.Sprintf("a node to be available for %q", line), func() (string, bool) {
		c.turn++
		got = c.runOn(nodes[c.turn%len(nodes)], line)
		return got.transcript(), !strings.Contains(got.errors, "(503 ")
	})
	return c.expect(got, code, texts...)
}

// expect checks the result of the last command, and returns its standard output.
func (c *busyCluster) expect(got result, code int, texts ...string) string {
	c.t.Helper()
	if !got.says(code, texts...) {
		c.t.Fatalf("wedsync %s: want exit code %d and %q, got %s", c.ran[len(c.ran)-1], code, texts, got.transcript())
	}
	return got.out
}

// everywhere waits until a command has an acceptable result on each node. Health and configuration lag a little,
// and analytics can lag by most of a minute on an overloaded machine.
func (c *busyCluster) everywhere(line, want string, acceptable func(result) bool) {
	c.t.Helper()
	for _, n := range c.running() {
		testkit.EventuallyWithin(c.t, 3*testkit.Timeout, fmt.Sprintf("%q on %s to print %s", line, n.Config().Node.Name, want), func() (string, bool) {
			got := c.runOn(n, line)
			return got.transcript(), acceptable(got)
		})
	}
}

// prints waits until a command has the exit code and prints the texts, on each node.
func (c *busyCluster) prints(code int, line string, texts ...string) {
	c.t.Helper()
	c.everywhere(line, fmt.Sprintf("%q, with exit code %d", texts, code), func(got result) bool { return got.says(code, texts...) })
}

// lists waits until a command succeeds on each node, and the columns of its table have exactly these rows, in any order.
func (c *busyCluster) lists(line, columns string, rows ...string) {
	c.t.Helper()
	c.everywhere(line, fmt.Sprintf("%q in the columns %s", rows, columns), func(got result) bool {
		return got.code == exitOK && sameRows(readTable(got.out, columns), rows)
	})
}

// keepsListing is like lists, and then expects each node to print the same rows again. A list that is only sometimes right fails.
func (c *busyCluster) keepsListing(line, columns string, rows ...string) {
	c.t.Helper()
	c.lists(line, columns, rows...)
	c.everywhere(line, "a list", func(got result) bool {
		if got.code == exitOK && !sameRows(readTable(got.out, columns), rows) {
			c.t.Fatalf("wedsync %s: want %q in the columns %s again, got %s", line, rows, columns, got.transcript())
		}
		return got.code == exitOK
	})
}

// includes is like lists, but allows further rows.
func (c *busyCluster) includes(line, columns string, rows ...string) {
	c.t.Helper()
	c.everywhere(line, fmt.Sprintf("at least %q in the columns %s", rows, columns), func(got result) bool {
		printed := readTable(got.out, columns)
		return got.code == exitOK && !slices.ContainsFunc(rows, func(row string) bool { return !slices.Contains(printed, row) })
	})
}

// only returns the cells of a table that must have one row. It is for the numbers and IDs that the cluster assigns.
func (c *busyCluster) only(line, columns string) string {
	c.t.Helper()
	out := c.once(exitOK, line)
	rows := readTable(out, columns)
	if len(rows) != 1 {
		c.t.Fatalf("wedsync %s: want one row, got\n%s", line, out)
	}
	return rows[0]
}

// says reports whether a command had the exit code and printed the texts. Any run of white space counts as one space.
func (r result) says(code int, texts ...string) bool {
	printed := strings.Join(strings.Fields(r.out+r.errors), " ")
	return r.code == code && !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(printed, text) })
}

func (r result) transcript() string {
	return fmt.Sprintf("exit code %d\n%s%s", r.code, r.out, r.errors)
}

// readTable finds the first table that has the comma-separated columns, and returns each row's cells in them, joined by spaces.
func readTable(out, columns string) (rows []string) {
	var offsets []int
	for line := range strings.Lines(out) {
		cells, heads := map[int]string{}, map[string]int{}
		for _, at := range cellPattern.FindAllStringIndex(line, -1) {
			offset, cell := len([]rune(line[:at[0]])), line[at[0]:at[1]]
			cells[offset], heads[cell] = cell, offset
		}
		if offsets == nil {
			offsets = pick(heads, strings.Split(columns, ","))
			continue
		}
		if len(cells) == 0 {
			break
		}
		if row := pick(cells, offsets); row != nil && len(cells) > 1 { // a line with one cell is a remark
			rows = append(rows, strings.Join(row, " "))
		}
	}
	return rows
}

// pick returns the values of the keys, or nil if any is missing.
func pick[K comparable, V any](from map[K]V, keys []K) (values []V) {
	for _, key := range keys {
		value, ok := from[key]
		if !ok {
			return nil
		}
		values = append(values, value)
	}
	return values
}

func sameRows(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

// combinations returns a row for each pair of a first and a second cell.
func combinations(first []string, second ...string) (rows []string) {
	for _, a := range first {
		for _, b := range second {
			rows = append(rows, a+" "+b)
		}
	}
	return rows
}

// rowsWith returns the rows that contain a text.
func rowsWith(rows []string, text string) []string {
	return slices.DeleteFunc(slices.Clone(rows), func(row string) bool { return !strings.Contains(row, text) })
}

// rowsWithout returns the rows that do not contain a text.
func rowsWithout(rows []string, text string) []string {
	return slices.DeleteFunc(slices.Clone(rows), func(row string) bool { return strings.Contains(row, text) })
}
