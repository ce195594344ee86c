package admin

import (
	"cmp"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/internal/vendors"
	"github.com/wedsync/wedsync/edge/problem"
)

const connectPath = "/admin/connect"

// The wizard creates a paused integration from the chosen vendor and settings. The admin then tests it and maps
// channels to it. While it is paused, events are queued but not sent. Switching it on resumes it.
func (a *Admin) routeConnect(s *site) {
	s.page(page{path: connectPath, name: "Connect", icon: "connect", group: integrationsGroup, scope: access.IntegrationsWrite, show: a.chooseVendor})
	s.page(page{path: connectPath + "/{id}", under: connectPath, scope: access.IntegrationsWrite, show: about(pathIntegration, a.connecting)})
	s.act(connectPath+"/vendor/{vendor}/check", about(pathVendor, a.checkNew))
	s.act(connectPath+"/vendor/{vendor}/create", about(pathVendor, a.create))
	s.act(connectPath+"/vendor/{vendor}/secret/{name}", about(pathVendor, a.makeSecret))
	s.act(connectPath+"/{id}/preview", a.previewMapping)
	s.act(connectPath+"/{id}/map", a.mapChannels)
	s.act(connectPath+"/{id}/switch-on", about(pathIntegration, a.switchOn))
}

// beingConnected is the pause reason of an integration whose setup is unfinished. It is stored and compared, so it
// must not change.
const beingConnected = "it is being connected"

// vendorsFor returns the external vendors whose name or category contains every word of a search, sorted by name.
func vendorsFor(search string) []adapter.Description {
	return slices.DeleteFunc(vendors.External(), func(d adapter.Description) bool {
		return !hasAll(d.Name+" "+d.Vendor+" "+categoryName(d.Category), wordsOf(search))
	})
}

func categoryName(c event.Category) string {
	if c == "" {
		return "Any system"
	}
	name := sentence(strings.NewReplacer("-", " ", "crm", "CRM").Replace(string(c)))
	if reach := adapter.ReachOf(c); reach.Personal() { // the vendor's own spelling, as in "WhatsApp business"
		return strings.Replace(name, sentence(reach.Kind), reach.Name, 1)
	}
	return name
}

func (a *Admin) chooseVendor(v *visit) (screen, error) {
	chosen := v.query("vendor")
	if chosen == "" {
		search := v.trimmed("q")
		var begun []member
		all, _ := v.Integrations(v.Context(), "", everything) // on error, omit the unfinished setups
		for _, in := range all {
			if m := (member{Integration: in}); m.begun() {
				begun = append(begun, m)
			}
		}
		return screen{title: "Connect a vendor", body: vendorChoice(search, vendorsFor(search), begun)}, nil
	}
	if token := v.query("form"); token != "" {
		made, _ := v.Made(v.Context(), token)
		if _, err := v.Integration(v.Context(), made); err == nil {
			return screen{body: goTo(connectPath + "/" + made)}, nil // the admin went back to a form that was already submitted
		}
	}
	d, err := describe(chosen)
	if err != nil {
		return screen{}, err
	}
	return screen{title: "Connect " + d.Name, body: vendorForm(v, d)}, nil
}

func pathVendor(v *visit) (adapter.Description, error) { return describe(v.PathValue("vendor")) }

func (a *Admin) checkNew(v *visit, d adapter.Description) (templ.Component, error) {
	wrong, err := v.Check(v.Context(), api.Checked{Vendor: d.Vendor, Settings: api.SettingsOf(v.PostForm, d.Settings), Secrets: api.SecretsOf(v.PostForm, d.Secrets)})
	return fieldErrors(d, wrong), err
}

// create validates the form and stores a paused integration.
func (a *Admin) create(v *visit, d adapter.Description) (templ.Component, error) {
	settings, secrets := api.SettingsOf(v.PostForm, d.Settings), api.SecretsOf(v.PostForm, d.Secrets)
	wrong, err := v.Check(v.Context(), api.Checked{Vendor: d.Vendor, Settings: settings, Secrets: secrets})
	if err != nil {
		return nil, err
	}
	if len(wrong) > 0 {
		return nil, wrongFields(problem.IntegrationInvalid, "some settings for "+d.Name+" are missing or invalid", wrong)
	}
	owner, err := readOwner(v.PostFormValue("owner"))
	if err != nil {
		return nil, err
	}
	everybody := v.PostFormValue("everybody") != ""
	if !everybody && len(owner) == 0 && !v.Caller().Bound() {
		return nil, wrongField(problem.FieldInvalid, "owner", "enter the supplier's ID, such as 42, or choose to send the events of all suppliers")
	}
	made, err := v.CreateOnce(v.Context(), v.PostFormValue("form"), api.Integration{
		Name: strings.TrimSpace(v.PostFormValue("name")), Vendor: d.Vendor, Category: cmp.Or(d.Category, event.Category(strings.TrimSpace(v.PostFormValue("category")))),
		Owner: owner, Everybody: everybody, Settings: settings, Channel: strings.TrimSpace(v.PostFormValue("channel")),
		Paused: &event.Pause{Reason: beingConnected, By: v.Caller().Actor(), At: v.now().UTC()},
	})
	if err != nil {
		return nil, err
	}
	if len(secrets) > 0 {
		if err := v.SetSecrets(v.Context(), made.ID, secrets); err != nil {
			return nil, err
		}
	}
	return goTo(connectPath + "/" + made.ID), nil
}

// makeSecret fills a form field with a newly generated secret.
func (a *Admin) makeSecret(v *visit, d adapter.Description) (templ.Component, error) {
	at := slices.IndexFunc(d.Secrets, func(f adapter.Field) bool { return f.Name == v.PathValue("name") && f.Makeable })
	if at < 0 {
		return nil, problem.New(problem.SecretsInvalid, "this secret is issued by %s; copy it from there", d.Name)
	}
	return madeField(d.Secrets[at], adapter.NewSecret().Reveal()), nil
}

// readOwner parses a supplier ID such as "42", or pairs such as "supplierId=42, venueId=7".
func readOwner(text string) (map[string]string, error) {
	owner := map[string]string{}
	for pair := range strings.SplitSeq(text, ",") {
		if pair = strings.TrimSpace(pair); pair == "" {
			continue
		}
		name, value, ok := strings.Cut(pair, "=")
		if !ok && !strings.HasSuffix(pair, "Id") { // a bare "supplierId" is an incomplete pair, not an ID
			name, value = "supplierId", pair
		}
		if name, value = strings.TrimSpace(name), strings.TrimSpace(value); name == "" || value == "" || strings.ContainsAny(value, " \t") {
			return nil, wrongField(problem.FieldInvalid, "owner", "enter an ID, such as 42 or venueId=7")
		}
		owner[name] = value
	}
	return owner, nil
}

// connecting shows the remaining setup steps of an integration.
func (a *Admin) connecting(v *visit, x *integrationView) (screen, error) {
	mappings, err := v.mappingsTo(&x.Integration)
	return screen{title: "Connect " + x.vendor.Name, body: connectSteps(v, x.Integration, x.vendor, mappings)}, err
}

// ownPattern returns the conventional channel of a supplier, or "" if the owner is not a supplier.
func ownPattern(owner map[string]string) string {
	if id := owner["supplierId"]; id != "" {
		return "supplier:dashboard:" + id
	}
	return ""
}

// mappingOf reads the wizard's mapping form.
func mappingOf(v *visit) api.Mapping {
	return api.Mapping{
		Pattern: strings.TrimSpace(v.PostFormValue("pattern")), Types: listOf(v.PostFormValue("types")), Targets: []event.Target{{Integration: v.PathValue("id")}},
	}
}

// A preview examines the latest previewed events and shows at most previewedShown of them.
const (
	previewed      = 200
	previewedShown = 10
)

func (a *Admin) previewMapping(v *visit) (templ.Component, error) {
	m := mappingOf(v)
	if m.Pattern == "" {
		return previewText("Enter a pattern to see which events would be sent."), nil
	}
	m.ID = "preview"
	c, err := v.CompareMapping(v.Context(), m, previewed)
	if err != nil {
		return previewText(problem.Of(err).Detail), nil // a half-typed pattern is often invalid
	}
	differences := slices.DeleteFunc(c.Differences, func(d actors.Difference) bool { return d.Integration != v.PathValue("id") })
	return previewList(c.Events, differences[max(0, len(differences)-previewedShown):]), nil
}

// storeMapping saves the wizard's mapping form. Submitting the same choice twice creates only one mapping.
func storeMapping(v *visit) (api.Mapping, error) {
	m := mappingOf(v)
	if err := needsPattern(m); err != nil {
		return m, err
	}
	return v.CreateMappingOnce(v.Context(), v.PathValue("id")+" "+m.Pattern+" "+strings.Join(m.Types, " "), m)
}

func (a *Admin) mapChannels(v *visit) (templ.Component, error) {
	m, err := storeMapping(v)
	if err != nil {
		return nil, err
	}
	if len(m.Problems) > 0 {
		return warning("The mapping was saved, but " + m.Problems[0].Reason + "."), nil
	}
	return done("Mapped: " + m.Title + ". Events on " + m.Pattern + " stay pending until the integration is switched on."), nil
}

// switchOn saves the mapping form if it names channels, resumes the integration and redirects to its page.
func (a *Admin) switchOn(v *visit, x *integrationView) (templ.Component, error) {
	if m := mappingOf(v); m.Pattern != "" || len(m.Types) > 0 {
		if _, err := storeMapping(v); err != nil {
			return nil, err
		}
	}
	return goTo(integrationURL(x.ID)), v.Resume(v.Context(), x.ID)
}
