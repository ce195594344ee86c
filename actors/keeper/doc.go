// Package keeper applies commands to stored weddings, and connects them to routing and delivery.
//
// Each [Command] is a type, and command.go lists them all.
//
// A [Keeper] has one wedding in memory for that wedding's actor. [Service] reads weddings, and sends them commands from any
// node. Every write is a compare-and-swap, so if no node has the lease on a wedding's shard, any node can run a Keeper itself.
// [Store] is the part of the Service that needs only the log.
//
// The Service hands out a type for each kind of caller: [Intake] for routing, [Reporter] for deliveries, [Screener] for events from
// outside, and [Previewer], [RecordLinks], [AddressBook], [Deletions], [URLs], [Directory] and [Policy].
//
// The package's only background job is [Maintainer.Run].
//
// # Why systems converge
//
// Order is kept within a lane, but a wedding's changes travel in many lanes. Corrections close that gap; see package tracking.
//
//  1. Facts merge by their stamps, so the wedding is the same in any order of arrival and with any repeats.
//  2. An event's deliveries are stored in the wedding as pending before they are offered. After a takeover, each of them counts as
//     having been in flight.
//  3. A recipient's next delivery about a wedding starts only once the wedding has the last result, and any correction is in the
//     work queue. A delivery keeps its durable source until the wedding has saved its result.
package keeper
