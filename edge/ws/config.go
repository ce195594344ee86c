package ws

import (
	"cmp"
	"context"
	"net/netip"
	"net/url"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/ingest"
)

// Path is where the SDKs expect the endpoint.
const Path = "/connection/websocket"

// Log is the event log. *journal.Journal implements it.
type Log interface {
	Epoch() string
	// Live subscribes before it returns, and calls fn in log order from one goroutine per subscription. Call stop at
	// most once to unsubscribe.
	Live(pattern string, fn func(eventlog.Entry)) (stop func(), err error)
	// Resumed returns a channel that is closed when the live connection is restored after an outage.
	Resumed() <-chan struct{}
	// News returns the newest sequence of each channel that has entries after the given sequence. The result is
	// complete up to upTo.
	News(ctx context.Context, channels []string, after uint64) (newest map[string]uint64, upTo uint64, err error)
	// Recent is like News, but uses only this node's memory. ok is false if that does not reach back to after.
	Recent(channels []string, after uint64) (newest map[string]uint64, upTo uint64, ok bool)
	// Bounds returns the first and last stored sequence; first is last+1 if the log is empty.
	Bounds(ctx context.Context) (first, last uint64, err error)
	// History and HistoryLast see every entry that was appended before the call.
	History(ctx context.Context, channel string, after uint64, limit int) ([]eventlog.Entry, error)
	HistoryLast(ctx context.Context, channel string, limit int) ([]eventlog.Entry, error)
	// HasEvent reports whether an entry is still stored.
	HasEvent(ctx context.Context, seq uint64) (bool, error)
}

// Publisher accepts events. Publish returns once the event is stored durably, or returns an *ingest.Reject that
// explains why the event was rejected.
type Publisher interface {
	Publish(ctx context.Context, d ingest.Draft) (ingest.Receipt, error)
}

// Config configures a Server. Log and Publisher are required, and so is either Insecure or at least one of
// TokenKeys, PublicKeys and JWKS. The caller must have validated the URLs, the claims and the limits.
type Config struct {
	Log       Log
	Publisher Publisher
	Nodes     Nodes  // nil on a single node
	Node      string // this node's name in the cluster; empty on a single node
	// Revocations rejects tokens before they expire. It may be nil.
	Revocations *access.Revocations
	// Weddings provides the state of channels such as wedsync:wedding:c1. If it is nil, those channels stay empty.
	Weddings Weddings

	// TokenKeys verify HS256 client tokens. A token may match any of them, which allows key rotation. Each key
	// must have at least 32 bytes (RFC 7518 section 3.2).
	TokenKeys []event.Secret
	// PublicKeys verify RS256 and ES256 tokens. Each is a PEM-encoded RSA key of at least 2048 bits or ECDSA
	// P-256 key. A token may match any of them.
	PublicKeys []string
	// JWKS is the URL of a set of further public keys (RFC 7517). It must use https, or http on loopback. The
	// token's kid selects the key. The set is cached according to Cache-Control, and fetched again when a token
	// has an unknown kid.
	JWKS string
	// Issuer and Audience, if set, must appear in a token's iss and aud claims. With JWKS, they do not apply to TokenKeys.
	Issuer, Audience string
	// ChannelsClaim is the path of a claim that adds to a token's channels claim, such as "app_metadata.channels".
	// The weddingViewer claim may be beside it.
	ChannelsClaim string
	// ChannelTemplates add to a token's channels claim too. Each is a pattern in which a segment such as {sub} or
	// {app_metadata.weddings} stands for each value of that claim.
	ChannelTemplates []string
	// Visitors are patterns for the channels that clients without a token may subscribe to and read the history
	// of. By default such clients are rejected.
	Visitors []string
	// RPC is the URL of the application's HTTP endpoint for client RPC calls. If it is empty, RPC is disabled.
	RPC string
	// AskConnect is the URL at which the application identifies clients that connect without a token.
	// AskSubscribe is the URL at which it authorizes subscriptions that no token covers. If a URL is empty,
	// those requests are rejected.
	AskConnect, AskSubscribe string
	// Insecure accepts every client without a token and allows everything. It is for development only, and
	// cannot be combined with keys.
	Insecure bool
	// AllowedOrigins are the web origins whose pages may connect, such as "https://app.example.com", or "*" for
	// all. By default only the server's own host is allowed, and loopback origins if the server is reached on
	// loopback. Requests without an Origin header do not come from browsers and are always allowed.
	AllowedOrigins []string

	// Deflate compresses messages for clients that offer permessage-deflate (RFC 7692). It costs CPU time per
	// message and client, and about 10 KiB of memory during each write.
	Deflate bool

	// Version is reported to clients; default "wedsync".
	Version string

	// PingInterval is the time between pings; default 25 s. It must be a whole number of seconds.
	PingInterval time.Duration
	// PongTimeout limits the time to respond to a ping; default 8 s; if exceeded: CloseNoPong. It must be shorter than PingInterval.
	PongTimeout time.Duration
	// ConnectTimeout limits the time to send the connect command; default 10 s; if exceeded: CloseConnectTimeout. It also limits how long writing
	// the handshake response may take.
	ConnectTimeout time.Duration
	// CommandTimeout limits the time that a command waits for the log; default 20 s; if exceeded: ErrInternal. The default is longer than the
	// log's own publish timeout.
	CommandTimeout time.Duration
	// NodeTimeout limits the time for other nodes to respond, as to "presence"; default 3 s; if exceeded: their clients are left out. The default
	// is shorter than the SDKs' reply timeout.
	NodeTimeout time.Duration
	// ExpiryGrace limits the time to refresh a token after it has expired; default 25 s; if exceeded: CloseExpired.
	ExpiryGrace time.Duration
	// CheckInterval is how often the server checks the log for live entries that it missed; default 2 s.
	CheckInterval time.Duration
	// LogAge is the log's retention period. Clients on idle channels are asked to resubscribe before their
	// positions expire. The default, 0, means that the log keeps events forever.
	LogAge time.Duration
	// CloseTimeout limits the final write and the wait for the client's close frame; default 1 s.
	CloseTimeout time.Duration

	// DrainTime is the period over which Shutdown spreads its disconnects. The default, 0, disconnects all
	// clients immediately.
	DrainTime time.Duration

	// MaxTokenAge limits the age of a token that has "iat" but no "exp" (setting ws.maxTokenAge); default 24 h; if exceeded: ErrTokenExpired.
	MaxTokenAge time.Duration

	MaxConnections int // clients per node (setting ws.maxClients); default 20,000; if exceeded: too_many_clients
	// MaxPerAddress limits the clients per IP address (setting ws.maxPerAddress); default 0, unlimited; if exceeded: too_many_connections_of_address.
	MaxPerAddress int
	// MaxPerUser limits the clients per user (setting ws.maxPerUser); default 0, unlimited; if exceeded: CloseUserLimit for the oldest.
	MaxPerUser int
	// TrustedProxies are the proxies whose X-Forwarded-For header is trusted for the client's address.
	TrustedProxies []netip.Prefix

	MaxSubscriptions int // subscriptions per client (setting ws.maxSubscriptions); default 256; if exceeded: ErrLimitExceeded
	MaxMessageBytes  int // size of a client's message (setting ws.maxMessage); default 512 KiB; if exceeded: CloseMessageSize
	// QueueBytes limits the bytes queued for a slow client (setting ws.clientBuffer); default 1 MiB, at least 4 KiB; if exceeded: CloseSlow, but
	// an empty queue accepts one message of any size.
	QueueBytes int
	// MaxRecover limits the events in a recovery or history reply; default 1000; if exceeded: the other missed events follow the reply, and
	// history needs further calls.
	MaxRecover int
	// MaxRecoverBytes limits the size of a recovery or history reply; default 1 MiB; if exceeded: as for the number of its events.
	MaxRecoverBytes int
	// MaxPresent limits the clients in a channel's presence list, on all nodes; default 2,000; if exceeded: ErrLimitExceeded, and only the counts
	// are available.
	MaxPresent int

	Registerer prometheus.Registerer // if nil, metrics are not exported
	Logger     zerolog.Logger
	Clock      *clock.Clock     // nil is the real time
	Now        func() time.Time // default Clock.Now; decides whether a token has expired
}

// WithDefaults returns the configuration with zero fields filled in.
func (c Config) WithDefaults() Config {
	c.Version = cmp.Or(c.Version, "wedsync")
	c.PingInterval = cmp.Or(c.PingInterval, 25*time.Second)
	c.PongTimeout = cmp.Or(c.PongTimeout, 8*time.Second)
	c.ConnectTimeout = cmp.Or(c.ConnectTimeout, 10*time.Second)
	c.CommandTimeout = cmp.Or(c.CommandTimeout, 20*time.Second)
	c.NodeTimeout = cmp.Or(c.NodeTimeout, 3*time.Second)
	c.ExpiryGrace = cmp.Or(c.ExpiryGrace, 25*time.Second)
	c.CheckInterval = cmp.Or(c.CheckInterval, 2*time.Second)
	c.CloseTimeout = cmp.Or(c.CloseTimeout, time.Second)
	c.MaxTokenAge = cmp.Or(c.MaxTokenAge, 24*time.Hour)
	c.MaxConnections = cmp.Or(c.MaxConnections, 20_000)
	c.MaxSubscriptions = cmp.Or(c.MaxSubscriptions, 256)
	c.MaxMessageBytes = cmp.Or(c.MaxMessageBytes, 512<<10)
	c.QueueBytes = cmp.Or(c.QueueBytes, 1<<20)
	c.MaxRecover = cmp.Or(c.MaxRecover, 1000)
	c.MaxPresent = cmp.Or(c.MaxPresent, 2000)
	c.MaxRecoverBytes = cmp.Or(c.MaxRecoverBytes, 1<<20)
	if c.Now == nil {
		c.Now = c.Clock.Now
	}
	return c
}

// GoodRPC reports whether address is empty or a valid http or https URL for the application.
func GoodRPC(address string) bool {
	u, err := url.Parse(address)
	web := err == nil && (u.Scheme == "https" || u.Scheme == "http")
	return address == "" || web && u.Host != ""
}

// GoodJWKS reports whether address is empty or a safe URL to fetch keys from: https, or http on loopback.
func GoodJWKS(address string) bool {
	if address == "" {
		return true
	}
	u, err := url.Parse(address)
	if err != nil || u.Host == "" {
		return false
	}
	return u.Scheme == "https" || u.Scheme == "http" && loopback(u.Hostname())
}
