package journal

import (
	"errors"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/internal/storeerr"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Sentinel errors, for use with errors.Is.
var (
	ErrLocked      = storeerr.ErrLocked
	ErrForeign     = storeerr.ErrForeign
	ErrNewer       = storeerr.ErrNewer
	ErrFull        = stream.ErrFull
	ErrUnavailable = stream.ErrUnavailable
	ErrClosed      = stream.ErrClosed
	ErrNotFound    = stream.ErrNotFound
	ErrConflict    = stream.ErrConflict
	ErrLost        = lease.ErrLost
	ErrTaken       = errors.New("another node has worked on the shard: take it over again")
	ErrTooLarge    = stream.ErrTooLarge
	ErrRestoring   = storeerr.ErrRestoring
	ErrNotEmpty    = errors.New("a log already exists")
)

// StoreError reports which store could not be opened, why, and how to fix it. Err is or wraps one of this
// package's sentinel errors or an operating system error.
type StoreError = storeerr.StoreError

// ShardCountError is returned by Open if the log was created with a different number of shards. The number
// cannot be changed after the log is created.
type ShardCountError = storeerr.ShardCountError

// JetStream error codes that nats.go has no names for; see errors.json of nats-server.
const (
	codeNoPeers      jetstream.ErrorCode = 10005 // too few servers are available for the replicas
	codeNotAvailable jetstream.ErrorCode = 10008 // JetStream system temporarily unavailable
)
