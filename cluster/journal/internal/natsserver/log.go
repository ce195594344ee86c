package natsserver

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal/internal/connfilter"
)

var _ server.Logger = (*Log)(nil)

// Log forwards the embedded server's warnings and errors, and remembers its first fatal error.
type Log struct {
	Logger zerolog.Logger
	// WriteFailed is called when the server closes a part of the log until its next start. It is optional, and must not block.
	WriteFailed func(message string)
	// SyncFailed is called first if the cause is a failed sync. It is optional, and must not block.
	SyncFailed func(error)
	// Corrupt, if not nil, receives the path of a block that the server is about to cut off. The server holds its locks meanwhile.
	Corrupt func(path string)

	mu    sync.Mutex
	fatal string
}

// Noticef discards the message.
func (l *Log) Noticef(string, ...any) {}

// Debugf discards the message.
func (l *Log) Debugf(string, ...any) {}

// Tracef discards the message.
func (l *Log) Tracef(string, ...any) {}

// expectedWarning matches the warnings that certificates are not checked against host names (see journal.Cluster.TLS),
// those about streams during shutdown, and those about a replica that is catching up.
var expectedWarning = regexp.MustCompile(`will not be verified|store is closed|blocking snapshot|Falling behind in health check|no longer falling behind`)

// Warnf drops the expected warnings.
func (l *Log) Warnf(format string, v ...any) {
	text := fmt.Sprintf(format, v...)
	if expectedWarning.MatchString(text) {
		return
	}
	l.Logger.Warn().Msg(text)
	if match := corruptBlock.FindStringSubmatch(text); match != nil && l.Corrupt != nil {
		l.Corrupt(match[1])
	}
}

var corruptBlock = regexp.MustCompile(`^Filestore \S+ indexCacheBuf corrupt record state in (.+): dlen `)

// brokenConnection matches the errors of a connection whose other end has stopped or stalled. The server reconnects.
var brokenConnection = regexp.MustCompile(` - [cr]id:.*(broken pipe|connection reset by peer|closed network connection|EOF|i/o timeout|handshake timeout)$`)

// writeError matches the message with which the server gives up a stream or a Raft group. Asking the server would take
// the locks that it holds during a write.
var writeError = regexp.MustCompile(`^(?:RAFT|Filestore|JetStream stream|JetStream cluster meta).* [Cc]ritical write error: (.*)`)

// syncError matches the text of an *os.PathError from a sync, which may be wrapped.
var syncError = regexp.MustCompile(`(^|: )sync `)

func (l *Log) reportWriteError(cause string) {
	if l.SyncFailed != nil && syncError.MatchString(cause) {
		l.SyncFailed(errors.New(cause))
	}
	if l.WriteFailed != nil {
		l.WriteFailed(cause)
	}
}

// Errorf drops the first failure to connect to a node, which is normal when nodes start or stop together. A
// lasting failure is logged later (see routeReports).
func (l *Log) Errorf(format string, v ...any) {
	text := fmt.Sprintf(format, v...)
	if m := writeError.FindStringSubmatch(text); m != nil {
		l.reportWriteError(m[1])
	}
	if strings.Contains(text, "connect to route (attempt 1)") || isRefusal(text) {
		return
	}
	if brokenConnection.MatchString(text) {
		l.Logger.Warn().Msg(text)
		return
	}
	l.Logger.Error().Msg(text)
}

// isRefusal reports whether a message is about a handshake that a connfilter.Filter has refused, which recurs every second. A node that
// refuses a route for another reason logs that reason itself.
func isRefusal(text string) bool {
	return strings.Contains(text, connfilter.ErrSteppedAside.Error()) || strings.Contains(text, "route handshake error: remote error: tls: bad certificate")
}

// Fatalf records the error. The server then shuts down, but the process keeps running.
func (l *Log) Fatalf(format string, v ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.fatal == "" {
		l.fatal = fmt.Sprintf(format, v...)
	}
}

// Fatal returns the first fatal error, or "" if there was none.
func (l *Log) Fatal() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.fatal
}
