// Package vendors simulates the systems that wedsync connects to. Each simulator is a real server on loopback
// that implements its vendor's documented protocol. It checks signatures and tokens, rejects invalid requests
// with the vendor's own errors, records requests, sends signed webhooks, and fails on demand (see [Faults]).
//
//	set, err := vendors.StartAll(ctx, vendors.Config{})
//	in, secrets := set.StudioCloud.Integration("studio")   // ready to be stored and connected
//	remove := set.StudioCloud.Faults().Add(vendors.Fault{Status: 503, Times: 5})
//	err = set.StudioCloud.Wait(ctx, 1)                      // until it has accepted one delivery
//	sent, err := set.VenueMaster.Send(ctx, webhookURL, vendors.Webhook{Type: "capacity.changed", Data: ...})
//
// The simulators' secrets are the same on every start, so that a configuration written for `wedsync sim` keeps
// working. They provide no security.
//
// Every simulator can also be controlled over HTTP, under its URL:
//
//	GET    /_sim/received?limit=N   the last N receipts (default 100), oldest first
//	GET    /_sim/last               the unchanged body of the last accepted request
//	GET    /_sim/counts             Counts
//	GET    /_sim/settings           the settings and secrets to enter in wedsync
//	GET    /_sim/clients            the client profiles that a CRM has received, by ID
//	GET    /_sim/faults             the active faults
//	POST   /_sim/faults             adds a Fault: {"status":503,"times":5}, or {"code":"131026","laterTo":"http://..."} to report it by webhook
//	DELETE /_sim/faults             removes all faults and releases hanging requests
//	POST   /_sim/webhook-faults     sets a WebhookFault: {"duplicate":true}
//	POST   /_sim/send               sends a webhook: {"to":"http://...","type":"capacity.changed","data":{...}}
//
// Each simulator runs one goroutine per server and one per connection. Close stops them and waits for them.
package vendors
