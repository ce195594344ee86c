package facts

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
)

// Owner identifies a supplier or a couple by the variables that own their integrations and keys, such as supplierId=42.
type Owner map[string]string

// SupplierVar is the usual variable of an Owner that is a supplier.
const SupplierVar = "supplierId"

// String returns the variables in the form "name=value", sorted and separated by commas.
func (o Owner) String() string {
	if id, ok := o[SupplierVar]; ok && len(o) == 1 { // the usual case
		return SupplierVar + "=" + id
	}
	all := make([]string, 0, len(o))
	for name, value := range o {
		all = append(all, name+"="+value)
	}
	slices.Sort(all)
	return strings.Join(all, ",")
}

// Couple returns the ID of the wedding if the owner is a couple, and otherwise "".
func (o Owner) Couple() string {
	for name := range o {
		if !event.IsCoupleVar(name) {
			return ""
		}
	}
	return cmp.Or(o["coupleId"], o["weddingId"])
}

// Name returns the ID of a couple's wedding together with its kind. The result is zero if the owner is not a couple.
func (o Owner) Name() event.WeddingName {
	switch id := o.Couple(); {
	case id == "":
		return event.WeddingName{}
	case o["coupleId"] == "":
		return WeddingName(id)
	default:
		return CoupleName(id)
	}
}

// Includes reports whether other is o or a part of it, such as one of its teams.
func (o Owner) Includes(other Owner) bool {
	if id, ok := o[SupplierVar]; ok && len(o) == 1 { // the usual case
		return other[SupplierVar] == id
	}
	for name, value := range o {
		if other[name] != value {
			return false
		}
	}
	return len(o) > 0
}

// Scope returns the Statement.Scope of the owner's lists, which is empty unless the owner is a supplier.
func (o Owner) Scope() string {
	if id := o[SupplierVar]; id != "" {
		return Owner{SupplierVar: id}.String()
	}
	return ""
}

// Mentions reports whether one of the owner's variables names a data subject.
func (o Owner) Mentions(who *event.DataSubject) bool {
	return who.InAudit(&event.Audit{Owner: o})
}

// Anyone is the owner of a fact that suppliers may decide too.
const Anyone = "anyone"

// Owns reports whether a source may change a fact. owners maps a fact to its owner, which is a source such as
// "webhook:venue-7", a kind of source such as "webhook", or Anyone. No source is excluded from a fact that has no owner.
func Owns(owners map[string]string, name, source string) bool {
	owner := ownerOf(owners, name)
	if owner == "" || owner == Anyone || source == owner {
		return true
	}
	return owner != "api" && strings.HasPrefix(source, owner+":")
}

func ownerOf(owners map[string]string, name string) string {
	switch {
	case name == Date:
		return owners[Start]
	case IsSchedulePart(name):
		return owners[Schedule]
	}
	return owners[name]
}

// CheckOwners returns an error if a key of owners is not a fact or a value is not a source; see [Owns].
func CheckOwners(owners map[string]string) error {
	names := []string{Status}
	for _, f := range fact.All() {
		if f.Name != Date {
			names = append(names, f.Name)
		}
	}
	for name, source := range owners {
		if !slices.Contains(names, name) {
			return fmt.Errorf("%.60q is not a fact; use one of %s", name, strings.Join(names, ", "))
		}
		if kind, _, _ := strings.Cut(source, ":"); !slices.Contains([]string{"api", "client", "webhook", Anyone}, kind) {
			return fmt.Errorf("%s: %.60q is not a source; use api, client, webhook, webhook:<integration> or anyone", name, source)
		}
	}
	return nil
}

// privateMark separates the parts of a PrivateID. Events cannot have it in a wedding's ID.
const privateMark = "<"

// PrivateID returns the ID of the stored wedding that holds what an owner says about a wedding that they do not work on.
func PrivateID(id string, owner Owner) string {
	key := owner.String()
	if len(key) > event.MaxIDBytes {
		key = Hash(key) + key[:event.MaxIDBytes]
	}
	return id + privateMark + key
}

// PublicID returns the ID by which events name a stored wedding. It undoes [PrivateID], and returns any other ID as it is.
func PublicID(id string) string {
	public, _, _ := strings.Cut(id, privateMark)
	return public
}

// WeddingName returns the name for an ID that is known to be a wedding's.
func WeddingName(id string) event.WeddingName {
	return event.WeddingName{Kind: event.WeddingID, ID: id}
}

// CoupleName returns the name for an ID that is known to be a couple's.
func CoupleName(id string) event.WeddingName { return event.WeddingName{Kind: event.CoupleID, ID: id} }
