// Package storeerr defines the errors for a store or backup that cannot be used. Package journal exports them.
package storeerr

import (
	"errors"
	"fmt"
)

// Sentinel errors, for use with errors.Is.
var (
	ErrLocked    = errors.New("the store is in use by another process")
	ErrForeign   = errors.New("the data is incompatible or damaged")
	ErrNewer     = errors.New("the store was written by a newer release")
	ErrRestoring = errors.New("a restore into the log is in progress or was interrupted")
)

// StoreError reports which store could not be opened, why, and how to fix it. Err is or wraps one of the
// journal's sentinel errors or an operating system error.
type StoreError struct {
	Path string // directory, or URL of an external server
	Err  error
	Do   string // the remedy, for the operator
}

// New returns a *StoreError.
func New(path string, err error, remedy string) error {
	return &StoreError{Path: path, Err: err, Do: remedy}
}

func (e *StoreError) Error() string { return fmt.Sprintf("store %s: %v; %s", e.Path, e.Err, e.Do) }

// Unwrap returns Err.
func (e *StoreError) Unwrap() error { return e.Err }

// ShardCountError is returned by Open if the log was created with a different number of shards. The number
// cannot be changed after the log is created.
type ShardCountError struct {
	Path   string
	Stored int // shard count of the log
	Wanted int // shard count in Config
}

func (e *ShardCountError) Error() string {
	return fmt.Sprintf("store %s: it was created with %d shards, but the configuration has %d; "+
		"set the shard count to %d, or start with an empty store", e.Path, e.Stored, e.Wanted, e.Stored)
}
