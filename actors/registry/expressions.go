package registry

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/expr-lang/expr/types"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/expression"
)

// ExpressionError reports that a mapping's expression is invalid or failed for an event.
type ExpressionError struct {
	Mapping string
	Field   string // "when", or "fields." followed by the name of the payload field
	At      *expression.Error

	// Deprecated: Use At.Line.
	Line int
	// Deprecated: Use At.Column.
	Column int
	// Deprecated: Use At.Text.
	Text string
	// Deprecated: Use At.Reason.
	Reason string
}

func (e *ExpressionError) Error() string {
	return fmt.Sprintf("mapping %s: %s: %v", e.Mapping, e.Field, e.At)
}

func (e *ExpressionError) Unwrap() error { return e.At }

// mappingExpressions holds the compiled expressions of a mapping.
type mappingExpressions struct {
	mapping string
	when    *expression.Expression // nil if there is no condition
	fields  []*expression.Expression
	names   []string // names[i] is the payload field that fields[i] sets
}

// compileMapping compiles a mapping's expressions, or returns nil if it has none. Errors are of type
// *ExpressionError.
func compileMapping(m *event.Mapping, captures []capture) (*mappingExpressions, error) {
	if m.When == "" && len(m.Fields) == 0 {
		return nil, nil
	}
	vars := types.Map{}
	for _, c := range captures {
		vars[c.name] = types.String
	}
	names := expression.NamesOf()
	names["vars"] = vars
	f := &mappingExpressions{mapping: m.ID}
	var err error
	if m.When != "" {
		if f.when, err = expression.Condition(m.When, names); err != nil {
			return nil, f.fail("when", err)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(m.Fields)) {
		e, err := expression.Compile(m.Fields[name], names)
		if err != nil {
			return nil, f.fail("fields."+name, err)
		}
		f.fields, f.names = append(f.fields, e), append(f.names, name)
	}
	return f, nil
}

// fail wraps err in an *ExpressionError that names the mapping and the field.
func (f *mappingExpressions) fail(field string, err error) error {
	at, ok := errors.AsType[*expression.Error](err)
	if !ok {
		at = &expression.Error{Line: 1, Column: 1, Reason: err.Error()}
	}
	return &ExpressionError{
		Mapping: f.mapping, Field: field, At: at,
		Line: at.Line, Column: at.Column, Text: at.Text, Reason: at.Reason,
	}
}
