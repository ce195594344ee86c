package registry

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/expression"
)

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
	if o.expressions.when == nil {
		return
	}
	holds, err := o.expressions.when.Holds(values)
	if err != nil {
		o.err = o.expressions.fail("when", err)
		return
	}
	o.conditionFalse = !holds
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
	if fields == nil {
		fields = map[string]json.RawMessage{}
	}
	for i, e := range o.expressions.fields {
		value, err := e.JSON(o.values)
		if err != nil {
			o.err = o.expressions.fail("fields."+o.expressions.names[i], err)
			return
		}
		fields[o.expressions.names[i]] = value
	}
	payload, err := json.Marshal(fields)
	if err == nil && len(payload) > event.MaxPayloadBytes {
		err = fmt.Errorf("the resulting payload has %d bytes; the maximum is %d", len(payload), event.MaxPayloadBytes)
	}
	if err != nil {
		last := len(o.expressions.fields) - 1
		o.err = o.expressions.fail("fields."+o.expressions.names[last], o.expressions.fields[last].Fail(err))
		return
	}
	mapped := *ev
	mapped.Payload = payload
	o.event = &mapped
}
