// Package visible finds the weddings, integrations and channels that a caller may see. All services go through it, so that each
// rule of access exists once.
//
// A resource that a key cannot access is reported as not found (package access has the rules for owners). When a key that is bound
// to an owner creates a resource, the server picks the id, so that the key cannot probe for existing ids.
//
// An agency is an owner with the powers of a planner, and has its own space of IDs: an ID means the product's wedding or supplier
// only if the product has given that one to the agency. Any other ID becomes the agency's own, so it can neither collide with
// another's nor reveal it.
package visible
