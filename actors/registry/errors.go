package registry

import (
	"context"
	"errors"
	"fmt"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Errors that callers can test for with errors.Is.
var (
	// ErrNotFound means that no integration or mapping has the given ID.
	ErrNotFound = errors.New("not found")
	// ErrConflict means that the record has changed since the given revision. Read it again and retry.
	ErrConflict = errors.New("modified by another request since it was read")
	// ErrClosed means that the registry is closed.
	ErrClosed = errors.New("the registry is closed")
)

// InvalidError reports why an integration or mapping was rejected. It wraps the cause: a *contract.SettingsError
// for invalid settings or secrets, a *contract.UnknownVendorError, an *event.ChannelError or a plain error.
type InvalidError struct {
	What string // "integration" or "mapping"
	ID   string // as given; it may itself be invalid
	Err  error
}

func (e *InvalidError) Error() string {
	if e.What == "mapping" {
		return e.Err.Error() // the error already names the mapping
	}
	return fmt.Sprintf("%s %.80s: %v", e.What, e.ID, e.Err)
}

// Unwrap returns the cause.
func (e *InvalidError) Unwrap() error { return e.Err }

// settingsError returns a *contract.SettingsError, or nil if there are no problems.
func settingsError(vendor string, problems []contract.Problem) error {
	if len(problems) == 0 {
		return nil
	}
	return &contract.SettingsError{Vendor: vendor, Problems: problems}
}

// storeError converts the error of a bucket write to a registry error.
func storeError(key string, err error) error {
	if errors.Is(err, stream.ErrConflict) {
		return fmt.Errorf("%s: %w", key, ErrConflict)
	}
	return err // the error already names the bucket and the key
}

// notVisibleError returns the error for a write that was stored, but did not reach the index before the wait ended.
func notVisibleError(key string, cause error) error {
	if errors.Is(cause, context.DeadlineExceeded) || errors.Is(cause, context.Canceled) {
		return fmt.Errorf("%s: stored, but not yet visible on this node: %w", key, cause)
	}
	return fmt.Errorf("%s: %w", key, cause)
}
