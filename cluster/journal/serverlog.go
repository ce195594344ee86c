package journal

import (
	"fmt"
	"strings"
	"sync"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/rs/zerolog"
)

var _ server.Logger = (*serverLog)(nil)

// serverLog forwards the embedded server's warnings and errors, and remembers its first fatal error.
type serverLog struct {
	log zerolog.Logger

	mu    sync.Mutex
	fatal string
}

func (l *serverLog) Noticef(string, ...any) {}
func (l *serverLog) Debugf(string, ...any)  {}
func (l *serverLog) Tracef(string, ...any)  {}

// Warnf drops expected warnings: that certificates are not checked against host names (see Cluster.TLS), and
// those about streams during shutdown.
func (l *serverLog) Warnf(format string, v ...any) {
	text := fmt.Sprintf(format, v...)
	if strings.Contains(text, "will not be verified") || strings.Contains(text, "store is closed") || strings.Contains(text, "blocking snapshot") {
		return
	}
	l.log.Warn().Msg(text)
}

// Errorf drops the first failure to connect to a node, which is normal when nodes start or stop together. A
// lasting failure is logged later (see routeReports).
func (l *serverLog) Errorf(format string, v ...any) {
	text := fmt.Sprintf(format, v...)
	if strings.Contains(text, "connect to route (attempt 1)") {
		return
	}
	l.log.Error().Msg(text)
}

// Fatalf records the error. The server then shuts down, but the process keeps running.
func (l *serverLog) Fatalf(format string, v ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.fatal == "" {
		l.fatal = fmt.Sprintf(format, v...)
	}
}

func (l *serverLog) reason() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.fatal
}
