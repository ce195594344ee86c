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

// Error says what is wrong with an expression, and where in it.
type Error struct {
	Line   int    // from 1
	Column int    // of the line, in characters from 1
	Text   string // the piece of the expression that is at fault, at most 80 characters of it
	Reason string // at most 300 characters and a sign that there were more
}

func (e *Error) Error() string {
	return fmt.Sprintf("line %d, column %d, at %q: %s", e.Line, e.Column, e.Text, e.Reason)
}

// maxNodes bounds one expression's syntax tree. Outside of loops, which are charged for, each node is
// evaluated once at most.
const maxNodes = 500

// maxReason bounds what is told of an error, in characters.
const maxReason = 300

// Expression is compiled, and immutable.
type Expression struct {
	source  string
	program *vm.Program
}

// Compile compiles an expression that sees the names. It fails with an *Error.
func Compile(source string, names Names) (e *Expression, err error) {
	e = &Expression{source: source}
	defer func() {
		if broke := recover(); broke != nil { // the compiler's own mistake, whatever it was given
			err = e.fail(file.Location{}, fmt.Sprintf("cannot compile the expression: %.200v", broke))
		}
	}()
	m := &meter{}
	e.program, err = expr.Compile(source, expr.Env(types.Map(names)), language, expr.MaxNodes(maxNodes), expr.Patch(m))
	switch {
	case m.refused != nil:
		return nil, e.fail(m.refused.Location, m.refused.Message)
	case err != nil:
		return nil, e.Fail(err)
	}
	return e, nil
}

// Condition compiles an expression that is true or false. It fails with an *Error.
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

// Holds evaluates a condition; one that comes to nil, such as a field that is missing, does not hold. It fails with
// an *Error.
func (e *Expression) Holds(values Values) (bool, error) {
	out, err := e.run(values)
	if err != nil {
		return false, err
	}
	switch out := out.(type) {
	case nil:
		return false, nil
	case bool:
		return out, nil
	}
	return false, e.Fail(fmt.Errorf("the result is %s, but a condition must be true or false", kindOf(out)))
}

// JSON evaluates the expression and writes what it comes to, at most as large as a payload may be. It fails with an
// *Error.
func (e *Expression) JSON(values Values) (json.RawMessage, error) {
	out, err := e.run(values)
	if err != nil {
		return nil, err
	}
	size := &work{left: event.MaxPayloadBytes} // it may hold one part many times, so it is measured first
	if size.look(out, 1) != nil {
		return nil, e.Fail(fmt.Errorf("the value exceeds the payload limit of %d bytes", event.MaxPayloadBytes))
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

// Fail makes an *Error of what went wrong, at the place that err names or of the expression as a whole.
func (e *Expression) Fail(err error) error {
	var at *file.Error
	if !errors.As(err, &at) {
		return e.fail(file.Location{To: len(e.source)}, err.Error())
	}
	return e.fail(at.Location, at.Message)
}

// fail makes the error of a place, which expr gives in characters.
func (e *Expression) fail(at file.Location, reason string) *Error {
	runes := []rune(e.source)
	from := min(max(at.From, 0), len(runes))
	to := min(max(at.To, from+1), len(runes), from+80)
	before := string(runes[:from])
	line := before[strings.LastIndexByte(before, '\n')+1:]
	if said := []rune(reason); len(said) > maxReason {
		reason = string(said[:maxReason]) + "…" // it may quote the payload
	}
	return &Error{
		Line: strings.Count(before, "\n") + 1, Column: len([]rune(line)) + 1,
		Text: string(runes[from:max(from, to)]), Reason: reason,
	}
}
