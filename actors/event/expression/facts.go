package expression

import (
	"bytes"
	"encoding/json"
	"strconv"
	"time"
	_ "time/tzdata" // timezone() knows the same places on every machine

	"github.com/expr-lang/expr/types"

	"github.com/wedsync/wedsync/actors/event"
)

// Names lists the variables that an expression may use, with their types.
type Names types.Map

// Values holds the variables for one event. It also holds the remaining work budget, which all expressions that
// are evaluated with these values share.
type Values map[string]any

// NamesOf returns the variables that describe an event, plus a string variable for each name in texts.
func NamesOf(texts ...string) Names {
	names := Names{
		"type": types.String, "channel": types.String, "payload": types.TypeOf(map[string]any{}),
		"occurredAt": types.TypeOf(time.Time{}), "source": types.String, "weddingId": types.String, workName: types.Any,
	}
	for _, name := range texts {
		names[name] = types.String
	}
	return names
}

// Facts provides the data of an event to expressions. It decodes the payload once, on first use.
type Facts struct {
	ev      *event.Event
	payload map[string]any
	err     error
}

// FactsOf returns the Facts for an event.
func FactsOf(ev *event.Event) *Facts { return &Facts{ev: ev} }

// Values returns the event's values for the variables of NamesOf. It fails if the payload is not a JSON object.
func (f *Facts) Values(weddingID string) (Values, error) {
	if f.payload == nil && f.err == nil {
		d := json.NewDecoder(bytes.NewReader(f.ev.Payload))
		d.UseNumber() // integers stay integers, so that a 19-digit ID keeps its precision
		if f.err = d.Decode(&f.payload); f.payload == nil {
			f.payload = map[string]any{}
		}
		convertNumbers(f.payload)
	}
	if f.err != nil {
		return nil, f.err
	}
	return Values{
		"type": f.ev.Type, "channel": f.ev.Channel, "payload": f.payload, "occurredAt": f.ev.OccurredAt,
		"source": f.ev.Source, "weddingId": weddingID, workName: &budget{left: workBudget},
	}, nil
}

// convertNumbers converts each json.Number in a decoded value to an int or a float64.
func convertNumbers(v any) any {
	switch v := v.(type) {
	case json.Number:
		if n, err := strconv.Atoi(v.String()); err == nil {
			return n
		}
		n, err := v.Float64()
		if err != nil {
			return v.String() // JSON allows numbers beyond the range of float64
		}
		return n
	case []any:
		for i := range v {
			v[i] = convertNumbers(v[i])
		}
	case map[string]any:
		for name, item := range v {
			v[name] = convertNumbers(item)
		}
	}
	return v
}
