package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/wI2L/jsondiff"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/eventtypes"
)

// The actions of a plan.
const (
	actionCreate    = "create"
	actionChange    = "change"
	actionDelete    = "delete"
	actionUnchanged = "unchanged"
)

// kindEventType is the kind of an event type of the catalogue.
const kindEventType = "event-type"

// planStep is one step of a plan: the action for one integration, mapping or event type.
type planStep struct {
	Kind    string   `json:"kind"` // "integration", "mapping" or "event-type"
	ID      string   `json:"id"`
	Action  string   `json:"action"`
	Changes []string `json:"changes,omitempty"` // such as `settings.url: "a" -> "b"`
	Secrets []string `json:"secrets,omitempty"` // names of the secrets to set; the plan cannot know whether their values change

	integration manifestIntegration
	mapping     event.Mapping
	eventType   eventtypes.Type
	revision    uint64 // revision of the stored resource that this step updates
}

func (a *planStep) idle() bool { return a.Action == actionUnchanged && len(a.Secrets) == 0 }

// leftTo returns the step for a resource that belongs to a contact, and that a manifest therefore never changes.
func (a *planStep) leftTo(contact string) planStep {
	return planStep{Kind: a.Kind, ID: a.ID, Action: actionUnchanged, Changes: []string{"belongs to the contact " + contact + "; remove it from the file"}}
}

// plan compares the manifest with the node's resources. Resources that are not in the manifest are deleted if
// prune is true, and ignored otherwise.
func (s *manifest) plan(have nodeResources, prune bool) ([]planStep, error) {
	var plan []planStep
	for _, in := range s.Integrations {
		a := planStep{Kind: "integration", ID: in.ID, Action: actionCreate, Secrets: slices.Sorted(maps.Keys(in.Secrets)), integration: in}
		if was, ok := have.integrations[in.ID]; was.Contact != "" {
			a = a.leftTo(was.Contact)
		} else if ok {
			a.revision = was.Revision
			before, after := plainIntegration(was.Integration, in.Paused != nil), plainIntegration(in.Integration, true)
			before.Settings, after.Settings = settingsAsText(before.Settings), settingsAsText(after.Settings)
			if err := a.compare(before, after); err != nil {
				return nil, err
			}
		}
		plan = append(plan, a)
	}
	for _, m := range s.Mappings {
		a := planStep{Kind: "mapping", ID: m.ID, Action: actionCreate, mapping: m}
		if was, ok := have.mappings[m.ID]; was.Contact != "" {
			a = a.leftTo(was.Contact)
		} else if ok {
			a.revision = was.Revision
			was.V, m.V = 0, 0
			if err := a.compare(was.Mapping, m); err != nil {
				return nil, err
			}
		}
		plan = append(plan, a)
	}
	for _, t := range s.EventTypes {
		a := planStep{Kind: kindEventType, ID: t.Name, Action: actionCreate, eventType: t}
		if was, ok := have.eventTypes[t.Name]; ok {
			if err := a.compare(was, t); err != nil {
				return nil, err
			}
		}
		plan = append(plan, a)
	}
	if !prune {
		return plan, nil
	}
	remove := func(kind string, stored iter.Seq[string]) {
		for _, id := range slices.Sorted(stored) {
			if _, listed := s.places[kind+" "+id]; !listed {
				plan = append(plan, planStep{Kind: kind, ID: id, Action: actionDelete})
			}
		}
	}
	have = have.withoutContacts()
	remove(kindEventType, maps.Keys(have.eventTypes))
	remove("mapping", maps.Keys(have.mappings)) // first, so that no mapping points to a deleted integration
	remove("integration", maps.Keys(have.integrations))
	return plan, nil
}

// plainIntegration clears the fields that a node fills in. It keeps the Paused field only if pause is true.
func plainIntegration(in event.Integration, pause bool) event.Integration {
	if in.V = 0; vendorOf(in.Vendor).Category != "" { // otherwise each integration chooses its own
		in.Category = ""
	}
	if !pause {
		in.Paused = nil
	}
	if text := strings.TrimSpace(string(in.Settings)); text == "" || text == "null" {
		in.Settings = json.RawMessage(`{}`)
	}
	return in
}

// vendorOf returns a vendor's description, or the zero value if there is no such vendor.
func vendorOf(id string) adapter.Description {
	a, err := adapter.Lookup(id)
	if err != nil {
		return adapter.Description{}
	}
	return a.Describe()
}

// settingsAsText converts numbers to strings for comparison. Manifests keep settings as typed, and vendors
// accept both forms.
func settingsAsText(raw json.RawMessage) json.RawMessage {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	var settings any
	if d.Decode(&settings) != nil {
		return raw // the node reports the error later
	}
	var text func(any) any
	text = func(v any) any {
		switch v := v.(type) {
		case json.Number:
			return v.String()
		case []any:
			for i := range v {
				v[i] = text(v[i])
			}
		case map[string]any:
			for name := range v {
				v[name] = text(v[name])
			}
		}
		return v
	}
	out, err := json.Marshal(text(settings))
	if err != nil {
		return raw
	}
	return out
}

// compare sets the step's action and changes from the difference between was and wanted.
func (a *planStep) compare(was, wanted any) error {
	patch, err := jsondiff.Compare(was, wanted)
	if err != nil {
		return fmt.Errorf("%s %s: %w", a.Kind, a.ID, err)
	}
	a.Action = actionUnchanged
	for _, op := range patch {
		a.Action = actionChange
		path := strings.ReplaceAll(strings.TrimPrefix(op.Path, "/"), "/", ".")
		switch op.Type {
		case jsondiff.OperationAdd:
			a.Changes = append(a.Changes, fmt.Sprintf("%s: added %s", path, inJSON(op.Value)))
		case jsondiff.OperationRemove:
			a.Changes = append(a.Changes, fmt.Sprintf("%s: removed %s", path, inJSON(op.OldValue)))
		default:
			a.Changes = append(a.Changes, fmt.Sprintf("%s: %s -> %s", path, inJSON(op.OldValue), inJSON(op.Value)))
		}
	}
	return nil
}

func inJSON(v any) string {
	text, _ := json.Marshal(v) // it was decoded from JSON
	return short(string(text), 80)
}

// nodeResources holds a node's integrations, mappings and event types by ID.
type nodeResources struct {
	integrations map[string]listedIntegration
	mappings     map[string]listedMapping
	eventTypes   map[string]eventtypes.Type // custom types only
}

// withoutContacts returns the resources that belong to no contact.
func (s nodeResources) withoutContacts() nodeResources {
	s.integrations, s.mappings = maps.Clone(s.integrations), maps.Clone(s.mappings)
	maps.DeleteFunc(s.integrations, func(_ string, in listedIntegration) bool { return in.Contact != "" })
	maps.DeleteFunc(s.mappings, func(_ string, m listedMapping) bool { return m.Contact != "" })
	return s
}

func fetchStored(ctx context.Context, node *client) (nodeResources, error) {
	s := nodeResources{map[string]listedIntegration{}, map[string]listedMapping{}, map[string]eventtypes.Type{}}
	integrations, err := fetchAll[listedIntegration](ctx, node, "/api/integrations")
	if err != nil {
		return s, err
	}
	mappings, err := fetchAll[listedMapping](ctx, node, "/api/mappings")
	if err != nil {
		return s, err
	}
	for _, in := range integrations {
		s.integrations[in.ID] = in
	}
	for _, m := range mappings {
		s.mappings[m.ID] = m
	}
	types, err := fetchAll[eventtypes.Type](ctx, node, eventTypesPath)
	if old, ok := errors.AsType[*problemError](err); ok && old.Status == http.StatusNotFound {
		return s, nil // older nodes have no event types API
	}
	for _, t := range types {
		if !t.BuiltIn {
			s.eventTypes[t.Name] = t
		}
	}
	return s, err
}

// carryOut applies the step and reports its progress through say. If another client changed the resource after
// the plan was made, it returns an error and changes nothing.
func (a *planStep) carryOut(ctx context.Context, node *client, say func(string)) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("%s %s: %w", a.Kind, a.ID, err)
		}
	}()
	var answer json.RawMessage
	path := integrationPath(a.ID, "")
	switch a.Kind {
	case "mapping":
		path = mappingPath(a.ID)
	case kindEventType:
		path = eventTypesPath + "/" + url.PathEscape(a.ID)
	}
	switch a.Action {
	case actionDelete:
		_, err := node.call(ctx, http.MethodDelete, path, nil, nil)
		if gone, ok := errors.AsType[*problemError](err); ok && gone.Status == http.StatusNotFound {
			err = nil
		}
		if err != nil {
			return err
		}
		say(a.Kind + " " + a.ID + " deleted")
		return nil
	case actionCreate, actionChange:
		switch a.Kind {
		case "mapping":
			_, err = putMapping(ctx, node, listedMapping{Mapping: a.mapping, Revision: a.revision}, say)
		case kindEventType:
			_, err = node.call(ctx, http.MethodPut, path, nil, a.eventType)
		default:
			answer, err = node.call(ctx, http.MethodPut, path, nil, listedIntegration{Integration: a.integration.Integration, Revision: a.revision})
		}
		if err != nil {
			return err
		}
		var stored listedIntegration
		if a.Kind == "integration" && json.Unmarshal(answer, &stored) == nil {
			for _, w := range stored.Warnings {
				say("warning: " + a.ID + ": " + w.Field + " " + w.Reason)
			}
		}
	}
	if len(a.Secrets) > 0 {
		if answer, err = node.call(ctx, http.MethodPut, integrationPath(a.ID, "secrets"), nil, a.integration.Secrets); err != nil {
			return fmt.Errorf("secrets: %w", err)
		}
	}
	var now listedIntegration
	if a.Kind == "integration" && json.Unmarshal(answer, &now) == nil && len(now.Problems) > 0 {
		say("warning: integration " + a.ID + " saved, but it is incomplete: " + now.Problems[0].Field + " " + now.Problems[0].Reason)
	} else if !a.idle() {
		say(a.Kind + " " + a.ID + " saved")
	}
	return nil
}
