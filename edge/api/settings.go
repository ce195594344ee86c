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

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/problem"
)

// TestFailedReason is the reason in the health of an integration whose last test failed, while it makes no calls.
const TestFailedReason = "its last test failed"

// Setup holds the settings of the installation or an agency, and their problems.
type Setup struct {
	registry.Settings
	Locked        []string `json:"locked,omitempty" doc:"The settings that cannot be changed here, such as those from the node's configuration."`
	LoopbackLinks string   `json:"loopbackLinks,omitempty" doc:"The URL in messages' links, if only this machine can open it."`
	FailedTests   []string `json:"failedTests,omitempty" doc:"The accounts whose last test failed."`

	Unheard *readiness.Unheard `json:"unheard,omitempty" doc:"Set while the replies to mails may not arrive."`
}

// SettingsChange holds new values by the JSON names in [registry.Settings]. An empty value clears a setting.
type SettingsChange map[string]any

// Schema implements [huma.SchemaProvider].
func (SettingsChange) Schema(r huma.Registry) *huma.Schema {
	return huma.SchemaFromType(r, reflect.TypeFor[registry.Settings]())
}

func (c SettingsChange) names() string { return strings.Join(slices.Sorted(maps.Keys(c)), ", ") }

// decoded returns the change with the names of the fields that it is decoded into, whatever their capitalization was.
func (c SettingsChange) decoded() (SettingsChange, error) {
	change := SettingsChange{}
	for _, given := range slices.Sorted(maps.Keys(c)) {
		name := settingName(given)
		if name == "" {
			return nil, &event.FieldError{Field: truncate(given, 60), Reason: "is not a setting; leave it out"}
		}
		if _, repeated := change[name]; repeated {
			return nil, &event.FieldError{Field: name, Reason: input.Repeated}
		}
		change[name] = c[given]
	}
	return change, nil
}

// settingName returns the name of the setting that a field is decoded into, or "" if there is none.
func settingName(given string) string {
	for _, f := range reflect.VisibleFields(reflect.TypeFor[registry.Settings]()) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if strings.EqualFold(name, given) {
			return name
		}
	}
	return ""
}

func (a *API) routeSettings(r router) {
	const whose = "An agency's API key has the agency's settings, whose defaults are the installation's."
	handle(r, "get-settings", "GET /api/settings", a.getSettings, readsWeddings(),
		"Get the settings that can change while the nodes run", details(whose+plannersOnlyDoc))
	handle(r, "patch-settings", "PATCH /api/settings", a.patchSettings, needs(access.SettingsWrite),
		"Change settings on all nodes", details("Settings that are left out keep their values. A locked setting is refused. "+whose))
}

// stored returns the record of an agency or, if there is no such agency, that of the installation.
func (a *API) stored(agency string) *registry.Stored {
	if a.registry == nil {
		return &registry.Stored{}
	}
	return cmp.Or(a.registry.Settings.Stored(agency), a.registry.Settings.Stored(""))
}

func (a *API) changeStored(ctx context.Context, agency string, edit func(*registry.Stored) error) error {
	if a.registry == nil {
		return problem.New(problem.NotFound, "this node stores no settings")
	}
	return a.registry.Settings.Change(ctx, agency, edit)
}

// SettingsOf returns the settings that are in effect for an agency, or for the installation. It checks no permissions.
func (a *API) SettingsOf(agency string) (s registry.Settings) {
	if a.registry != nil {
		s = *a.registry.Settings.Of(agency)
	}
	own := registry.Settings{}
	if a.hasAgency(agency) {
		own = a.stored(agency).Settings
	}
	if len(a.cfg.Portal.Accounts) > 0 && len(own.Accounts) == 0 {
		s.Accounts = a.cfg.Portal.Accounts
	}
	s.URL, s.Country = cmp.Or(strings.TrimRight(a.cfg.Portal.URL, "/"), s.URL), cmp.Or(own.Country, a.cfg.Country, s.Country)
	return s
}

// Settings is SettingsOf for the installation.
func (a *API) Settings() registry.Settings { return a.SettingsOf("") }

// inSettings reports whether the settings of the installation or an agency name an integration as an account.
func (a *API) inSettings(in *event.Integration) bool {
	if in.Account != "" || contract.ReachOf(in.Category).Setting != "to" || a.registry == nil {
		return false
	}
	return slices.ContainsFunc(append(a.registry.Agencies.IDs(), ""), func(agency string) bool {
		return slices.Contains(a.SettingsOf(agency).Accounts, in.ID)
	})
}

func (l Local) settings() registry.Settings { return l.api.SettingsOf(l.who.Agency()) }

// locked returns the settings that the caller cannot change for an agency, or for the installation.
func (a *API) locked(c caller, agency string) []string {
	switch {
	case c.Agency() != "":
		return []string{"messagesPerDay", "url"}
	case agency != "":
		return []string{"url"}
	case a.registry != nil:
		return a.registry.Settings.Fixed()
	}
	return nil
}

func (a *API) getSettings(ctx context.Context, _ *struct{}) (*body[Setup], error) {
	if err := requirePlanner(ctx, "the settings are the planner's"); err != nil {
		return nil, err
	}
	c := callerOf(ctx)
	s := Setup{Settings: a.SettingsOf(c.Agency()), Locked: a.locked(c, c.Agency())}
	if a.cfg.Weddings != nil {
		if u, err := url.Parse(a.cfg.Weddings.LinkURL()); err == nil && access.Loopback(u.Host) {
			s.LoopbackLinks = u.String()
		}
		s.Unheard = a.weddings(ctx).Unheard(ctx)
	}
	s.FailedTests = slices.DeleteFunc(slices.Clone(a.stored(c.Agency()).FailedTests), func(id string) bool { return !slices.Contains(s.Accounts, id) })
	return &body[Setup]{s}, nil
}

func (a *API) patchSettings(ctx context.Context, in *body[SettingsChange]) (_ *body[Setup], err error) {
	defer func() { a.audit(ctx, nil, "settings.change", "", in.Body.names(), err) }()
	if err = requirePlanner(ctx, "the settings are the planner's"); err == nil {
		err = a.changeSettings(ctx, callerOf(ctx).Agency(), in.Body)
	}
	if err != nil {
		return nil, err
	}
	return a.getSettings(ctx, nil)
}

// agencySettings are the settings that the installation has in its accounts and its configuration instead.
var agencySettings = []string{"color", "replyTo", "language", "factOwners", "preflightAt", "messagesPerDay"}

// changeSettings changes the settings of the installation or of an agency, which it creates if necessary.
func (a *API) changeSettings(ctx context.Context, agency string, given SettingsChange) error {
	change, err := given.decoded()
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(change)) {
		switch locked := slices.Contains(a.locked(callerOf(ctx), agency), name); {
		case locked && agency != "":
			return &event.FieldError{Field: name, Reason: "is the installation's to decide; leave it out, or ask an admin"}
		case locked:
			return &event.FieldError{Field: name, Reason: "is set in the node's configuration; change it there, or remove it there first"}
		case agency == "" && slices.Contains(agencySettings, name):
			return &event.FieldError{Field: name, Reason: "is a setting of agencies; set the installation's in its accounts or its configuration"}
		}
	}
	patch, _ := json.Marshal(change) // it has been validated as JSON
	return a.changeStored(ctx, agency, func(r *registry.Stored) error {
		s, before := &r.Settings, r.Settings
		before.Accounts = slices.Clone(s.Accounts) // decoding overwrites them
		if _, replaced := change["factOwners"]; replaced {
			s.FactOwners = nil
		}
		if err := json.Unmarshal(patch, s); err != nil {
			return err
		}
		if s.Accounts = lists.Distinct(s.Accounts); change["accounts"] != nil {
			if err := a.checkNewAccounts(agency, s.Accounts); err != nil {
				return err
			}
		}
		if err := facts.CheckOwners(s.FactOwners); err != nil {
			return &event.FieldError{Field: "factOwners", Reason: err.Error()}
		}
		if _, given := change[minorFactsField]; given {
			if err := checkMinorFacts(s.MinorFacts); err != nil {
				return err
			}
		}
		if agency != "" && strings.TrimSpace(s.Name) == "" {
			return &event.FieldError{Field: "name", Reason: "is required, because the agency's messages have it"}
		}
		if change["plannerMobile"] != nil && s.Country == "" { // the number may need it
			s.Country = a.Settings().Country
		}
		if err := s.Check(); err != nil {
			return err
		}
		return a.checkSettingsRedirect(callerOf(ctx), agency, &before, s)
	})
}

// checkNewAccounts returns an error unless each account is in use already, or is a working one of the agency or the installation.
func (a *API) checkNewAccounts(agency string, ids []string) error {
	for _, id := range ids {
		e, ok := a.cfg.Integrations.Lookup(id)
		isAccount := ok && len(a.cfg.Contacts.Accounts(id)) > 0
		usable := isAccount && (agency == "" || maps.Equal(e.Integration.Owner, event.AgencyOwner(agency)))
		if !usable && !slices.Contains(a.Settings().Accounts, id) && !slices.Contains(a.SettingsOf(agency).Accounts, id) {
			return &event.FieldError{Field: "accounts", Reason: fmt.Sprintf("%.80q is not an enabled email, SMS or WhatsApp integration; create it first", id)}
		}
	}
	return nil
}

// failedTestsKept limits the size of the stored record.
const failedTestsKept = 200

// noteTest remembers whether an integration's last test failed.
func (a *API) noteTest(ctx context.Context, id string, failed bool) {
	agency := callerOf(ctx).Agency()
	if slices.Contains(a.stored(agency).FailedTests, id) == failed {
		return
	}
	_ = a.changeStored(ctx, agency, func(r *registry.Stored) error { // the caller gets the test's result in any case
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

// CheckSettingsChange returns the problem that any change of the settings would get now (patch-settings). A page calls it
// before it stores something that is useless without that change.
func (l Local) CheckSettingsChange(ctx context.Context) error {
	return errOf(run(ctx, l, "patch-settings", func(context.Context) (*struct{}, error) { return nil, nil }))
}
