// Package shard is the actor that supervises the channels, integrations and weddings of one shard. It starts their
// actors for their first message, stops idle ones, and restarts those that panic.
//
// It owns the shard's open events and its core.Offers, which passes their deliveries to the integrations' actors on any
// node. The host controls it through a [Handle], which runs four supervised jobs: two read the log, one releases scheduled
// deliveries, and one watches the lease.
//
// If the actor panics, Offers is lost and its children are stopped. The host then takes the shard over again, and
// every event that was still open is routed again.
//
// # Messages
//
// The actor handles these messages itself:
//
//	EventsPulled      the Handle has read events from the log
//	queuedPulled      the Handle has found new entries in the work queue
//	drain             the Handle is ending the handover
//	channel.Routed    a channel has routed an event
//	core.OffersInput  an integration on any node has replied to offers (core.Reply), or is unreachable (core.Absent)
//	tree.Idle         a child may be stopped
//	tree.Calling      a draining integration only needs to finish its calls
//
// It forwards these messages:
//
//	core.Offer, integration.Envelope  to one integration
//	ConfigChanged                     to one running integration, as integration.Reload
//	integration.Survey                to the running integrations
//	wedding.Request                   to one wedding
//	tree.Resume, integration.Reload   to all children
//
// These results return as closures in a tree.Callback. Each is listed under the method that requests it:
//
//	findPending  the integrations with entries in the work queue have been listed
//	step         a timeout of Offers has passed
//	tick         it is time to look for idle children and pending deliveries
package shard
