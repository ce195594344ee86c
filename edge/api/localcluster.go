package api

import "context"

// Member is the API representation of a node.
type Member = member

// Members returns the cluster's nodes (members).
func (l Local) Members(ctx context.Context) ([]Member, error) {
	return items(call(ctx, l, "members", l.api.listMembers, &struct{}{}))
}

// RemoveMember removes a core node that will not return (remove-member).
func (l Local) RemoveMember(ctx context.Context, name string) error {
	return errOf(call(ctx, l, "remove-member", l.api.removeMember, &memberInput{name}))
}

// Drain hands this node's shards over to the other nodes (drain).
func (l Local) Drain(ctx context.Context) error {
	return errOf(call(ctx, l, "drain", l.api.drain, &struct{}{}))
}
