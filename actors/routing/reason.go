package routing

import (
	"errors"
	"fmt"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/expression"
	"github.com/wedsync/wedsync/actors/internal/origin"
)

// panicError wraps the value that an adapter panicked with.
type panicError struct{ reason any }

func (e *panicError) Error() string { return fmt.Sprintf("the adapter panicked: %.500v", e.reason) }

// Recovered recovers from an adapter's panic and stores it in *err. It must be called directly by defer.
func Recovered(err *error) {
	if reason := recover(); reason != nil {
		*err = &panicError{reason}
	}
}

// Reason returns the reason code to record for a delivery that failed with err.
func Reason(err error) string {
	var settings *adapter.SettingsError
	var broke *panicError
	var wrong *expression.Error
	var refusal *origin.RefusalError
	switch {
	case errors.As(err, &refusal):
		return refusal.Reason
	case errors.As(err, &wrong):
		return event.ReasonExpression
	case errors.As(err, &broke):
		return event.ReasonPanic
	case errors.As(err, &settings):
		return event.ReasonMisconfigured
	case errors.Is(err, adapter.ErrUnsupported):
		return event.ReasonUnsupported
	default:
		return event.ReasonEncode
	}
}
