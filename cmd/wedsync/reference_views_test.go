package main

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// unnumberedMigrations are in the order in which package analytics applies them, after the numbered ones.
var unnumberedMigrations = []string{"additions.sql", "causes.sql", "outcomes.sql", "rebuilds.sql", "messages.sql"}

var (
	viewStatement = regexp.MustCompile(`(?s)((?:-- [^\n]*\n)*)CREATE VIEW IF NOT EXISTS (\w+)\n\(\n(.*?)\n\)\n.*\nCOMMENT '([^\n]*)'\z`)
	viewColumn    = regexp.MustCompile(`^\s*(\w+)\s+(.*) COMMENT '(.*)',?$`)
	sameColumn    = regexp.MustCompile(`^As in the view (\w+)`)
	storageHint   = regexp.MustCompile(`LowCardinality\((.*)\)`)
)

// A sqlView is a view for analysts. Its notes are the SQL comment above its definition.
type sqlView struct {
	comment, notes string
	columns        []sqlColumn
}

type sqlColumn struct{ name, dataType, comment string }

// viewsOfSchema returns the last definition of each view that has a comment.
func viewsOfSchema(t *testing.T) map[string]sqlView {
	t.Helper()
	folder := filepath.Join("..", "..", "analytics", "schema")
	files, err := filepath.Glob(filepath.Join(folder, "*.sql"))
	if err != nil {
		t.Fatal(err)
	}
	position := func(file string) int { return slices.Index(unnumberedMigrations, filepath.Base(file)) }
	slices.SortStableFunc(files, func(a, b string) int { return position(a) - position(b) })
	views := map[string]sqlView{}
	for _, file := range files {
		if position(file) < 0 && !strings.HasPrefix(filepath.Base(file), "0") {
			t.Errorf("add %s to unnumberedMigrations", file)
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for statement := range strings.SplitSeq(string(text), ";\n") {
			if m := viewStatement.FindStringSubmatch(statement); m != nil {
				views[m[2]] = sqlView{comment: m[4], notes: strings.ReplaceAll(m[1], "-- ", ""), columns: columnsOfView(t, m[3])}
			} else if position(file) >= 0 && strings.Contains(statement, "CREATE VIEW") {
				t.Errorf("%s: cannot read the columns and the comment of %.200s", file, statement)
			}
		}
	}
	return views
}

func columnsOfView(t *testing.T, list string) (columns []sqlColumn) {
	t.Helper()
	for line := range strings.SplitSeq(list, "\n") {
		m := viewColumn.FindStringSubmatch(line)
		if m == nil {
			t.Fatalf("want a column with its type and its comment: %s", line)
		}
		columns = append(columns, sqlColumn{m[1], storageHint.ReplaceAllString(m[2], "$1"), m[3]})
	}
	return columns
}

// meaning returns the column's comment, with a reference to another view replaced by that view's comment.
func (c sqlColumn) meaning(views map[string]sqlView) string {
	if m := sameColumn.FindStringSubmatch(c.comment); m != nil {
		for _, other := range views[m[1]].columns {
			if other.name == c.name {
				return other.comment + strings.TrimPrefix(c.comment, m[0])
			}
		}
	}
	return c.comment
}

func TestReferenceViews(t *testing.T) {
	t.Parallel()
	views := viewsOfSchema(t)
	names := slices.Sorted(maps.Keys(views))
	var p referencePage
	p.line("# Views\n\nThis page lists the ClickHouse views that you can [query with SQL](../measure/slo.md), and their columns. It is generated from the schema.")
	p.line("Times are in UTC. `wedsync analytics query \"DESCRIBE deliveries\"` explains the columns of a table, such as `deliveries`, `attempts` or `audit`.")
	p.line("\n| view | content |\n| --- | --- |")
	for _, name := range names {
		p.line("| [`%s`](#%[1]s) | %s |", name, views[name].comment)
	}
	for _, name := range names {
		v := views[name]
		p.line("\n## %s\n\n%s.\n%s", name, v.comment, v.notes)
		p.line("| column | type | meaning |\n| --- | --- | --- |")
		for _, c := range v.columns {
			p.line("| %s | %s | %s |", codeSpan(c.name), codeSpan(c.dataType), markdownEscaper.Replace(c.meaning(views)))
		}
	}
	p.check(t, "views.md")
}
