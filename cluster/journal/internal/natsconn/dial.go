package natsconn

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

// A frozen or unreachable server does not close its connections. The client switches to another server after two
// unanswered pings or a dial timeout.
const (
	DialTimeout = 3 * time.Second
	pingEvery   = 2 * time.Second
)

// dialAttempts limits the attempts at a first connection that time out.
const dialAttempts = 5

// Dialer connects to the log's servers.
type Dialer struct {
	Node      string
	Logger    zerolog.Logger
	InProcess nats.InProcessConnProvider // the embedded server; nil for other servers
	URLs      string                     // of the other servers
	Options   []nats.Option              // for the other servers
	Sockets   *Sockets                   // set if the other servers are core nodes
}

// Dial opens a connection. use names it in the log output of the node and the server.
func (d Dialer) Dial(use string, more ...nats.Option) (*nats.Conn, error) {
	log := d.Logger.With().Str("component", "log").Str("connection", use).Logger()
	opts := []nats.Option{
		nats.Name(d.Node + " " + use),
		nats.Timeout(jsclient.Timeout),
		nats.MaxReconnects(-1),
		nats.ReconnectWait(250 * time.Millisecond),
		// While disconnected, fail a publish immediately instead of buffering it.
		nats.ReconnectBufSize(-1),
		nats.NoCallbacksAfterClientClose(),
		nats.DisconnectErrHandler(func(_ *nats.Conn, err error) { log.Warn().Err(err).Msg("the connection to the log was lost") }),
		nats.ReconnectHandler(func(*nats.Conn) { log.Info().Msg("reconnected to the log") }),
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) {
			if !errors.Is(err, nats.ErrSlowConsumer) {
				log.Error().Err(err).Msg("error on the connection to the log")
			}
		}),
	}
	if use == "read" {
		opts = append(opts, nats.SyncQueueLen(jsclient.ReaderQueue))
	}
	if d.InProcess != nil {
		opts = append(opts, nats.InProcessServer(d.InProcess))
	} else {
		opts = append(opts, nats.Timeout(DialTimeout), nats.PingInterval(pingEvery), nats.MaxPingsOutstanding(2))
	}
	if d.Sockets != nil {
		opts = append(opts, nats.RetryOnFailedConnect(true), nats.SetCustomDialer(d.Sockets.dialer(use)))
	}
	return connectPatiently(d.URLs, slices.Concat(opts, d.Options, more))
}

// connectPatiently repeats a first connection that times out. The timeout is short so that a failover is quick, but a
// server that is busy for a moment must not keep a node from starting.
func connectPatiently(urls string, opts []nats.Option) (nc *nats.Conn, err error) {
	for range dialAttempts {
		nc, err = nats.Connect(urls, opts...)
		if failure, ok := errors.AsType[net.Error](err); !ok || !failure.Timeout() {
			break
		}
	}
	return nc, err
}

// DialError adds a remedy to a failure to connect.
func DialError(path string, err error) error {
	if bad, ok := errors.AsType[*url.Error](err); ok {
		err = fmt.Errorf("%s: invalid URL", bad.Op) // the original quotes the URL with its password
	}
	_, certificate := errors.AsType[*tls.CertificateVerificationError](err)
	_, file := errors.AsType[*fs.PathError](err)
	_, network := errors.AsType[net.Error](err)
	text := strings.ToLower(err.Error())
	err = fmt.Errorf("%w: %w", stream.ErrUnavailable, err)
	var remedy string
	switch {
	case file:
		remedy = "check the path, and that this user can read the file"
	case certificate:
		remedy = "set log.tls.ca to the authority that signed the servers' certificates, and use their host names in log.url"
	case strings.Contains(text, "maximum"):
		remedy = "raise max_connections on the servers and the account; each node needs five"
	case strings.Contains(text, "authorization"), strings.Contains(text, "authentication"):
		remedy = "check log.credentials, log.user and log.password, or log.token"
	case strings.Contains(text, "remote error: tls"):
		remedy = "check that the servers accept the certificate in log.tls.cert"
	case network, errors.Is(err, io.EOF), errors.Is(err, nats.ErrNoServers), errors.Is(err, nats.ErrTimeout):
		return logerr.Store(path, err, "check that the NATS server is running and that the URL is correct")
	default:
		remedy = "check log.url, log.credentials and log.tls"
	}
	return logerr.Store(path, logerr.FinalError{Err: err}, remedy)
}
