package operate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/manifest"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/eventtypes"
)

// checkBatchSize is the number of plan steps that one request validates.
const checkBatchSize = 500

// checkReport is the node's response to a [checkRequest].
type checkReport struct {
	Refused          []api.Refused
	UnchangedSecrets map[string][]string // names by integration ID
}

// checkRequest has the entries for the node to validate, and the secrets to compare.
type checkRequest struct {
	Integrations []event.Integration `json:"integrations,omitempty"`
	Secrets      manifest.Secrets    `json:"secrets,omitempty"`
	Mappings     []event.Mapping     `json:"mappings,omitempty"`
}

func (r checkRequest) send(ctx context.Context, node *cli.Client) (checkReport, error) {
	body, err := cli.Body[api.CheckInputBody](r)
	if err != nil {
		return checkReport{}, err
	}
	report, _, err := cli.Decode[checkReport](node.Response(node.Raw.CheckConfiguration(ctx, body, nil)))
	return report, err
}

// dropUnchangedSecrets removes from a plan the secrets that the node already has. A step that still sets one is a change.
func dropUnchangedSecrets(ctx context.Context, node *cli.Client, plan []applyStep) error {
	var steps []*applyStep
	for i, a := range plan {
		if len(a.Secrets) > 0 && a.Action != actionCreate {
			steps = append(steps, &plan[i])
		}
	}
	for part := range slices.Chunk(steps, checkBatchSize) {
		request := checkRequest{Secrets: manifest.Secrets{}}
		for _, a := range part {
			request.Secrets[a.ID] = a.secrets
			if in, ok := a.body.(listedIntegration); ok && a.Action == actionChange { // a new address needs its secrets again
				request.Integrations = append(request.Integrations, in.Integration)
			}
		}
		report, err := request.send(ctx, node)
		if err != nil {
			return err
		}
		for _, a := range part {
			for _, name := range report.UnchangedSecrets[a.ID] {
				delete(a.secrets, name)
			}
			if a.Secrets = slices.Sorted(maps.Keys(a.secrets)); len(a.Secrets) > 0 {
				a.Action = actionChange
			}
		}
	}
	return nil
}

// refusals asks the node to validate the steps of a plan that change something, and returns its objections with their line numbers.
func (s desired) refusals(ctx context.Context, node *cli.Client, changes []applyStep) error {
	var wrong []error
	reported := map[string]bool{}
	for part := range slices.Chunk(changes, checkBatchSize) {
		report, err := s.checkRequest(part).send(ctx, node)
		if err != nil {
			return err
		}
		for _, r := range report.Refused {
			if name := r.Kind + " " + r.ID; !reported[name] {
				reported[name] = true
				wrong = append(wrong, s.refusalErrors(name, r)...)
			}
		}
	}
	return errors.Join(wrong...)
}

// checkRequest builds the body of a validation request. It contains the entries to save, and the integrations
// that their mappings refer to.
func (s desired) checkRequest(part []applyStep) checkRequest {
	body := checkRequest{Secrets: manifest.Secrets{}}
	named := map[string]bool{}
	for _, a := range part { // event types were validated when the file was read
		if m, ok := a.body.(listedMapping); ok {
			body.Mappings = append(body.Mappings, m.Mapping)
			for _, t := range m.Targets {
				named[t.Integration] = true
			}
		} else if _, ok := a.body.(listedIntegration); ok {
			named[a.ID] = true
			if len(a.secrets) > 0 {
				body.Secrets[a.ID] = a.secrets
			}
		}
	}
	for _, in := range s.Integrations {
		if named[in.ID] {
			body.Integrations = append(body.Integrations, in.Integration)
		}
	}
	return body
}

// refusalErrors converts a refusal into one error per field, or a single error if it names no field.
func (s desired) refusalErrors(name string, r api.Refused) (all []error) {
	if len(r.Errors) == 0 {
		return []error{s.ErrorAt(r.Kind, r.ID, "", fmt.Sprintf("%s: %s (%s)", name, r.Detail, r.Code))}
	}
	for _, f := range r.Errors {
		if r.Kind != manifest.KindMapping || !s.declaresType(r.ID, f.Field) {
			all = append(all, s.ErrorAt(r.Kind, r.ID, f.Field, name+": "+f.Field+": "+f.Reason))
		}
	}
	return all
}

// declaresType reports whether a mapping's field names an event type that the manifest declares. The node does not have that
// type yet, and may take it for a misspelling.
func (s desired) declaresType(mapping, field string) bool {
	m := s.Mappings[slices.IndexFunc(s.Mappings, func(m event.Mapping) bool { return m.ID == mapping })]
	for path, name := range eventtypes.NamedBy(&m) {
		if s.Defines(manifest.KindEventType, name) && path == field {
			return true
		}
	}
	return false
}
