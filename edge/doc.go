// Package edge is the node's HTTP server. It assigns request ids, recovers from panics, limits slow clients
// and the number of connections, and records metrics. It serves /healthz, /readyz, /metrics and the 404
// response itself. The HTTP API, webhooks and the WebSocket endpoint are mounted into it.
//
//	                  ┌ /healthz /readyz /metrics
//	listener ─ serve ─┼ /api/…                  edge/api, edge/webhook
//	 (limit)  (guard) └ /connection/websocket   edge/ws
//
// [Server.Start] starts one goroutine that accepts connections, and net/http starts one per connection.
// [Server.Shutdown] stops them all. Hijacked connections (WebSockets) are the exception: their handler must
// close them.
package edge
