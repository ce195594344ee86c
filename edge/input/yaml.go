package input

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"slices"
	"sort"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Document is one document of a YAML file.
type Document[T any] struct {
	Value T
	Lines Lines
}

// Lines are where the fields of a document stand, by names such as "mappings[0].types".
type Lines map[string]int

// Of returns the line of a field or, where that is not there, of what it belongs to; 0 of nothing.
func (l Lines) Of(field string) int {
	for field != "" {
		if line, ok := l[field]; ok {
			return line
		}
		field = field[:max(strings.LastIndexAny(field, ".["), 0)]
	}
	return 0
}

// YAML reads each document of a file into a T, as encoding/json would read the same in JSON, by its tags. A plain
// value is what T wants there: 0042 is a text where a text is wanted, and 42 where a number is. What T does not know
// is an *Error.
func YAML[T any](raw []byte) ([]Document[T], error) {
	nodes, err := Nodes(raw)
	if err != nil {
		return nil, err
	}
	docs := make([]Document[T], len(nodes))
	for i, n := range nodes {
		if docs[i], err = document[T](n); err != nil {
			return nil, err
		}
	}
	return docs, nil
}

func document[T any](root *yaml.Node) (doc Document[T], err error) {
	r := reader{lines: Lines{}}
	if err := r.read(root, reflect.TypeFor[T](), ""); err != nil {
		return doc, err
	}
	if err := json.Unmarshal(r.out.Bytes(), &doc.Value); err != nil {
		return doc, fmt.Errorf("read as JSON: %w", err) // what a type refuses has been found before
	}
	doc.Lines = r.lines
	return doc, nil
}

// Nodes returns the root of each document of a file that is not empty.
func Nodes(raw []byte) ([]*yaml.Node, error) {
	text, err := Text(raw)
	if err != nil {
		return nil, err
	}
	if json.Valid(text) { // all of it is YAML, but for some escapes
		root, err := jsonNodes(text)
		return []*yaml.Node{root}, err
	}
	text = hardSpace.ReplaceAllFunc(text, func(begin []byte) []byte { return bytes.ReplaceAll(begin, []byte("\u00a0"), []byte(" ")) })
	var roots []*yaml.Node
	for d := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var doc yaml.Node
		switch err := d.Decode(&doc); {
		case errors.Is(err, io.EOF):
			return roots, nil
		case err != nil:
			return nil, malformed(text, err)
		}
		if root := doc.Content[0]; !IsNull(root) {
			roots = append(roots, root)
		}
	}
}

// IsNull reports whether a node is left empty.
func IsNull(n *yaml.Node) bool {
	return n.Kind == yaml.ScalarNode && n.Style&^yaml.TaggedStyle == 0 && slices.Contains([]string{"", "~", "null"}, n.Value)
}

var (
	place     = regexp.MustCompile(`^yaml: (?:line \d+: )?`)
	tabIndent = regexp.MustCompile(`^ *\t`)
	// hardSpace is how a line begins, up to its value, with no-break spaces such as web pages have.
	hardSpace = regexp.MustCompile(`(?m)^[ \x{a0}-]*(?:[\w.-]+:[ \x{a0}]+)?`)
)

// fenced is what to do about a file that is copied with more of a page than the file.
const fenced = "remove the lines with ```, which were copied from the surrounding page"

// remedies are what to do about the parser's errors.
var remedies = []struct{ says, means string }{
	{"cannot start any token", "a value cannot begin with this character; put the text in quotes"},
	{"mapping values are not allowed", `text that contains ": " needs quotes, or this key is indented more than its neighbors`},
	{"expected node content", "a value is missing, or a bracket is not closed"},
	{"expected key", "this line is not indented like the other keys at its level"},
	{"expected '-' indicator", "this line is not indented like the other items in its list"},
	{"expected ':'", `a ":" is missing after the key`},
	{"unexpected end of stream", "a quote that begins here is not closed"},
	{"expected ',' or", "a bracket that begins here is not closed, or a comma is missing"},
	{"unknown escape character", `a \ in double quotes begins an escape; write \\, or use single quotes`},
	{"unknown anchor", "text that begins with * needs quotes"},
}

// malformed says in which line a text stops being YAML, and why. The parser tells the line of something around it, so
// the first line is sought up to which the text fails like the whole.
func malformed(text []byte, err error) *Error {
	says := reason(err)
	ends := []int{}
	for at := range bytes.SplitAfterSeq(text, []byte("\n")) {
		ends = append(ends, len(at)+last(ends))
	}
	line := sort.Search(len(ends)-1, func(i int) bool { return reason(parse(text[:ends[i]])) == says }) + 1
	switch at := text[last(ends[:line-1]):]; {
	case tabIndent.Match(at):
		return wrong(line, "", "this line is indented with a tab; YAML requires spaces")
	case bytes.HasPrefix(at, []byte("```")):
		return wrong(line, "", fenced)
	}
	for _, r := range remedies {
		if strings.Contains(says, r.says) {
			return wrong(line, "", "%s", r.means)
		}
	}
	return wrong(line, "", "%s", says)
}

func last(ends []int) int {
	if len(ends) == 0 {
		return 0
	}
	return ends[len(ends)-1]
}

func reason(err error) string {
	if err == nil {
		return ""
	}
	return place.ReplaceAllString(err.Error(), "")
}

// parse returns what keeps a text from being YAML.
func parse(text []byte) error {
	for d := yaml.NewDecoder(bytes.NewReader(text)); ; {
		if err := d.Decode(new(yaml.Node)); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
}
