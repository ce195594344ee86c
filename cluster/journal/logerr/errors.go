// Package logerr has the errors that the parts of the log share, and decides which of them are temporary.
package logerr

import (
	"errors"
	"fmt"
	"slices"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/stream"
)

// Sentinel errors, for use with errors.Is.
var (
	ErrLocked    = errors.New("the store is in use by another process")
	ErrForeign   = errors.New("the data is incompatible or damaged")
	ErrNewer     = errors.New("the store was written by a newer release")
	ErrTaken     = errors.New("another node has worked on the shard: take it over again")
	ErrRestoring = errors.New("a restore into the log is in progress or was interrupted")
	ErrExternal  = errors.New("the log is stored on external NATS servers")
	ErrNotEmpty  = errors.New("a log already exists")

	// ErrDamaged means that files of the log have lost data.
	ErrDamaged = errors.New("the log is damaged")
	// ErrStopped means that the embedded log has shut itself down. It does not recover until it is opened again.
	ErrStopped = errors.New("the log has stopped after an error of its disk")
)

// StoreError reports which store could not be opened, why, and how to fix it. Err is or wraps one of this package's sentinel
// errors or an operating system error.
type StoreError struct {
	Path string // directory, or URL of an external server
	Err  error
	Do   string // the remedy, for the operator
}

func (e *StoreError) Error() string { return fmt.Sprintf("store %s: %v; %s", e.Path, e.Err, e.Do) }

// Unwrap returns Err.
func (e *StoreError) Unwrap() error { return e.Err }

// Store returns a *StoreError.
func Store(path string, err error, remedy string) error {
	return &StoreError{path, err, remedy}
}

// WithRemedy wraps a failure to create or open a stream or bucket, and adds a remedy.
func WithRemedy(path string, err error) error {
	kind := stream.KindOf(err)
	do := "check the NATS server's log output"
	switch {
	case errors.Is(kind, stream.ErrFull):
		do = "free disk space, raise MaxStore, or lower the sizes of the streams"
	case errors.Is(kind, stream.ErrUnavailable):
		do = "check that JetStream is enabled and responding"
	case errors.Is(err, jetstream.ErrStreamNameAlreadyInUse):
		do = "give wedsync a NATS account of its own"
	}
	if kind != nil {
		err = fmt.Errorf("%w: %w", kind, err)
	}
	return Store(path, err, do)
}

// ShardCountError is returned by Open if the log was created with a different number of shards. Only RestoreLog can change the
// number.
type ShardCountError struct {
	Path   string
	Stored int // shard count of the log
	Wanted int // shard count in Config
}

func (e *ShardCountError) Error() string {
	return fmt.Sprintf("store %s: it was created with %d shards, but the configuration has %d; "+
		"set the shard count to %d, or raise it with a backup (see docs/operate/backup.md)", e.Path, e.Stored, e.Wanted, e.Stored)
}

// FinalError marks an error that only the operator can fix.
type FinalError struct{ Err error }

func (e FinalError) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e FinalError) Unwrap() error { return e.Err }

// CodeNoPeers means that too few servers are available for the replicas; see errors.json of nats-server.
const CodeNoPeers jetstream.ErrorCode = 10005

// HasCode reports whether err is a JetStream error with one of the codes.
func HasCode(err error, codes ...jetstream.ErrorCode) bool {
	api, ok := errors.AsType[*jetstream.APIError](err)
	return ok && slices.Contains(codes, api.ErrorCode)
}
