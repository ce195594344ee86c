package registry

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
)

// CheckMapping validates a mapping without looking at the stored integrations. It returns an *InvalidError, which
// wraps an *ExpressionError for an invalid expression and an *event.FieldError for an invalid target.
func CheckMapping(m event.Mapping) error {
	_, err := checkMapping(m, func(string) string { return "" })
	return err
}

// checkMapping is like CheckMapping, but also checks recipients against their vendors. vendorOf returns "" for an
// unknown integration.
func checkMapping(m event.Mapping, vendorOf func(id string) string) (*route, error) {
	err := m.Validate()
	if err == nil {
		err = checkRecipients(&m, vendorOf)
	}
	var r *route
	if err == nil {
		r, err = newRoute(m)
	}
	if err != nil {
		return nil, &InvalidError{What: "mapping", ID: m.ID, Err: err}
	}
	return r, nil
}

// checkRecipients checks that each target's vendors accept its recipients.
func checkRecipients(m *event.Mapping, vendorOf func(id string) string) error {
	for i, t := range m.Targets {
		vendors := []string{vendorOf(t.Integration)}
		if t.Category != "" {
			vendors = vendorsIn(t.Category)
		}
		for _, vendor := range vendors {
			for n, r := range t.Recipients {
				if err := checkRecipient(vendor, r); err != nil {
					field := &event.FieldError{Field: fmt.Sprintf("targets[%d].recipients[%d]", i, n), Reason: err.Error()}
					return fmt.Errorf("mapping %s: %w", m.ID, field)
				}
			}
		}
	}
	return nil
}

func checkRecipient(vendor, address string) error {
	a, err := adapter.Lookup(vendor)
	if err != nil {
		return nil // the integration does not exist yet; a bad recipient will fail on delivery
	}
	to, ok := a.(contract.Addresser)
	if !ok {
		return fmt.Errorf("%s sends only to the destination in its settings; remove recipients", vendor)
	}
	return to.CheckRecipient(address)
}

// vendorOf returns an integration's vendor, or "" if the integration does not exist.
func (r *Registry) vendorOf(id string) string {
	if e, ok := r.Lookup(id); ok {
		return e.Integration.Vendor
	}
	return ""
}

// PutMapping creates or replaces a mapping, and handles its revision like Put. Its targets do not have to exist
// yet. It validates the mapping like CheckMapping, and applies the limits of m.ChargedTo like Put.
func (r *Registry) PutMapping(ctx context.Context, m event.Mapping) (event.Mapping, error) {
	m.V = event.Version
	if _, err := checkMapping(m, r.vendorOf); err != nil {
		return event.Mapping{}, err
	}
	data, err := json.Marshal(m)
	if err != nil {
		return event.Mapping{}, &InvalidError{What: "mapping", ID: m.ID, Err: err}
	}
	err = r.Quota.within(ctx, m.ChargedTo, func() usage { return r.Quota.mappingGrowth(m) }, func() (err error) {
		m.Revision, err = r.put(ctx, mappingPrefix+m.ID, data, m.Revision)
		return err
	})
	if err != nil {
		return event.Mapping{}, err
	}
	return m, nil
}

// DeleteMapping removes a mapping. It returns ErrNotFound if the mapping does not exist.
func (r *Registry) DeleteMapping(ctx context.Context, id string) error {
	return r.remove(ctx, recordKey{configBucket, mappingPrefix + id})
}

// clonePointer returns a pointer to a shallow copy of *p, or nil if p is nil.
func clonePointer[T any](p *T) *T {
	if p == nil {
		return nil
	}
	return new(*p)
}

// Trial resolves events as if an unsaved mapping had been stored. The mapping replaces any stored mapping with the
// same ID. It is safe for concurrent use.
type Trial struct {
	registry *Registry
	id       string
	pattern  node
}

// Try returns a Trial for m. It returns the same *InvalidError as PutMapping if m is invalid.
func (r *Registry) Try(m event.Mapping) (*Trial, error) {
	m.V = event.Version
	route, err := checkMapping(m, r.vendorOf)
	if err != nil {
		return nil, err
	}
	t := &Trial{registry: r, id: m.ID}
	t.pattern.insert(route)
	return t, nil
}

// Resolve is like Registry.Resolve, as if the trial mapping were stored.
func (t *Trial) Resolve(ev *event.Event) []Match {
	chosen, _ := t.registry.explain(ev, t)
	return chosen
}

// substitute removes the stored version of the trial mapping from routes, and adds the trial version if it matches.
func (t *Trial) substitute(routes []*route, segments []string, eventType string) []*route {
	others := slices.DeleteFunc(routes, func(r *route) bool { return r.mapping.ID == t.id })
	return append(t.pattern.match(segments, eventType, nil), others...)
}
