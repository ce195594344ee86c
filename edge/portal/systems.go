package portal

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"net/http"
	"net/url"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/internal/guides"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/internal/vendors"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/integrations"
)

const (
	systemsPath = "/portal/systems"
	connectPath = "/portal/connect"
)

// connectable returns the external vendors that a guest can connect. Vendors that notify people, such as email,
// are set up on the notification page instead, and calendars on the calendar page.
func connectable() []contract.Description {
	return slices.DeleteFunc(vendors.External(), func(d contract.Description) bool { return d.Reach.Setting == "to" || d.Category == event.CalendarSync })
}

func describe(vendor string) (contract.Description, error) {
	all := connectable()
	if at := slices.IndexFunc(all, func(d contract.Description) bool { return d.Vendor == vendor }); at >= 0 {
		return all[at], nil
	}
	return contract.Description{}, problem.New(problem.VendorUnknown, "%.80q is not a system that can be connected", vendor)
}

// system is the view model of one of the guest's systems.
type system struct {
	integrations.Integration
	desc     contract.Description
	tests    []eventtypes.Type // event types that have a sample
	fails    bool
	unmapped bool
	links    recordLinks
	form     string                  // for a new system, the token that prevents creating it twice
	values   url.Values              // form values
	wrong    []problem.Field         // validation errors, shown next to their fields
	made     integrations.MadeSecret // a new secret, shown once
	name     string                  // the name of that secret
	told     string                  // result of the last action
	bad      bool
}

// system returns the guest's system that the URL names. Notification contacts do not count as systems.
func (v *visit) system() (s system, err error) {
	if s.Integration, err = v.Integrations.Get(v.Context(), integrations.Ref{ID: v.PathValue("id")}); err != nil {
		return s, err
	}
	if s.desc, err = describe(s.Vendor); err != nil || s.Account != "" {
		return s, problem.New(problem.IntegrationUnknown, "there is no integration %.80q", s.ID)
	}
	s.tests = slices.DeleteFunc(v.Integrations.Samples(s.Vendor), func(t eventtypes.Type) bool { return t.Internal || event.IsPlannerType(t.Name) })
	if h, err := v.Integrations.Health(v.Context(), integrations.Ref{ID: s.ID}); err == nil { // the page is still useful without health data
		s.fails, s.unmapped = refuses(&s.Integration, &h), h.Condition == event.ConditionUnmapped
	}
	s.values = url.Values{}
	for name, text := range integrations.SettingTexts(s.Settings) {
		s.values.Set(integrations.SettingField+name, text)
	}
	return s, nil
}

// switchedOff reports whether an admin has paused or disabled a system.
func switchedOff(in *integrations.Integration) bool { return in.Disabled || in.Paused.Wanted() }

// refuses reports whether a system is currently not accepting deliveries.
func refuses(in *integrations.Integration, h *event.Health) bool {
	return h.State == event.Open || h.State == event.Paused && !in.Paused.Wanted()
}

// needAttention returns the IDs of the systems that the guest should check.
func (v *visit) needAttention(all []integrations.Integration) []string {
	ids := lists.Map(v.troubles(all), func(t trouble) string { return t.id })
	for _, h := range v.healths() {
		if slices.ContainsFunc(all, func(in integrations.Integration) bool { return in.ID == h.Integration && refuses(&in, &h) }) {
			ids = append(ids, h.Integration)
		}
	}
	return ids
}

func (p *Portal) showSystems(v *visit) (http.Handler, error) {
	all, err := v.systems()
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(in integrations.Integration) bool {
		_, err := describe(in.Vendor)
		return err != nil || in.Account != ""
	})
	return v.show(http.StatusOK, v.say("My systems"), systemsPath, systemsPage(v, all, v.needAttention(all), connectable())), nil
}

func (p *Portal) showVendor(v *visit) (http.Handler, error) {
	d, err := describe(v.PathValue("vendor"))
	if err != nil {
		return nil, err
	}
	form := cmp.Or(v.URL.Query().Get("form"), rand.Text())
	made := integrations.IDOfForm(v.Context(), form)
	if _, err := v.Integrations.Get(v.Context(), integrations.Ref{ID: made}); err == nil { // the guest went back to a form that was already submitted
		return seeOther(systemsPath + "/" + made), nil
	}
	return v.show(http.StatusOK, d.Name, systemsPath, vendorPage(v, &system{desc: d, form: form})), nil
}

// fixable returns the problems that the guest can fix in the form. Generated secrets are created in a later step.
func fixable(d *contract.Description, all []problem.Field) []problem.Field {
	return slices.DeleteFunc(all, func(p problem.Field) bool {
		return slices.ContainsFunc(d.Secrets, func(f contract.Field) bool { return f.Makeable && p.Field == integrations.SecretField+f.Name })
	})
}

// submitted adds the form's settings and secrets to given, and notes in s what is wrong with them.
func (v *visit) submitted(s *system, given integrations.Checked) (integrations.Checked, error) {
	given.Settings, given.Secrets = integrations.SettingsOf(v.PostForm, s.desc.Settings), integrations.SecretsOf(v.PostForm, s.desc.Secrets)
	wrong, err := v.Integrations.Check(v.Context(), given)
	s.values, s.wrong = v.PostForm, fixable(&s.desc, wrong)
	return given, err
}

// configure stores the submitted settings and secrets of a system.
func (v *visit) configure(in integrations.Integration, given integrations.Checked) (err error) {
	if !bytes.Equal(in.Settings, given.Settings) {
		in.Settings, in.Revision = given.Settings, 0
		_, err = v.Integrations.Put(v.Context(), integrations.PutInput{ID: in.ID, Body: in})
	}
	if err == nil && len(given.Secrets) > 0 {
		_, err = v.Integrations.SetSecrets(v.Context(), integrations.SecretsInput{ID: in.ID, Body: given.Secrets})
	}
	return err
}

// connect stores a system and maps the guest's channels to it. Submitting the form again updates the same system.
func (p *Portal) connect(v *visit) (http.Handler, error) {
	d, err := describe(v.PathValue("vendor"))
	if err != nil {
		return nil, err
	}
	s := system{desc: d, form: cmp.Or(v.PostFormValue("form"), rand.Text())}
	given, err := v.submitted(&s, integrations.Checked{Vendor: d.Vendor})
	if err == nil && len(s.wrong) > 0 {
		return v.show(http.StatusUnprocessableEntity, d.Name, systemsPath, vendorPage(v, &s)), nil
	}
	var made integrations.Integration
	if err == nil {
		in := integrations.Integration{Vendor: d.Vendor, Category: cmp.Or(d.Category, event.ProjectManagement), Settings: given.Settings}
		made, err = v.Integrations.Create(op.WithFormToken(v.Context(), s.form), op.BodyOf(in))
	}
	if err == nil {
		err = v.configure(made, given)
	}
	for _, f := range s.signing() { // deliveries cannot be queued without a secret; the guest rotates it to see it
		if err == nil && !slices.Contains(made.Secrets, f.Name) {
			_, err = v.Integrations.RotateSecret(v.Context(), integrations.RotateInput{ID: made.ID, Name: f.Name})
		}
	}
	if err == nil {
		err = v.mapNewSystem(made.ID, contacts.Preferences{Types: d.Sends})
	}
	return redirect(systemsPath+"/"+made.ID, "connected"), err
}

// withSystem returns a handler that runs an action on a system and then shows the system's page.
func withSystem(do func(*visit, *system) error) handler {
	return func(v *visit) (http.Handler, error) {
		s, err := v.system()
		if err == nil {
			err = do(v, &s)
		}
		if err == nil {
			s.links, err = v.recordLinks(&s)
		}
		if err != nil {
			return nil, err
		}
		status := http.StatusOK
		if len(s.wrong) > 0 {
			status = http.StatusUnprocessableEntity
		}
		return v.show(status, systemName(&s.Integration), systemsPath, systemPage(v, &s)), nil
	}
}

// changeSystem saves new settings and secrets, and retries pending deliveries immediately.
func changeSystem(v *visit, s *system) error {
	given, err := v.submitted(s, integrations.Checked{ID: s.ID})
	if err != nil || len(s.wrong) > 0 {
		return err
	}
	if err := v.configure(s.Integration, given); err != nil {
		return err
	}
	s.told = v.result("saved")
	return v.tryNow(s)
}

// tryNow retries a system's pending deliveries immediately.
func (v *visit) tryNow(s *system) error {
	if s.Paused != nil && !s.Paused.Wanted() { // never lift a pause that an admin set
		if _, err := v.Integrations.Resume(v.Context(), integrations.Ref{ID: s.ID}); err != nil {
			return err
		}
	}
	return op.Err(v.Integrations.ResetBreaker(v.Context(), integrations.Ref{ID: s.ID}))
}

func tryAgainNow(v *visit, s *system) error {
	s.told, s.fails = v.say("We are trying again now. Outstanding updates will be sent in order."), false
	return v.tryNow(s)
}

// makeSecret generates a secret and shows it. A reload shows the same one. The previous secret keeps working until the next rotation.
func makeSecret(v *visit, s *system) (err error) {
	s.name = v.PathValue("name")
	ctx := op.WithFormToken(v.Context(), v.PostFormValue("rotation"))
	if s.made, err = v.Integrations.RotateSecret(ctx, integrations.RotateInput{ID: s.ID, Name: s.name}); err == nil {
		s.Problems = fixable(&s.desc, s.Problems)
	}
	return err
}

// testSystem sends a sample of one event type.
func testSystem(v *visit, s *system) error {
	attempt, err := v.Integrations.Test(v.Context(), integrations.TestInput{ID: s.ID, Body: integrations.TestInputBody{Type: v.PostFormValue("type")}})
	switch {
	case err != nil && problem.Of(err).Status >= http.StatusInternalServerError, err != nil && problem.Of(err).Status == http.StatusUnprocessableEntity:
		s.told, s.bad = v.say("The setup is not complete yet. Please follow the steps on this page."), true
	case err != nil:
		return err
	case attempt.Verdict == contract.KindDelivered.String():
		s.told = v.say("It works: your system received the test.")
	case attempt.Status == 0:
		s.told, s.bad = v.say("Your system did not respond.")+" "+v.say("Please check that the address is correct and that the system is running."), true
	case attempt.Status == http.StatusUnauthorized && len(s.signing()) > 0:
		s.told, s.bad = v.say("Your system rejected the test (error %d).", attempt.Status)+" "+v.say("It probably does not have the key yet. Create a key on this page and enter it there."), true
	default:
		s.told, s.bad = v.say("Your system rejected the test (error %d).", attempt.Status)+" "+attempt.Detail, true
	}
	return nil
}

func (p *Portal) deleteSystem(v *visit) (http.Handler, error) {
	s, err := v.system()
	if err == nil {
		err = v.Guests.Unsubscribe(v.Context(), s.ID)
	}
	return redirect(systemsPath, "disconnected"), err
}

// guide returns the vendor's setup guide in the page's language.
func (v *visit) guide(s *system) guides.Guide {
	g, _ := guides.For(s.desc.Vendor, string(v.lang)) // every connectable vendor has a guide
	return g
}

// localize translates a generic field into the page's language. Vendor-specific fields stay in English. It also
// returns the language of the result.
func (v *visit) localize(f contract.Field) (contract.Field, string) {
	if f.Name == "url" && f.Label == webhookAddress {
		f.Label, f.Help = v.say("Webhook address"), v.say("We send your updates to this address.")
		return f, string(v.lang)
	}
	return f, "en"
}

// webhookAddress is the label that adapters use for a URL if the vendor has no term of its own.
const webhookAddress = "Webhook address"

// reason returns the validation error of a form field.
func (s *system) reason(field string) string {
	for _, p := range s.wrong {
		if p.Field == field {
			return p.Reason
		}
	}
	return ""
}

// splitFields separates the fields that most guests fill in from the advanced ones. If a vendor has no required
// field, for example because it offers several ways to authenticate, the common fields are those that have no
// default and are not marked Seldom.
func splitFields(d *contract.Description, fields []contract.Field) (most, others []contract.Field) {
	some := slices.ContainsFunc(slices.Concat(d.Settings, d.Secrets), func(f contract.Field) bool { return f.Required })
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

// signing returns the secrets that wedsync generates and the guest enters in the vendor's system.
func (s *system) signing() (all []contract.Field) {
	for _, f := range s.desc.Secrets {
		if f.Makeable && (f.Required || f.Name == "signing") {
			all = append(all, f)
		}
	}
	return all
}
