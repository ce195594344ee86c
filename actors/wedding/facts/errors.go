package facts

import (
	"errors"
	"fmt"

	"github.com/wedsync/wedsync/actors/event"
)

// ErrNotFound means that there is no such wedding or person, or that a token is invalid.
var ErrNotFound = errors.New("wedding: not found")

// ErrChanged means that an answer or an edit is about an outdated version.
var ErrChanged = errors.New("wedding: it has changed since that version")

// ErrOver means that a wedding has taken place, so it accepts no more answers.
var ErrOver = errors.New("wedding: it is over")

// InvalidField returns the error for one field of a request. Its reason is formatted by [fmt.Sprintf].
func InvalidField(field, format string, args ...any) *event.FieldError {
	return &event.FieldError{Field: field, Reason: fmt.Sprintf(format, args...)}
}
