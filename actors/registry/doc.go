// Package registry stores the configuration of integrations and mappings, and resolves which integrations an
// event goes to.
//
// The source of truth is two buckets in the log: "config" (keys integration.<id>, mapping.<id> and contact.<id>) and
// "secrets" (keys integration.<id>, encrypted). Every node watches both and keeps an in-memory index. Writes go to the
// buckets and reach the index only through the watch. A write returns once it is visible in the index.
//
//	Put, SetSecrets, PutMapping ...  ──>  buckets  ──watch──>  index  <──  Resolve, Lookup
//	                                                   └─────>  Subscribe
//
// The index keeps each integration in its encoded form and decodes it on first use, because most of 100,000
// integrations are idle. Mappings are stored in a trie of pattern segments, and integrations are grouped by
// category and owner. The cost of resolving an event thus depends on the number of matches, not on the size of
// the configuration.
//
// A mapping's expressions are compiled when it enters the index, and are evaluated outside the lock. If its
// condition is false, the next matching mapping is tried. Its fields produce the delivered payload. Package
// expression limits the cost of an evaluation.
//
// The [Registry] itself has the integrations and mappings. Each other topic is one of its fields, such as [Contacts].
//
// A contact's record commits the changes to its integrations and mappings (contactcommit.go), which are then derived
// from it (contactreconcile.go).
//
// Lists decode only what they return. The index summarizes each supplier for them (suppliers.go), and finds a page's IDs
// without sorting the others (pages.go).
//
// The index counts what each owner has stored (usage.go), and writes are refused at the owner's limits (quota.go).
//
// Secrets are sealed (encrypted) with the primary key of the master key. Each node reports the keys that it has
// in the secrets bucket, under node.<name>. Secrets are not re-encrypted with a new key until every node has it;
// see masterkey.go.
//
// An account's OAuth tokens are stored beside its secrets, and one caller at a time renews them (grants.go).
//
// From Open until Close, one goroutine watches each bucket and runs the functions passed to Subscribe. If
// Config.Node is set, one more reports the node's keys and another retires expired secrets. Each request for
// a token runs in a goroutine, for which Close waits.
package registry
