package input

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
	"go.yaml.in/yaml/v3"
)

var lastComma = regexp.MustCompile(`^,\s*[}\]]`)

// lenient is what encoding/json lets pass.
var lenient = []jsontext.Options{jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)}

// JSON reads a file as YAML does: a number is a text where a text is wanted.
func JSON[T any](raw []byte) (Document[T], error) {
	text, err := Text(raw)
	if err != nil {
		return Document[T]{}, err
	}
	root, err := jsonNodes(text)
	if err != nil {
		return Document[T]{}, err
	}
	return document[T](root)
}

// CheckJSON returns an *Error unless a text is JSON.
func CheckJSON(text []byte) error {
	if json.Valid(text) {
		return nil
	}
	_, err := jsonNodes(text)
	return err
}

// Unmarshal is json.Unmarshal for what programs send: its errors are *Errors, in words of the text and not of Go.
func Unmarshal(raw []byte, v any) error {
	text, err := Body(raw)
	if err != nil {
		return err
	}
	err = json.Unmarshal(text, v)
	var syntax *json.SyntaxError
	var kind *json.UnmarshalTypeError
	switch {
	case errors.As(err, &syntax):
		return CheckJSON(text)
	case errors.As(err, &kind):
		return wrong(lineAt(text, int(kind.Offset)), kind.Field, "must be %s, not %s", wanted(kind.Type), kind.Value)
	}
	return err
}

// wanted is what a Go type is in JSON.
func wanted(t reflect.Type) string {
	switch t.Kind() {
	case reflect.String:
		return "a string"
	case reflect.Bool:
		return "true or false"
	case reflect.Slice, reflect.Array:
		return "a list"
	case reflect.Struct, reflect.Map:
		return "an object"
	case reflect.Float64, reflect.Float32:
		return "a number"
	}
	return "a whole number within the allowed range"
}

// jsonNodes reads JSON as the nodes that the same would be in YAML.
func jsonNodes(text []byte) (*yaml.Node, error) {
	r := jsonReader{d: jsontext.NewDecoder(bytes.NewReader(text), lenient...), text: text, line: 1}
	root, err := r.value()
	if err == nil {
		if _, err = r.d.ReadToken(); errors.Is(err, io.EOF) {
			return root, nil
		}
		if err == nil {
			return nil, wrong(r.here(), "", "unexpected data after the end of the JSON")
		}
	}
	return nil, r.malformed(err)
}

type jsonReader struct {
	d    *jsontext.Decoder
	text []byte
	line int
	at   int // the byte that line is of
}

// here returns the line of what was read last.
func (r *jsonReader) here() int {
	to := int(r.d.InputOffset())
	r.line += bytes.Count(r.text[r.at:to], []byte("\n"))
	r.at = to
	return r.line
}

func (r *jsonReader) value() (*yaml.Node, error) {
	token, err := r.d.ReadToken()
	if err != nil {
		return nil, err
	}
	n := &yaml.Node{Kind: yaml.ScalarNode, Line: r.here()}
	switch kind := token.Kind(); kind {
	case '{', '[':
		n.Kind = yaml.MappingNode
		if kind == '[' {
			n.Kind = yaml.SequenceNode
		}
		for next := r.d.PeekKind(); next != '}' && next != ']'; next = r.d.PeekKind() {
			inner, err := r.value()
			if err != nil {
				return nil, err
			}
			n.Content = append(n.Content, inner)
		}
		_, err = r.d.ReadToken()
		return n, err
	case '"':
		n.Style = yaml.DoubleQuotedStyle
	}
	n.Value = token.String()
	return n, nil
}

// malformed says where a text stops being JSON, and what to do.
func (r *jsonReader) malformed(err error) *Error {
	var syntax *jsontext.SyntacticError
	if !errors.As(err, &syntax) { // it is empty
		return wrong(0, "", "the input is empty")
	}
	at := min(int(syntax.ByteOffset), len(r.text))
	rest := r.text[at:]
	line := lineAt(r.text, at)
	field := fieldOf(syntax.JSONPointer)
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF) || len(bytes.TrimSpace(rest)) == 0:
		return wrong(line, field, "unexpected end of input: a bracket or a quote is not closed")
	case lastComma.Match(rest):
		return wrong(line, field, "remove the comma after the last entry")
	case rest[0] == '/' || rest[0] == '#':
		return wrong(line, field, "JSON does not allow comments; remove this one")
	case bytes.HasPrefix(rest, []byte("```")):
		return wrong(line, field, fenced)
	case rest[0] == '\'' || bytes.HasPrefix(rest, []byte("“")):
		return wrong(line, field, `strings must be enclosed in straight double quotes (")`)
	}
	return wrong(line, field, "%v", syntax.Err)
}

// fieldOf writes a JSON pointer as fields are written here: /profiles/0/name is profiles[0].name.
func fieldOf(p jsontext.Pointer) string {
	var b strings.Builder
	for token := range p.Tokens() {
		if _, err := strconv.Atoi(token); err == nil {
			fmt.Fprintf(&b, "[%s]", token)
			continue
		}
		if b.Len() > 0 {
			b.WriteByte('.')
		}
		b.WriteString(token)
	}
	return b.String()
}
