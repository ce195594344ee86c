package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

// A listedConstant is a literal with a comment at the end of its line.
type listedConstant struct{ name, value, comment string }

// constantsOfFile returns the constants whose names have the prefix, in order. The path is relative to the repository.
func constantsOfFile(t *testing.T, path, prefix string) (constants []listedConstant) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), filepath.Join("..", "..", path), nil, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for n := range ast.Preorder(file) {
		spec, ok := n.(*ast.ValueSpec)
		if !ok || len(spec.Values) != 1 || !strings.HasPrefix(spec.Names[0].Name, prefix) {
			continue
		}
		literal, ok := spec.Values[0].(*ast.BasicLit)
		if !ok || spec.Comment == nil {
			t.Fatalf("%s: %s needs a literal value, and a comment at the end of its line", path, spec.Names[0])
		}
		constants = append(constants, listedConstant{spec.Names[0].Name, strings.Trim(literal.Value, `"`), strings.TrimSpace(spec.Comment.Text())})
	}
	return constants
}

// codeInComment matches a quoted text, or a name such as log_full or ws.maxClients.
var codeInComment = regexp.MustCompile(`"([^"]+)"|\b([a-z]+(?:_[a-z]+)+|[a-z]+\.[a-z][A-Za-z]+)\b`)

// withCodeSpans converts a Go comment to Markdown.
func withCodeSpans(comment string) string {
	return codeInComment.ReplaceAllString(markdownEscaper.Replace(comment), "`$1$2`")
}

func TestReferenceHolds(t *testing.T) {
	t.Parallel()
	comments := map[event.HoldReason]string{}
	for _, c := range constantsOfFile(t, "actors/event/hold.go", "Hold") {
		comments[event.HoldReason(c.value)] = c.comment
	}
	if len(comments) != len(event.HoldReasons()) {
		t.Errorf("found %d reasons, but HoldReasons lists %d", len(comments), len(event.HoldReasons()))
	}
	var p referencePage
	p.line("# Holds\n\nThis page lists the reasons why a [pending delivery](../integrate/failures.md) can wait. It is generated from the code.")
	p.line("\n`wedsync deliveries --pending`, the API and the delivery's page show its hold: the reason, since and until when it applies, and what would")
	p.line("release the delivery. If several reasons apply, they show the first in this table.")
	p.line("\n| reason | the delivery waits because |\n| --- | --- |")
	for _, reason := range event.HoldReasons() {
		p.line("| %s | %s |", codeSpan(string(reason)), withCodeSpans(comments[reason]))
	}
	p.check(t, "holds.md")
}
