package input

import (
	"bytes"
	"fmt"
	"strconv"
)

// Error describes a mistake in the input.
type Error struct {
	Line   int    // starting at 1; 0 if unknown
	Field  string // such as "mappings[0].types"; "" if no field applies
	Reason string // the mistake and how to fix it
}

func (e *Error) Error() string {
	text := e.Reason
	if e.Field != "" {
		text = e.Field + ": " + text
	}
	if e.Line > 0 {
		text = "line " + strconv.Itoa(e.Line) + ": " + text
	}
	return text
}

func newError(line int, field, format string, args ...any) *Error {
	return &Error{Line: line, Field: field, Reason: fmt.Sprintf(format, args...)}
}

// lineAt returns the line number of a byte offset.
func lineAt(text []byte, offset int) int {
	return 1 + bytes.Count(text[:min(offset, len(text))], []byte("\n"))
}
