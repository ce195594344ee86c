package registry

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/expression"
)

// outcome is the result of evaluating one mapping's expressions for one event. It is computed lazily.
type outcome struct {
	formulas *formulas
	values   expression.Values
	settled  bool
	passed   bool // the condition is false, so the mapping is skipped
	event    *event.Event
	err      error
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
			if m.outcome != nil {
				m.outcome.judge(ev, f, m.Vars)
			}
			return m.outcome == nil || !m.outcome.passed
		})
		if at < 0 {
			passed = append(passed, found[0])
		} else {
			if m := found[at]; m.outcome != nil {
				m.outcome.apply(ev)
			}
			chosen = append(chosen, found[at])
		}
		found = found[same:]
	}
	return chosen, passed
}

// judge evaluates the condition, unless it has been evaluated already.
func (o *outcome) judge(ev *event.Event, f *expression.Facts, vars map[string]string) {
	if o.settled {
		return
	}
	o.settled = true
	values, err := f.Values(ev.Wedding(vars))
	if err != nil {
		o.err = o.formulas.fail("payload", err)
		return
	}
	captured := make(map[string]any, len(vars))
	for name, value := range vars {
		captured[name] = value
	}
	values["vars"], o.values = captured, values
	if o.formulas.when == nil {
		return
	}
	holds, err := o.formulas.when.Holds(values)
	if err != nil {
		o.err = o.formulas.fail("when", err)
		return
	}
	o.passed = !holds
}

// apply builds the event with the mapping's fields applied, unless it has been built already.
func (o *outcome) apply(ev *event.Event) {
	if o.event != nil || o.err != nil {
		return
	}
	o.event = ev
	if len(o.formulas.fields) == 0 {
		return
	}
	var fields map[string]json.RawMessage
	if o.err = json.Unmarshal(ev.Payload, &fields); o.err != nil {
		return // unreachable: judge has decoded the payload
	}
	if fields == nil {
		fields = map[string]json.RawMessage{}
	}
	for i, e := range o.formulas.fields {
		value, err := e.JSON(o.values)
		if err != nil {
			o.err = o.formulas.fail("fields."+o.formulas.names[i], err)
			return
		}
		fields[o.formulas.names[i]] = value
	}
	payload, err := json.Marshal(fields)
	if err == nil && len(payload) > event.MaxPayloadBytes {
		err = fmt.Errorf("the resulting payload has %d bytes; the maximum is %d", len(payload), event.MaxPayloadBytes)
	}
	if err != nil {
		last := len(o.formulas.fields) - 1
		o.err = o.formulas.fail("fields."+o.formulas.names[last], o.formulas.fields[last].Fail(err))
		return
	}
	mapped := *ev
	mapped.Payload = payload
	o.event = &mapped
}
