package contacts

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/sync/semaphore"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/weddings"
	"github.com/wedsync/wedsync/actors/registry"
)

// Service reads and changes contacts, on any node. Its methods may be called concurrently. They report invalid input
// as an *event.FieldError, before they change anything.
type Service struct {
	registry *registry.Registry
	weddings *weddings.Client
	locks    [64]*semaphore.Weighted // each serializes this node's changes to some owners
}

// New returns a Service. If w is nil, no address is known to fail, and Join, Correct and Adopt must not be called.
func New(r *registry.Registry, w *weddings.Client) *Service {
	s := &Service{registry: r, weddings: w}
	for i := range s.locks {
		s.locks[i] = semaphore.NewWeighted(1)
	}
	return s
}

// Rights says what a caller may access. *access.Caller implements it.
type Rights interface {
	// Tenant returns the owner whose limits apply to what the caller stores, or "".
	Tenant() string
	// Manages reports whether the caller can access a record with this owner and tenant.
	Manages(owner map[string]string, chargedTo string) bool
	// Covers reports whether the caller can access every channel that matches a pattern.
	Covers(pattern string, owner map[string]string) bool
}

// Editor describes who makes a request, and the settings that apply to it. The zero Editor has every right and no accounts.
type Editor struct {
	Rights   Rights   // nil allows everything
	Accounts []string // the integrations through which new addresses are reached, in order of preference
	Channels []string // patterns of an owner's channels, such as supplier:dashboard:{supplierId}
	Country  string   // of phone numbers that have no country code; may be empty
	// Agency is set if the editor is one. It may use all Accounts, but may not change an address that is verified.
	Agency string
	// Audit, if not nil, is called after each write to an integration or a mapping. of is that integration, or the target.
	Audit func(action, id string, of *event.Integration, err error)
}

func (by *Editor) manages(owner map[string]string, chargedTo string) bool {
	return by.Rights == nil || by.Rights.Manages(owner, chargedTo)
}

func (by *Editor) covers(pattern string) bool {
	return by.Rights == nil || by.Rights.Covers(pattern, nil)
}

func (by *Editor) tenant() string {
	if by.Rights == nil {
		return ""
	}
	return by.Rights.Tenant()
}

func (by *Editor) audited(action, id string, of *event.Integration, err error) error {
	if by.Audit != nil {
		by.Audit(action, id, of, err)
	}
	return err
}

// draft is a contact that is being changed.
type draft struct {
	*Service
	by     Editor
	record *registry.Contact
	stored *registry.Contact   // the record before the change; nil if there was none
	known  []event.Integration // the owner's integrations before the change, in the contact's order
	create bool                // store a new record even if nothing belongs to it
}

// maxTries limits how often a change starts again because another node has changed the contact.
const maxTries = 5

// update runs change on an owner's contact, and stores the record.
func (s *Service) update(ctx context.Context, by Editor, owner map[string]string, change func(*draft) error) (err error) {
	lock := s.locks[int(sha256.Sum256([]byte(event.TenantOf(owner)))[0])%len(s.locks)]
	if err := lock.Acquire(ctx, 1); err != nil {
		return err
	}
	defer lock.Release(1)
	for range maxTries {
		d := s.load(by, owner)
		if err = change(d); err == nil {
			err = d.save(ctx)
		}
		if !errors.Is(err, registry.ErrConflict) {
			break
		}
	}
	return err
}

// load starts a draft. It adopts what an interrupted change or a node of an earlier release has left.
func (s *Service) load(by Editor, owner map[string]string) *draft {
	d := &draft{Service: s, by: by, stored: s.registry.Contact(registry.ContactID(owner))}
	d.record = cmp.Or(d.stored, &registry.Contact{V: event.Version, Owner: owner, ChargedTo: cmp.Or(by.tenant(), event.TenantOf(owner))}).Clone()
	d.known = s.integrationsOf(d.record)
	for i := range d.known {
		if in := &d.known[i]; linkOf(d.record, in.ID).Integration == "" {
			d.adopt(in, s.registry.MappingsTo(in.ID), false)
		}
	}
	return d
}

// link returns an integration's link, and adds it at the end if necessary. It is valid until the links change.
func (d *draft) link(integration string) *registry.ContactLink {
	at := d.record.Position(integration)
	if at == len(d.record.Links) {
		d.record.Links = append(d.record.Links, registry.ContactLink{Integration: integration})
	}
	return &d.record.Links[at]
}

// dropOrphans deletes the contact's mappings to integrations that an admin has deleted.
func (d *draft) dropOrphans(ctx context.Context) error {
	for _, l := range d.record.Links {
		if d.registry.Deleted(l.Integration) {
			gone := &event.Integration{ID: l.Integration, Owner: d.record.Owner}
			if err := d.deleteMappings(ctx, d.by, gone, d.mappingsOf(l)...); err != nil {
				return err
			}
		}
	}
	return nil
}

func (d *draft) save(ctx context.Context) error {
	if err := d.dropOrphans(ctx); err != nil {
		return err
	}
	record, inUse := d.record, d.create || d.stored != nil || len(d.record.Replaced) > 0
	record.Links = slices.DeleteFunc(record.Links, func(l registry.ContactLink) bool {
		_, exists := d.registry.Lookup(l.Integration)
		return !exists
	})
	for i := range record.Links {
		l := &record.Links[i]
		l.Mappings = slices.DeleteFunc(l.Mappings, func(id string) bool {
			_, exists := d.registry.Mapping(id)
			return !exists
		})
		inUse = inUse || l.Own || len(l.Mappings) > 0
	}
	if !inUse || len(record.Owner) == 0 || reflect.DeepEqual(record, d.stored) {
		return nil
	}
	return d.registry.PutContact(ctx, record)
}

func (d *draft) putIntegration(ctx context.Context, in *event.Integration) error {
	_, err := d.registry.Put(ctx, *in)
	return d.by.audited("integration.put", in.ID, in, err)
}

func (d *draft) putMapping(ctx context.Context, in *event.Integration, m event.Mapping) error {
	_, err := d.registry.PutMapping(ctx, m)
	return d.by.audited("mapping.put", m.ID, in, err)
}

// addMapping stores a copy of m for a channel pattern, as one of the contact's own.
func (d *draft) addMapping(ctx context.Context, in *event.Integration, m event.Mapping, pattern string) error {
	m.ID, m.Pattern, m.Revision = mappingID(in.ID, pattern), pattern, 0
	l := d.link(in.ID)
	l.Mappings = collect.AppendNew(l.Mappings, m.ID)
	if _, exists := d.registry.Mapping(m.ID); exists {
		return nil
	}
	return d.putMapping(ctx, in, m)
}

func (s *Service) deleteMappings(ctx context.Context, by Editor, in *event.Integration, all ...event.Mapping) error {
	for _, m := range all {
		err := s.registry.DeleteMapping(ctx, m.ID)
		if !errors.Is(err, registry.ErrNotFound) && by.audited("mapping.delete", m.ID, in, err) != nil {
			return err
		}
	}
	return nil
}

// deleteIntegration deletes some mappings and then their target.
func (d *draft) deleteIntegration(ctx context.Context, in *event.Integration, mappings []event.Mapping) error {
	if err := d.deleteMappings(ctx, d.by, in, mappings...); err != nil {
		return err
	}
	if err := d.registry.Delete(ctx, in.ID); !errors.Is(err, registry.ErrNotFound) {
		return d.by.audited("integration.delete", in.ID, in, err)
	}
	return nil
}

// The prefixes of generated IDs.
const (
	integrationIDs = "int_"
	mappingIDs     = "map_"
)

// integrationID returns the ID for an owner's nth address at an account, counted from 0.
func integrationID(owner map[string]string, account string, n int) string {
	return derivedID(integrationIDs, event.TenantOf(owner), account+strings.Repeat("+", n))
}

func mappingID(integration, pattern string) string {
	return derivedID(mappingIDs, integration, pattern)
}

// derivedID returns the same ID for the same parts. Earlier releases derive it in the same way.
func derivedID(prefix string, parts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\n")))
	return prefix + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:10]))
}

// integrationIDsAt returns the IDs that the owner's addresses at an account have had, followed by the next one. An ID is
// never used twice, because weddings remember what each integration has received.
func (d *draft) integrationIDsAt(account string) (ids []string) {
	for {
		id := integrationID(d.record.Owner, account, len(ids))
		ids = append(ids, id)
		// If another node has just stored the same ID for this owner, this request completes that one.
		e, exists := d.registry.Lookup(id)
		foreign := exists && event.TenantOf(e.Integration.Owner) != event.TenantOf(d.record.Owner)
		if !foreign && !d.registry.Deleted(id) && d.integration(id) == nil {
			return ids
		}
	}
}

// integration returns one of the known integrations, or nil.
func (d *draft) integration(id string) *event.Integration {
	if at := slices.IndexFunc(d.known, func(in event.Integration) bool { return in.ID == id }); at >= 0 {
		return &d.known[at]
	}
	return nil
}
