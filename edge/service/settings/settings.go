package settings

import (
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
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// Setup holds the settings of the installation or an agency, and their problems.
type Setup struct {
	registry.Settings
	Locked        []string `json:"locked,omitempty" doc:"The settings that cannot be changed here, such as those from the node's configuration."`
	LoopbackLinks string   `json:"loopbackLinks,omitempty" doc:"The URL in messages' links, if only this machine can open it."`
	FailedTests   []string `json:"failedTests,omitempty" doc:"The accounts whose last test failed."`

	Unheard *readiness.Unheard `json:"unheard,omitempty" doc:"Set while the replies to mails may not arrive."`
}

// Change holds new values by the JSON names in [registry.Settings]. An empty value clears a setting.
type Change map[string]any

// Schema implements [huma.SchemaProvider].
func (Change) Schema(r huma.Registry) *huma.Schema {
	return huma.SchemaFromType(r, reflect.TypeFor[registry.Settings]())
}

func (c Change) names() string { return strings.Join(slices.Sorted(maps.Keys(c)), ", ") }

// decoded returns the change with the names of the fields that it is decoded into, whatever their capitalization was.
func (c Change) decoded() (Change, error) {
	change := Change{}
	for _, given := range slices.Sorted(maps.Keys(c)) {
		name := settingName(given)
		if name == "" {
			return nil, &event.FieldError{Field: op.Truncate(given, 60), Reason: "is not a setting; leave it out"}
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

// locked returns the settings that the caller cannot change for an agency, or for the installation.
func (svc *Service) locked(c op.Caller, agency string) []string {
	switch {
	case c.Agency() != "":
		return []string{"messagesPerDay", "url"}
	case agency != "":
		return []string{"url"}
	}
	return svc.cfg.Registry.Settings.Fixed()
}

func (svc *Service) getSettings(ctx context.Context, _ *op.None) (*Setup, error) {
	if err := op.RequirePlanner(ctx, "the settings are the planner's"); err != nil {
		return nil, err
	}
	c := op.CallerOf(ctx)
	s := Setup{Settings: svc.Of(c.Agency()), Locked: svc.locked(c, c.Agency())}
	if u, err := url.Parse(svc.cfg.Weddings.LinkURL()); err == nil && access.Loopback(u.Host) {
		s.LoopbackLinks = u.String()
	}
	s.Unheard = visible.Weddings(ctx, svc.cfg.Weddings).Unheard(ctx)
	s.FailedTests = slices.DeleteFunc(slices.Clone(svc.Stored(c.Agency()).FailedTests), func(id string) bool { return !slices.Contains(s.Accounts, id) })
	return &s, nil
}

func (svc *Service) patchSettings(ctx context.Context, in *op.Body[Change]) (_ *Setup, err error) {
	defer svc.cfg.Audit.Finish(ctx, "settings.change", "", in.Body.names(), &err)
	if err = op.RequirePlanner(ctx, "the settings are the planner's"); err == nil {
		err = svc.changeSettings(ctx, op.CallerOf(ctx).Agency(), in.Body)
	}
	if err != nil {
		return nil, err
	}
	return svc.getSettings(ctx, nil)
}

const minorFactsField = "minorFacts"

// agencySettings are the settings that the installation has in its accounts and its configuration instead.
var agencySettings = []string{"color", "replyTo", "language", "factOwners", "preflightAt", "messagesPerDay"}

// changeSettings changes the settings of the installation or of an agency, which it creates if necessary.
func (svc *Service) changeSettings(ctx context.Context, agency string, given Change) error {
	change, err := given.decoded()
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(change)) {
		switch locked := slices.Contains(svc.locked(op.CallerOf(ctx), agency), name); {
		case locked && agency != "":
			return &event.FieldError{Field: name, Reason: "is the installation's to decide; leave it out, or ask an admin"}
		case locked:
			return &event.FieldError{Field: name, Reason: "is set in the node's configuration; change it there, or remove it there first"}
		case agency == "" && slices.Contains(agencySettings, name):
			return &event.FieldError{Field: name, Reason: "is a setting of agencies; set the installation's in its accounts or its configuration"}
		}
	}
	patch, _ := json.Marshal(change) // it has been validated as JSON
	return svc.cfg.Registry.Settings.Change(ctx, agency, func(r *registry.Stored) error {
		s, before := &r.Settings, r.Settings
		before.Accounts = slices.Clone(s.Accounts) // decoding overwrites them
		if _, replaced := change["factOwners"]; replaced {
			s.FactOwners = nil
		}
		if err := json.Unmarshal(patch, s); err != nil {
			return err
		}
		if s.Accounts = lists.Distinct(s.Accounts); change["accounts"] != nil {
			if err := svc.checkNewAccounts(agency, s.Accounts); err != nil {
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
			s.Country = svc.Installation().Country
		}
		if err := s.Check(); err != nil {
			return err
		}
		return svc.checkSettingsRedirect(op.CallerOf(ctx), agency, &before, s)
	})
}

// checkNewAccounts returns an error unless each account is in use already, or is a working one of the agency or the installation.
func (svc *Service) checkNewAccounts(agency string, ids []string) error {
	for _, id := range ids {
		e, ok := svc.cfg.Registry.Lookup(id)
		isAccount := ok && len(svc.cfg.Contacts.Accounts(id)) > 0
		usable := isAccount && (agency == "" || maps.Equal(e.Integration.Owner, event.AgencyOwner(agency)))
		if !usable && !slices.Contains(svc.Installation().Accounts, id) && !slices.Contains(svc.Of(agency).Accounts, id) {
			return &event.FieldError{Field: "accounts", Reason: fmt.Sprintf("%.80q is not an enabled email, SMS or WhatsApp integration; create it first", id)}
		}
	}
	return nil
}

// CheckChange returns a problem unless the caller may change the settings. A page calls it before it stores something that is
// useless without that change.
func (svc *Service) CheckChange(ctx context.Context) error {
	return op.Do(ctx, svc.cfg.Audit, "patch-settings", op.Needs(access.SettingsWrite), func(context.Context) error { return nil })
}

// checkMinorFacts returns an error unless the setting can have the given value.
func checkMinorFacts(names []string) error {
	if len(names) == 0 {
		return nil
	}
	if err := facts.CheckMinor(names); err != nil {
		return &event.FieldError{Field: minorFactsField, Reason: err.Error()}
	}
	if len(lists.Distinct(names)) < len(names) {
		return &event.FieldError{Field: minorFactsField, Reason: "lists a fact twice; list each once"}
	}
	return nil
}

// checkSettingsRedirect returns a problem if the new settings of an agency or the installation would redirect data that the caller may not read.
func (svc *Service) checkSettingsRedirect(c op.Caller, agency string, before, after *registry.Settings) error {
	switch {
	case !slices.Equal(before.Accounts, after.Accounts):
		return visible.MayRedirect(c, "accounts", svc.SentByAccounts(agency))
	case before.PlannerEmail != after.PlannerEmail:
		return visible.MayRedirect(c, "plannerEmail", visible.SupplierAnswers)
	case before.PlannerMobile != after.PlannerMobile:
		return visible.MayRedirect(c, "plannerMobile", visible.SupplierAnswers)
	case before.ReplyTo != after.ReplyTo:
		return visible.MayRedirect(c, "replyTo", visible.SupplierAnswers)
	case before.URL != after.URL: // suppliers' links lead there
		return visible.MayRedirect(c, "url", visible.SupplierAnswers)
	}
	return nil
}
