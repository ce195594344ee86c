package cluster

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// View is an immutable snapshot of the cluster's members. It is safe for concurrent use. The zero View is empty.
type View struct {
	members []Member    // sorted by name
	owners  []candidate // members that are eligible to own shards
}

type candidate struct {
	name string
	hash uint64
}

// NewView returns a view of the members. If several have the same name, it keeps the latest incarnation.
func NewView(members ...Member) *View {
	sorted := slices.Clone(members)
	slices.SortStableFunc(sorted, func(a, b Member) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(b.Incarnation, a.Incarnation))
	})
	v := &View{members: slices.CompactFunc(sorted, func(a, b Member) bool { return a.Name == b.Name })}
	for _, m := range v.members {
		if m.State == Up && m.Roles.Has(Core) && !m.Failed {
			v.owners = append(v.owners, candidate{m.Name, xxhash.Sum64String(m.Name)})
		}
	}
	return v
}

// Members returns the members, sorted by name. The caller may keep and change the slice.
func (v *View) Members() []Member { return slices.Clone(v.members) }

// Member returns the member with the given name.
func (v *View) Member(name string) (Member, bool) {
	i, ok := slices.BinarySearchFunc(v.members, name, func(m Member, name string) int { return cmp.Compare(m.Name, name) })
	if !ok {
		return Member{}, false
	}
	return v.members[i], true
}

// Owner returns the name of the member that should own a shard, or "" if no member is eligible. It picks the
// highest rendezvous weight among the core members that are up and have not failed.
func (v *View) Owner(shard int) string {
	var best candidate
	var most uint64
	for _, c := range v.owners {
		// The names are sorted, so every node breaks a tie in the same way.
		if w := weight(c.hash, shard); best.name == "" || w > most {
			best, most = c, w
		}
	}
	return best.name
}

// salt was picked from 200,000 candidates so that eight shards spread evenly over three or five nodes with
// common names (n1, node-0, wedsync-2). With a random salt, one in eight such clusters would have an idle node.
// All nodes must use the same salt.
const salt = 173_586

func weight(node uint64, shard int) uint64 {
	var b [16]byte
	binary.LittleEndian.PutUint64(b[:8], node^salt)
	binary.LittleEndian.PutUint64(b[8:], uint64(shard))
	return xxhash.Sum64(b[:])
}
