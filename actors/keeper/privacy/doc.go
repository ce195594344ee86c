// Package privacy finds, exports and erases what the stored weddings have about a couple, a person or an agency.
//
// A [Subject] says whose data is meant, and [Custody] limits an agency to its own data. An [Inventory] lists the weddings to
// erase or scrub. [Tombstones] keep older writes from bringing erased data back. Package erasure applies the same
// subjects to events, deliveries and records. This package starts no goroutines.
package privacy
