// Package simulation runs the product's rules of delivery under faults, deterministically.
//
// The real code is core.Outbox, core.Inbox and the packages progress and wedding. This package models what surrounds them:
// three nodes, leases, the actors, the network, the log and the vendors. A run uses one goroutine, one seeded random number
// generator and a virtual clock, so a seed and a commit replay it exactly. Package checker judges each run.
//
//	scenario.go     the parameters, routes and events that a seed selects
//	faults.go       kills, lease changes, power cuts and other disruptions
//	owner.go        a shard's actor: lease, routing, Outbox and mark
//	network.go      offers, replies and notices
//	integration.go  an integration's actor: Inbox and calls to the vendor
//	wedding.go      a wedding's actor: reports, lost memory and corrections
//	sync.go         the steps of a core.Sync, and the release of held deliveries
//	log.go          the streams and their unsynced tails
//	judge.go        the checks at the end of a run
//	describe.go     the text of traces and failures
//
// docs/simulation.md explains how to run it.
package simulation
