package main

import "strings"

// internalLimits need no row in docs/reference/limits.md. They only shorten text, cap a wait or size a buffer, or the page of
// their feature describes them.
var internalLimits = strings.Fields(`
	access.maxWrites address.maxDigits address.maxDomainBytes analytics.maxBatchBytes analytics.maxBatchRecords
	analytics.maxBatchWait analytics.maxFilterBytes analytics.maxRetry analytics.maxWindows
	runsheets.MaxDraftBytes batch.maxPending client.maxBytes client.maxEvents client.maxPause
	client.maxProblem client.maxWait cluster.maxKeys
	contacts.maxReplaced contacts.maxTries convert.maxPeople convert.MaxWebhookText delivery.maxDrain
	delivery.maxInterval delivery.maxPostponeDelay delivery.maxRefusalDelay
	delivery.maxPoolAge delivery.maxTLSSessions oneoff.maxReplacements
	delivery.maxReusedMap edge.Config.MaxConns email.maxSubject embedded.maxHelloText
	embedded.maxLine embedded.maxPause embedded.maxRequestHead event.maxRefusals event.maxRefusalText
	eventtypes.maxReferences exchange.maxSkew
	expression.maxReason gcal.maxAgenda gcal.maxLine ingest.Limits.Bytes ingest.maxRounds input.maxDepth
	input.maxRepeated layout.MaxShards bus.MaxTold jsclient.maxLag live.maxCount live.maxLatency operate.maxCounts
	operate.maxRatio node.maxSpanValue rendering.maxMessageLines rendering.maxMessageSchedule rendering.maxMessageValue
	rendering.maxCustomDepth rendering.maxCustomTitle rendering.maxDigestParts rendering.maxLabel
	rendering.maxSheetLine sysevents.maxFailures observer.maxPanicText outbox.maxLag outbox.maxOutlineBytes outbox.maxPause
	peers.maxQueued quota.maxBatch peers.MaxBody logops.MaxPause tree.maxIdleGoroutines protocol.MaxDetail registry.maxSecretValues
	compose.maxEvents rendering.maxJoinedNotes shard.maxReleaseDelay stream.maxTryPause
	table.maxAttributes table.maxCellBytes table.maxCells table.maxDefinitions table.maxDetails
	table.maxErrors table.maxFormatBytes table.maxFormatTexts table.maxListed
	icalendar.maxZoneParts privacy.maxNumberDigits
	table.maxTextBytes table.maxXMLDepth webhook.maxSecretBytes keeper.maxUnpacked
	email.maxPassages weddings.maxWords replies.maxYesBytes window.maxWindows ws.maxJoin ws.maxReady
	actors.Config.Buffer actors.Config.BufferBytes
	core.maxSighted delivery.maxMailIdle delivery.maxMailsPerConnection facts.maxDetails icalendar.maxChanges
	integration.maxMemory mirror.maxBlockedMarks outbox.maxBacklog outbox.maxPurges shard.maxEarlyEvents shard.maxOpenEvents
	webhook.maxCalendarLine
`)
