package registry_test

import (
	"errors"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/expression"
	"github.com/wedsync/wedsync/actors/registry"
)

func TestDeprecatedWeddingID(t *testing.T) {
	t.Parallel()
	if got := registry.WeddingID(&event.Event{}, map[string]string{"coupleId": "c1"}); got != "c1" {
		t.Errorf("got %q, want c1", got)
	}
}

func TestDeprecatedExpressionErrorFields(t *testing.T) {
	t.Parallel()
	err := registry.CheckMapping(event.Mapping{ID: "m", Pattern: "a", When: "true and nope", Targets: []event.Target{{Integration: "s"}}})
	e, ok := errors.AsType[*registry.ExpressionError](err)
	if !ok {
		t.Fatalf("got %v, want an *ExpressionError", err)
	}
	got := expression.Error{Line: e.Line, Column: e.Column, Text: e.Text, Reason: e.Reason}
	if got != *e.At || e.Where() != e.At.Error() {
		t.Errorf("got %+v and %q, want %+v", got, e.Where(), *e.At)
	}
}
