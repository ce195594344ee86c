package registry

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// Put creates or replaces an integration, and returns it as stored, with its category and new revision. If
// in.Revision is not zero and differs from the stored revision, Put returns ErrConflict.
//
// Put returns an *InvalidError if the vendor's adapter rejects the settings. Secrets can be set later with
// SetSecrets; until then, Entry.Connection reports which are missing. The vendor cannot be changed, because the
// secrets would then be sent to a different vendor. If the address changes, the secrets must be set again.
//
// The settings must suit the stored secrets, except those in replacing, which the caller sets or removes next. Deliveries stay
// pending while the two conflict.
//
// Put returns an *event.OwnerLimitError if the integration is new or larger, and its tenant has no room for it.
func (r *Registry) Put(ctx context.Context, in event.Integration, replacing ...string) (event.Integration, error) {
	if err := r.check(&in, replacing...); err != nil {
		return event.Integration{}, &InvalidError{What: "integration", ID: in.ID, Err: err}
	}
	if err := r.Secrets.removeOrphaned(ctx, in.ID); err != nil { // a crash may have interrupted [Conditional.Delete]
		return event.Integration{}, err
	}
	in.SecretsFor = r.enteredFor(&in)
	if was, ok := r.Lookup(in.ID); ok && in.OldSecretsEnd.IsZero() {
		in.OldSecretsEnd = was.Integration.OldSecretsEnd
	}
	var stored event.Integration
	err := r.Quota.within(ctx, in.Tenant(), func() usage { return r.Quota.integrationGrowth(in) }, func() (err error) {
		stored, err = r.write(ctx, in)
		return err
	})
	return stored, err
}

// check replaces an integration by a copy that has its category and settings, and validates it.
func (r *Registry) check(in *event.Integration, replacing ...string) error {
	if in.ID == event.ParticipantsID {
		return errBuiltIn
	}
	if *in = cloneIntegration(*in); len(in.Settings) == 0 {
		in.Settings = json.RawMessage(`{}`)
	}
	a, err := adapter.Lookup(in.Vendor)
	if err != nil {
		return err
	}
	if in.Category, err = categoryOf(a.Describe(), in.Category); err != nil {
		return err
	}
	if err := checkIntegration(*in); err != nil {
		return err
	}
	was := r.Secrets.snapshot(in.ID)
	if was.entry != nil && was.entry.Integration.Vendor != in.Vendor {
		return fmt.Errorf("vendor: cannot be changed from %s; delete the integration first, or use another id", was.entry.Integration.Vendor)
	}
	if err := r.checkAccount(in); err != nil {
		return err
	}
	if in.Account != "" {
		return r.Draft(*in).settingsProblems(a)
	}
	secrets, _ := r.config.Sealer.Open(in.ID, was.sealed) // secrets that cannot be decrypted do not make the settings invalid
	secrets = cloneSecrets(secrets)
	for _, name := range replacing {
		delete(secrets, name)
	}
	err = settingsProblems(a, *in, secrets)
	if conflict, ok := errors.AsType[*contract.SettingsError](err); ok && settingsProblems(a, *in, nil) == nil {
		conflict.Problems[0].Reason += ` (to remove a stored secret in the same change, use the Settings tab, "wedsync apply" or the API's parameter "replacing")`
	}
	return err
}

// settingsProblems returns the adapter's validation errors for the settings, and omits those for the secrets.
func settingsProblems(a contract.Adapter, in event.Integration, secrets event.Secrets) error {
	return problemsIn(a, in, secrets, func(field string) bool { return !strings.HasPrefix(field, secretField) })
}

// problemsIn returns the adapter's validation errors for the wanted fields.
func problemsIn(a contract.Adapter, in event.Integration, secrets event.Secrets, wanted func(field string) bool) error {
	_, err := a.Connect(in, secrets)
	refused, ok := errors.AsType[*contract.SettingsError](err)
	if !ok {
		return err
	}
	return settingsError(refused.Vendor, slices.DeleteFunc(refused.Problems, func(p contract.Problem) bool { return !wanted(p.Field) }))
}

// write stores a validated integration and waits until it is visible.
func (r *Registry) write(ctx context.Context, in event.Integration) (event.Integration, error) {
	in.V = event.Version
	if e, ok := r.Lookup(in.ID); !ok {
		in.Created = r.config.Now().UTC()
	} else {
		in.Created, in.HandedOver = e.Integration.Created, e.Integration.HandedOver
		if in.Tenant() != e.Integration.Tenant() {
			in.HandedOver = r.config.Now().UTC()
		}
		if in.Resumed.IsZero() {
			in.Resumed = e.Integration.Resumed
		}
	}
	data, err := json.Marshal(in)
	if err != nil {
		return event.Integration{}, &InvalidError{What: "integration", ID: in.ID, Err: fmt.Errorf("settings: %w", err)}
	}
	revision, err := r.put(ctx, integrationPrefix+in.ID, data, in.Revision)
	if err != nil {
		return event.Integration{}, err
	}
	in.Revision = revision
	return in, nil
}

// Delete removes an integration and its secrets. It returns ErrNotFound if the integration does not exist. The
// secrets are removed first, so after a partial failure the integration still exists and Delete can be retried.
// Before that, a calendar that its owner connected is deleted at its vendor; if that fails, Delete returns an *InvalidError.
func (r *Registry) Delete(ctx context.Context, id string) error {
	key := integrationPrefix + id
	if !r.isStored(recordKey{configBucket, key}) {
		return fmt.Errorf("%s: %w", key, ErrNotFound)
	}
	if err := r.disconnect(ctx, id); err != nil {
		return err
	}
	err := r.remove(ctx, recordKey{secretsBucket, key})
	if err != nil && !errors.Is(err, ErrNotFound) {
		return err
	}
	if err := r.grants.remove(ctx, id); err != nil {
		return err
	}
	return r.remove(ctx, recordKey{configBucket, key})
}

// Pause stops sending to an integration. Its deliveries stay pending. p.Reason and p.By are required, and p.At
// defaults to the current time. An automatic pause does not replace an admin's pause.
func (r *Registry) Pause(ctx context.Context, id string, p event.Pause) error {
	return r.At(0).Pause(ctx, id, p)
}

// Pause is like [Registry.Pause].
func (c Conditional) Pause(ctx context.Context, id string, p event.Pause) error {
	if p.Reason == "" || p.By == "" {
		return &InvalidError{What: "integration", ID: id, Err: errors.New("pause: a reason and the name of who paused it are required")}
	}
	if p.At.IsZero() {
		p.At = c.r.config.Now()
	}
	c.reserved = true // an integration has only one pause
	return c.change(ctx, id, func(in *event.Integration) bool {
		if in.Paused.Wanted() && !p.Wanted() {
			return false
		}
		in.Paused = &p
		return true
	})
}

// Resume ends an integration's pause, if there is one.
func (r *Registry) Resume(ctx context.Context, id string) error { return r.At(0).Resume(ctx, id) }

// Resume is like [Registry.Resume].
func (c Conditional) Resume(ctx context.Context, id string) error {
	return c.change(ctx, id, func(in *event.Integration) bool {
		paused := in.Paused != nil
		if in.Paused.Wanted() {
			in.Resumed = c.r.config.Now().UTC()
		}
		in.Paused = nil
		return paused
	})
}

// ResumeBySystem ends an automatic pause, if there is one. It leaves an admin's pause in place.
func (r *Registry) ResumeBySystem(ctx context.Context, id string) error {
	return r.change(ctx, id, func(in *event.Integration) bool {
		if in.Paused == nil || in.Paused.Wanted() {
			return false
		}
		in.Paused = nil
		return true
	})
}

// change applies edit to an integration and stores the result, unless edit returns false. After a concurrent
// update, it applies edit again to the new version.
func (r *Registry) change(ctx context.Context, id string, edit func(*event.Integration) bool) error {
	return r.At(0).change(ctx, id, edit)
}

func (c Conditional) change(ctx context.Context, id string, edit func(*event.Integration) bool) error {
	if id == event.ParticipantsID {
		return &InvalidError{What: "integration", ID: id, Err: errBuiltIn}
	}
	r, key := c.r, recordKey{configBucket, integrationPrefix + id}
	return r.retry(ctx, key, func() (uint64, error) {
		e, ok := r.Lookup(id)
		if !ok {
			return 0, fmt.Errorf("%s: %w", key.key, ErrNotFound)
		}
		if !c.matches(e.Revision) {
			return 0, fmt.Errorf("%s: %w", key.key, ErrChanged)
		}
		in := e.Copy()
		if !edit(&in) {
			return 0, nil
		}
		data, _ := json.Marshal(in) // its settings were decoded from JSON
		revision, err := r.sendFenced(ctx, fencedWrite{key: key, last: e.Revision, data: data, reserved: c.reserved})
		if err == nil {
			err = r.awaitAllNodes(ctx, key, revision)
		}
		return e.Revision, err
	})
}

// Check validates an integration and its secrets without storing them. It returns the error that Put followed by
// SetSecrets would return.
func (r *Registry) Check(in event.Integration, values map[string]event.Secret) error {
	var secretsGrowth int
	err := r.check(&in, slices.Collect(maps.Keys(values))...)
	if err == nil {
		before, _ := r.config.Sealer.Open(in.ID, r.Secrets.snapshot(in.ID).sealed)
		after := cloneSecrets(before)
		err = setSecrets(in, after, values)
		secretsGrowth = currentSize(after) - currentSize(before)
	}
	if err != nil {
		return &InvalidError{What: "integration", ID: in.ID, Err: err}
	}
	growth := r.Quota.integrationGrowth(in)
	growth.secrets += secretsGrowth
	return r.Quota.check(in.Tenant(), growth)
}

// CheckAmong returns the error that PutMapping would return for m if the given integrations were stored.
func (r *Registry) CheckAmong(m event.Mapping, integrations []event.Integration) error {
	_, err := checkMapping(m, func(id string) string {
		return cmp.Or(collect.First(integrations, func(in event.Integration) bool { return in.ID == id }).Vendor, r.vendorOf(id))
	})
	if err != nil {
		return err
	}
	return r.Quota.check(m.ChargedTo, r.Quota.mappingGrowth(m))
}

// categoryOf returns the vendor's category, or the given one if the vendor has none.
func categoryOf(vendor contract.Description, given event.Category) (event.Category, error) {
	switch {
	case vendor.Category != "" && (given == "" || given == vendor.Category):
		return vendor.Category, nil
	case vendor.Category != "":
		return "", fmt.Errorf("category: %s belongs to %q, not %.80q; omit the category", vendor.Vendor, vendor.Category, given)
	case given == "":
		return "", fmt.Errorf("category: %s has no default category; set a name of your own, such as florist, or one of %v", vendor.Vendor, event.Categories())
	}
	if err := given.Check(); err != nil {
		return "", fmt.Errorf("category: %w", err)
	}
	return given, nil
}

// vendorsIn returns the vendors that belong to a category. If it has none, they are the vendors whose integrations set
// their own category.
func vendorsIn(c event.Category) []string {
	vendors := slices.DeleteFunc(contract.Vendors(), func(v string) bool {
		a, err := adapter.Lookup(v)
		return err != nil || a.Describe().Category != c
	})
	if len(vendors) == 0 && c != "" {
		return vendorsIn("")
	}
	return vendors
}

// isUnused reports whether c is a custom category that no integration has, which suggests a misspelling.
func (r *Registry) isUnused(c event.Category) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return c.Custom() && r.index.categories[string(c)] == 0
}
