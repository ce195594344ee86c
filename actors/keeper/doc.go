// Package keeper applies commands to stored weddings, and connects them to routing and delivery.
//
// Each [Command] is a type, and command.go lists them all.
//
// A [Keeper] has one wedding in memory for that wedding's actor. [Service] reads weddings, and sends them commands from any
// node. Every write is a compare-and-swap, so if no node has the lease on a wedding's shard, any node can run a Keeper itself.
//
// The Service hands out a type for each kind of caller: [Intake] for routing, [Reporter] for deliveries, [Screener] for events from
// outside, and [Previewer], [RecordLinks], [AddressBook], [Deletions], [URLs], [Directory] and [Policy].
//
// The package's only background job is [Maintainer.Run].
package keeper
