package main

// In the texts of this file, ´ stands for a backquote.

const limitsIntroduction = `# Limits

This page lists what wedsync limits, and what happens beyond each limit. It is generated from the code.

You can change a limit that has a [setting](settings.md) in parentheses. Settings that begin with ´limits.´ belong to an integration.
A code with a status, such as ´payload_too_deep´ 422, appears in an HTTP response or a WebSocket error, and ´/api/problems´ lists them all.
[Close codes](close-codes.md) explains numbers such as ´3008´.

The [metrics](metrics.md) ´wedsync_http_problems_total´, ´wedsync_webhooks_total´, ´wedsync_ingest_events_total´ and ´wedsync_ws_commands_total´
count the rejections. This alert catches most of them:

´´´promql
sum by (code) (rate(wedsync_http_problems_total{code=~".*_(large|limited|full|connections|clients|messages)"}[5m])) > 0
´´´`

// limitTexts describes the listed limits whose comments do not have the form that limitMarker shows.
var limitTexts = map[string]string{
	"bound.maxMessageBytes": "size of wedsync's own error message; if exceeded: its middle is cut out",
	"channels.foundAmong":   "events that a search for channels examines; if exceeded: only the newest are examined",
	"grant.keptEntries":     "former values of refresh_token that an integration recognizes; if exceeded: the oldest are forgotten",
	"live.DefaultMaxBytes":  "bytes of memory for a node's statistics of the last hour; if exceeded: the oldest minutes are dropped",
	"registry.maxRetired":   "retired values of a secret that cannot be set again, besides its first; if exceeded: the oldest is forgotten",
}

// limitSections arranges docs/reference/limits.md. The text of each row is the limit's comment; see limitMarker.
var limitSections = []struct{ title, limits, advice string }{
	{
		title: "Requests",
		limits: `
			node.otherConns access.maxStrange access.maxStrangeEach edge.Config.MaxHeaderBytes edge.readTimeout api.maxOnceBody
			ingest.roomAround api.maxPublished ingest.maxAppendBytes deliveries.MaxWait op.MaxWork model.MaxFound api.maxIdempotency
			api.maxKeptAnswer access.maxName access.maxChannels access.codesPerHour access.codeTries site.codesPerSource site.codesPerNode
			access.maxSessions site.maxViews site.MaxForm observer.maxListed portal.maxForm portal.maxListedWeddings`,
		advice: `
If you see ´too_many_connections´, look for a client that reconnects in a loop. If there is none, raise ´ws.maxClients´, which also raises the
total number of connections.`,
	},
	{
		title: "Events",
		limits: `
			event.MaxPayloadBytes ingest.Limits.Depth ingest.Limits.Keys ingest.Limits.Elements ingest.Limits.KeyBytes ingest.Limits.StringBytes
			bound.maxNumberBytes bound.maxExponent event.MaxChannelBytes event.MaxChannelSegments event.MaxSegmentBytes event.MaxTypeBytes
			event.MaxIDBytes ingest.maxAhead eventtypes.maxBytes ingest.defaultPerSecond`,
		advice: `
An event that exceeds a limit is rejected, however it arrives. Store large files elsewhere, and put their URL in the payload.`,
	},
	{
		title: "The outbox",
		limits: `
			outbox.maxRowBytes outbox.maxChannels outbox.maxChangeRows outbox.maxFarewellWait privacy.maxTombstones`,
	},
	{
		title: "Webhooks",
		limits: `
			webhook.Config.MaxBytes webhook.maxMailBytes webhook.maxDepth webhook.maxKeys webhook.maxElements webhook.maxMessages
			webhook.Config.PerHour webhook.maxKeptBytes webhook.keptBytesPerDay webhook.samplesPerDay event.maxUnknownNames
			webhook.Config.RefusalsPerMinute portal.badLinksPerMinute webhook.handleTimeout protocol.MaxSignatures protocol.maxChallenge`,
		advice: `
[Vendors](vendors.md) that send receipts have a higher hourly limit. It is the only one of these limits that applies to the whole cluster, and a burst
across several nodes can exceed it slightly.

´refusals_limited´ means that a sender has a wrong or missing secret. Correctly signed webhooks from its address are still accepted.`,
	},
	{
		title: "Mailboxes",
		limits: `
			mailbox.maxFolders mailbox.maxSkipped mailbox.mailBytes mailbox.headerBytes mailbox.commandTimeout`,
	},
	{
		title: "WebSocket and event-stream clients",
		limits: `
			ws.Config.MaxConnections ws.Config.MaxPerAddress ws.Config.MaxPerUser ws.Config.MaxTokenAge ws.Config.MaxSubscriptions
			livelist.maxRows ws.Config.MaxMessageBytes ws.Config.QueueBytes ws.Config.MaxRecover ws.Config.MaxRecoverBytes ws.maxBuffered
			ws.maxUserBytes ws.maxInfoBytes ws.maxPatterns ws.Config.MaxPresent ws.Config.NodeTimeout ws.jwksTimeout ws.maxJWKSBytes
			ws.askTimeout ws.maxCalls ws.maxMethodBytes ws.maxRPCAnswer ws.reorderTimeout ws.Config.ConnectTimeout ws.Config.PongTimeout
			ws.Config.CommandTimeout ws.Config.ExpiryGrace`,
		advice: `
If ´3008´ or ´2500´ is frequent, either clients have slow networks, or a channel has more events than a browser can process. For slow networks,
raise ´ws.clientBuffer´; each client can use that much memory. A client with too many subscriptions can subscribe to a pattern instead.`,
	},
	{
		title: "Integrations and mappings",
		limits: `
			registry.MaxNameBytes registry.MaxSettingsBytes registry.MaxSecretBytes registry.maxWrongValues registry.maxRetired
			grant.keptEntries registry.MaxOwnerVars event.MaxCategoryBytes event.MaxMappingNameBytes event.MaxTargets event.MaxMappingTypes
			event.MaxRecipients event.MaxRecipientBytes contacts.maxAddresses event.MaxDigest event.MaxMappingFields event.MaxMappingFieldBytes
			event.MaxExpressionBytes expression.maxNodes expression.maxRegexp expression.workBudget expression.memoryBudget expression.maxText
			webhook.maxSubject webhook.maxMessageText custom.maxLink rendering.maxCustomLines rendering.maxCustomText`,
	},
	{
		title: "Owners",
		limits: `
			event.OwnerLimits.MaxIntegrations event.OwnerLimits.MaxMappings registry.agencyFactor event.OwnerLimits.ConfigPercent
			event.OwnerLimits.CallPercent event.OwnerLimits.QueuePercent event.OwnerLimits.DeadPercent event.OwnerLimits.MessagesPerDay
			event.OwnerLimits.CeilingPercent event.OwnerLimits.WeddingPercent answers.PaceBurst quota.maxTestsPerHour quota.maxResendsPerHour
			oneoff.maxTestWait access.maxTenantSessions portal.maxAddedOwners`,
		advice: `
These limits keep one supplier, couple or agency from exhausting what all of them share. Integrations without an owner are exempt. Shares are
caps, not reservations, and 100 turns one off. In a cluster, an owner can exceed a limit slightly.

- Configuration above a limit keeps working, and the owner can make any change that does not enlarge it.
- Only an admin can loosen an integration's ´limits´ beyond the vendor's or the node's defaults, or set ´limits.perDay´ or ´limits.unpaced´.
- One integration gets at most four fifths of its owner's call slots. One owner, or one integration without an owner, gets at most half of the free slots.
- Above half of an owner's share of the queue, its requests to send again get 429. When the share is full, so do its replays, backfills and profile syncs.
- Each dead letter that is removed has a ´dead.evict´ entry in the audit log.`,
	},
	{
		title: "Client profiles",
		limits: `
			event.MaxProfiles event.MaxProfileName event.MaxProfileVenue event.MaxProfileNotes event.maxPhoneCharacters event.maxEmailBytes`,
	},
	{
		title: "Deliveries",
		limits: `
			actors.Config.MaxInFlight delivery.maxIdleTunnels delivery.OwnedCalls delivery.UnownedCalls delivery.HostCalls
			delivery.slotsPerConnection actors.Config.Timeout delivery.defaultMailConnections scheduled.DigestSize actors.Config.MaxHops`,
		advice: `
A node uses at most a quarter of its limit on open files for calls, and another quarter for idle connections. An integration whose
´limits.maxInFlight´ is above the limit for its host may use it. Each [vendor](vendors.md) also has a rate limit, and
[Failures](../integrate/failures.md) explains how long a delivery is retried.`,
	},
	{
		title: "Weddings",
		limits: `
			fact.MaxChars fact.maxCount weddings.MaxNoteChars facts.MaxBookings facts.MaxYearsAhead wedding.maxAliases team.MaxWeddingChannels
			team.MaxParticipants tracking.MaxWeddingRecipients messaging.defaultPerDay messaging.maxNotices answers.maxPersonRemarks
			answers.maxRemarks answers.MaxRemarkChars answers.maxRemarkBytes answers.MaxCommentChars readiness.MaxPreflightDays
			preflight.maxPayloadBytes keeper.maxPrivateWeddings suppression.maxGroupEntries replies.maxReplyWeddings
			weddingstore.maxWeddingBytes weddingstore.maxWeddingID`,
	},
	{
		title: "Run sheets and imports",
		limits: `
			fact.maxListBytes ingest.maxScheduleKeys facts.MaxItems facts.MaxItemDays runsheet.maxNoteChars runsheet.maxItemRoles
			runsheet.maxRoleChars runsheet.maxDelayMinutes wedding.maxAccepted schedule.MaxBytes schedule.maxTextBytes schedule.maxRows
			runsheets.namesRead table.MaxBytes table.MaxUnpacked table.MaxRows table.maxColumns icalendar.maxZones importer.maxContactName
			importer.maxContactRole weddings.maxDays`,
	},
	{
		title: "Truncated data",
		limits: `
			delivery.maxResponseBytes exchange.MaxDetail adapter.maxTranscript event.MaxRetryAfter oauth.maxTokenLife channels.maxHistoryBytes
			bound.maxMessageBytes eventtypes.maxReasons channels.foundAmong analytics.maxPoints live.DefaultMaxBytes routing.maxDifferences
			routing.maxPatchBytes`,
	},
	{
		title: "Analytics",
		limits: `
			audit.defaultQueue operate.maxQueryBytes export.MaxRows export.MaxTime`,
	},
	{
		title: "The log",
		limits: `
			layout.defaultMaxStore layout.MaxMessage stream.maxUnderway journal.defaultPatience stream.MaxWaiting stream.MaxWaitingBytes`,
		advice: `
### When a part of the log is full

Each part has its own [size](settings.md#log). At 80%, ´/readyz´, ´wedsync members´ and an [alert](../operate/run.md#alerts) name the part.
They leave out the events while the log can make room for new ones, and the records if ClickHouse is off.

| part | when it is full |
| --- | --- |
| events | See [Retention](../operate/run.md#retention). |
| deliveries, dead letters | New entries get ´log_full´. |
| configuration and secrets | New integrations, mappings, keys, contacts and mirrored weddings get ´log_full´, and so does a change that needs room. |
| weddings and their index | No wedding can be added or grow. |
| records | The oldest are removed. ´wedsync_recorder_lost_records_total´ counts those that had not reached ClickHouse. |
| webhook IDs | The oldest are removed. A webhook that is resent after that becomes a new event. |
| responses to requests with an ´Idempotency-Key´ | The oldest are removed. A request that is repeated after that is applied again. |

If you see ´log_full´, raise the setting that it names and restart, add disk space, or replay or discard dead letters. Then repeat the request.
No accepted event is lost. Alerts, pauses, revocations, deletions and erasures always work, because they have a reserve that can grow beyond ´log.maxStore´.

When you size the disk, note that its last 256 MiB are reserved for work in progress, and that the weddings can take twice their size.
An external NATS server needs enough memory for all of the weddings' files.

### When the log is unavailable

During a leader election or a reconnect, published events wait and are then stored in order. If you get ´log_unavailable´, wait for ´Retry-After´ and
publish the event again with the same ID; it is stored only once. The Centrifuge JavaScript SDK times out after 5 s by default, so set ´timeout: 20000´.
An [overloaded](../operate/run.md#overload) node refuses events with the same code.

Four other codes have the status 503. ´shutting_down´ and ´engine_unavailable´ (a shard is moving) resolve automatically.
´integration_broken´ and ´analytics_missing´ resolve when you complete the configuration.`,
	},
}
