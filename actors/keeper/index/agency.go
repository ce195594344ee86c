package index

import (
	"cmp"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// AgencyOfNames returns the agency of the wedding with the given [event.Event.WeddingNames], or "".
func (x *Index) AgencyOfNames(names []event.WeddingName) string {
	if e := x.named(names); e != nil {
		return e.Agency
	}
	return event.AgencyOfID(names[0].ID)
}

// HasAgencies reports whether any wedding has had an agency.
func (x *Index) HasAgencies() bool {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return len(x.byAgency) > 0
}

// AgencyOf returns the agency of the wedding that a caller means by an ID, or "".
func (x *Index) AgencyOf(id string) string {
	if id != "" && x.HasAgencies() {
		if e := x.Lookup(id); e != nil {
			return e.Agency
		}
	}
	return event.AgencyOfID(event.ParseWeddingName(id).ID) // the index may lack a new wedding
}

// payerOf returns the agency toward whose share a wedding counts, or "". That includes its own and its contacts' private copies.
func payerOf(e *wedding.Entry) string {
	if e.Private == "" {
		return e.Agency
	}
	return event.AgencyOf(event.OwnerOfTenant(e.Private))
}

// charge adds an entry's size to its agency's usage, or subtracts it if sign is -1. The caller must hold mu.
func (x *Index) charge(e indexed, sign int64) {
	if agency := payerOf(e.Entry); agency != "" {
		x.used[agency] += sign * cmp.Or(e.bytes, assumedBytes)
	}
}

// UsedBy returns the size of an agency's stored weddings.
func (x *Index) UsedBy(agency string) int64 {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.used[agency]
}
