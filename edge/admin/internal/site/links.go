package site

import (
	"net/url"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// SupplierURL returns the URL of a supplier's page.
func SupplierURL(owner facts.Owner) string {
	return URL(SupplierPath, map[string]string{"owner": owner.String()})
}

// SupplierOf returns the supplier that an owner is or belongs to. It is nil for a couple.
func SupplierOf(owner facts.Owner) facts.Owner {
	if id := owner[facts.SupplierVar]; id != "" {
		return facts.Owner{facts.SupplierVar: id}
	}
	if owner.Couple() != "" {
		return nil
	}
	return owner
}

// WeddingURL returns the URL of a wedding's page.
func WeddingURL(id string) string { return WeddingPath + url.PathEscape(id) }

// WeddingLink returns the URL of a wedding's page, or "" if the visitor cannot open it.
func (v *Visit) WeddingLink(id string) string {
	id = v.Weddings.LinkedID(v.Context(), id)
	if id == "" || !v.SeesWeddings() {
		return ""
	}
	return WeddingURL(id)
}

// UnambiguousID returns a name's ID. A number includes its kind, because weddings and couples may be numbered separately.
func UnambiguousID(n event.WeddingName) string {
	if n.IsNumber() {
		return n.String()
	}
	return n.ID
}
