package registry

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/expr-lang/expr/types"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/expression"
	"github.com/wedsync/wedsync/actors/internal/members"
	"github.com/wedsync/wedsync/actors/wording/custom"
)

// ExpressionError reports that a mapping's expression is invalid or failed for an event.
type ExpressionError struct {
	Mapping string
	Field   string // "when", or "fields." followed by the name of the payload field
	At      *expression.Error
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
	return &ExpressionError{Mapping: f.mapping, Field: field, At: at}
}

// evaluation is the result of evaluating one mapping's expressions for one event. It is computed lazily.
type evaluation struct {
	expressions    *mappingExpressions
	values         expression.Values
	evaluated      bool
	conditionFalse bool // the condition is false, so the mapping is skipped
	event          *event.Event
	err            error
}

// choose picks, for each integration and recipient, the first match whose condition is not false. found must be
// sorted by integration, recipient and mapping. A match whose condition fails to evaluate is picked too, so that
// the failure becomes a dead letter and the event is not dropped silently.
func choose(ev *event.Event, found []Match) (chosen, passed []Match) {
	f := expression.FactsOf(ev)
	for len(found) > 0 {
		same := 1
		for same < len(found) && found[same].same(&found[0]) {
			same++
		}
		at := slices.IndexFunc(found[:same], func(m Match) bool {
			if m.evaluation != nil {
				m.evaluation.evalCondition(ev, f, m.Vars)
			}
			return m.evaluation == nil || !m.evaluation.conditionFalse
		})
		if at < 0 {
			passed = append(passed, found[0])
		} else {
			if m := found[at]; m.evaluation != nil {
				m.evaluation.applyFields(ev)
			}
			chosen = append(chosen, found[at])
		}
		found = found[same:]
	}
	return chosen, passed
}

// Transforms reports whether the match's mapping sets fields of the payload.
func (m Match) Transforms() bool {
	return m.evaluation != nil && len(m.evaluation.expressions.fields) > 0
}

// Reapply returns the match for a copy of its event that has another payload. The mapping's condition is not evaluated again.
func (m Match) Reapply(ev *event.Event) Match {
	if m.evaluation != nil {
		unconditional := *m.evaluation.expressions
		unconditional.when = nil
		m.evaluation = &evaluation{expressions: &unconditional}
		m.evaluation.evalCondition(ev, expression.FactsOf(ev), m.Vars)
		m.evaluation.applyFields(ev)
	}
	return m
}

// evalCondition evaluates the condition, unless it has been evaluated already.
func (o *evaluation) evalCondition(ev *event.Event, f *expression.Facts, vars map[string]string) {
	if o.evaluated {
		return
	}
	o.evaluated = true
	values, err := f.Values(ev.Wedding(vars))
	if err != nil {
		o.err = o.expressions.fail("payload", err)
		return
	}
	captured := make(map[string]any, len(vars))
	for name, value := range vars {
		captured[name] = value
	}
	values["vars"], o.values = captured, values
	if o.expressions.when != nil {
		isTrue, err := o.expressions.when.IsTrue(values)
		o.conditionFalse = !isTrue && (err == nil || o.lacksInput(ev, o.expressions.when))
		if err != nil && !o.conditionFalse {
			o.err = o.expressions.fail("when", err)
		}
	}
}

// printedNil is how a missing field appears in the JSON of a text, as in the result of string(payload.n).
var printedNil = []byte(`\u003cnil\u003e`)

// lacksInput reports whether an expression needs a field that an event cannot be expected to have, because it is the wedding's own.
// That is no fault of the mapping or the event, so it must not cause a dead letter.
func (o *evaluation) lacksInput(ev *event.Event, e *expression.Expression) bool {
	return ev.FromFacts() && e.ReadsMissing(o.values)
}

// applyFields builds the event with the mapping's fields applied, unless it has been built already.
func (o *evaluation) applyFields(ev *event.Event) {
	if o.event != nil || o.err != nil {
		return
	}
	o.event = ev
	if len(o.expressions.fields) == 0 {
		return
	}
	var fields map[string]json.RawMessage
	if o.err = json.Unmarshal(ev.Payload, &fields); o.err != nil {
		return // unreachable: evalCondition has decoded the payload
	}
	for i, e := range o.expressions.fields {
		value, err := e.JSON(o.values)
		if (err != nil || bytes.Contains(value, printedNil)) && o.lacksInput(ev, e) {
			delete(fields, o.expressions.names[i]) // the mapping may be meant to hide its value
			continue
		}
		if err != nil {
			o.err = o.expressions.fail("fields."+o.expressions.names[i], err)
			return
		}
		setField(&fields, o.expressions.names[i], value)
	}
	replaced := dropPrevious(fields, o.expressions.names)
	var object any = fields
	if !custom.IsBuiltIn(ev.Type) { // its messages list the values in the payload's order
		object = members.Encode(fields, ev.Payload)
	}
	payload, err := event.Encode(object)
	if err == nil && len(payload) > event.MaxPayloadBytes {
		err = fmt.Errorf("the resulting payload has %d bytes; the maximum is %d", len(payload), event.MaxPayloadBytes)
	}
	if err != nil {
		last := len(o.expressions.fields) - 1
		o.err = o.expressions.fail("fields."+o.expressions.names[last], o.expressions.fields[last].Fail(err))
		return
	}
	mapped := *ev
	mapped.Payload, mapped.Originals = payload, ev.Originals.Without(replaced)
	o.event = &mapped
}
