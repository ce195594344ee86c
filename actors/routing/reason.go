package routing

import (
	"errors"
	"fmt"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/expression"
	"github.com/wedsync/wedsync/actors/event/origin"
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
	var refusal *origin.RefusalError
	switch {
	case errors.As(err, &refusal):
		return refusal.Reason
	case errors.As(err, new(*expression.Error)):
		return event.ReasonExpression
	case errors.As(err, new(*panicError)):
		return event.ReasonPanic
	case errors.As(err, new(*contract.SettingsError)):
		return event.ReasonMisconfigured
	case errors.Is(err, contract.ErrUnsupported):
		return event.ReasonUnsupported
	default:
		return event.ReasonEncode
	}
}
