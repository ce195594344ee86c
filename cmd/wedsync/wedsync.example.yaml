# This file lists every wedsync setting with its default value. Copy the settings that you want to change into
# wedsync.yaml, or into a file that you pass with --config. Unknown keys are rejected.
#
# You can also set a key in the environment (WEDSYNC_HTTP_ALLOW_PUBLIC for http.allowPublic; separate list items
# with commas) or on the command line (--set http.allowPublic=true). The command line overrides the environment,
# which overrides the file.
#
# Write durations like 500ms, 30s, 24h or 3d, and sizes like 512KiB, 10GB or 1.5GiB.

node:
  # Node name: 1 to 64 letters, digits, _ and -. Keep it the same across restarts. Empty: the host name.
  name: ""

# Clustering. Without bind and join, the node runs on its own. See docs/operate/cluster.md.
cluster:
  # host:port for gossip (TCP and UDP). Core nodes replicate the log on the next port, and edge nodes connect to
  # the log on the port after that. If bind is empty and join is set: 127.0.0.1:7946.
  bind: ""
  # host:port at which other nodes reach this node, if it differs from bind. Empty: the same as bind.
  advertise: ""
  # The bind (or advertise) addresses of the 3 or 5 core nodes. Use the same list on every node.
  join: []
  # Key shared by all nodes: 32 random bytes in base64 (openssl rand -base64 32). It encrypts gossip and
  # authenticates the nodes to each other. After a rotation with "wedsync cluster-keys", <data>/cluster.keys
  # overrides this setting.
  key: ""
  # A core node stores the log, a worker processes shards and calls vendors, and an edge node serves clients.
  # While no worker is up, the core nodes process the shards.
  roles: [core, edge]
  # How often a node checks that another node is alive. A failure is detected after four to six intervals.
  # Increase it if a slow network or slow machines cause healthy nodes to be marked as dead.
  probeInterval: 200ms

# Folder for the log, the keys and the embedded ClickHouse. Each running node needs its own.
data: ./data

# The HTTP server for the API, vendor webhooks, WebSockets, metrics and health checks.
http:
  # Address to listen on. Port 0 picks a free port.
  addr: 127.0.0.1:8080
  # Must be true to listen on an address that other machines can reach. The server uses plain HTTP, so put a TLS
  # proxy in front of it.
  allowPublic: false
  # Events per second that one API key or one WebSocket user (the token's sub claim) may publish, across all its
  # connections to this node. Keys with the admin scope are not limited.
  publishRate: 1000

api:
  # The admin API key (Authorization: Bearer ...). Empty: a key is generated on first start and saved in
  # <data>/api.key, where the wedsync command finds it.
  key: ""
  # Idle timeout for admin page sessions. A page with live updates counts as activity each time it connects. 0s:
  # every session lasts twelve hours.
  sessionIdle: 0s
  # Lets invited people sign in with OpenID Connect. See docs/operate/access.md.
  oidc:
    # The provider's issuer URL, such as https://accounts.google.com. Empty: OpenID Connect is off.
    issuer: ""
    # The ID under which wedsync is registered at the provider.
    clientId: ""
    # The secret that belongs to clientId. Empty for a public client.
    clientSecret: ""
    # For Google: the Workspace domain that accounts must belong to (the hd claim). Empty: any account.
    domain: ""

# The portal for suppliers and couples. See docs/build/portal.md.
portal:
  # Public URL of this node, such as https://sync.example.com. Empty: the address at which a link was requested.
  url: ""
  # Origins that may embed the portal in a frame, such as https://app.example.com.
  frames: []
  # Channels that belong to a supplier or a couple. A portal link gives access to those that match its owner.
  channels: ["supplier:dashboard:{supplierId}", "couple:updates:{coupleId}"]
  # IDs of your email, WhatsApp and SMS integrations through which suppliers and the planner are notified.
  accounts: []
  # The OAuth client with which suppliers connect Google Calendar. Give all nodes the same one. See docs/integrate/systems.md.
  google:
    # The client's ID. Empty: the portal offers only the calendar feed.
    clientId: ""
    # The client's secret.
    clientSecret: ""
    # A test server that replaces Google, such as the simulator of "wedsync sim". Empty: Google.
    url: ""

contacts:
  # Country of phone numbers that are written without a country code, as a two-letter ISO 3166 code. With DE,
  # 0171 5550123 means +49 171 5550123. Empty: every phone number needs its country code.
  country: ""

# The planner's addresses. Each gets declines, replies, comments, conflicts and requests to call, through portal.accounts.
# Give all nodes the same ones. See docs/plan/messages.md.
planner:
  # Her email address, which also gets the daily preflight.
  email: ""
  # Her mobile number in quotes, such as "+49 171 2345678". It gets SMS, or WhatsApp if there is no SMS account.
  # Suppliers see it on their call sheets.
  mobile: ""

# Reminders to participants who have not confirmed a wedding's facts. See docs/plan/messages.md.
reminders:
  # Set portal.url and planner.email or planner.mobile first. The planner is asked to call those who do not answer.
  enabled: false
  # The wait before each step is a 24th of the time left until the wedding, within these limits.
  minWait: 15m
  maxWait: 168h
  # Reminders before the planner is asked to call. Each contact method gets at least one message.
  count: 2
  # Reminders that one person gets in a UTC day, across all weddings. After that, the planner is asked to call if the wedding is near.
  perDay: 6

# WebSocket clients (the Centrifuge protocol).
ws:
  # HMAC keys (HS256) for client JWTs, each at least 32 bytes. A token may use any of them, which lets you
  # rotate keys. Empty: a key is generated on first start and saved in <data>/ws.key.
  tokenKeys: []
  # Public keys (RSA or ECDSA P-256, in PEM) for tokens signed with RS256 or ES256, and the JWKS URL of an
  # identity provider (https, or http on loopback). These keys are accepted in addition to tokenKeys.
  publicKeys: []
  jwks: ""
  # Required iss and aud claims. Empty: any value, which jwks does not allow. With jwks, they do not apply to
  # tokenKeys. The tokens that "wedsync tail" creates have neither claim.
  issuer: ""
  audience: ""
  # Another claim that lists channels, for tokens from an identity provider, such as app_metadata.channels.
  channelsClaim: ""
  # Channels that are filled from a token's claims, such as "couple:updates:{app_metadata.weddings}". The client may
  # subscribe to one channel for each value of the claim.
  channelTemplates: []
  # Lifetime of a token that has no exp claim, counted from its iat claim.
  maxTokenAge: 24h
  # URL at which your application handles client RPCs, such as http://127.0.0.1:3000/rpc. Empty: RPCs are
  # disabled.
  rpc: ""
  # URLs at which your application authenticates a client without a token by its cookies (askConnect), and
  # authorizes subscriptions that a client's tokens do not allow (askSubscribe). Empty: such requests are
  # rejected.
  askConnect: ""
  askSubscribe: ""
  # Give clients without a token access to every channel. For development only.
  insecure: false
  # Channels, or patterns such as vendors:public:*, that clients without a token may subscribe to. Empty: they cannot connect.
  visitors: []
  # Origins that may connect in addition to the node's own, such as https://app.example.com. "*" allows any
  # origin.
  origins: []
  # Maximum number of concurrent connections.
  maxClients: 20000
  # Maximum connections per IP address and per user (the token's sub claim) on each node; 0 is unlimited. At the
  # address limit, a new connection is rejected. At the user limit, the user's oldest connection is closed.
  # Behind a proxy or load balancer, all clients appear to have its address unless you list it in trustedProxies
  # (CIDR). The node then uses X-Forwarded-For for these limits, and for the audit records of all requests.
  maxPerAddress: 0
  maxPerUser: 0
  trustedProxies: []
  # At shutdown, the node spreads the disconnection of its clients over this period.
  drainTime: 2s
  # Maximum subscriptions per client.
  maxSubscriptions: 256
  # Largest message accepted from a client.
  maxMessage: 512KiB
  # Send buffer per client. A slow client that overflows it is disconnected, and recovers the missed events when
  # it reconnects.
  clientBuffer: 1MiB
  # How often clients are pinged, in whole seconds.
  pingInterval: 25s
  # Compress messages (permessage-deflate) for clients that support it, as browsers do. This roughly halves the
  # size of small messages, but costs CPU time for each message and client.
  deflate: false

# The log stores events, pending deliveries, dead letters and records that are not yet in ClickHouse.
log:
  # URLs of external NATS servers, separated by commas, such as tls://nats1:4222,tls://nats2:4222. They need version
  # 2.12 or newer, JetStream, max_payload: 4MB and sync_interval: always. In a cluster, no node then stores the log,
  # and the role core means worker. Empty: use the embedded server, which stores its files in <data>.
  url: ""
  # Copies of each stream. With core nodes: 3 or 5, the same on all of them; 0 means one on each core node.
  # On external servers: up to 5; 0 means 3 in a cluster and 1 on a single node. There, a higher number adds copies
  # to an existing log, but a lower one removes none.
  replicas: 0
  # How to log in to the external servers: with the path of a .creds file, a user and a password, or a token.
  credentials: ""
  user: ""
  password: ""
  token: ""
  # Paths of PEM files: the authority that signed the servers' certificates, if the system does not trust it, and
  # this node's certificate and key, if the servers verify clients.
  tls:
    ca: ""
    cert: ""
    key: ""
  # Number of shards for channels and integrations. 0: keep the number that the log has, and give a new log 64
  # in a cluster or 8 on a single node. Only a restore can raise it; see docs/operate/backup.md.
  shards: 0
  # Sync events and configuration changes to disk before responding. Concurrent requests share one sync. If
  # false, a single node syncs them every 100 ms, so a power failure (but not a process crash) can lose what it
  # accepted since the last sync. A cluster always syncs, and an external server has its own setting.
  syncAlways: true
  # How long events are kept for history and recovery. Routed events are removed earlier if the log needs the
  # room, and unrouted events are never removed. "wedsync log status" shows the actual retention.
  eventAge: 72h
  # Size limits for the whole log, and for events, pending deliveries and dead letters. When one of these is
  # full, it rejects new entries (503), except that routed events make room for new ones. auto: 32GiB, 8GiB, 4GiB
  # and 1GiB, or less on a smaller disk. If maxStore is set, the parts that are auto scale with it.
  maxStore: auto
  eventBytes: auto
  workBytes: auto
  deadBytes: auto
  # Size limit for the weddings. When it is reached, their facts stop changing. Their index gets another sixteenth
  # of this size. auto: 2GiB, whose index holds 70,000 weddings if their IDs and their suppliers' IDs are UUIDs.
  weddingBytes: auto
  # Size limit for integrations, mappings, contacts and the outbox's checksums. The secrets get another eighth of this
  # size. Allow 4KiB for each wedding and 1.3KiB for each supplier. auto: 512MiB.
  configBytes: auto
  # These parts drop their oldest entries when they are full:
  # recordBytes: records that are not yet in ClickHouse. auto: 10GiB.
  # seenBytes: webhook IDs, stored for eight days to detect duplicates. auto: 2GiB. Allow 200MiB for each webhook
  #   per second.
  # answerBytes: responses to requests with an Idempotency-Key, stored for a day. auto: 512MiB. Allow 40MiB for
  #   each such publish per second.
  recordBytes: auto
  seenBytes: auto
  answerBytes: auto
  # Set this on the nodes of a new cluster that you restore from a backup. The node then waits for "wedsync log
  # restore" on another node instead of creating an empty log. It has no effect once the log exists.
  awaitRestore: false

# The node can publish the rows of a table in your PostgreSQL database. "wedsync outbox init" prints the SQL for it.
outbox:
  # The database or its pooler, such as postgres://user:password@host:5432/database. Empty: no table is read.
  dsn: ""
  # Mass removals, and those that no trigger has reported, wait for "wedsync outbox approve". true turns this
  # guard off, and also carries out the removals that are waiting.
  autoApprove: false

# ClickHouse stores attempts, deliveries and audit records for analytics.
clickhouse:
  # auto: use a clickhouse binary on the PATH or the embedded engine. If neither is found, the log stores the
  #   newest records (up to log.recordBytes) and /readyz reports it.
  # embedded: like auto, but the node does not start without an engine.
  # off: use no ClickHouse. The log stores the newest records.
  # clickhouse://user:password@host:9000/database: use this server. http:// and https:// use its HTTP interface.
  dsn: auto
  # The same server with a read-only user, for "wedsync analytics query" and "wedsync analytics connect". The
  # embedded engine has such a user already.
  analystDsn: ""
  # Name of the ClickHouse cluster at dsn, as defined in remote_servers. Tables are created on all its servers
  # and replicated at their default_replica_path; see docs/operate/cluster.md. Empty: a single server.
  cluster: ""
  # Path of the embedded engine: libchdb.so or a clickhouse binary. Empty: search for it.
  library: ""

# Calls to vendors.
delivery:
  # Maximum calls in flight, shared fairly among the integrations. As many idle connections are kept. The node
  # uses at most a quarter of its limit on open files. 0: automatic, which is up to 4,000.
  maxConcurrentWebhooks: 0
  # Maximum calls in flight to one host. An integration that has no call in flight does not wait for this limit.
  callsPerHost: 100
  # Timeout of one attempt.
  timeout: 30s
  # Wait before each retry, with jitter, when one delivery fails while others succeed. A rate limit response
  # from the vendor does not use up an attempt.
  retryWaits: [1s, 2s, 4s, 30s, 2m, 10m, 30m, 1h, 1h, 1h, 1h, 1h, 1h, 1h, 1h, 1h, 1h, 1h, 1h, 1h]
  # Number of consecutive vendor failures that open the circuit breaker. While it is open, deliveries stay
  # pending.
  breakerFailures: 5
  # How long an open circuit breaker waits before it sends one probe. The wait doubles after each failed probe,
  # up to breakerMaxWait. For a vendor that rejects every call, for example with 401 or 403, it grows up to an
  # hour.
  breakerWait: 5s
  breakerMaxWait: 1m
  # A delivery that is pending for longer than this is dead-lettered. SMS, WhatsApp and Google Calendar have their own limits.
  parkLimit: 48h
  # Host name sent to mail servers in EHLO, such as mail.example.com. Some relays require a fully qualified
  # name. Empty: this machine's fully qualified name, or its address if it has none.
  hostname: ""
  # Maximum SMTP connections that this node opens for one mail account. Raise it if your provider allows more.
  mailConnections: 3
  # Maximum verified webhooks accepted from one integration per hour.
  webhooksPerHour: 1000
  # A delivery can publish an event on another channel, which can cause further deliveries. Such a chain stops
  # after this many hops.
  maxHops: 8
  # The node calls only public vendor addresses, and the networks listed here, such as 127.0.0.0/8 for
  # simulators on this machine. For development.
  allowPrivate: []
  # HTTP proxy for all connections to vendors, including mail, such as http://user:password@proxy.example.com:3128.
  # It must allow CONNECT to their ports. HTTPS_PROXY does not apply. See docs/operate/install.md.
  proxy: ""
  # Hosts that are called without the proxy, such as mail.example.com or 10.1.2.3. A name includes its subdomains.
  proxyBypass: []
  # Require TLS for all vendors except those on this machine. Deliveries to an http:// URL, or to a mail server
  # with "tls: none", stay pending until you change the address.
  requireTLS: false

# Limits for each owner (a supplier, a couple or an agency), so that one owner cannot exhaust what all of them share.
# Integrations without an owner are exempt. See docs/reference/limits.md.
owners:
  # Maximum integrations of one owner, and maximum mappings that the owner stores. An agency may have more.
  maxIntegrations: 100
  maxMappings: 500
  # Share of the space for configuration and secrets.
  configPercent: 5
  # Share of delivery.maxConcurrentWebhooks.
  callPercent: 25
  # Share of log.workBytes.
  queuePercent: 5
  # Share of log.deadBytes.
  deadPercent: 5
  # Messages through your accounts per UTC day, including verification codes and tests. Cancellations and date
  # changes are always sent, and one author's messages cannot use up another's share.
  messagesPerDay: 500
  # An agency's share of the limits.perDay of each of your accounts.
  ceilingPercent: 50
  # An agency's share of log.weddingBytes.
  weddingPercent: 25

weddings:
  # The source that alone may change a fact: api (your backend), client, webhook or webhook:<integration>.
  # Others can only propose a value. Empty: the planner and the couple may change it. With anyone, so may
  # suppliers. Give all nodes the same values. See docs/reference/guarantees.md.
  factOwners:
    couple: ""
    start: ""
    end: ""
    timeZone: ""
    place: ""
    room: ""
    address: ""
    guestCount: ""
    capacity: ""
    schedule: ""
    layout: ""
    setupTime: ""
    advice: ""
    status: ""

# The daily list of problems before the upcoming weddings. It is published if planner.email is set, or if a mapping
# routes the channel wedsync:planner:preflight. See docs/plan/weddings.md.
preflight:
  # The time of day.
  at: "07:00"
  # Its time zone, such as Europe/Berlin. Empty: the node's. Give all nodes the same one.
  timeZone: ""
  # The number of days after today to include.
  days: 7

# Alerts about a vendor's error budget, the nodes and the log. They are published as events on slo:burn:{vendor}
# and wedsync:incidents. See docs/operate/run.md.
alerts:
  # How often alerts are evaluated. At 30s or less, an alert fires within two minutes after a tenth of a
  # vendor's deliveries start to fail.
  every: 15s
  # How long an incident must last before it alerts: a node is down, the log is nearly full, or nothing can be
  # stored. Set it longer than a node takes to restart.
  tellAfter: 1m
  # How long a condition must be clear before its alert resolves.
  resolveAfter: 2m
  # Minimum number of failures in the long window for a burn rate alert. A vendor that is down always alerts.
  minFailures: 5

# Integration secrets are encrypted in the log with a master key, a Tink keyset in JSON. To rotate the key
# without downtime, see "wedsync master-key --help".
secrets:
  # The keyset itself. Prefer setting it in the environment (WEDSYNC_SECRETS_MASTER_KEY).
  masterKey: ""
  # File that contains the keyset. Empty: <data>/master.key, generated on first start. Keep a separate backup of
  # it, because the secrets cannot be decrypted without it.
  masterKeyFile: ""

# Diagnostic output on standard error.
logging:
  # trace, debug, info, warn or error
  level: info
  # auto (console on a terminal, otherwise json), console or json
  format: auto

# OpenTelemetry traces of events. See docs/operate/run.md.
tracing:
  # Collector URL, such as http://127.0.0.1:4318. The node appends /v1/traces.
  # auto: use OTEL_EXPORTER_OTLP_ENDPOINT or OTEL_EXPORTER_OTLP_TRACES_ENDPOINT; off if neither is set.
  # off: disable tracing.
  # The other OTEL_ variables always apply, such as the protocol (http/protobuf or grpc), headers and sampler.
  endpoint: auto

# How long the node may take after SIGTERM to finish or requeue in-flight calls.
shutdown: 20s
