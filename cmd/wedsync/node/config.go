package node

import (
	"strings"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/edge/admin"
	"github.com/wedsync/wedsync/edge/api"
)

// Config holds all settings of a node. Each setting has a dotted key, such as http.addr, and is documented in
// wedsync.example.yaml.
type Config struct {
	Node struct {
		Name string `koanf:"name"` // default: the host name
	} `koanf:"node"`
	Cluster    ClusterConfig    `koanf:"cluster"`
	Data       string           `koanf:"data"` // folder for the log, keys and embedded ClickHouse; not shared between nodes
	HTTP       HTTPConfig       `koanf:"http"`
	API        APIConfig        `koanf:"api"`
	Portal     PortalConfig     `koanf:"portal"`
	Contacts   ContactsConfig   `koanf:"contacts"`
	Planner    PlannerConfig    `koanf:"planner"`
	Reminders  RemindersConfig  `koanf:"reminders"`
	WS         WSConfig         `koanf:"ws"`
	Log        LogConfig        `koanf:"log"`
	Outbox     OutboxConfig     `koanf:"outbox"`
	ClickHouse ClickHouseConfig `koanf:"clickhouse"`
	Delivery   DeliveryConfig   `koanf:"delivery"`
	Owners     OwnersConfig     `koanf:"owners"`
	Weddings   WeddingsConfig   `koanf:"weddings"`
	Preflight  PreflightConfig  `koanf:"preflight"`
	Alerts     AlertsConfig     `koanf:"alerts"`
	Secrets    SecretsConfig    `koanf:"secrets"`
	Logging    LoggingConfig    `koanf:"logging"`
	Tracing    TracingConfig    `koanf:"tracing"`
	Shutdown   time.Duration    `koanf:"shutdown"` // time from SIGTERM until in-flight calls are requeued

	Logger zerolog.Logger `koanf:"-"` // for embedding; filtered by Logging.Level; the zero value logs nothing
}

// ClusterConfig makes the node a member of a cluster.
type ClusterConfig struct {
	Bind      string       `koanf:"bind"`      // host:port for gossip; the log uses the next two ports
	Advertise string       `koanf:"advertise"` // host:port at which other nodes reach Bind; default: Bind
	Join      []string     `koanf:"join"`      // Bind addresses of the core nodes; may include this node
	Key       event.Secret `koanf:"key"`       // shared by all nodes: 32 random bytes in base64
	Roles     []string     `koanf:"roles"`     // core, worker, edge
	// ProbeInterval is how often a node checks that another node is alive.
	ProbeInterval time.Duration `koanf:"probeInterval"`
}

// Enabled reports whether the node is a member of a cluster.
func (c ClusterConfig) Enabled() bool { return c.Bind != "" || len(c.Join) > 0 }

// withDefaultBind returns c with the default Bind address, if clustering is enabled and Bind is empty.
func (c ClusterConfig) withDefaultBind() ClusterConfig {
	if c.Enabled() {
		or(&c.Bind, "127.0.0.1:7946")
	}
	return c
}

// HTTPConfig configures the HTTP server, which serves the API, webhooks, WebSockets and metrics.
type HTTPConfig struct {
	Addr        string `koanf:"addr"`        // host:port; port 0 picks a free port
	AllowPublic bool   `koanf:"allowPublic"` // if false, Addr must be a loopback address
	PublishRate int    `koanf:"publishRate"` // events per second for each API key or WebSocket user
}

// APIConfig configures access to the HTTP API.
type APIConfig struct {
	Key event.Secret `koanf:"key"` // the admin key; default: <data>/api.key, generated on first start
	// RequireOwner rejects integrations that have neither an owner nor "everybody: true".
	RequireOwner bool `koanf:"requireOwner"`
	// SessionIdle is the idle timeout of admin page sessions. If it is zero, a session lasts twelve hours.
	SessionIdle time.Duration    `koanf:"sessionIdle"`
	OIDC        admin.OIDCConfig `koanf:"oidc"`
}

// PortalConfig configures the portal for suppliers and couples.
type PortalConfig struct {
	URL      string       `koanf:"url"`      // public URL of the node; default: the address at which a link was requested
	Frames   []string     `koanf:"frames"`   // origins that may embed the portal in a frame
	Channels []string     `koanf:"channels"` // patterns of the channels that belong to an owner
	Accounts []string     `koanf:"accounts"` // integrations through which owners can receive notifications
	Google   GoogleConfig `koanf:"google"`
}

// GoogleConfig is the OAuth client with which suppliers connect their Google calendars.
type GoogleConfig struct {
	ClientID     string       `koanf:"clientId"`
	ClientSecret event.Secret `koanf:"clientSecret"`
	URL          string       `koanf:"url"` // a test server that replaces Google
}

// RemindersConfig says when participants who have not confirmed a change are asked again. See [wedding.Reminders].
type RemindersConfig struct {
	Enabled bool          `koanf:"enabled"`
	MinWait time.Duration `koanf:"minWait"`
	MaxWait time.Duration `koanf:"maxWait"`
	Count   int           `koanf:"count"`
	PerDay  int           `koanf:"perDay"`
}

// WSConfig configures the WebSocket server.
type WSConfig struct {
	TokenKeys        []event.Secret `koanf:"tokenKeys"`        // HMAC keys for client JWTs; default: <data>/ws.key, generated on first start
	PublicKeys       []string       `koanf:"publicKeys"`       // PEM keys for client JWTs signed with RS256 or ES256
	JWKS             string         `koanf:"jwks"`             // URL of more public keys
	RPC              string         `koanf:"rpc"`              // application URL that handles client RPCs
	AskConnect       string         `koanf:"askConnect"`       // application URL that authenticates clients without a token
	AskSubscribe     string         `koanf:"askSubscribe"`     // application URL that authorizes subscriptions beyond a token's claims
	Issuer           string         `koanf:"issuer"`           // required iss claim; empty accepts any
	Audience         string         `koanf:"audience"`         // required aud claim; empty accepts any
	ChannelsClaim    string         `koanf:"channelsClaim"`    // path of another claim that lists a token's channels
	ChannelTemplates []string       `koanf:"channelTemplates"` // channels that are filled from a token's claims
	MaxTokenAge      time.Duration  `koanf:"maxTokenAge"`      // lifetime of tokens without exp, counted from iat; 0 is unlimited
	Insecure         bool           `koanf:"insecure"`         // clients need no token; for development
	Visitors         []string       `koanf:"visitors"`         // channels and patterns for clients without a token
	Origins          []string       `koanf:"origins"`          // allowed browser origins besides the node's own; "*" allows any
	MaxClients       int            `koanf:"maxClients"`       // concurrent connections
	MaxPerAddress    int            `koanf:"maxPerAddress"`    // connections per IP address; 0 is unlimited
	MaxPerUser       int            `koanf:"maxPerUser"`       // connections per user; 0 is unlimited
	TrustedProxies   []string       `koanf:"trustedProxies"`   // networks (CIDR) of proxies whose X-Forwarded-For is trusted
	DrainTime        time.Duration  `koanf:"drainTime"`        // period over which clients are disconnected at shutdown
	MaxSubscriptions int            `koanf:"maxSubscriptions"` // subscriptions per client
	MaxMessage       Size           `koanf:"maxMessage"`       // largest message accepted from a client
	ClientBuffer     Size           `koanf:"clientBuffer"`     // send buffer per client; a client that overflows it is disconnected
	PingInterval     time.Duration  `koanf:"pingInterval"`     // whole seconds
	Deflate          bool           `koanf:"deflate"`          // permessage-deflate, for clients that offer it
}

// LogConfig configures the log, which stores events, pending deliveries, dead letters and records.
type LogConfig struct {
	URL          string        `koanf:"url"`        // external NATS servers, separated by commas; empty uses the embedded server
	Shards       int           `koanf:"shards"`     // 0 means the log's own number
	SyncAlways   bool          `koanf:"syncAlways"` // sync to disk before responding; default true, see [Config.WithDefaults]
	EventAge     time.Duration `koanf:"eventAge"`
	MaxStore     Size          `koanf:"maxStore"` // total size limit; 0 derives it from the disk size
	EventBytes   Size          `koanf:"eventBytes"`
	WorkBytes    Size          `koanf:"workBytes"`
	RecordBytes  Size          `koanf:"recordBytes"`
	DeadBytes    Size          `koanf:"deadBytes"`
	SeenBytes    Size          `koanf:"seenBytes"`    // webhook IDs, stored for eight days
	WeddingBytes Size          `koanf:"weddingBytes"` // the weddings' current facts
	AnswerBytes  Size          `koanf:"answerBytes"`  // responses to requests with an Idempotency-Key, stored for a day
	// AwaitRestore makes a node of a new cluster wait for "wedsync log restore" instead of creating an empty log.
	AwaitRestore bool `koanf:"awaitRestore"`

	// Replicas is the number of copies of each stream. 0 means one on each core node, 3 in a cluster with an external
	// log, and 1 on a single node.
	Replicas int `koanf:"replicas"`

	// These settings apply only with URL. Set at most one of Credentials, User and Token.
	Credentials string       `koanf:"credentials"` // path of a .creds file
	User        string       `koanf:"user"`
	Password    Credential   `koanf:"password"`
	Token       Credential   `koanf:"token"`
	TLS         LogTLSConfig `koanf:"tls"`

	defaulted bool `koanf:"-"` // the defaults have been applied, so a false SyncAlways is deliberate
}

// ClickHouseConfig selects the ClickHouse that stores analytics records.
type ClickHouseConfig struct {
	DSN     string `koanf:"dsn"`     // "auto", "embedded", "off" or clickhouse://user:password@host:9000/database
	Cluster string `koanf:"cluster"` // name of the ClickHouse cluster at DSN; empty for a single server
	// AnalystDSN is the address with a read-only user, for "wedsync analytics query" and "connect". Nodes do not use it.
	AnalystDSN string `koanf:"analystDsn"`
	Library    string `koanf:"library"` // path of the embedded engine; empty searches for it
}

// DeliveryConfig configures calls to vendors.
type DeliveryConfig struct {
	MaxConcurrentWebhooks int             `koanf:"maxConcurrentWebhooks"` // maximum calls in flight
	Timeout               time.Duration   `koanf:"timeout"`               // per attempt
	RetryWaits            []time.Duration `koanf:"retryWaits"`            // wait before each retry
	BreakerFailures       int             `koanf:"breakerFailures"`       // consecutive failures that open the circuit breaker
	BreakerWait           time.Duration   `koanf:"breakerWait"`           // wait before the first probe
	BreakerMaxWait        time.Duration   `koanf:"breakerMaxWait"`        // the wait doubles with each failed probe, up to this
	ParkLimit             time.Duration   `koanf:"parkLimit"`             // a delivery that is pending for longer is dead-lettered
	Hostname              string          `koanf:"hostname"`              // host name sent to mail servers in EHLO
	WebhooksPerHour       int             `koanf:"webhooksPerHour"`       // incoming webhooks accepted per integration
	MaxHops               int             `koanf:"maxHops"`               // times that an event may be forwarded between channels
	RequireTLS            bool            `koanf:"requireTLS"`            // require TLS for all vendors except those on this machine
	AllowPrivate          []string        `koanf:"allowPrivate"`          // private networks (CIDR) that vendor URLs may point to; for development
}

// OwnersConfig bounds how much of the shared resources one supplier or couple can use. See [event.OwnerLimits].
type OwnersConfig struct {
	MaxIntegrations int `koanf:"maxIntegrations"`
	MaxMappings     int `koanf:"maxMappings"`
	ConfigPercent   int `koanf:"configPercent"`
	CallPercent     int `koanf:"callPercent"`
	QueuePercent    int `koanf:"queuePercent"`
	DeadPercent     int `koanf:"deadPercent"`
	MessagesPerDay  int `koanf:"messagesPerDay"`
}

// AlertsConfig sets the timing and threshold of alerts about error budgets, nodes and the log.
type AlertsConfig struct {
	Every        time.Duration `koanf:"every"`        // evaluation interval
	TellAfter    time.Duration `koanf:"tellAfter"`    // how long a node or log incident must last before it alerts
	ResolveAfter time.Duration `koanf:"resolveAfter"` // how long a condition must be clear before its alert resolves
	MinFailures  int           `koanf:"minFailures"`  // failures in the long window that an alert requires
}

// SecretsConfig supplies the master key that encrypts integration secrets.
type SecretsConfig struct {
	MasterKey     event.Secret `koanf:"masterKey"`     // a tink keyset in JSON
	MasterKeyFile string       `koanf:"masterKeyFile"` // default: <data>/master.key, generated on first start
}

// LoggingConfig configures the node's diagnostic output on standard error.
type LoggingConfig struct {
	Level  string `koanf:"level"`  // trace, debug, info, warn, error
	Format string `koanf:"format"` // auto (console on a terminal, else json), console, json
}

// TracingConfig configures the export of traces with the OpenTelemetry protocol (OTLP).
type TracingConfig struct {
	Endpoint string `koanf:"endpoint"` // "auto", "off" or a collector's address, such as http://127.0.0.1:4318
}

// WithDefaults returns a copy of c in which unset fields have their default values.
//
// Log.SyncAlways defaults to true. To turn it off, set it to false in the result of WithDefaults or [ReadConfig].
// Later calls of WithDefaults, including the one in [Start], keep that value.
func (c Config) WithDefaults() Config {
	c.Cluster = c.Cluster.withDefaultBind()
	if len(c.Cluster.Roles) == 0 {
		c.Cluster.Roles = []string{"core", "edge"}
	}
	or(&c.Cluster.ProbeInterval, 200*time.Millisecond)
	or(&c.Data, "./data")
	or(&c.HTTP.Addr, "127.0.0.1:8080")
	or(&c.HTTP.PublishRate, 1000)
	c.Preflight = c.Preflight.withDefaults()
	if c.Portal.Channels == nil {
		c.Portal.Channels = api.DefaultPortalChannels()
	}
	c.Contacts.Country = strings.ToUpper(c.Contacts.Country)
	c.Reminders = RemindersConfig(wedding.Reminders(c.Reminders).WithDefaults())
	or(&c.WS.MaxClients, 20_000)
	or(&c.WS.DrainTime, 2*time.Second)
	or(&c.WS.MaxSubscriptions, 256)
	or(&c.WS.MaxMessage, 512<<10)
	or(&c.WS.ClientBuffer, 1<<20)
	or(&c.WS.PingInterval, 25*time.Second)
	if !c.Log.defaulted {
		c.Log.SyncAlways, c.Log.defaulted = true, true
	}
	or(&c.Log.EventAge, 72*time.Hour)
	or(&c.ClickHouse.DSN, ClickHouseAuto)
	or(&c.Delivery.MaxConcurrentWebhooks, 100)
	or(&c.Delivery.Timeout, 30*time.Second)
	if c.Delivery.RetryWaits == nil {
		c.Delivery.RetryWaits = delivery.RetryPolicy{}.WithDefaults().Waits
	}
	or(&c.Delivery.BreakerFailures, 5)
	or(&c.Delivery.BreakerWait, 5*time.Second)
	or(&c.Delivery.BreakerMaxWait, time.Minute)
	or(&c.Delivery.ParkLimit, 48*time.Hour)
	or(&c.Delivery.WebhooksPerHour, 1000)
	or(&c.Delivery.MaxHops, 8)
	c.Owners = OwnersConfig(event.OwnerLimits(c.Owners).WithDefaults())
	or(&c.Tracing.Endpoint, tracingAuto)
	or(&c.Alerts.Every, alerts.DefaultEvery)
	or(&c.Alerts.TellAfter, alerts.DefaultTellAfter)
	or(&c.Alerts.ResolveAfter, alerts.DefaultResolveAfter)
	or(&c.Alerts.MinFailures, alerts.DefaultMinFailures)
	or(&c.Logging.Level, "info")
	or(&c.Logging.Format, "auto")
	or(&c.Shutdown, 20*time.Second)
	return c
}

func or[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}
