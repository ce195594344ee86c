package node

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"

	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/edge"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/access/audit"
	"github.com/wedsync/wedsync/edge/admin"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/service/channels"
	"github.com/wedsync/wedsync/edge/webhook"
	"github.com/wedsync/wedsync/edge/ws"
)

// openSelf determines the node's name, registers the process metrics and creates the supervisor of jobs.
func (n *Node) openSelf(context.Context) error {
	if n.cfg.Node.Name == "" {
		host, err := os.Hostname()
		if err != nil {
			return fmt.Errorf("cannot determine the host name (%w); set node.name", err)
		}
		n.cfg.Node.Name = nameFrom(host)
	}
	n.log = n.log.With().Str("node", n.cfg.Node.Name).Logger()
	n.Metrics.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), ReadVersion().metric())
	jobs := n.cfg.jobs
	jobs.Logger, jobs.Metrics = n.part("jobs"), n.Metrics
	n.jobs = job.NewSupervisor(jobs)
	return nil
}

func (n *Node) openKeys(ctx context.Context) error {
	err := n.shareKeys(ctx)
	if err == nil {
		err = n.refuseLostKey(ctx, "")
	}
	if err == nil {
		n.keys, err = loadKeys(n.cfg, keyFile)
	}
	return err
}

// nameFrom converts a host name to a node name, replacing characters that are not allowed, such as dots.
func nameFrom(host string) string {
	name := strings.Map(func(r rune) rune {
		if event.CheckID(string(r)) != nil {
			return '-'
		}
		return r
	}, host)
	return name[:min(len(name), event.MaxSegmentBytes)]
}

// logConfig returns the journal's configuration. In a cluster, the keyring must already be open.
func (n *Node) logConfig() journal.Config {
	c := journal.Config{
		Node: n.cfg.Node.Name, URL: n.cfg.Log.URL, Shards: n.cfg.Log.Shards, SyncAlways: n.cfg.Log.SyncAlways,
		EventAge: n.cfg.Log.EventAge, MaxStore: int64(n.cfg.Log.MaxStore), EventBytes: int64(n.cfg.Log.EventBytes),
		WorkBytes: int64(n.cfg.Log.WorkBytes), RecordBytes: int64(n.cfg.Log.RecordBytes), DeadBytes: int64(n.cfg.Log.DeadBytes),
		SeenBytes: int64(n.cfg.Log.SeenBytes), AnswerBytes: int64(n.cfg.Log.AnswerBytes), WeddingBytes: int64(n.cfg.Log.WeddingBytes),
		ConfigBytes: int64(n.cfg.Log.ConfigBytes),
		Replicas:    n.cfg.Log.Replicas, External: n.cfg.external(), Logger: n.part("journal"), Metrics: n.Metrics, Jobs: n.jobs,
	}
	if n.ring != nil && c.URL == "" {
		c.Cluster = logCluster(n.cfg, n.ring)
	}
	if c.URL == "" && (c.Cluster == nil || c.Cluster.Routes != "") {
		c.Dir = filepath.Join(n.cfg.Data, LogFolder)
	}
	return c
}

// LogFolder is the subfolder of the data folder that stores the embedded log.
const LogFolder = "log"

func (n *Node) openJournal(ctx context.Context) (err error) {
	cfg := n.logConfig()
	var old []string // the members that have kept the log in format 1; they may have joined while Open was waiting
	cfg.Members = func() (supported, _ []string) {
		supported, old = n.membersByRelease()
		return supported, old
	}
	if n.Journal, err = journal.Open(ctx, cfg); err != nil {
		return fmt.Errorf("log: %w", err)
	}
	n.onClose(func(ctx context.Context) { n.warn("journal", n.Journal.Close(ctx)) })
	if err := oldMembersError(old); err != nil {
		return err
	}
	b := &n.buckets
	for name, bucket := range map[string]**buckets.Bucket{"config": &b.config, "secrets": &b.secrets, "seen": &b.seen, "answers": &b.answers} {
		if *bucket, err = n.Journal.KV(ctx, name); err != nil {
			return err
		}
	}
	if n.gossip == nil {
		return nil
	}
	n.gossip.SetHasData() // nodes that start empty wait for the nodes that have log data
	n.leaveFailedCores()
	return n.peers.UseLog(n.Journal.Bus)
}

func (n *Node) openEventTypes(ctx context.Context) (err error) {
	n.types, err = eventtypes.Open(ctx, n.buckets.config, n.jobs, n.part("event types"))
	return n.opened(err, func(context.Context) { n.types.Close() })
}

func (n *Node) openRegistry(ctx context.Context) (err error) {
	n.Registry, err = registry.Open(ctx, registry.Config{
		Store: registry.Store{Config: n.buckets.config, Secrets: n.buckets.secrets}, Sealer: n.keys.seal, Node: n.cfg.Node.Name, Nodes: n.readers(), Logger: n.part("registry"),
		RequireTLS: n.cfg.Delivery.RequireTLS, Owners: event.OwnerLimits(n.cfg.Owners), Metrics: n.Metrics, Fixed: n.cfg.fixed(), Google: n.googleClient(),
		Upgrade: n.upgradeGate(), Clock: n.cfg.Clock, Jobs: n.jobs, EventTypes: n.types.Wording, Leases: n.Journal.Leases(),
	})
	if err != nil {
		return fmt.Errorf("integrations: %w", err)
	}
	n.onClose(func(context.Context) { n.Registry.Close() })
	return nil
}

// openIngress opens the components that accept events and vendor webhooks.
func (n *Node) openIngress(context.Context) (err error) {
	n.proxies = networks(n.cfg.WS.TrustedProxies)
	n.Ingest, err = ingest.New(ingest.Config{
		Log: n.System.Weddings().ScreenedLog(), Metrics: n.Metrics, Tracer: n.tracer, PerSecond: n.cfg.HTTP.PublishRate, Check: n.types.Check,
		Now: n.cfg.Clock.Now, Guard: n.System.Gate(n.types),
	})
	if err != nil {
		return err
	}
	n.audit = audit.New(audit.Config{Log: n.Journal, Node: n.cfg.Node.Name, Logger: n.part("audit"), Clock: n.cfg.Clock, Metrics: n.Metrics, Jobs: n.jobs})
	n.onClose(func(ctx context.Context) { n.warn("audit", n.audit.Close(ctx)) })
	n.webhooks, err = webhook.New(webhook.Config{
		Directory: webhook.Registry{From: n.Registry}, Publisher: n.Ingest, Seen: n.buckets.seen.Patient(), Inboxes: registry.Inboxes{Bucket: n.buckets.seen}, Auditor: n.audit,
		Signals: n.System, Peers: n.Journal.Bus, Metrics: n.Metrics, PerHour: n.cfg.Delivery.WebhooksPerHour, Source: access.Source(n.proxies),
		Now: n.cfg.Clock.Now, Decode: n.System.DecodeWebhook, DeadLetters: n.System,
	})
	return n.opened(err, func(context.Context) { n.webhooks.Close() })
}

func (n *Node) openAPIKeys(ctx context.Context) error {
	admin, err := access.NewConfigured("admin", n.keys.api)
	if err != nil {
		return fmt.Errorf("api.key: %w", err)
	}
	n.apiKeys, err = access.Open(ctx, access.Config{
		Bucket: n.buckets.config, Configured: []access.Configured{admin}, Quota: n.Registry.Quota, Nodes: n.readers(), Logger: n.part("api keys"), Metrics: n.Metrics,
		Now: n.cfg.Clock.Now, Jobs: n.jobs,
	})
	if err == nil {
		n.Registry.Planners.Use(n.apiKeys.Planners)
		n.Registry.Admins.Use(n.apiKeys.Admins)
	}
	return n.opened(err, func(context.Context) { n.apiKeys.Close() })
}

func (n *Node) openAPI(ctx context.Context) (err error) {
	if err := n.openGuests(ctx); err != nil {
		return err
	}
	c := api.Config{
		Country: n.cfg.Contacts.Country, People: n.people,
		Portal: api.PortalConfig{
			Guests: n.sessions, Calendars: n.calendars, URL: n.cfg.Portal.URL, Channels: n.cfg.Portal.Channels, Accounts: n.cfg.Portal.Accounts,
		},
		Source: access.Source(n.proxies), Keys: n.apiKeys, Answers: n.buckets.answers.Patient(), Publisher: n.Ingest, Log: n.Journal, Members: n.members, Drain: n.handOver,
		Registry: n.Registry, Engine: n.System, Actors: n.System.Actors, Auditor: n.audit, Webhooks: n.webhooks,
		Analytics: func() api.Analytics {
			if books := n.records.Books(); books != nil {
				return books
			}
			return nil
		},
		AnalyticsStarts: n.records.Starts, EventTypes: n.types,
		Burning: n.burningNow, Clients: func() channels.Clients { return n.clients },
		Limits: event.Limits{
			Timeout: event.Duration(n.cfg.Delivery.Timeout), ParkLimit: event.Duration(n.cfg.Delivery.ParkLimit), WebhooksPerHour: n.cfg.Delivery.WebhooksPerHour,
		},
		Weddings: n.System.Weddings(), Contacts: n.System.Contacts(),
		Troubles: n.troubles, Incidents: n.incidents, ClusterKeys: n.rotation,
		Node: n.cfg.Node.Name, Version: ReadVersion().Version, Logger: n.part("api"), Now: n.cfg.Clock.Now,
	}
	if n.cfg.Outbox.DSN != "" {
		c.Outbox.Baselines, c.Outbox.Gaps, c.Outbox.Inspect = n.buckets.config.Patient(), n.Journal.Gaps, n.outbox.Inspect
		c.Outbox.AwaitMessages = n.outbox.AwaitMessages
		c.Outbox.Approvals = n.outbox
	}
	n.api = api.New(c)
	return nil
}

// openAdmin creates the admin page. It calls the API, so openAPI must run first.
func (n *Node) openAdmin(context.Context) error {
	n.admin = admin.New(admin.Config{
		API: n.api, Sessions: n.sessions, People: n.people, OIDC: n.cfg.API.OIDC, Node: n.cfg.Node.Name, Version: ReadVersion().Version, Logger: n.part("admin"),
		Clock: n.cfg.Clock,
	})
	n.onClose(func(ctx context.Context) { n.warn("admin page", n.admin.Shutdown(ctx)) })
	return nil
}

// fullHostname returns this machine's host name if it is fully qualified, and "" otherwise.
func fullHostname() string {
	name, err := os.Hostname()
	if err != nil || !strings.Contains(name, ".") {
		return ""
	}
	return name
}

// openActors starts the actors, and waits for the index of weddings, which requests need even on a node without shards.
func (n *Node) openActors(ctx context.Context) (err error) {
	d := n.cfg.Delivery
	slots, err := callSlots(n.cfg.Delivery, n.part("actors"))
	if err != nil {
		return err
	}
	guard := delivery.NewGuard(networks(d.AllowPrivate))
	sender := delivery.NewSender(delivery.SenderConfig{
		Guard: guard, UserAgent: "wedsync/" + ReadVersion().Version, MaxIdle: slots,
		Hostname: cmp.Or(d.Hostname, fullHostname()), MailConnections: d.MailConnections, CallTimeout: d.Timeout, Now: n.cfg.Clock.Now,
		Proxy: d.proxyURL(), ProxyBypass: d.ProxyBypass,
	})
	n.warnOfUnusedProxy()
	var network vendorNetwork = sender
	if n.cfg.wrapNetwork != nil {
		network = n.cfg.wrapNetwork(sender)
	}
	n.sender = killableCaller{next: network, killed: &n.killed}
	n.onClose(func(context.Context) { sender.Close() })
	config := actors.Config{
		Direct: true,
		Node:   n.cfg.Node.Name, Journal: n.Journal, Registry: n.Registry, Caller: n.sender, Dial: sender.Dial, Placement: n.members,
		Logger: n.part("actors"), Jobs: n.jobs, Clock: n.cfg.Clock, Metrics: n.Metrics, Tracer: n.tracer,
		MaxInFlight: slots, CallsPerHost: d.CallsPerHost, MailConnections: d.MailConnections,
		MaxHops: d.MaxHops, Timeout: d.Timeout, ParkLimit: d.ParkLimit,
		Breaker: delivery.BreakerConfig{Threshold: d.BreakerFailures, OpenFor: d.BreakerWait, MaxOpenFor: d.BreakerMaxWait},
		Retry:   delivery.RetryPolicy{Waits: d.RetryWaits},
		Owners:  event.OwnerLimits(n.cfg.Owners),

		FactOwners: n.cfg.Weddings.FactOwners.byFact(), Publishers: n.apiKeys.Publishers, Preflight: readiness.PreflightSchedule(n.cfg.Preflight),
		LinkPrefix: linkPrefix(n.cfg.Portal.URL, n.cfg.HTTP.Addr), Reminders: messaging.Reminders(n.cfg.Reminders),
	}
	n.checkPlanner()
	if n.peers != nil {
		config.Peers = n.peers
	}
	if n.peers != nil && d.Proxy == "" { // behind a proxy, a failed connection says nothing about this node
		config.Connect = network.Connect
		config.Successors = n.election().successors
	}
	if n.System, err = actors.New(config); err != nil {
		return err
	}
	n.onClose(func(ctx context.Context) { n.warn("actors", n.System.Stop(ctx)) })
	if err := n.convertWeddings(ctx); err != nil {
		return err
	}
	n.System.Start()
	return n.System.Weddings().AwaitLoaded(ctx)
}

func (n *Node) openClients(ctx context.Context) error {
	c := n.cfg.WS
	var others ws.Nodes
	if n.peers != nil {
		others = n.others()
	}
	revocations, err := access.OpenRevocations(ctx, access.RevocationConfig{
		Bucket: n.buckets.config.Reserved(), Nodes: n.readers(), Logger: n.part("revocations"), Now: n.cfg.Clock.Now, Jobs: n.jobs,
	})
	if err != nil {
		return err
	}
	n.onClose(func(context.Context) { revocations.Close() })
	n.clients, err = ws.New(ws.Config{
		Log: n.Journal, Publisher: n.Ingest, Nodes: others, Node: n.cfg.Node.Name, Revocations: revocations, AllowedOrigins: c.Origins,
		TokenKeys: n.keys.token, PublicKeys: c.PublicKeys, JWKS: c.JWKS, Issuer: c.Issuer, Audience: c.Audience, RPC: c.RPC, AskConnect: c.AskConnect, AskSubscribe: c.AskSubscribe, Insecure: c.Insecure, Visitors: c.Visitors,
		ChannelsClaim: c.ChannelsClaim, ChannelTemplates: c.ChannelTemplates,
		Version: ReadVersion().Version, PingInterval: c.PingInterval, MaxConnections: c.MaxClients,
		MaxSubscriptions: c.MaxSubscriptions, MaxMessageBytes: int(c.MaxMessage), QueueBytes: int(c.ClientBuffer), Deflate: c.Deflate,
		MaxPerAddress: c.MaxPerAddress, MaxPerUser: c.MaxPerUser, TrustedProxies: n.proxies, MaxTokenAge: c.MaxTokenAge, DrainTime: min(c.DrainTime, n.cfg.Shutdown/4),
		LogAge: n.cfg.Log.EventAge, Weddings: n.System.Weddings(), Registerer: n.Metrics, Logger: n.part("ws"), Clock: n.cfg.Clock,
	})
	return n.opened(err, func(ctx context.Context) { n.warn("websocket clients", n.clients.Shutdown(ctx)) })
}

// networks parses a setting that Validate has accepted.
func networks(texts []string) (all []netip.Prefix) {
	for _, text := range texts {
		all = append(all, netip.MustParsePrefix(text))
	}
	return all
}

// openServer starts the HTTP server. All other components must be open.
func (n *Node) openServer(ctx context.Context) (err error) {
	n.server = edge.New(edge.Config{
		Addr:   n.cfg.HTTP.Addr,
		Mounts: []edge.Mount{n.webhooks.Mount, n.api.Mount, n.admin.Mount, n.portal.Mount, n.clients.Mount}, WebSocket: n.clients,
		Gatherer: n.Metrics, Metrics: n.Metrics, Tracer: n.tracer, Checks: n.checks(),
		MaxConns: n.cfg.WS.MaxClients + otherConns, Strangers: access.NewStrangers(access.Source(n.proxies), n.Metrics), Logger: n.part("http"),
	})
	if n.addr, err = n.server.Start(ctx); err != nil {
		return fmt.Errorf("http.addr: %w", err)
	}
	n.System.SetLinkPrefix(linkPrefix(n.cfg.Portal.URL, n.addr.String()))
	n.answerTroubles()
	n.onClose(func(ctx context.Context) { n.warn("http", n.server.Shutdown(ctx)) })
	return nil
}

// otherConns limits the connections other than WebSocket clients; if exceeded: too_many_connections.
const otherConns = 2000
