package admin

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

func (a *Admin) routeSettings(s *site) {
	s.act(integrationPath+"/check", about(pathIntegration, a.checkSettings))
	s.act(integrationPath+"/settings", about(pathIntegration, a.saveSettings))
	s.act(integrationPath+"/secrets/{name}/rotate", a.rotateSecret)
	s.act(integrationPath+"/secrets/retire", func(v *visit) (templ.Component, error) {
		return done("Old secrets retired. They are no longer used to sign or verify."), v.RetireSecrets(v.Context(), v.PathValue("id"))
	})
}

// describe returns a vendor's description, which lists its settings and secrets.
func describe(vendor string) (adapter.Description, error) {
	a, err := adapter.Lookup(vendor)
	if err != nil {
		return adapter.Description{}, problem.New(problem.IntegrationInvalid, "%v", err)
	}
	return a.Describe(), nil
}

// pathIntegration returns the integration in the path, with its vendor's description.
func pathIntegration(v *visit) (*integrationView, error) {
	in, err := v.Integration(v.Context(), v.PathValue("id"))
	if err != nil {
		return nil, err
	}
	d, err := describe(in.Vendor)
	return &integrationView{member: member{Integration: in}, vendor: d, now: v.now(), tab: v.query("tab"), couple: v.couple}, err
}

// checkSettings validates the form and shows each error next to its field.
func (a *Admin) checkSettings(v *visit, x *integrationView) (templ.Component, error) {
	d := x.vendor
	wrong, err := v.Check(v.Context(), api.Checked{ID: x.ID, Settings: api.SettingsOf(v.PostForm, d.Settings), Secrets: api.SecretsOf(v.PostForm, d.Secrets)})
	return fieldErrors(d, wrong), err
}

// saveSettings stores the form. If another admin changed the integration in the meantime, it shows the conflict
// instead.
func (a *Admin) saveSettings(v *visit, x *integrationView) (_ templ.Component, err error) {
	in, d := x.Integration, x.vendor
	in.Problems = nil
	in.Name = strings.TrimSpace(v.PostFormValue("name"))
	in.Settings = api.SettingsOf(v.PostForm, d.Settings)
	if len(d.Receives) > 0 {
		in.Channel = strings.TrimSpace(v.PostFormValue("channel"))
	}
	if in.Revision, err = strconv.ParseUint(v.PostFormValue("revision"), 10, 64); err != nil {
		return nil, problem.New(problem.FieldInvalid, "the form has no valid revision; reload the page")
	}
	stored, err := v.Put(v.Context(), in)
	if problem.Of(err).Code == problem.PreconditionFailed {
		theirs, err := v.Integration(v.Context(), in.ID)
		return asNotice{editConflict(theirs.Revision, settingsNow(d, &theirs, &in))}, err
	}
	if err != nil {
		return nil, err
	}
	if secrets := api.SecretsOf(v.PostForm, d.Secrets); len(secrets) > 0 {
		if err := v.SetSecrets(v.Context(), in.ID, secrets); err != nil {
			return nil, err
		}
		if stored, err = v.Integration(v.Context(), in.ID); err != nil {
			return nil, err
		}
	}
	return saved(d, stored), nil
}

// settingsNow lists the stored settings that differ from the form, one per line.
func settingsNow(d adapter.Description, theirs, own *api.Integration) []string {
	now, entered := api.SettingTexts(theirs.Settings), api.SettingTexts(own.Settings)
	now["name"], entered["name"], now["channel"], entered["channel"] = theirs.Name, own.Name, theirs.Channel, own.Channel
	var told []string
	for _, f := range append([]adapter.Field{{Name: "name", Label: "Name"}, {Name: "channel", Label: "Channel for incoming webhooks"}}, d.Settings...) {
		if now[f.Name] != entered[f.Name] {
			told = append(told, f.Label+": "+cmp.Or(now[f.Name], "none"))
		}
	}
	return told
}

// rotateSecret generates a new secret and shows it once.
func (a *Admin) rotateSecret(v *visit) (templ.Component, error) {
	name := v.PathValue("name")
	made, err := v.RotateSecret(v.Context(), v.PathValue("id"), name)
	return newSecret(name, made.Reveal()), err
}

// wrongText formats a validation error with the field's label.
func wrongText(d adapter.Description, wrong problem.Field) string {
	name := wrong.Field
	for kind, fields := range map[string][]adapter.Field{api.SettingField: d.Settings, api.SecretField: d.Secrets} {
		for _, f := range fields {
			if kind+f.Name == wrong.Field {
				name = f.Label
			}
		}
	}
	return name + " " + wrong.Reason
}

// reasonsBy returns the first validation error of each field.
func reasonsBy(wrong []problem.Field) map[string]string {
	by := map[string]string{}
	for _, f := range wrong {
		if by[f.Field] == "" {
			by[f.Field] = f.Reason
		}
	}
	return by
}
