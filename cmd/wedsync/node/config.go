package node

import (
	"cmp"
	"reflect"
	"strings"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/edge/admin"
	"github.com/wedsync/wedsync/edge/service/guests"
)

// Config holds all settings of a node. Each setting has a dotted key, such as http.addr, and is documented in
// wedsync.example.yaml. The tags default and range hold values as they are written in that file. A range includes both ends.
type Config struct {
	Node struct {
		Name string `koanf:"name"` // default: the host name
	} `koanf:"node"`
	Cluster    ClusterConfig    `koanf:"cluster"`
	Data       string           `koanf:"data" default:"./data"` // folder for the log, keys and embedded ClickHouse; not shared between nodes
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
	Shutdown   time.Duration    `koanf:"shutdown" default:"20s" range:"1s..10m"` // time from SIGTERM until in-flight calls are requeued

	Logger zerolog.Logger `koanf:"-"` // for embedding; filtered by Logging.Level; the zero value logs nothing
	Clock  *clock.Clock   `koanf:"-"` // for tests; nil is the real time

	jobs        job.Config                        `koanf:"-"` // set by tests that inject panics
	restart     *restart                          `koanf:"-"` // set if the node has ended with ErrRestart
	wrapNetwork func(vendorNetwork) vendorNetwork `koanf:"-"` // set by tests that cut a node off from the vendors
}

// ClusterConfig makes the node a member of a cluster.
type ClusterConfig struct {
	Bind      string       `koanf:"bind"`      // host:port for gossip; the log uses the next two ports
	Advertise string       `koanf:"advertise"` // host:port at which other nodes reach Bind; default: Bind
	Join      []string     `koanf:"join"`      // Bind addresses of the core nodes; may include this node
	Key       event.Secret `koanf:"key"`       // shared by all nodes: 32 random bytes in base64
	Roles     []string     `koanf:"roles"`     // core, worker, edge
	// ProbeInterval is how often a node checks that another node is alive.
	ProbeInterval time.Duration `koanf:"probeInterval" default:"200ms" range:"50ms..10s"`
}

// Enabled reports whether the node is a member of a cluster.
func (c ClusterConfig) Enabled() bool { return c.Bind != "" || len(c.Join) > 0 }

// withDefaultBind returns c with the default Bind address, if clustering is enabled and Bind is empty.
func (c ClusterConfig) withDefaultBind() ClusterConfig {
	if c.Enabled() {
		c.Bind = cmp.Or(c.Bind, "127.0.0.1:7946")
	}
	return c
}

// HTTPConfig configures the HTTP server, which serves the API, webhooks, WebSockets and metrics.
type HTTPConfig struct {
	Addr        string `koanf:"addr" default:"127.0.0.1:8080"`                 // host:port; port 0 picks a free port
	AllowPublic bool   `koanf:"allowPublic"`                                   // if false, Addr must be a loopback address
	PublishRate int    `koanf:"publishRate" default:"1000" range:"1..1000000"` // events per second for each API key or WebSocket user
}

// APIConfig configures access to the HTTP API.
type APIConfig struct {
	Key event.Secret `koanf:"key"` // the admin key; default: <data>/api.key, generated on first start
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

// ContactsConfig configures how people's addresses are read.
type ContactsConfig struct {
	// Country is the country of phone numbers that are written without a country code, as a two-letter ISO 3166 code.
	// [Config.WithDefaults] converts it to upper case. If it is empty, such numbers are rejected.
	Country string `koanf:"country"`
}

// PreflightConfig says when the daily wedding.preflight event is published. See [readiness.PreflightSchedule].
type PreflightConfig struct {
	At       string `koanf:"at"`
	TimeZone string `koanf:"timeZone"`
	Days     int    `koanf:"days"`
}

// RemindersConfig says when participants who have not confirmed a change are asked again. See [messaging.Reminders].
type RemindersConfig struct {
	Enabled bool          `koanf:"enabled"`
	MinWait time.Duration `koanf:"minWait" range:"1s..30d"`
	MaxWait time.Duration `koanf:"maxWait"`
	Count   int           `koanf:"count" range:"1..10"`
	PerDay  int           `koanf:"perDay" range:"1..500"`
}

// WSConfig configures the WebSocket server.
type WSConfig struct {
	TokenKeys        []event.Secret `koanf:"tokenKeys"`                                         // HMAC keys for client JWTs; default: <data>/ws.key, generated on first start
	PublicKeys       []string       `koanf:"publicKeys"`                                        // PEM keys for client JWTs signed with RS256 or ES256
	JWKS             string         `koanf:"jwks"`                                              // URL of more public keys
	RPC              string         `koanf:"rpc"`                                               // application URL that handles client RPCs
	AskConnect       string         `koanf:"askConnect"`                                        // application URL that authenticates clients without a token
	AskSubscribe     string         `koanf:"askSubscribe"`                                      // application URL that authorizes subscriptions beyond a token's claims
	Issuer           string         `koanf:"issuer"`                                            // required iss claim; empty accepts any
	Audience         string         `koanf:"audience"`                                          // required aud claim; empty accepts any
	ChannelsClaim    string         `koanf:"channelsClaim"`                                     // path of another claim that lists a token's channels
	ChannelTemplates []string       `koanf:"channelTemplates"`                                  // channels that are filled from a token's claims
	MaxTokenAge      time.Duration  `koanf:"maxTokenAge" default:"24h"`                         // lifetime of tokens without exp, counted from iat
	Insecure         bool           `koanf:"insecure"`                                          // clients need no token; for development
	Visitors         []string       `koanf:"visitors"`                                          // channels and patterns for clients without a token
	Origins          []string       `koanf:"origins"`                                           // allowed browser origins besides the node's own; "*" allows any
	MaxClients       int            `koanf:"maxClients" default:"20000" range:"1..1000000"`     // concurrent connections
	MaxPerAddress    int            `koanf:"maxPerAddress" range:"0..1000000"`                  // connections per IP address; 0 is unlimited
	MaxPerUser       int            `koanf:"maxPerUser" range:"0..1000000"`                     // connections per user; 0 is unlimited
	TrustedProxies   []string       `koanf:"trustedProxies"`                                    // networks (CIDR) of proxies whose X-Forwarded-For is trusted
	DrainTime        time.Duration  `koanf:"drainTime" default:"2s" range:"1ms..10m"`           // period over which clients are disconnected at shutdown
	MaxSubscriptions int            `koanf:"maxSubscriptions" default:"256" range:"1..100000"`  // subscriptions per client
	MaxMessage       Size           `koanf:"maxMessage" default:"512KiB" range:"1KiB..16MiB"`   // largest message accepted from a client
	ClientBuffer     Size           `koanf:"clientBuffer" default:"1MiB" range:"64KiB..256MiB"` // send buffer per client; a client that overflows it is disconnected
	PingInterval     time.Duration  `koanf:"pingInterval" default:"25s" range:"10s..5m"`        // whole seconds
	Deflate          bool           `koanf:"deflate"`                                           // permessage-deflate, for clients that offer it
}

// LogConfig configures the log, which stores events, pending deliveries, dead letters and records.
type LogConfig struct {
	URL          string        `koanf:"url"`                               // external NATS servers, separated by commas; empty uses the embedded server
	Shards       int           `koanf:"shards" default:"0" range:"1..256"` // 0 means the log's own number
	SyncAlways   bool          `koanf:"syncAlways"`                        // sync to disk before responding; default true, see [Config.WithDefaults]
	EventAge     time.Duration `koanf:"eventAge" default:"72h" range:"10m..365d"`
	MaxStore     Size          `koanf:"maxStore" default:"auto" range:"16MiB..1024TiB"` // total size limit; 0 derives it from the disk size
	EventBytes   Size          `koanf:"eventBytes" default:"auto" range:"16MiB..1024TiB"`
	WorkBytes    Size          `koanf:"workBytes" default:"auto" range:"16MiB..1024TiB"`
	RecordBytes  Size          `koanf:"recordBytes" default:"auto" range:"16MiB..1024TiB"`
	DeadBytes    Size          `koanf:"deadBytes" default:"auto" range:"16MiB..1024TiB"`
	SeenBytes    Size          `koanf:"seenBytes" default:"auto" range:"16MiB..1024TiB"`    // webhook IDs, stored for eight days
	WeddingBytes Size          `koanf:"weddingBytes" default:"auto" range:"16MiB..1024TiB"` // the weddings' current facts
	AnswerBytes  Size          `koanf:"answerBytes" default:"auto" range:"16MiB..1024TiB"`  // responses to requests with an Idempotency-Key, stored for a day
	ConfigBytes  Size          `koanf:"configBytes" default:"auto" range:"16MiB..1024TiB"`  // integrations, mappings, contacts and the outbox's checksums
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
	DSN     string `koanf:"dsn" default:"auto"` // "auto", "embedded", "off" or clickhouse://user:password@host:9000/database
	Cluster string `koanf:"cluster"`            // name of the ClickHouse cluster at DSN; empty for a single server
	// AnalystDSN is the address with a read-only user, for "wedsync analytics query" and "connect". Nodes do not use it.
	AnalystDSN string `koanf:"analystDsn"`
	Library    string `koanf:"library"` // path of the embedded engine; empty searches for it
}

// DeliveryConfig configures calls to vendors.
type DeliveryConfig struct {
	MaxConcurrentWebhooks int             `koanf:"maxConcurrentWebhooks" range:"0..100000"`            // maximum calls in flight; 0 is automatic
	CallsPerHost          int             `koanf:"callsPerHost" default:"100" range:"1..100000"`       // maximum calls in flight to one host
	Timeout               time.Duration   `koanf:"timeout" default:"30s" range:"100ms..10m"`           // per attempt
	RetryWaits            []time.Duration `koanf:"retryWaits"`                                         // wait before each retry
	BreakerFailures       int             `koanf:"breakerFailures" default:"5" range:"1..1000"`        // consecutive failures that open the circuit breaker
	BreakerWait           time.Duration   `koanf:"breakerWait" default:"5s" range:"10ms..1h"`          // wait before the first probe
	BreakerMaxWait        time.Duration   `koanf:"breakerMaxWait" default:"1m"`                        // the wait doubles with each failed probe, up to this
	ParkLimit             time.Duration   `koanf:"parkLimit" default:"48h" range:"1s..30d"`            // a delivery that is pending for longer is dead-lettered
	Hostname              string          `koanf:"hostname"`                                           // host name sent to mail servers in EHLO
	MailConnections       int             `koanf:"mailConnections" default:"3" range:"1..1000"`        // SMTP connections per mail account
	WebhooksPerHour       int             `koanf:"webhooksPerHour" default:"1000" range:"1..10000000"` // incoming webhooks accepted per integration
	MaxHops               int             `koanf:"maxHops" default:"8" range:"1..100"`                 // times that an event may be forwarded between channels
	RequireTLS            bool            `koanf:"requireTLS"`                                         // require TLS for all vendors except those on this machine
	AllowPrivate          []string        `koanf:"allowPrivate"`                                       // private networks (CIDR) that vendor URLs may point to; for development

	Proxy       Credential `koanf:"proxy"`       // URL of the HTTP proxy for all connections to vendors; it may contain a login
	ProxyBypass []string   `koanf:"proxyBypass"` // hosts that are called directly, with their subdomains
}

// OwnersConfig bounds how much of the shared resources one supplier or couple can use. See [event.OwnerLimits].
type OwnersConfig struct {
	MaxIntegrations int `koanf:"maxIntegrations" range:"1..1000000"`
	MaxMappings     int `koanf:"maxMappings" range:"1..1000000"`
	ConfigPercent   int `koanf:"configPercent" range:"1..100"`
	CallPercent     int `koanf:"callPercent" range:"1..100"`
	QueuePercent    int `koanf:"queuePercent" range:"1..100"`
	DeadPercent     int `koanf:"deadPercent" range:"1..100"`
	MessagesPerDay  int `koanf:"messagesPerDay" range:"1..1000000000"`
	CeilingPercent  int `koanf:"ceilingPercent" range:"1..100"`
	WeddingPercent  int `koanf:"weddingPercent" range:"1..100"`
}

// AlertsConfig sets the timing and threshold of alerts about error budgets, nodes and the log.
type AlertsConfig struct {
	Every        time.Duration `koanf:"every" range:"100ms..5m"`         // evaluation interval
	TellAfter    time.Duration `koanf:"tellAfter" range:"100ms..24h"`    // how long a node or log incident must last before it alerts
	ResolveAfter time.Duration `koanf:"resolveAfter" range:"100ms..24h"` // how long a condition must be clear before its alert resolves
	MinFailures  int           `koanf:"minFailures" range:"1..1000000"`  // failures in the long window that an alert requires
}

// SecretsConfig supplies the master key that encrypts integration secrets.
type SecretsConfig struct {
	MasterKey     event.Secret `koanf:"masterKey"`     // a tink keyset in JSON
	MasterKeyFile string       `koanf:"masterKeyFile"` // default: <data>/master.key, generated on first start
}

// LoggingConfig configures the node's diagnostic output on standard error.
type LoggingConfig struct {
	Level  string `koanf:"level" default:"info"`  // trace, debug, info, warn, error
	Format string `koanf:"format" default:"auto"` // auto (console on a terminal, else json), console, json
}

// TracingConfig configures the export of traces with the OpenTelemetry protocol (OTLP).
type TracingConfig struct {
	Endpoint string `koanf:"endpoint" default:"auto"` // "auto", "off" or a collector's address, such as http://127.0.0.1:4318
}

// WithDefaults returns a copy of c in which unset fields have their default values.
//
// Log.SyncAlways defaults to true. To turn it off, set it to false in the result of WithDefaults or [ReadConfig].
// Later calls of WithDefaults, including the one in [Start], keep that value.
func (c Config) WithDefaults() Config {
	c.eachSetting(func(_ string, f reflect.StructField, value reflect.Value) {
		if text := f.Tag.Get("default"); text != "" && value.IsZero() {
			value.Set(tagValue(f, text))
		}
	})
	c.Cluster = c.Cluster.withDefaultBind()
	if len(c.Cluster.Roles) == 0 {
		c.Cluster.Roles = []string{"core", "edge"}
	}
	if c.Portal.Channels == nil {
		c.Portal.Channels = guests.DefaultPortalChannels()
	}
	if !c.Log.defaulted {
		c.Log.SyncAlways, c.Log.defaulted = true, true
	}
	if c.Delivery.RetryWaits == nil {
		c.Delivery.RetryWaits = delivery.RetryPolicy{}.WithDefaults().Waits
	}
	c.Contacts.Country = strings.ToUpper(c.Contacts.Country)
	c.Preflight = PreflightConfig(readiness.PreflightSchedule(c.Preflight).WithDefaults())
	c.Reminders = RemindersConfig(messaging.Reminders(c.Reminders).WithDefaults())
	c.Owners = OwnersConfig(event.OwnerLimits(c.Owners).WithDefaults())
	a := &c.Alerts
	a.Every = cmp.Or(a.Every, alerts.DefaultEvery)
	a.TellAfter = cmp.Or(a.TellAfter, alerts.DefaultTellAfter)
	a.ResolveAfter = cmp.Or(a.ResolveAfter, alerts.DefaultResolveAfter)
	a.MinFailures = cmp.Or(a.MinFailures, alerts.DefaultMinFailures)
	return c
}
