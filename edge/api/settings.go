package api

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// TestFailedReason is the reason in the health of an integration whose last test failed, while it makes no calls.
const TestFailedReason = "its last test failed"

// Setup is the installation's settings, and what is wrong with them.
type Setup struct {
	registry.Settings
	Locked        []string `json:"locked,omitempty" doc:"The settings that come from the node's configuration, and cannot be changed here."`
	LoopbackLinks string   `json:"loopbackLinks,omitempty" doc:"The URL in messages' links, if only this machine can open it."`
	FailedTests   []string `json:"failedTests,omitempty" doc:"The accounts whose last test failed."`
}

// SettingsChange holds new values by the JSON names in [registry.Settings]. An empty value clears a setting.
type SettingsChange map[string]any

// Schema implements [huma.SchemaProvider].
func (SettingsChange) Schema(r huma.Registry) *huma.Schema {
	return huma.SchemaFromType(r, reflect.TypeFor[registry.Settings]())
}

func (a *API) routeSettings(r router) {
	handle(r, "get-settings", "GET /api/settings", a.getSettings, readsWeddings(),
		"Get the settings that can change while the nodes run", details(strings.TrimSpace(plannersOnlyDoc)))
	handle(r, "patch-settings", "PATCH /api/settings", a.patchSettings, needs(access.Admin),
		"Change settings on all nodes", details("Settings that are left out keep their values. A locked setting is refused."))
}

// stored returns the registry's record, which is empty if the integrations are kept elsewhere.
func (a *API) stored() *registry.Stored {
	if r, ok := a.cfg.Integrations.(*registry.Registry); ok {
		return r.Stored()
	}
	return &registry.Stored{}
}

func (a *API) changeStored(ctx context.Context, edit func(*registry.Stored) error) error {
	if r, ok := a.cfg.Integrations.(*registry.Registry); ok {
		return r.Change(ctx, edit)
	}
	return problem.New(problem.NotFound, "this node stores no settings")
}

// Settings returns the settings that are in effect. It checks no permissions.
func (a *API) Settings() (s registry.Settings) {
	if r, ok := a.cfg.Integrations.(*registry.Registry); ok {
		s = *r.Settings()
	}
	if len(a.cfg.Portal.Accounts) > 0 {
		s.Accounts = a.cfg.Portal.Accounts
	}
	s.URL, s.Country = cmp.Or(strings.TrimRight(a.cfg.Portal.URL, "/"), s.URL), cmp.Or(a.cfg.Country, s.Country)
	return s
}

func (a *API) getSettings(ctx context.Context, _ *struct{}) (*body[Setup], error) {
	if err := requireAllOwners(ctx, "the settings are the planner's"); err != nil {
		return nil, err
	}
	s := Setup{Settings: a.Settings()}
	if r, ok := a.cfg.Integrations.(*registry.Registry); ok {
		s.Locked = r.Fixed()
	}
	if a.cfg.Weddings != nil {
		if u, err := url.Parse(a.cfg.Weddings.LinkURL()); err == nil && access.Loopback(u.Host) {
			s.LoopbackLinks = u.String()
		}
	}
	s.FailedTests = slices.DeleteFunc(slices.Clone(a.stored().FailedTests), func(id string) bool { return !slices.Contains(s.Accounts, id) })
	return &body[Setup]{s}, nil
}

func (a *API) patchSettings(ctx context.Context, in *body[SettingsChange]) (_ *body[Setup], err error) {
	names := slices.Sorted(maps.Keys(in.Body))
	defer func() { a.audit(ctx, nil, "settings.change", "", strings.Join(names, ", "), err) }()
	now, err := a.getSettings(ctx, nil)
	if err != nil {
		return nil, err
	}
	if at := slices.IndexFunc(names, func(name string) bool { return slices.Contains(now.Body.Locked, name) }); at >= 0 {
		return nil, &event.FieldError{Field: names[at], Reason: "is set in the node's configuration; change it there, or remove it there first"}
	}
	patch, _ := json.Marshal(in.Body) // it has been validated as JSON
	err = a.changeStored(ctx, func(r *registry.Stored) error {
		s := &r.Settings
		if err := json.Unmarshal(patch, s); err != nil {
			return err
		}
		for _, id := range s.Accounts {
			if in.Body["accounts"] != nil && !slices.Contains(now.Body.Accounts, id) && len(a.cfg.Contacts.Accounts(id)) == 0 {
				return &event.FieldError{Field: "accounts", Reason: fmt.Sprintf("%.80q is not an enabled email, SMS or WhatsApp integration; create it first", id)}
			}
		}
		s.Accounts = distinct(s.Accounts)
		if slices.Contains(now.Body.Locked, "country") { // the planner's number may need it
			s.Country = now.Body.Country
		}
		return s.Check()
	})
	if err != nil {
		return nil, err
	}
	return a.getSettings(ctx, nil)
}

// failedTestsKept limits the size of the stored record.
const failedTestsKept = 200

// noteTest remembers whether an integration's last test failed.
func (a *API) noteTest(ctx context.Context, id string, failed bool) {
	if slices.Contains(a.stored().FailedTests, id) == failed {
		return
	}
	_ = a.changeStored(ctx, func(r *registry.Stored) error { // the caller gets the test's result in any case
		if r.FailedTests = slices.DeleteFunc(r.FailedTests, func(other string) bool { return other == id }); failed {
			r.FailedTests = append(r.FailedTests[max(0, len(r.FailedTests)+1-failedTestsKept):], id)
		}
		return nil
	})
}

// Setup returns the settings (get-settings).
func (l Local) Setup(ctx context.Context) (Setup, error) {
	return bodyOf(call(ctx, l, "get-settings", l.api.getSettings, &struct{}{}))
}

// ChangeSettings changes some settings (patch-settings).
func (l Local) ChangeSettings(ctx context.Context, c SettingsChange) error {
	return errOf(call(ctx, l, "patch-settings", l.api.patchSettings, &body[SettingsChange]{c}))
}
