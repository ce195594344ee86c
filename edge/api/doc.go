// Package api implements the HTTP API under /api. It publishes events, reads channel history, manages
// integrations, mappings, dead letters and API keys, and queries delivery statistics and the audit log.
//
// The API is described by the OpenAPI 3.1 document at /api/openapi.json. Every error response is a problem
// (see package problem), and the error codes are listed at /api/problems. Lists have the form {"items":
// [...], "next": cursor}. Pass the cursor as after to get the next page. The last page has no next.
//
// # Keys
//
// Requests need the header "Authorization: Bearer KEY", except for those two documents. Each operation
// declares its required scopes, and cannot be registered without them. If a key is bound
// to an owner, other owners' resources are reported as not found (see package access).
//
// # Idempotency
//
// A write with an Idempotency-Key header is performed once. Repeating it within a day returns the same
// response. The response is stored before it is sent, unless it contains a secret.
//
// # Handlers
//
// The packages in edge/service declare the operations (see package op), and this package serves them through huma, which
// validates input against the OpenAPI document. Publishing is on the hot path, so it has plain handlers here.
//
// No goroutine that the package starts outlives a request.
package api
