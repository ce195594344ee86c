package embedded

import (
	"time"

	"github.com/rs/zerolog"
)

// Config configures Start.
type Config struct {
	// Dir is the data directory. The engine's files are in Dir/clickhouse, which is created if necessary. Required.
	Dir string
	// Library is the path of libchdb.so or of a clickhouse binary. By default, Start searches for one.
	Library string
	// Port is the native protocol's port on 127.0.0.1. The default is the port last used with this directory,
	// or any free port if that is taken.
	Port int
	// LockWait is how long to wait for another engine to release the directory. The engine of a node that was
	// just killed may still be exiting. Default 10 s.
	LockWait time.Duration
	// Logger receives the engine's warnings and errors at debug level. Default: none.
	Logger zerolog.Logger
}

// memory limits the engine's memory, in bytes.
const memory = 1 << 30
