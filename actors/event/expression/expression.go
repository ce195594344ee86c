package expression

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/file"
	"github.com/expr-lang/expr/types"
	"github.com/expr-lang/expr/vm"

	"github.com/wedsync/wedsync/actors/event"
)

// Error describes a problem in an expression and its position.
type Error struct {
	Line   int    // starts at 1
	Column int    // in characters, starting at 1
	Text   string // the offending part of the expression, at most 80 characters
	Reason string // truncated to 300 characters, followed by an ellipsis
}

func (e *Error) Error() string {
	return fmt.Sprintf("line %d, column %d, at %q: %s", e.Line, e.Column, e.Text, e.Reason)
}

// maxNodes limits the nodes of an expression's syntax tree; if exceeded: mapping_invalid. Each node is evaluated at most once, except in
// loops, which are charged to the work budget.
const maxNodes = 500

// maxReason limits the length of Error.Reason, in characters.
const maxReason = 300

// Expression is a compiled expression. It is immutable.
type Expression struct {
	source  string
	program *vm.Program
}

// Compile compiles an expression that may use the given names. Errors are of type *Error.
func Compile(source string, names Names) (e *Expression, err error) {
	e = &Expression{source: source}
	defer func() {
		if broke := recover(); broke != nil { // a bug in the compiler must not crash the node
			err = e.fail(file.Location{}, fmt.Sprintf("cannot compile the expression: %.200v", broke))
		}
	}()
	m := &meter{}
	e.program, err = expr.Compile(source, expr.Env(types.Map(names)), configureLanguage, expr.MaxNodes(maxNodes), expr.Patch(m))
	switch {
	case m.rejection != nil:
		return nil, e.fail(m.rejection.Location, m.rejection.Message)
	case err != nil:
		return nil, e.Fail(err)
	}
	return e, nil
}

// Condition compiles a boolean expression. Errors are of type *Error.
func Condition(source string, names Names) (*Expression, error) {
	e, err := Compile(source, names)
	if err != nil {
		return nil, err
	}
	if kind := e.program.Node().Type().Kind(); kind != reflect.Bool && kind != reflect.Interface {
		return nil, e.Fail(fmt.Errorf("the result is a %s, but a condition must be true or false", kind))
	}
	return e, nil
}

// IsTrue evaluates a condition. A nil result, such as a missing field, counts as false. Errors are of type *Error.
func (e *Expression) IsTrue(values Values) (bool, error) {
	out, err := e.run(values)
	holds, ok := out.(bool)
	if !ok && out != nil {
		return false, e.Fail(fmt.Errorf("the result is %s, but a condition must be true or false", kindOf(out)))
	}
	return holds, err
}

// JSON evaluates the expression and returns the result as JSON. The result must fit the payload size limit.
// Errors are of type *Error.
func (e *Expression) JSON(values Values) (json.RawMessage, error) {
	out, err := e.run(values)
	if err != nil {
		return nil, err
	}
	size := &budget{left: event.MaxPayloadBytes} // measure before encoding, because the value may reference one part many times
	if size.chargeSize(out, 1); size.left < 0 {
		return nil, e.Fail(fmt.Errorf("the value exceeds the payload limit of %d bytes", event.MaxPayloadBytes))
	}
	if _, ok := values[OmitName]; ok {
		dropOmitted(out)
	}
	raw, err := json.Marshal(out)
	if err != nil {
		return nil, e.Fail(err)
	}
	return raw, nil
}

func (e *Expression) run(values Values) (any, error) {
	machine := vm.VM{MemoryBudget: memoryBudget}
	out, err := machine.Run(e.program, map[string]any(values))
	if err != nil {
		return nil, e.Fail(err)
	}
	return out, nil
}

// Fail converts err to an *Error. It uses the position in err if there is one, and the whole expression otherwise.
func (e *Expression) Fail(err error) error {
	if at, ok := errors.AsType[*file.Error](err); ok {
		return e.fail(at.Location, at.Message)
	}
	return e.fail(file.Location{To: len(e.source)}, err.Error())
}

// fail returns an *Error for a location, which expr measures in characters.
func (e *Expression) fail(at file.Location, reason string) *Error {
	runes := []rune(e.source)
	from := min(max(at.From, 0), len(runes))
	to := min(max(at.To, from+1), len(runes), from+80)
	before := string(runes[:from])
	line := before[strings.LastIndexByte(before, '\n')+1:]
	if said := []rune(reason); len(said) > maxReason {
		reason = string(said[:maxReason]) + "…" // the reason may quote the payload
	}
	return &Error{
		Line: strings.Count(before, "\n") + 1, Column: len([]rune(line)) + 1,
		Text: string(runes[from:max(from, to)]), Reason: reason,
	}
}
