package registry

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Supplier summarizes an owner who is not a couple and has a contact or an integration. It has what lists sort and search by,
// so that they decode only the records that they show. It is shared and must not be modified.
type Supplier struct {
	Owner      string           // see [event.TenantOf]
	OwnerText  string           // Owner, without case and accents
	Name, Role string           // in the contact, without case and accents
	Records    []SupplierRecord // the contact, and the integrations of the supplier and its teams
}

// SupplierRecord summarizes a contact or an integration.
type SupplierRecord struct {
	ID               string
	Owner, ChargedTo string // see [event.TenantOf]
	IsContact        bool
	Text             string // an integration's name and address, without case and accents
	AddressKey       string // see [address.Key]
}

// Suppliers returns all suppliers, in no particular order.
func (r *Registry) Suppliers() []*Supplier {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return slices.Clone(r.index.suppliers.all)
}

// supplierIndex holds the summaries. A change replaces a summary, because readers use it without the lock. The zero value
// is empty.
type supplierIndex struct {
	all         []*Supplier
	at          map[string]int         // position in all, by owner
	owners      map[supplierKey]string // the supplier that has each record
	vendorNames map[string]string      // caches VendorName
}

// supplierKey names a record. An integration may have the same ID as a contact.
type supplierKey struct {
	id        string
	isContact bool
}

// setContact adds or replaces a contact, or removes it if c is nil.
func (x *supplierIndex) setContact(id string, c *Contact) {
	x.remove(supplierKey{id, true})
	if c == nil || c.Pending.DeleteContact || !isSupplier(c.Owner) {
		return
	}
	s := x.add(c.Owner, SupplierRecord{ID: id, Owner: event.TenantOf(c.Owner), ChargedTo: c.ChargedTo, IsContact: true})
	s.Name, s.Role = facts.Fold(c.Name), facts.Fold(c.Role)
}

// setIntegration adds or replaces an integration, or removes it if in is nil.
func (x *supplierIndex) setIntegration(id string, in *event.Integration) {
	x.remove(supplierKey{id, false})
	if in == nil || !isSupplier(in.Owner) {
		return
	}
	supplier := in.Owner
	if id := in.Owner[supplierVar]; id != "" && len(in.Owner) > 1 {
		supplier = map[string]string{supplierVar: id}
	}
	to := recipientIn(in.Settings)
	x.add(supplier, SupplierRecord{
		ID: id, Owner: event.TenantOf(in.Owner), ChargedTo: in.ChargedTo,
		Text: facts.Fold(cmp.Or(in.Name, x.vendorName(in.Vendor)) + " " + to), AddressKey: address.Key(to),
	})
}

func isSupplier(owner facts.Owner) bool { return len(owner) > 0 && owner.Couple() == "" }

// recipientIn returns the setting "to", or "".
func recipientIn(settings json.RawMessage) (to string) {
	var fields struct {
		To json.RawMessage `json:"to"`
	}
	if event.Decode(settings, &fields) == nil && event.Decode(fields.To, &to) != nil {
		return string(fields.To) // a number, or nothing
	}
	return to
}

func (x *supplierIndex) vendorName(vendor string) string {
	if x.vendorNames[vendor] == "" {
		collect.Put(&x.vendorNames, vendor, VendorName(vendor))
	}
	return x.vendorNames[vendor]
}

// add gives a supplier a record. It returns the new summary, which the caller may complete.
func (x *supplierIndex) add(supplier facts.Owner, record SupplierRecord) *Supplier {
	owner := supplier.String()
	at, ok := x.at[owner]
	if !ok {
		at = len(x.all)
		collect.Put(&x.at, owner, at)
		x.all = append(x.all, &Supplier{Owner: owner, OwnerText: facts.Fold(owner)})
	}
	s := *x.all[at]
	for _, tenant := range []*string{&record.Owner, &record.ChargedTo} {
		if *tenant == s.Owner {
			*tenant = s.Owner // one copy of the text is enough
		}
	}
	s.Records = slices.Concat(s.Records, []SupplierRecord{record})
	x.all[at] = &s
	collect.Put(&x.owners, supplierKey{record.ID, record.IsContact}, s.Owner)
	return &s
}

// remove forgets a record, and its supplier if that has no other.
func (x *supplierIndex) remove(key supplierKey) {
	owner, ok := x.owners[key]
	if !ok {
		return
	}
	delete(x.owners, key)
	at := x.at[owner]
	s := *x.all[at]
	s.Records = slices.DeleteFunc(slices.Clone(s.Records), func(r SupplierRecord) bool { return key == supplierKey{r.ID, r.IsContact} })
	if key.isContact {
		s.Name, s.Role = "", ""
	}
	x.all[at] = &s
	if len(s.Records) > 0 {
		return
	}
	last := len(x.all) - 1
	x.all[at] = x.all[last]
	x.at[x.all[at].Owner] = at
	x.all = slices.Delete(x.all, last, last+1)
	delete(x.at, owner)
}
