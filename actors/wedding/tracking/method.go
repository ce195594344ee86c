package tracking

import (
	"cmp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

// Method is a way to reach a person or a system.
type Method struct {
	Address
	Kind        string `json:"kind" doc:"How a person is reached, such as email, sms, whatsapp or slack. A system has the kind system."`
	Name        string `json:"name" doc:"The name of the integration or its vendor."`
	Contact     string `json:"contact,omitempty" doc:"The email address, phone number or Slack channel."`
	Unreachable string `json:"unreachable,omitempty" doc:"Why the address is known to fail, such as a bounce or STOP."`
	Preferred   bool   `json:"preferred,omitempty" doc:"The person's other methods are used only if this one fails, or a change is urgent."`

	AddressKind event.AddressKind `json:"-"` // empty for a system

	QuietUntil time.Time `json:"-"` // the end of its current quiet hours
	Calendar   bool      `json:"-"` // it is kept up to date even if its owner is not
	Ended      bool      `json:"-"` // its owner must connect it again; deliveries wait meanwhile

	Link        *record.Link `json:"-"` // set if the wedding can be linked to one of the system's records
	Destination string       `json:"-"` // identifies where a system keeps its records, if it does
}

// Fingerprint identifies the person's address of a method, if its Address does not.
func Fingerprint(m *Method) string {
	if m.To != "" || m.Contact == "" {
		return ""
	}
	return facts.Hash(cmp.Or(address.Key(m.Contact), m.Contact))
}

// The kinds of rows.
const (
	KindParticipant = "participant"
	KindPerson      = "person" // a person who gets messages but is not a participant, such as the couple
	KindSystem      = "system"
)

// HasMethod reports whether any of some methods has an address.
func HasMethod(all []Method, a Address) bool {
	return slices.ContainsFunc(all, func(m Method) bool { return m.Address == a })
}

// UsableMethods returns the methods that reach a person, without those that are unreachable or whose address is in failed.
func UsableMethods(all []Method, failed []Address) []Method {
	return slices.DeleteFunc(slices.Clone(all), func(m Method) bool {
		return m.Kind == KindSystem || m.Unreachable != "" || slices.Contains(failed, m.Address)
	})
}
