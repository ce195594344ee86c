package input

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
)

var lastComma = regexp.MustCompile(`^,\s*[}\]]`)

// lenient makes jsontext accept the same input as encoding/json.
var lenient = []jsontext.Options{jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)}

// JSON decodes a JSON file by the same rules as [YAML]. For example, a number is accepted for a string field.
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

// CheckJSON returns an [*Error] if text is not valid JSON.
func CheckJSON(text []byte) error {
	if json.Valid(text) {
		return nil
	}
	_, err := jsonNodes(text)
	return err
}

const aTime = "an RFC 3339 time, such as 2027-06-12T16:00:00+02:00"

// Reason describes an error of [Strict] or of package encoding/json in terms of the JSON, without Go's types and time layouts.
func Reason(err error) string {
	if kind, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return fmt.Sprintf("%s must be %s, not %.60s", cmp.Or(kind.Field, "the value"), wanted(kind.Type), kind.Value)
	}
	if wrong, ok := errors.AsType[*time.ParseError](err); ok {
		return fmt.Sprintf("%.60q is not %s", wrong.Value, aTime)
	}
	return strings.TrimPrefix(err.Error(), "json: ")
}

// wanted describes the JSON value that a Go type expects.
func wanted(t reflect.Type) string {
	if t == reflect.TypeFor[time.Time]() {
		return "a string with " + aTime
	}
	if t.Kind() == reflect.String || reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()) {
		return "a string"
	}
	switch t.Kind() {
	case reflect.Pointer:
		return wanted(t.Elem())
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

// jsonNodes parses JSON into the equivalent YAML nodes.
func jsonNodes(text []byte) (*yaml.Node, error) {
	r := jsonReader{d: jsontext.NewDecoder(bytes.NewReader(text), lenient...), text: text, line: 1}
	root, err := r.value()
	if err == nil {
		if _, err = r.d.ReadToken(); errors.Is(err, io.EOF) {
			return root, nil
		}
		if err == nil {
			return nil, newError(r.here(), "", "unexpected data after the end of the JSON")
		}
	}
	return nil, r.malformed(err)
}

type jsonReader struct {
	d    *jsontext.Decoder
	text []byte
	line int
	at   int // the byte offset that line refers to
}

// here returns the line of the last token read.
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

// malformed converts a syntax error to an Error with its location and a remedy.
func (r *jsonReader) malformed(err error) *Error {
	var syntax *jsontext.SyntacticError
	if !errors.As(err, &syntax) { // the input is empty
		return newError(0, "", "the input is empty")
	}
	at := min(int(syntax.ByteOffset), len(r.text))
	rest := r.text[at:]
	line := lineAt(r.text, at)
	field := fieldOf(syntax.JSONPointer)
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF) || len(bytes.TrimSpace(rest)) == 0:
		return newError(line, field, "unexpected end of input: a bracket or a quote is not closed")
	case lastComma.Match(rest):
		return newError(line, field, "remove the comma after the last entry")
	case rest[0] == '/' || rest[0] == '#':
		return newError(line, field, "JSON does not allow comments; remove this one")
	case bytes.HasPrefix(rest, []byte("```")):
		return newError(line, field, fenced)
	case rest[0] == '\'' || bytes.HasPrefix(rest, []byte("“")):
		return newError(line, field, `strings must be enclosed in straight double quotes (")`)
	}
	return newError(line, field, "%v", syntax.Err)
}

// fieldOf converts a JSON pointer to a field path. For example, /profiles/0/name becomes profiles[0].name.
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
