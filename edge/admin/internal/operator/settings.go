package operator

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

func (h *Handler) routeSettings(s *site.Router) {
	s.Act(integrationPath+"/check", site.About(pathIntegration, h.checkSettings))
	s.Act(integrationPath+"/settings", site.About(pathIntegration, h.saveSettings))
	s.Act(integrationPath+"/secrets/{name}/rotate", h.rotateSecret)
	s.Act(integrationPath+"/secrets/retire", func(v *site.Visit) (templ.Component, error) {
		return retired(), v.RetireSecrets(v.Context(), v.PathValue("id"))
	})
}

// pathIntegration returns the integration in the path, with its vendor's description.
func pathIntegration(v *site.Visit) (*integrationView, error) {
	in, err := v.Integration(v.Context(), v.PathValue("id"))
	if err != nil {
		return nil, err
	}
	d, err := site.DescribeVendor(in.Vendor)
	return &integrationView{Member: site.Member{Integration: in}, vendor: d, now: v.Now(), tab: v.Query("tab"), couple: v.Couple}, err
}

// checkSettings validates the form and shows each error next to its field.
func (h *Handler) checkSettings(v *site.Visit, x *integrationView) (templ.Component, error) {
	d := x.vendor
	wrong, err := v.Check(v.Context(), api.Checked{ID: x.ID, Settings: api.SettingsOf(v.PostForm, d.Settings), Secrets: api.SecretsOf(v.PostForm, d.Secrets)})
	return fieldErrors(d, wrong), err
}

// saveSettings stores the form. If another admin changed the integration in the meantime, it shows the conflict
// instead.
func (h *Handler) saveSettings(v *site.Visit, x *integrationView) (_ templ.Component, err error) {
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
		return site.AsNotice{Component: site.EditConflict(theirs.Revision, settingsNow(d, &theirs, &in))}, err
	}
	if err != nil {
		return nil, err
	}
	secrets := api.SecretsOf(v.PostForm, d.Secrets)
	if len(secrets) > 0 {
		if err := v.SetSecrets(v.Context(), in.ID, secrets); err != nil {
			return nil, err
		}
		if stored, err = v.Integration(v.Context(), in.ID); err != nil {
			return nil, err
		}
	}
	return saved(d, stored, secrets), nil
}

// settingsNow lists the stored settings that differ from the form, one per line.
func settingsNow(d contract.Description, theirs, own *api.Integration) []string {
	now, entered := api.SettingTexts(theirs.Settings), api.SettingTexts(own.Settings)
	now["name"], entered["name"], now["channel"], entered["channel"] = theirs.Name, own.Name, theirs.Channel, own.Channel
	var told []string
	for _, f := range append([]contract.Field{{Name: "name", Label: "Name"}, {Name: "channel", Label: "Channel for incoming webhooks"}}, d.Settings...) {
		if now[f.Name] != entered[f.Name] {
			told = append(told, f.Label+": "+cmp.Or(now[f.Name], "none"))
		}
	}
	return told
}

// rotateSecret generates a new secret and shows it. A repeated request shows the same one.
func (h *Handler) rotateSecret(v *site.Visit) (templ.Component, error) {
	name := v.PathValue("name")
	made, err := v.RotateSecretOnce(v.Context(), v.PostFormValue("rotation"), v.PathValue("id"), name)
	return newSecret(name, made.Reveal()), err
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
