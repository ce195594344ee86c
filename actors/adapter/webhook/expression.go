package webhook

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/expression"
	"github.com/wedsync/wedsync/actors/internal/rules/record"
)

// readBody compiles the expression in the body setting. It returns nil if there is none. The format is nil
// unless the expression uses the wedding.
func readBody(f *settings.Form) (*expression.Expression, *record.Format) {
	var source string
	if !f.Decode("body", "a string", &source) || source == "" {
		return nil, nil
	}
	if len(source) > event.MaxExpressionBytes {
		f.Problem("settings.body", fmt.Sprintf("has %d bytes, at most %d are allowed", len(source), event.MaxExpressionBytes))
		return nil, nil
	}
	names, format := expression.NamesOf("id"), readFormat(f, source)
	if format != nil {
		names[weddingVariable] = names["payload"] // an object
	}
	compiled, err := expression.Compile(source, names)
	if err != nil {
		f.Problem("settings.body", err.Error())
		return nil, nil
	}
	return compiled, format
}

// evaluate returns the result of the body expression. wedding is nil if the expression does not use it.
func evaluate(body *expression.Expression, ev *event.Event, wedding map[string]any) (json.RawMessage, error) {
	values, err := expression.FactsOf(ev).Values(ev.Wedding(nil))
	if err != nil {
		return nil, payload.ErrNoObject
	}
	values["id"] = ev.ID
	if wedding != nil {
		values[weddingVariable] = wedding
	}
	raw, err := body.JSON(values)
	if wedding != nil && string(raw) == "null" { // a mapping's condition cannot see the wedding
		return nil, fmt.Errorf("%w: the result of settings.body is nil", contract.ErrUnsupported)
	}
	if err == nil && !strings.ContainsRune(`{["`, rune(raw[0])) {
		err = body.Fail(errors.New("the result is " + plain.Clip(string(raw), 40) + ", but a body must be an object, an array or a string"))
	}
	if err != nil {
		return nil, fmt.Errorf("settings.body: %w", err)
	}
	return payload.WriteJSON(raw)
}
