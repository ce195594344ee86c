package suppression

import (
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
)

// Address is an email address or a phone number, as one owner's accounts use it.
type Address struct {
	Owner string // empty for the installation's accounts
	Kind  string // the kind of a tracking.Method
	To    string
}

// keys yields the key of a group and the key of the address's entry in it. New entries use the first pair; see
// [address.Keys]. It yields nothing if the address is empty.
func (a Address) keys(yield func(name, key string) bool) {
	for _, spelling := range address.Keys(a.To) {
		key := hashOf(spelling)
		name := key[:2]
		if a.Owner != "" {
			name = hashOf(a.Owner)
		}
		if !yield(keyPrefix+name, key+"/"+a.Kind) {
			return
		}
	}
}

func hashOf(text string) string { return shorthash.Of(text, 12) }

// ForAgency returns the address as one agency writes to it. Only an unsubscription is listed there.
func (a Address) ForAgency(agency string) Address {
	if agency != "" {
		a.Kind += "/" + agency
	}
	return a
}
