package cluster

import "time"

var _ Membership = (*Solo)(nil)

// Solo is the membership of a single node, which owns every shard.
type Solo struct{ viewPublisher }

// NewSolo returns a membership whose only member is up, with both roles.
func NewSolo(name string) *Solo {
	s := &Solo{}
	s.setView(NewView(Member{Name: name, Roles: Core | Edge, State: Up, Incarnation: uint64(time.Now().UnixMilli())}))
	return s
}
