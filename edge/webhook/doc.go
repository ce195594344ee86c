// Package webhook receives vendors' webhooks at these routes:
//
//	POST /api/webhooks/{vendor}/{integrationId}   a webhook in the vendor's own protocol
//	POST /api/webhooks/email/{integrationId}/mime the same, for Mailgun's inbound mail
//	GET  /api/webhooks/{vendor}/{integrationId}   the vendor's verification of the URL, which may also be an empty POST
//	POST /api/webhooks/channel-events             a vendor-neutral event from any sender
//
// The handler processes a webhook in this order:
//
//  1. Check that the integration exists and is enabled, and that the body is within the size limit.
//  2. Verify the signature over the raw bytes.
//  3. Apply the integration's hourly rate limit.
//  4. Convert a form to a JSON object, validate the JSON, and decode it with the vendor's adapter.
//  5. Drop duplicates, and act on answers and opt-outs (signals.go).
//  6. Sanitize and append the events (package ingest), and respond with 202. A type that the adapter ignores gets 200.
//
// A verified webhook that is refused, or has a type or a field that is not read, becomes a dead letter (keep.go). Its replay
// repeats steps 4 to 6 (replay.go).
//
// Until the signature is verified, the response does not reveal whether the integration exists (unverified.go).
// After that, each step has its own error codes (package problem).
//
// A request that is rejected before verification counts only against its source address. A sender without the
// secret therefore cannot use up an integration's rate limit, and a correctly signed webhook is accepted no
// matter how many invalid requests came from the same address.
//
// # Rate limits
//
// An integration's hourly limit applies to all nodes together. Each node counts the webhooks it allowed and
// broadcasts the counts every 50 ms, without storing them in the log (budgets.go). Webhooks that two nodes allow
// within that interval can exceed the limit. A starting node asks the others for their counts. It ignores
// unreachable nodes, which cannot reach the log either and so accept no webhooks.
//
// # Duplicates
//
// An event's ID is derived from the integration and the vendor's message ID, so the log drops a duplicate that
// arrives within ten minutes, on any channel. If a vendor can resend for longer, IDs are also kept in the "seen"
// bucket. An ID is claimed before the append and updated with the event's sequence number afterwards. If the
// node crashes in between, the vendor's retry finds the event in the log.
//
// Decoding has no effects. A message about a vendor's record reaches its wedding only once it is stored and known to
// be no duplicate; see [adapter.Message].
//
// # Channel events
//
// The body is {channelName, eventType, payload, timestamp, signature}. The sender names its integration in the
// X-Integration-Id header or the integration query parameter. It either signs with the Standard Webhooks headers,
// or sets signature to the lowercase hex HMAC-SHA256 of "{channelName}.{eventType}.{timestamp}.{payload}".
// The timestamp (RFC 3339 or Unix seconds, within five minutes of now) and the payload are signed exactly as
// they appear in the body. The key is the base64-decoded part of the integration's webhook secret after whsec_.
//
// An integration can publish only on the channels that its vendor webhooks could reach: those that match its
// Channel template with the owner variables filled in.
//
// # Goroutines
//
// The package starts only timers, which Close stops. Joining the other nodes starts two more goroutines on the
// log's connection.
package webhook
