package event

// AddressKind is the format of a person's address.
type AddressKind string

// The kinds of addresses.
const (
	AddressEmail   AddressKind = "email"
	AddressPhone   AddressKind = "phone"
	AddressChannel AddressKind = "channel" // a name or ID that has a meaning only at the vendor, such as a Slack channel
)
