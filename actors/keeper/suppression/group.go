package suppression

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
)

// Entries are stored in groups, one key of the "config" bucket each. The addresses of the installation's accounts are
// spread over 256 groups, and each owner with an account of their own has one group. A group is never deleted, so no
// deletion marker reveals an erased address, and no sender of webhooks can add keys without limit.
const (
	keyPrefix       = "unreachable."
	maxGroupEntries = 200 // unreachable addresses in each of 256 groups, or on an owner's accounts; if exceeded: the oldest bounce, or else opt-out, is forgotten
)

// entry says why an address is unreachable.
type entry struct {
	Reason string `json:"r"`
	At     int64  `json:"t"` // Unix seconds
}

// group holds entries by the hash of the address, a slash and the kind of method.
type group map[string]entry

// expendable returns the key of the oldest bounce or, if there is none, of the oldest entry.
func (g group) expendable() string {
	rank := func(key string) int {
		if IsRefusal(g[key].Reason) {
			return 1
		}
		return 0
	}
	return slices.MinFunc(slices.Sorted(maps.Keys(g)), func(a, b string) int {
		return cmp.Or(rank(a)-rank(b), cmp.Compare(g[a].At, g[b].At))
	})
}

// IsRefusal reports whether a reason means that the recipient wants no more messages.
func IsRefusal(reason string) bool { return reason != "" && reason != event.ReasonBounced }

func belongsTo(who *event.DataSubject, name, key string) bool {
	hash, kind, _ := strings.Cut(key, "/")
	_, agency, _ := strings.Cut(kind, "/")
	if who.Agency != "" && agency != who.Agency && name != keyPrefix+hashOf(event.TenantOf(event.AgencyOwner(who.Agency))) {
		return false
	}
	return who.IsAgency() || slices.ContainsFunc(address.Keys(who.Person), func(spelling string) bool { return hashOf(spelling) == hash })
}
