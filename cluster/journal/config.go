package journal

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/internal/cores"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// defaultPatience limits the time that a write waits for an unavailable log; if exceeded: log_unavailable. Leader elections took 4.6 to 8.2 s.
const defaultPatience = 15 * time.Second

// Config sets the location and size limits of the log. It needs one of Dir, URL, or a Cluster with Servers.
type Config struct {
	Dir  string // directory of the embedded store; must be empty on first use
	Node string // unique name of this node, used for its leases; default "wedsync"
	URL  string // external NATS servers with JetStream, separated by commas; if empty, the server is embedded

	External External // applies only with URL

	Cluster *Cluster // nil for a single node or an external server
	// Replicas is the number of replicas of each stream. In a cluster, the default is the number of core nodes, 3 or 5,
	// and the core nodes change the existing streams to match. For an external log that several nodes use, the default
	// is 3, and a log that already has more replicas keeps them. Otherwise the default is 1.
	Replicas int

	// Shards is fixed when the log is created. The default is the number that the log has. A new log gets 64 in a
	// cluster and 8 otherwise.
	Shards int
	// SyncAlways syncs events and bucket entries to disk before they are acknowledged, instead of every 100 ms.
	// Concurrent writes share a sync. It applies only to a single node with the embedded server, which syncs
	// deliveries and dead letters in either case. A cluster always syncs.
	SyncAlways bool

	// MaxStore limits the total bytes of all streams in the embedded server. The default is 32 GiB or 80% of the
	// free disk space, whichever is less. The sizes below that are left at 0 shrink to fit within it. If
	// MaxStore is set, they also grow to fill it.
	MaxStore    int64
	EventAge    time.Duration // how long routed events are kept if there is room; default 72 h
	EventBytes  int64         // default 8 GiB
	WorkBytes   int64         // pending deliveries, including scheduled and parked ones; default 4 GiB
	RecordBytes int64         // default 10 GiB
	DeadBytes   int64         // default 1 GiB
	SeenBytes   int64         // webhook ids, kept for eight days; one webhook per second needs 100 MiB; default 2 GiB
	AnswerBytes int64         // responses to requests with an idempotency key, kept for a day; default 512 MiB
	// WeddingBytes limits the wedding records; default 2 GiB. Their index gets another sixteenth of this size.
	WeddingBytes int64
	// ConfigBytes limits the configuration, which includes the contacts; default 512 MiB. The secrets get another eighth of this size.
	ConfigBytes int64

	// Patience is how long events and calls on a Patient bucket wait while the log is unavailable, for example
	// during a leader election; default 15 s.
	Patience time.Duration
	// LeaseTTL is how long this node's leases stay valid after a renewal, and so how long other nodes wait
	// before claiming them; default 2 s. It may differ between nodes.
	LeaseTTL time.Duration

	// Members returns the names of the running nodes that read format 2, including this one, and of those that do not.
	// Open switches a shared log to format 2 if unready is empty, once ready has every node that is using the log.
	// If Members is nil, as for a backup, the log keeps its format. The caller must not write to a log that has kept format 1.
	Members func() (ready, unready []string)

	restoring bool // a backup is being restored into the log
	salvaging bool // Open is a step of a salvage

	firstFormat    bool          // tests create a shared log in format 1
	ackTimeout     time.Duration // acknowledgement timeout; stream.AckTimeout except in tests
	createFallback time.Duration // overrides the constant of that name in tests

	fsync func(*os.File) error // replaces (*os.File).Sync in tests

	Logger  zerolog.Logger
	Jobs    *job.Supervisor       // optional; supervises the removal of old events
	Metrics prometheus.Registerer // nil disables metrics
}

// WithDefaults returns the configuration with zero fields set to their defaults. It leaves the sizes and Shards
// unset, because their defaults depend on the disk and the stored data.
func (c Config) WithDefaults() Config {
	c.Node = cmp.Or(c.Node, "wedsync")
	if c.Replicas == 0 {
		c.Replicas = 1
		if c.Cluster != nil {
			c.Replicas = cores.ReplicasFor(len(c.Cluster.Peers))
		} else if c.URL != "" && c.External.Shared {
			c.Replicas = 3
		}
	}
	c.EventAge = cmp.Or(c.EventAge, 72*time.Hour)
	c.Patience = cmp.Or(c.Patience, defaultPatience)
	c.ackTimeout = cmp.Or(c.ackTimeout, stream.AckTimeout)
	c.LeaseTTL = cmp.Or(c.LeaseTTL, 2*time.Second)
	return c
}

// validate checks what a program that opens a log itself must choose. A node has validated its own settings.
func (c Config) validate() error {
	if visits := c.Cluster != nil && c.Cluster.Routes == ""; (c.Dir == "") == (c.URL == "" && !visits) {
		return fmt.Errorf("journal: set exactly one of Dir (%q), URL (%q) and Cluster.Servers", c.Dir, redact(c.URL))
	}
	if c.Shards < 0 || c.Shards > layout.MaxShards {
		return fmt.Errorf("journal: Shards is %d; it must be between 1 and %d", c.Shards, layout.MaxShards)
	}
	return nil
}

// redact removes user names and passwords from a comma-separated list of URLs.
func redact(urls string) string {
	list := strings.Split(urls, ",")
	for i, u := range list {
		scheme, rest, ok := strings.Cut(u, "://")
		if !ok {
			scheme, rest = "", u
		} else {
			scheme += "://"
		}
		list[i] = scheme + rest[strings.LastIndexByte(rest, '@')+1:]
	}
	return strings.Join(list, ",")
}

// plan returns the plan for the streams and buckets, without the sizes that depend on the disk.
func (c Config) plan() layout.Plan {
	p := layout.Plan{Mode: layout.Standalone, Shared: c.External.Shared, Replicas: c.Replicas, Configured: c.budget().Fixed()}
	// If the disk stalls, a write may be retried for Patience, and the last attempt may take ackTimeout.
	p.RetryWindow = min(c.Patience+2*c.ackTimeout, layout.DedupWindow)
	if c.URL != "" {
		p.Mode = layout.External
	}
	if c.Cluster != nil {
		p.Mode = layout.Cluster
	}
	if c.MaxStore > 0 && !c.isEdge() { // an edge node has no store to limit
		p.Configured, _ = c.budget().Divide("", 0) // Open reports any error
	}
	return p
}

// isEdge reports whether the node uses a cluster's log without storing a replica.
func (c Config) isEdge() bool { return c.Cluster != nil && c.Dir == "" }

func (c Config) budget() layout.Budget {
	return layout.Budget{
		MaxStore: c.MaxStore, EventBytes: c.EventBytes, WorkBytes: c.WorkBytes, RecordBytes: c.RecordBytes, DeadBytes: c.DeadBytes,
		SeenBytes: c.SeenBytes, AnswerBytes: c.AnswerBytes, WeddingBytes: c.WeddingBytes, ConfigBytes: c.ConfigBytes,
	}
}

// servers names the log's servers, for error messages.
func (c Config) servers() string {
	if c.Cluster != nil {
		return strings.Join(c.Cluster.Servers, ",")
	}
	return redact(c.URL)
}

// Cluster configures a log that is replicated across nodes. Each core node runs a NATS server and stores a
// replica of every stream. Edge nodes connect to the core nodes' servers.
type Cluster struct {
	// Routes is the host:port on which this node's server accepts connections from the other core nodes. It is
	// empty on an edge node.
	Routes string
	// Peers lists the Routes addresses of the three or five core nodes. All of them must be running to create
	// the log; after that, a majority is enough. A replacement node need not be listed.
	Peers []string
	// Clients is the host:port on which this node accepts connections from edge nodes.
	Clients string
	// Servers lists the Clients addresses of the core nodes. A core node uses them only to replace a damaged replica.
	Servers []string
	// Await prevents this node from creating the log, because another node is restoring it from a backup.
	Await bool
	// TLS secures both sides of every connection between nodes. Its VerifyConnection decides which nodes are
	// admitted, and a certificate's common name must be the node's name. If TLS is nil, anyone who can reach the
	// ports is admitted.
	TLS *tls.Config
}

// External configures the use of the NATS servers at Config.URL. Set at most one of Credentials, User and Token. The
// files are read again for each connection, so they can be replaced while the log is open.
type External struct {
	// Shared means that several nodes use the log. Open then waits for the servers, and requires everything that the
	// nodes need from them.
	Shared bool

	Credentials     string // path of a .creds file
	User            string
	Password, Token event.Secret

	CA        string // path of the PEM certificates that sign the servers' certificates; default: the system's
	Cert, Key string // paths of the client's PEM certificate and key
}

// options returns the connection options for the settings.
func (e External) options() []nats.Option {
	// Credentials that were refused may be renewed, so keep reconnecting.
	opts := []nats.Option{nats.IgnoreAuthErrorAbort(), nats.DontRandomize()} // the backend shuffles them
	if e.Credentials != "" {
		opts = append(opts, nats.UserCredentials(e.Credentials))
	}
	if e.User != "" {
		opts = append(opts, nats.UserInfo(e.User, e.Password.Reveal()))
	}
	if token := e.Token.Reveal(); token != "" {
		opts = append(opts, nats.Token(token))
	}
	if e.CA != "" {
		opts = append(opts, nats.RootCAs(e.CA))
	}
	if e.Cert != "" {
		opts = append(opts, nats.ClientCert(e.Cert, e.Key))
	}
	return opts
}
