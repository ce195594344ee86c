package portal

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/guides"
	"github.com/wedsync/wedsync/edge/problem"
)

const (
	systemsPath = "/portal/systems"
	connectPath = "/portal/connect"
)

// A guest connects a system in steps on one page: what it needs is entered, a secret is made for it, and each kind of
// news is tried. From the first step on, what concerns the guest waits for it.
func (p *Portal) routeSystems(mux *http.ServeMux) {
	p.endpoint(mux, "GET "+systemsPath, p.showSystems)
	p.endpoint(mux, "GET "+connectPath+"/{vendor}", p.showVendor)
	p.endpoint(mux, "POST "+connectPath+"/{vendor}", p.connect)
	p.endpoint(mux, "GET "+systemsPath+"/{id}", p.showSystem)
	p.endpoint(mux, "POST "+systemsPath+"/{id}", p.changeSystem)
	p.endpoint(mux, "POST "+systemsPath+"/{id}/secret/{name}", p.makeSecret)
	p.endpoint(mux, "POST "+systemsPath+"/{id}/test", p.testSystem)
	p.endpoint(mux, "POST "+systemsPath+"/{id}/again", p.tryAgainNow)
	p.endpoint(mux, "POST "+systemsPath+"/{id}/delete", p.deleteSystem)
}

// connectable are the vendors with a system outside that the guest can connect. Those that tell people have a page of
// their own.
func connectable() (all []adapter.Description) {
	for _, id := range adapter.Vendors() {
		vendor, err := adapter.Lookup(id)
		if err != nil {
			continue
		}
		d := vendor.Describe()
		if !d.Internal && !slices.ContainsFunc(d.Settings, func(f adapter.Field) bool { return f.Name == "to" }) {
			all = append(all, d)
		}
	}
	slices.SortFunc(all, func(a, b adapter.Description) int {
		return cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name))
	})
	return all
}

func describe(vendor string) (adapter.Description, error) {
	all := connectable()
	if at := slices.IndexFunc(all, func(d adapter.Description) bool { return d.Vendor == vendor }); at >= 0 {
		return all[at], nil
	}
	return adapter.Description{}, problem.New(problem.VendorUnknown, "%.80q is not a system that can be connected", vendor)
}

// system is one of the guest's, as its page shows it.
type system struct {
	api.Integration
	desc   adapter.Description
	tests  []api.EventType // of which an example can be sent
	fails  bool
	form   string        // of one that is not there yet: a token, by which it is made once
	values url.Values    // of the form
	wrong  []api.Problem // beside its fields
	made   event.Secret  // shown once
	name   string        // of that secret
	told   string        // what came of a test
	bad    bool
}

// system returns the guest's that the address names. Those that tell people are on another page.
func (v *visit) system() (s system, err error) {
	if s.Integration, err = v.Integration(v.Context(), v.PathValue("id")); err != nil {
		return s, err
	}
	if s.desc, err = describe(s.Vendor); err != nil || s.Account != "" {
		return s, problem.New(problem.IntegrationUnknown, "there is no integration %.80q", s.ID)
	}
	s.tests = v.Samples(s.Vendor)
	if h, err := v.Health(v.Context(), s.ID); err == nil { // the page is worth showing without it
		s.fails = refuses(&s.Integration, &h)
	}
	s.values = url.Values{}
	for name, text := range api.SettingTexts(s.Settings) {
		s.values.Set(api.SettingField+name, text)
	}
	return s, nil
}

// refuses reports whether a system takes nothing now.
func refuses(in *api.Integration, h *event.Health) bool {
	return h.State == event.Open || h.State == event.Paused && !in.Paused.Wanted()
}

// needing are the ids of the systems that somebody should look at.
func (v *visit) needing(all []api.Integration) []string {
	var ids []string
	for _, t := range v.troubles(all) {
		ids = append(ids, t.id)
	}
	healths, _ := v.Healths(v.Context()) // the page is worth showing without them
	for _, h := range healths {
		if slices.ContainsFunc(all, func(in api.Integration) bool { return in.ID == h.Integration && refuses(&in, &h) }) {
			ids = append(ids, h.Integration)
		}
	}
	return ids
}

func (p *Portal) showSystems(w http.ResponseWriter, v *visit) {
	all, err := v.systems()
	if err != nil {
		p.fail(w, v, err)
		return
	}
	all = slices.DeleteFunc(all, func(in api.Integration) bool {
		_, err := describe(in.Vendor)
		return err != nil || in.Account != ""
	})
	p.show(w, v, v.systemsTitle, systemsPath, systemsPage(v, all, v.needing(all), connectable()))
}

func (p *Portal) showVendor(w http.ResponseWriter, v *visit) {
	d, err := describe(v.PathValue("vendor"))
	if err != nil {
		p.fail(w, v, err)
		return
	}
	form := cmp.Or(v.URL.Query().Get("form"), rand.Text())
	made, _ := v.Made(v.Context(), form)
	if _, err := v.Integration(v.Context(), made); err == nil { // somebody goes back to the form that made it
		http.Redirect(w, v.Request, systemsPath+"/"+made, http.StatusSeeOther) // #nosec G710 -- it is an id that the node made
		return
	}
	p.show(w, v, d.Name, systemsPath, vendorPage(v, &system{desc: d, form: form}))
}

// left are the problems that the guest can mend in a form: secrets that are made here come later.
func left(d *adapter.Description, all []api.Problem) []api.Problem {
	return slices.DeleteFunc(all, func(p api.Problem) bool {
		return slices.ContainsFunc(d.Secrets, func(f adapter.Field) bool { return f.Makeable && p.Field == api.SecretField+f.Name })
	})
}

// connect stores a system, and has what concerns the guest go there. A second click changes the same one.
func (p *Portal) connect(w http.ResponseWriter, v *visit) {
	d, err := describe(v.PathValue("vendor"))
	if err != nil {
		p.fail(w, v, err)
		return
	}
	s := system{desc: d}
	s.values = v.form()
	s.form = cmp.Or(s.values.Get("form"), rand.Text())
	settings, secrets := api.SettingsOf(s.values, d.Settings), api.SecretsOf(s.values, d.Secrets)
	s.wrong, err = v.Check(v.Context(), api.Checked{Vendor: d.Vendor, Settings: settings, Secrets: secrets})
	s.wrong = left(&d, s.wrong)
	if err == nil && len(s.wrong) > 0 {
		p.send(w, v.Request, http.StatusUnprocessableEntity, layout(v, d.Name, systemsPath, vendorPage(v, &s)))
		return
	}
	var made api.Integration
	if err == nil {
		made, err = v.CreateOnce(v.Context(), s.form, api.Integration{Vendor: d.Vendor, Category: cmp.Or(d.Category, event.ProjectManagement), Settings: settings})
	}
	if err == nil && !bytes.Equal(made.Settings, settings) {
		made.Settings, made.Revision = settings, 0
		made, err = v.Put(v.Context(), made)
	}
	if err == nil && len(secrets) > 0 {
		err = v.SetSecrets(v.Context(), made.ID, secrets)
	}
	for _, f := range s.signing() { // without one nothing could wait: the guest makes another one, and sees that
		if err == nil && !slices.Contains(made.Secrets, f.Name) {
			_, err = v.RotateSecret(v.Context(), made.ID, f.Name)
		}
	}
	if err == nil {
		err = v.mapWish(v.Context(), made.ID, &wish{Types: d.Sends})
	}
	if err != nil {
		p.fail(w, v, err)
		return
	}
	goOn(w, v, systemsPath+"/"+made.ID, "connected")
}

// form returns what was sent. What cannot be read is empty.
func (v *visit) form() url.Values {
	_ = v.ParseForm()
	return v.PostForm
}

func (p *Portal) showSystem(w http.ResponseWriter, v *visit) {
	p.withSystem(w, v, func(*system) error { return nil })
}

// withSystem does something with a system and shows its page.
func (p *Portal) withSystem(w http.ResponseWriter, v *visit, do func(*system) error) {
	s, err := v.system()
	if err == nil {
		err = do(&s)
	}
	if err != nil {
		p.fail(w, v, err)
		return
	}
	status := http.StatusOK
	if len(s.wrong) > 0 {
		status = http.StatusUnprocessableEntity
	}
	p.send(w, v.Request, status, layout(v, systemName(&s.Integration), systemsPath, systemPage(v, &s)))
}

// changeSystem stores other settings and secrets. What waits is tried at once.
func (p *Portal) changeSystem(w http.ResponseWriter, v *visit) {
	p.withSystem(w, v, func(s *system) error {
		form := v.form()
		settings, secrets := api.SettingsOf(form, s.desc.Settings), api.SecretsOf(form, s.desc.Secrets)
		wrong, err := v.Check(v.Context(), api.Checked{ID: s.ID, Settings: settings, Secrets: secrets})
		if err != nil {
			return err
		}
		s.values = form
		if s.wrong = left(&s.desc, wrong); len(s.wrong) > 0 {
			return nil
		}
		changed := s.Integration
		changed.Settings, changed.Revision = settings, 0
		if _, err := v.Put(v.Context(), changed); err != nil {
			return err
		}
		if len(secrets) > 0 {
			if err := v.SetSecrets(v.Context(), s.ID, secrets); err != nil {
				return err
			}
		}
		s.told = v.did["saved"]
		return v.tryNow(s)
	})
}

// tryNow has what waits for a system sent.
func (v *visit) tryNow(s *system) error {
	if s.Paused != nil && !s.Paused.Wanted() { // the planner's own pause stays
		if err := v.Resume(v.Context(), s.ID); err != nil {
			return err
		}
	}
	return v.ResetBreaker(v.Context(), s.ID)
}

func (p *Portal) tryAgainNow(w http.ResponseWriter, v *visit) {
	p.withSystem(w, v, func(s *system) error {
		s.told, s.fails = v.trying, false
		return v.tryNow(s)
	})
}

// makeSecret makes a secret and shows it once. The old one works on until the next is made.
func (p *Portal) makeSecret(w http.ResponseWriter, v *visit) {
	p.withSystem(w, v, func(s *system) (err error) {
		s.name = v.PathValue("name")
		if s.made, err = v.RotateSecret(v.Context(), s.ID, s.name); err == nil {
			s.Problems = left(&s.desc, s.Problems)
		}
		return err
	})
}

// testSystem sends a sample of one kind of news.
func (p *Portal) testSystem(w http.ResponseWriter, v *visit) {
	p.withSystem(w, v, func(s *system) error {
		came, err := v.TestType(v.Context(), s.ID, v.PostFormValue("type"))
		switch {
		case err != nil && problem.Of(err).Status >= http.StatusInternalServerError, err != nil && problem.Of(err).Status == http.StatusUnprocessableEntity:
			s.told, s.bad = v.notReady, true
		case err != nil:
			return err
		case came.Verdict == adapter.KindDelivered.String():
			s.told = v.tookTest
		case came.Status == 0:
			s.told, s.bad = v.noAnswer+" "+v.checkAddress, true
		default:
			s.told, s.bad = with(v.refusedTest, came.Status)+" "+came.Detail, true
		}
		return nil
	})
}

func (p *Portal) deleteSystem(w http.ResponseWriter, v *visit) {
	s, err := v.system()
	if err == nil {
		err = v.removeSystem(s.ID)
	}
	if err != nil {
		p.fail(w, v, err)
		return
	}
	goOn(w, v, systemsPath, "disconnected")
}

// guide is how the system is connected, in the language of the page.
func (v *visit) guide(s *system) guides.Guide {
	g, _ := guides.For(s.desc.Vendor, v.code) // each has one
	return g
}

// inOwnWords has a field in the language of the page, where it is none of the vendor's own.
func (v *visit) inOwnWords(f adapter.Field) (adapter.Field, string) {
	if own, has := v.fields[f.Name]; has && f.Label == webhookAddress {
		f.Label, f.Help = own[0], own[1]
		return f, v.code
	}
	return f, english.code
}

// webhookAddress is what adapters call the address of a system that has no name of its own for it.
const webhookAddress = "Webhook address"

// reason returns what is wrong with a field of the form.
func (s *system) reason(field string) string {
	for _, p := range s.wrong {
		if p.Field == field {
			return p.Reason
		}
	}
	return ""
}

// needed are the fields that most people enter, and others those that few do. Where none is required, as where there are
// several ways to sign in, it is what the vendor's adapter has for most.
func needed(d *adapter.Description, fields []adapter.Field) (most, others []adapter.Field) {
	some := slices.ContainsFunc(slices.Concat(d.Settings, d.Secrets), func(f adapter.Field) bool { return f.Required })
	for _, f := range fields {
		switch {
		case f.Makeable:
		case f.Required, !some && !f.Seldom && f.Default == "":
			most = append(most, f)
		default:
			others = append(others, f)
		}
	}
	return most, others
}

// signing are the secrets that are made here and entered there.
func (s *system) signing() (all []adapter.Field) {
	for _, f := range s.desc.Secrets {
		if f.Makeable && (f.Required || f.Name == "signing") {
			all = append(all, f)
		}
	}
	return all
}
