package mappings

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/internal/vendors"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// mappingIDs is the prefix of generated ids.
const mappingIDs = "map_"

// Mapping is the API representation of a mapping.
type Mapping struct {
	V        int               `json:"v,omitempty" doc:"The record's format version. Ignored in requests."`
	ID       string            `json:"id,omitempty" doc:"1 to 64 characters from A-Za-z0-9_-. In a request, it must match the id in the path."`
	Name     string            `json:"name,omitempty" maxLength:"128" doc:"A display name."`
	Title    string            `json:"title,omitempty" doc:"The name, or a generated description if the mapping has none. Ignored in requests."`
	Pattern  string            `json:"pattern" doc:"The channels to match, such as supplier:dashboard:{supplierId}."`
	Types    []string          `json:"types,omitempty" minItems:"1" doc:"The event types to match. Default: all."`
	Targets  []event.Target    `json:"targets" nullable:"false" doc:"Where to deliver, with notification rules. A target is an integration, the participants of the event's wedding, or a category, which selects the matched owner's integrations in that category. See docs/integrate/mappings.md."`
	When     string            `json:"when,omitempty" doc:"A filter expression. The mapping skips events for which it is false. See docs/integrate/mappings.md."`
	Fields   map[string]string `json:"fields,omitempty" doc:"Expressions that add or replace fields in the delivered payload, by field name."`
	Shared   bool              `json:"shared,omitempty" doc:"Declares that several owners share the channel, such as supplier:dashboard:all, so that its name has no owner's ID. The pattern must be one channel."`
	Revision uint64            `json:"revision,omitempty" doc:"If set in a request, the request fails unless this is still the stored revision."`
	Contact  string            `json:"contact,omitempty" doc:"The id of the contact that the mapping belongs to; change it there. Ignored in requests."`
	ByOwner  bool              `json:"byOwner,omitempty" doc:"True if an owner or an owner's key has stored the mapping. Ignored in requests."`
	Problems []problem.Field   `json:"problems,omitempty" doc:"Parts of the mapping that have no effect: custom categories that no integration has, targets that do not exist or belong to a different owner than the channels, and event types that no target supports. Ignored in requests."`
}

// View describes a mapping. It checks no permissions.
func (svc *Service) View(m event.Mapping) Mapping {
	out := Mapping{V: m.V, ID: m.ID, Name: m.Name, Title: svc.mappingTitle(&m), Pattern: m.Pattern, Types: m.Types, Targets: m.Targets, When: m.When, Fields: m.Fields, Shared: m.Shared, Revision: m.Revision}
	out.Problems = append(svc.mappingWarnings(&m), lists.Map(svc.cfg.Registry.Unreachable(&m), op.FieldOf)...)
	out.Contact, out.ByOwner = svc.cfg.Contacts.OfMapping(&m), m.ChargedTo != ""
	return out
}

// Event converts the request body to a mapping with the given id.
func (m *Mapping) Event(id string) event.Mapping {
	return event.Mapping{ID: id, Name: m.Name, Pattern: m.Pattern, Types: m.Types, Targets: m.Targets, When: m.When, Fields: m.Fields, Shared: m.Shared, Revision: m.Revision}
}

// Ref names a mapping.
type Ref struct {
	ID string `path:"id" doc:"The mapping."`
}

// PutInput is a mapping to store under an id.
type PutInput struct {
	ID      string `path:"id" doc:"The mapping."`
	IfMatch string `header:"If-Match" doc:"The ETag of the version to replace."`
	Body    Mapping
}

func noMapping(id string) error {
	return problem.New(problem.MappingUnknown, "there is no mapping %.80q", id)
}

// Visible returns a mapping if it exists and the caller can access it.
func (svc *Service) Visible(ctx context.Context, id string) (event.Mapping, error) {
	m, found := svc.cfg.Registry.Mapping(id)
	if found && svc.mappingProblem(op.CallerOf(ctx), &m) == nil {
		return m, nil
	}
	return event.Mapping{}, noMapping(id)
}

func (svc *Service) listMappings(ctx context.Context, in *op.PageInput) (*op.Page[Mapping], error) {
	c, out := op.CallerOf(ctx), op.Page[Mapping]{Items: []Mapping{}}
	for m := range svc.cfg.Registry.MappingsAfter(in.After, in.Limit+1) {
		if svc.mappingProblem(c, &m) != nil {
			continue
		}
		if len(out.Items) == max(in.Limit, 1) {
			out.Next = out.Items[len(out.Items)-1].ID
			break
		}
		out.Items = append(out.Items, svc.View(m))
	}
	return &out, nil
}

func (svc *Service) getMapping(ctx context.Context, in *Ref) (*Mapping, error) {
	m, err := svc.Visible(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	return new(svc.View(m)), nil
}

func (svc *Service) putMapping(ctx context.Context, in *PutInput) (_ *Mapping, err error) {
	defer svc.onMapping(ctx, "mapping.put", in.ID)(&err)
	if err := cmp.Or(op.CheckPut(in.ID, in.Body.ID, in.IfMatch, &in.Body.Revision), svc.mayPutMapping(ctx, in.ID)); err != nil {
		return nil, err
	}
	return svc.storeMapping(ctx, in.ID, &in.Body)
}

// mayPutMapping returns an error if the caller cannot store a mapping under the id.
func (svc *Service) mayPutMapping(ctx context.Context, id string) error {
	m, there := svc.cfg.Registry.Mapping(id)
	c := op.CallerOf(ctx)
	hidden := there && svc.mappingProblem(c, &m) != nil
	mayNotCreate := !there && c.Bound()
	if hidden || mayNotCreate {
		return noMapping(id)
	}
	return svc.checkUnmapping(c, id)
}

// admitMapping sets the tenant of a mapping, and returns an error if the caller may not use its pattern or targets.
func (svc *Service) admitMapping(ctx context.Context, m *event.Mapping) error {
	c := op.CallerOf(ctx)
	if err := svc.mappingProblem(c, m); err != nil {
		return err
	}
	if visible.HidesAnswers(c, m.Pattern) { // a mapping forwards the events, so it needs the scope that reads them
		return op.Allow(c.Caller, access.WeddingsRead)
	}
	svc.chargeMapping(c, m)
	return svc.checkTargetChannels(c, m)
}

func (svc *Service) createMapping(ctx context.Context, in *op.Body[Mapping]) (_ *Mapping, err error) {
	id := op.IDFor(ctx, mappingIDs)
	if made, err := svc.getMapping(ctx, &Ref{id}); err == nil { // a form has been submitted twice
		return made, nil
	}
	defer svc.onMapping(ctx, "mapping.put", id)(&err)
	if in.Body.ID != "" || in.Body.Revision != 0 {
		return nil, problem.New(problem.FieldInvalid, "id and revision are assigned by the server; use PUT to choose your own id")
	}
	return svc.storeMapping(ctx, id, &in.Body)
}

// IDOfForm returns the id of the mapping that the caller's form creates; see [op.WithFormToken].
func IDOfForm(ctx context.Context, token string) string {
	return op.IDFor(op.WithFormToken(ctx, token), mappingIDs)
}

func (svc *Service) storeMapping(ctx context.Context, id string, b *Mapping) (*Mapping, error) {
	wanted := b.Event(id)
	svc.keepOffered(&wanted)
	if err := svc.admitMapping(ctx, &wanted); err != nil {
		return nil, err
	}
	if err := svc.checkMappingNames(&wanted, nil); err != nil {
		return nil, err
	}
	stored, err := svc.cfg.Registry.PutMapping(ctx, wanted)
	if b.Revision > 0 && errors.Is(err, registry.ErrConflict) {
		return nil, problem.New(problem.PreconditionFailed, "the mapping %q is not at revision %d", id, b.Revision)
	} else if err != nil {
		return nil, err
	}
	return new(svc.View(stored)), nil
}

// keepOffered lets a contact's mapping keep matching the types that are offered later, unless the caller has chosen other types.
func (svc *Service) keepOffered(m *event.Mapping) {
	stored, _ := svc.cfg.Registry.Mapping(m.ID)
	if slices.Equal(slices.Sorted(slices.Values(stored.Types)), slices.Sorted(slices.Values(m.Types))) {
		m.Offered = stored.Offered
	}
}

func (svc *Service) deleteMapping(ctx context.Context, in *Ref) (err error) {
	defer svc.onMapping(ctx, "mapping.delete", in.ID)(&err)
	if _, err := svc.Visible(ctx, in.ID); err != nil {
		return err
	}
	if err := svc.checkUnmapping(op.CallerOf(ctx), in.ID); err != nil {
		return err
	}
	if err = op.ConfigWriter(ctx, svc.cfg.Registry).DeleteMapping(ctx, in.ID); errors.Is(err, registry.ErrNotFound) {
		return noMapping(in.ID)
	}
	return err
}

// To returns the mappings that name any of some integrations as a target.
func (svc *Service) To(ctx context.Context, integrations []string) ([]Mapping, error) {
	named := func(t event.Target) bool { return slices.Contains(integrations, t.Integration) }
	return svc.listFor(ctx, integrations, func(m *event.Mapping) bool { return slices.ContainsFunc(m.Targets, named) })
}

// Feeding returns the mappings that can send events to an integration, directly or through its category.
func (svc *Service) Feeding(ctx context.Context, integration string) ([]Mapping, error) {
	e, exists := svc.cfg.Registry.Lookup(integration)
	return svc.listFor(ctx, []string{integration}, func(m *event.Mapping) bool { return exists && svc.Feeds(m, &e.Integration) })
}

// listFor returns the wanted mappings that the caller can access, among those that may lead to some integrations.
func (svc *Service) listFor(ctx context.Context, integrations []string, wanted func(*event.Mapping) bool) ([]Mapping, error) {
	return op.Run(ctx, svc.cfg.Audit, "list-mappings", op.Needs(access.MappingsRead), func(ctx context.Context) (found []Mapping, _ error) {
		for _, m := range svc.cfg.Registry.MappingsFor(integrations) {
			if wanted(&m) && svc.mappingProblem(op.CallerOf(ctx), &m) == nil {
				found = append(found, svc.View(m))
			}
		}
		return found, nil
	})
}

// Check returns the error that storing a mapping would return if the integrations in beside were stored.
func (svc *Service) Check(ctx context.Context, m event.Mapping, beside []event.Integration) error {
	c := op.CallerOf(ctx)
	if err := op.Allow(c.Caller, access.MappingsWrite); err != nil {
		return err
	}
	if err := svc.mayPutMapping(ctx, m.ID); err != nil {
		return err
	}
	if err := svc.admitMapping(ctx, &m); err != nil {
		return err
	}
	return cmp.Or(svc.cfg.Registry.CheckAmong(m, beside), svc.checkMappingNames(&m, beside))
}

// Match returns a mapping's revision, or a problem unless it satisfies an If-Match header.
func (svc *Service) Match(ctx context.Context, id, ifMatch string) (uint64, error) {
	m, err := svc.Visible(ctx, id)
	return m.Revision, cmp.Or(err, op.CheckRevision(ifMatch, "mapping", m.Revision))
}

// Feeds reports whether a mapping can send events to an integration. It assumes that the mapping's condition can be true.
func (svc *Service) Feeds(m *event.Mapping, in *event.Integration) bool {
	return slices.ContainsFunc(m.Targets, func(t event.Target) bool {
		switch {
		case t.Integration == in.ID:
			return len(svc.cfg.Registry.Unreachable(&event.Mapping{Pattern: m.Pattern, Targets: []event.Target{t}})) == 0 && sharesType(m, &t, in.Vendor)
		case t.Participants:
			return in.ID == event.ParticipantsID
		case t.Category != "" && t.Category == in.Category:
			return capturesOwner(m.Pattern, in.Owner) && sharesType(m, &t, in.Vendor)
		}
		return false
	})
}

// capturesOwner reports whether a pattern has a variable for each of the owner's, as a category target requires.
func capturesOwner(pattern string, owner map[string]string) bool {
	for name := range owner {
		if !strings.Contains(pattern, "{"+name+"}") {
			return false
		}
	}
	return true
}

// sharesType reports whether a vendor supports one of the event types of a mapping's target.
func sharesType(m *event.Mapping, t *event.Target, vendor string) bool {
	if len(m.Types)+len(t.Types) == 0 {
		return true
	}
	sends := vendors.Describe(vendor).Sends // nil for an unknown vendor, which the integration's problems report
	return sends == nil || slices.ContainsFunc(sends, func(name string) bool {
		return t.Takes(name) && (len(m.Types) == 0 || slices.Contains(m.Types, name))
	})
}
