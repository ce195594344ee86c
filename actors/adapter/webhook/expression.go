package webhook

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/expression"
)

// readBody compiles the expression in the body setting. It returns nil if there is none.
func readBody(f *settings.Form) *expression.Expression {
	var source string
	if !f.Decode("body", "a string", &source) || source == "" {
		return nil
	}
	if len(source) > event.MaxExpressionBytes {
		f.Problem("settings.body", fmt.Sprintf("has %d bytes, at most %d are allowed", len(source), event.MaxExpressionBytes))
		return nil
	}
	compiled, err := expression.Compile(source, expression.NamesOf("id"))
	if err != nil {
		f.Problem("settings.body", err.Error())
		return nil
	}
	return compiled
}

// encodeBy returns an encoder that evaluates the body expression.
func encodeBy(body *expression.Expression) encoder {
	return func(ev *event.Event) (json.RawMessage, error) {
		values, err := expression.FactsOf(ev).Values(ev.Wedding(nil))
		if err != nil {
			return nil, payload.ErrNoObject
		}
		values["id"] = ev.ID
		raw, err := body.JSON(values)
		if err == nil && !strings.ContainsRune(`{["`, rune(raw[0])) {
			err = body.Fail(errors.New("the result is " + plain.Clip(string(raw), 40) + ", but a body must be an object, an array or a string"))
		}
		if err != nil {
			return nil, fmt.Errorf("settings.body: %w", err)
		}
		return payload.WriteJSON(raw)
	}
}
