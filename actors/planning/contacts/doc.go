// Package contacts keeps one contact for each person or business, and is the only writer of contacts.
//
// A contact belongs to an owner, such as supplierId=42. Each of its addresses is an integration of that owner that
// sends through a shared account, with a mapping for each of the owner's channels:
//
//	registry.Contact ──link──> integration (address, language, time zone) ──account──> the planner's mail server
//	                 └─link──> mappings (channel, event types, quiet hours, digest)
//
// Deliveries depend only on the integrations and mappings. The stored contact says which of them the service has created.
// The others belong to an admin, and change only if the owner chooses preferences or the planner corrects an address.
//
// A change is prepared in a transaction, and stored with one compare-and-swap of the stored contact. That then states what
// the integrations and mappings must become, until [registry.Contacts.Reconcile] has made them so. If the node
// fails before that, the next change or any other node completes it.
//
// The package starts no goroutines.
package contacts
