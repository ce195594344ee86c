package registry

import (
	"encoding/json"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
)

// Check validates an integration and its secrets without storing them. It returns the error that Put followed by
// SetSecrets would return.
func (r *Registry) Check(in event.Integration, values map[string]event.Secret) error {
	in = cloneIntegration(in)
	if len(in.Settings) == 0 {
		in.Settings = json.RawMessage(`{}`)
	}
	err := r.check(&in)
	if err == nil {
		secrets, _ := r.config.Sealer.Open(in.ID, r.secretsOf(in.ID).sealed)
		err = setSecrets(in, cloneSecrets(secrets), values)
	}
	if err != nil {
		return &InvalidError{What: "integration", ID: in.ID, Err: err}
	}
	return nil
}

// CheckAmong returns the error that PutMapping would return for m if the given integrations were stored.
func (r *Registry) CheckAmong(m event.Mapping, integrations []event.Integration) error {
	_, err := checkMapping(m, func(id string) string {
		if i := slices.IndexFunc(integrations, func(in event.Integration) bool { return in.ID == id }); i >= 0 {
			return integrations[i].Vendor
		}
		return r.vendorOf(id)
	})
	return err
}
