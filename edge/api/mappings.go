package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/problem"
)

// mapping is the API representation of a mapping.
type mapping struct {
	V        int               `json:"v,omitempty" doc:"The record's format version. Ignored in requests."`
	ID       string            `json:"id,omitempty" doc:"1 to 64 characters from A-Za-z0-9_-. In a request, it must match the id in the path."`
	Name     string            `json:"name,omitempty" maxLength:"128" doc:"A display name."`
	Title    string            `json:"title,omitempty" doc:"The name, or a generated description if the mapping has none. Ignored in requests."`
	Pattern  string            `json:"pattern" doc:"The channels to match, such as supplier:dashboard:{supplierId}."`
	Types    []string          `json:"types,omitempty" minItems:"1" doc:"The event types to match. Default: all."`
	Targets  []event.Target    `json:"targets" nullable:"false" doc:"Where to deliver, with notification rules. A target is an integration, or a category, which selects the matched owner's integrations in that category. See docs/integrate/notifications.md."`
	When     string            `json:"when,omitempty" doc:"A filter expression. The mapping skips events for which it is false. See docs/integrate/mappings.md."`
	Fields   map[string]string `json:"fields,omitempty" doc:"Expressions that add or replace fields in the delivered payload, by field name."`
	Shared   bool              `json:"shared,omitempty" doc:"Declares that several owners share the channel, such as supplier:dashboard:all, so that its name has no owner's ID. The pattern must be one channel."`
	Revision uint64            `json:"revision,omitempty" doc:"If set in a request, the request fails unless this is still the stored revision."`
	Contact  string            `json:"contact,omitempty" doc:"The id of the contact that the mapping belongs to; change it there. Ignored in requests."`
	Problems []problem.Field   `json:"problems,omitempty" doc:"Parts of the mapping that have no effect: custom categories that no integration has, targets that do not exist or belong to a different owner than the channels, and event types that no target supports. Ignored in requests."`
}

func (a *API) viewMapping(m event.Mapping) mapping {
	out := mapping{V: m.V, ID: m.ID, Name: m.Name, Title: a.mappingTitle(&m), Pattern: m.Pattern, Types: m.Types, Targets: m.Targets, When: m.When, Fields: m.Fields, Shared: m.Shared, Revision: m.Revision}
	out.Problems = append(a.mappingWarnings(&m), lists.Map(a.cfg.Mappings.Unreachable(&m), fieldOf)...)
	out.Contact = a.cfg.Contacts.OfMapping(&m)
	return out
}

// event converts the request body to a mapping with the given id.
func (m *mapping) event(id string) event.Mapping {
	return event.Mapping{ID: id, Name: m.Name, Pattern: m.Pattern, Types: m.Types, Targets: m.Targets, When: m.When, Fields: m.Fields, Shared: m.Shared, Revision: m.Revision}
}

type mappingInput struct {
	ID string `path:"id" doc:"The mapping."`
}

type putMappingInput struct {
	ID      string `path:"id" doc:"The mapping."`
	IfMatch string `header:"If-Match" doc:"The ETag of the version to replace."`
	Body    mapping
}

// routeMappings serves mappings under two paths. The second, channel-config, is for users who think of a
// mapping as a channel's notification settings.
func (a *API) routeMappings(r router) {
	a.routeMappingsAt(r, "/api/mappings", "mapping", "mappings", "a mapping", "")
	a.routeMappingsAt(r, channelConfig, "channel-config", "channel-configs", "a channel's notifications",
		"A channel config is another name for the mapping with the same id. Both paths read and write the same data.")
}

// routeMappingsAt registers the mapping operations under path. one and many are the singular and plural used
// in operation ids, and noun is used in summaries.
func (a *API) routeMappingsAt(r router, path, one, many, noun, description string) {
	item, note := path+"/{id}", details(description)
	handle(r, "list-"+many, "GET "+path, a.listMappings, needs(access.MappingsRead), "List "+strings.ReplaceAll(many, "-", " "), note)
	handle(r, "get-"+one, "GET "+item, a.getMapping, needs(access.MappingsRead), "Get "+noun, note)
	handle(r, "create-"+one, "POST "+path, a.createMapping, needs(access.MappingsWrite), "Create "+noun+" with a generated id", note, responds(http.StatusCreated))
	handle(r, "put-"+one, "PUT "+item, a.putMapping, needs(access.MappingsWrite), "Create or replace "+noun,
		details(strings.TrimSpace(description+" An API key that is bound to an owner can only replace existing mappings here, and must use POST to create one.")))
	handle(r, "delete-"+one, "DELETE "+item, a.deleteMapping, needs(access.MappingsWrite), "Delete "+noun, note)
}

func noMapping(id string) error {
	return problem.New(problem.MappingUnknown, "there is no mapping %.80q", id)
}

// mapping returns a mapping if it exists and the caller can access it.
func (a *API) mapping(ctx context.Context, id string) (event.Mapping, error) {
	m, found := a.findMapping(id)
	if found && a.mappingProblem(callerOf(ctx), &m) == nil {
		return m, nil
	}
	return event.Mapping{}, noMapping(id)
}

func (a *API) findMapping(id string) (event.Mapping, bool) {
	if index, ok := a.cfg.Mappings.(*registry.Registry); ok { // it need not copy the other mappings
		return index.Mapping(id)
	}
	for _, m := range a.cfg.Mappings.Mappings() {
		if m.ID == id {
			return m, true
		}
	}
	return event.Mapping{}, false
}

func (a *API) listMappings(ctx context.Context, in *pageInput) (*body[page[mapping]], error) {
	c := callerOf(ctx)
	all := slices.DeleteFunc(a.cfg.Mappings.Mappings(), func(m event.Mapping) bool { return a.mappingProblem(c, &m) != nil })
	slice, next := paginate(all, in.After, in.Limit, func(m event.Mapping) string { return m.ID })
	return listed(lists.Map(slice, a.viewMapping), next), nil
}

func (a *API) getMapping(ctx context.Context, in *mappingInput) (*tagged[mapping], error) {
	m, err := a.mapping(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	return &tagged[mapping]{etag(m.Revision), a.viewMapping(m)}, nil
}

func (a *API) putMapping(ctx context.Context, in *putMappingInput) (_ *tagged[mapping], err error) {
	defer a.onMapping(ctx, "mapping.put", in.ID)("", &err)
	if err := cmp.Or(checkPut(in.ID, in.Body.ID, in.IfMatch, &in.Body.Revision), a.mayPutMapping(ctx, in.ID)); err != nil {
		return nil, err
	}
	return a.storeMapping(ctx, in.ID, &in.Body)
}

// mayPutMapping returns an error if the caller cannot store a mapping under the id.
func (a *API) mayPutMapping(ctx context.Context, id string) error {
	m, there := a.findMapping(id)
	c := callerOf(ctx)
	hidden := there && a.mappingProblem(c, &m) != nil
	mayNotCreate := !there && c.Bound()
	if hidden || mayNotCreate {
		return noMapping(id)
	}
	return a.checkUnmapping(c, id)
}

// admitMapping sets the tenant of a mapping, and returns an error if the caller may not use its pattern or targets.
func (a *API) admitMapping(ctx context.Context, m *event.Mapping) error {
	c := callerOf(ctx)
	if err := a.mappingProblem(c, m); err != nil {
		return err
	}
	if hidesAnswers(c, m.Pattern) { // a mapping forwards the events, so it needs the scope that reads them
		return allow(c.Caller, access.WeddingsRead)
	}
	a.chargeMapping(c, m)
	return a.checkTargetChannels(c, m)
}

func (a *API) createMapping(ctx context.Context, in *body[mapping]) (_ *tagged[mapping], err error) {
	id := idFor(ctx, mappingIDs)
	defer a.onMapping(ctx, "mapping.put", id)("", &err)
	if in.Body.ID != "" || in.Body.Revision != 0 {
		return nil, problem.New(problem.FieldInvalid, "id and revision are assigned by the server; use PUT to choose your own id")
	}
	return a.storeMapping(ctx, id, &in.Body)
}

func (a *API) storeMapping(ctx context.Context, id string, b *mapping) (*tagged[mapping], error) {
	wanted := b.event(id)
	if err := a.admitMapping(ctx, &wanted); err != nil {
		return nil, err
	}
	if err := a.checkMappingNames(&wanted, nil); err != nil {
		return nil, err
	}
	stored, err := a.cfg.Mappings.PutMapping(ctx, wanted)
	if b.Revision > 0 && errors.Is(err, registry.ErrConflict) {
		return nil, problem.New(problem.PreconditionFailed, "the mapping %q is not at revision %d", id, b.Revision)
	} else if err != nil {
		return nil, err
	}
	return &tagged[mapping]{etag(stored.Revision), a.viewMapping(stored)}, nil
}

func (a *API) deleteMapping(ctx context.Context, in *mappingInput) (_ *struct{}, err error) {
	defer a.onMapping(ctx, "mapping.delete", in.ID)("", &err)
	if _, err := a.mapping(ctx, in.ID); err != nil {
		return nil, err
	}
	if err := a.checkUnmapping(callerOf(ctx), in.ID); err != nil {
		return nil, err
	}
	if err = a.configWriter(ctx).DeleteMapping(ctx, in.ID); errors.Is(err, registry.ErrNotFound) {
		return nil, noMapping(in.ID)
	}
	return nil, err
}

// Mapping is the API representation of a mapping.
type Mapping = mapping

// CreateMapping creates a mapping with a generated id (create-mapping).
func (l Local) CreateMapping(ctx context.Context, m Mapping) (Mapping, error) {
	return taggedBody(call(ctx, l, "create-mapping", l.api.createMapping, &body[mapping]{m}))
}

// Mappings returns up to limit mappings whose ids follow after (list-mappings).
func (l Local) Mappings(ctx context.Context, after string, limit int) ([]Mapping, error) {
	return items(call(ctx, l, "list-mappings", l.api.listMappings, &pageInput{after, limit}))
}

// MappingsTo returns the mappings that name any of some integrations as a target (list-mappings).
func (l Local) MappingsTo(ctx context.Context, integrations []string) ([]Mapping, error) {
	wanted := func(t event.Target) bool { return slices.Contains(integrations, t.Integration) }
	return run(ctx, l, "list-mappings", func(ctx context.Context) (found []Mapping, _ error) {
		for _, m := range l.api.mappingsFor(integrations) {
			if slices.ContainsFunc(m.Targets, wanted) && l.api.mappingProblem(callerOf(ctx), &m) == nil {
				found = append(found, l.api.viewMapping(m))
			}
		}
		return found, nil
	})
}

// Mapping returns a mapping (get-mapping).
func (l Local) Mapping(ctx context.Context, id string) (Mapping, error) {
	return taggedBody(call(ctx, l, "get-mapping", l.api.getMapping, &mappingInput{id}))
}

// PutMapping creates or replaces a mapping (put-mapping). If m has a revision, it must match the stored one.
func (l Local) PutMapping(ctx context.Context, m Mapping) (Mapping, error) {
	return taggedBody(call(ctx, l, "put-mapping", l.api.putMapping, &putMappingInput{ID: m.ID, Body: m}))
}

// DeleteMapping deletes a mapping (delete-mapping).
func (l Local) DeleteMapping(ctx context.Context, id string) error {
	return errOf(call(ctx, l, "delete-mapping", l.api.deleteMapping, &mappingInput{id}))
}
