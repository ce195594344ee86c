package registry

import (
	"encoding/json"
	"net/mail"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
)

// ConnectionFor is like Connection, but the messages have the name, the appearance and the language of an agency. Use it
// only to build them: it is not cached, so it cannot keep a vendor's tokens.
func (e *Entry) ConnectionFor(agency string) (contract.Connection, error) {
	conn, err := e.connect()
	if agency == "" || err != nil || e.index.stored(agency) == nil {
		return conn, err
	}
	if unbranded, ok := conn.(interface {
		SignedBy(name string) contract.Connection
	}); ok {
		return unbranded.SignedBy(e.index.stored(agency).merged.Name), nil
	}
	a, _ := adapter.Lookup(e.Integration.Vendor) // it has connected
	takes := func(name string) bool {
		return slices.ContainsFunc(a.Describe().Settings, func(f contract.Field) bool { return f.Name == name })
	}
	if !takes("planner") {
		return conn, nil
	}
	in, s := e.complete(e.Integration), &e.index.stored(agency).merged
	var own, all map[string]any
	_, _ = json.Unmarshal(e.Integration.Settings, &own), json.Unmarshal(in.Settings, &all) // it has connected
	brand := map[string]string{"planner": s.Name, "logo_url": s.Logo, "color": s.Color}
	if len(in.Owner) == 0 || own["language"] == nil {
		brand["language"] = s.Language
	}
	text, _ := all["from"].(string)
	if from, err := mail.ParseAddress(text); err == nil {
		brand["from"] = (&mail.Address{Name: s.Name, Address: from.Address}).String()
	}
	for name, value := range brand {
		if value != "" && takes(name) {
			all[name] = value
		}
	}
	in.Settings, _ = json.Marshal(all) // it came from JSON
	return e.connectWith(in, nil)
}
