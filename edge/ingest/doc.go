// Package ingest is the single entry point for events into the log, whether they come from WebSocket clients,
// the HTTP API or vendor webhooks. It validates a draft, enforces size limits, sanitizes the payload
// (removing markup, control characters and bidirectional controls), fills in defaults, and appends the event.
//
// [Ingest.PublishAll] appends events that share no channel concurrently. No goroutine outlives a call.
package ingest
