package planner

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/integrations"
	"github.com/wedsync/wedsync/edge/service/settings"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

func (h *Handler) routeSetup(s *site.Router) {
	s.Page(site.Page{Path: site.SetupPath, Name: "Settings", Icon: "settings", Scope: access.SettingsWrite, Planners: true, Show: h.setup})
	s.Act(site.SetupPath, h.saveSetup)
	s.Act(site.SetupPath+"/account/{vendor}", h.saveAccount)
	s.Part(mailFormPath, h.showMailForm)
	s.Part(site.StartPath, func(v *site.Visit) (templ.Component, error) {
		if !v.SeesWeddings() {
			return site.GoTo(site.HomePath), nil
		}
		weddings, err := op.Items(v.Weddings.Find(v.Context(), weddings.Filter{Limit: 1}))
		systems, _ := op.Items(v.Integrations.List(v.Context(), integrations.Filter{Limit: 1})) // a planner's key sees none
		switch {
		case len(weddings) == 0 && len(systems) > 0 && v.AllOwners():
			return site.GoTo(site.HomePath), err
		case len(weddings) == 0 && v.May(access.Admin):
			return site.GoTo(site.SetupPath), err
		}
		return site.GoTo(site.WeddingsPath), err
	})
}

// account is the form of the account that sends one kind of message.
type account struct {
	integrations.Integration
	form contract.Description // with only the form's fields

	label          string
	order          []string // of the fields
	provider       provider // of a mail account
	listed, failed bool
	shared         bool // an agency uses the installation's
}

// accountForms lists the vendors in the order of the page, each with its fields in order.
var accountForms = []struct{ vendor, label, fields string }{
	{"email", "email", mailFields},
	{"sms", "SMS", "account_sid auth_token from to language"},
	{"whatsapp", "WhatsApp", "phone_number_id access_token to"},
}

// setupView is the view model of the Settings page.
type setupView struct {
	settings.Setup
	accounts []*account
	weddings bool // there is at least one
	agency   bool // the settings are an agency's
}

func readSetup(v *site.Visit) (*setupView, error) {
	setup, err := v.Settings.Get(v.Context(), op.None{})
	x := &setupView{Setup: setup, agency: v.Caller().Agency() != ""}
	for _, kind := range accountForms {
		a := &account{ID: "agency-" + kind.vendor, Name: "Your " + kind.label + " account", Vendor: kind.vendor, label: kind.label}
		if at := slices.IndexFunc(setup.Accounts, func(id string) bool { return v.Directory.AccountVendor(id) == kind.vendor }); at >= 0 {
			a.ID, a.listed = setup.Accounts[at], true
		}
		if in, err := v.Integrations.Get(v.Context(), integrations.Ref{ID: a.ID}); err == nil {
			a.Integration = in
		} else if x.agency {
			a.ID, a.shared = "", a.listed // the server chooses the ID of its own
		}
		a.failed = slices.Contains(setup.FailedTests, a.ID)
		a.form, _ = site.DescribeVendor(kind.vendor) // these vendors are built in
		a.order = strings.Fields(kind.fields)
		others := func(f contract.Field) bool { return !slices.Contains(a.order, f.Name) }
		a.form.Settings, a.form.Secrets = slices.DeleteFunc(slices.Clone(a.form.Settings), others), slices.DeleteFunc(slices.Clone(a.form.Secrets), others)
		a.provider = providerOf(integrations.SettingTexts(a.Settings))
		x.accounts = append(x.accounts, a)
	}
	return x, err
}

func (x *setupView) locked(name string) bool { return slices.Contains(x.Locked, name) }

// minorWords lists the facts that are minor by default.
func (x *setupView) minorWords() string {
	if len(x.MinorFacts) == 0 {
		return "You choose for each change"
	}
	return strings.Join(lists.Map(x.MinorFacts, factLabel), ", ")
}

// done reports which of the required steps are finished: the name, the address and the mail account.
func (x *setupView) done() []bool {
	return []bool{x.Name != "", x.URL != "" || x.agency, x.accounts[0].listed && !x.accounts[0].failed}
}

func (*Handler) setup(v *site.Visit) (site.Screen, error) {
	x, err := readSetup(v)
	if err != nil {
		return site.Screen{}, err
	}
	some, err := op.Items(v.Weddings.Find(v.Context(), weddings.Filter{Limit: 1}))
	x.weddings = len(some) > 0
	return site.Screen{Title: "Settings", Body: setupBody(v, x)}, err
}

// saveSetup stores the settings in one of the page's forms. The accounts get a new name and logo too.
func (*Handler) saveSetup(v *site.Visit) (templ.Component, error) {
	change := settings.Change{}
	for name := range v.PostForm {
		switch name {
		case "reminders":
			change[name] = v.PostFormValue(name) != ""
		case "minorFacts":
			change[name] = strings.Fields(strings.Join(v.PostForm[name], " "))
		default:
			change[name] = v.PostFormValue(name)
		}
	}
	if _, err := v.Settings.Patch(v.Context(), op.BodyOf(change)); err != nil {
		return nil, err
	}
	x, err := readSetup(v)
	for _, a := range x.accounts {
		if err != nil || x.agency {
			break
		}
		if a.listed && v.PostForm.Has("name") {
			err = storeAccount(v, x, a, nil, true)
		}
	}
	return site.GoTo(site.SetupPath + "?saved=1"), err
}

// storeAccount saves an account with some new settings, of which an empty one is removed. brand adds the planner's name and logo.
func storeAccount(v *site.Visit, x *setupView, a *account, changed map[string]any, brand bool) error {
	settings := map[string]any{}
	_ = json.Unmarshal(a.Settings, &settings) // a new account has none
	maps.Copy(settings, changed)
	whole, _ := site.DescribeVendor(a.Vendor) // it is built in
	for name, value := range map[string]string{"planner": x.Name, "logo_url": x.Logo, "time_zone": x.TimeZone} {
		if brand && slices.ContainsFunc(whole.Settings, func(f contract.Field) bool { return f.Name == name }) {
			settings[name] = value
		}
	}
	maps.DeleteFunc(settings, func(_ string, value any) bool { return value == "" })
	a.Settings, _ = json.Marshal(settings) // it came from JSON
	checked := integrations.Checked{Vendor: whole.Vendor, Settings: a.Settings, Secrets: integrations.SecretsOf(v.PostForm, a.form.Secrets)}
	if a.Revision > 0 {
		checked.ID = a.ID
	}
	wrong, err := v.Integrations.Check(v.Context(), checked)
	if len(wrong) > 0 && changed != nil {
		return site.WrongFields(problem.FieldInvalid, "some details of the account are missing or invalid", wrong)
	}
	if a.Problems, a.Category, a.Everybody = nil, whole.Category, len(a.Owner) == 0 && !x.agency; err == nil {
		a.Integration, err = storeIntegration(v, a.Integration)
	}
	if err == nil && len(checked.Secrets) > 0 {
		_, err = v.Integrations.SetSecrets(v.Context(), integrations.SecretsInput{ID: a.ID, Body: checked.Secrets})
	}
	return err
}

// saveAccount stores an account, sends through it from now on, and sends a test message.
func (*Handler) saveAccount(v *site.Visit) (templ.Component, error) {
	x, err := readSetup(v)
	at := slices.IndexFunc(x.accounts, func(a *account) bool { return a.Vendor == v.PathValue("vendor") })
	if err != nil || at < 0 {
		return nil, cmp.Or[error](err, problem.New(problem.NotFound, "there is no such kind of account"))
	}
	a, changed := x.accounts[at], map[string]any{}
	for _, f := range a.form.Settings {
		if field := integrations.SettingField + f.Name; v.PostForm.Has(field) {
			changed[f.Name] = strings.TrimSpace(v.PostFormValue(field))
		}
	}
	if err := completeMailAccount(v, a, changed); err != nil {
		return nil, err
	}
	if err := v.Settings.CheckChange(v.Context()); err != nil {
		return nil, err
	}
	if err := storeAccount(v, x, a, changed, a.Revision == 0); err != nil {
		return nil, err
	}
	change := settings.Change{}
	if a.shared {
		change["accounts"] = append([]string{a.ID}, x.Accounts...)
	} else if !a.listed {
		change["accounts"] = append(slices.Clone(x.Accounts), a.ID)
	}
	if to := v.PostFormValue(integrations.SettingField + "to"); at == 0 && x.PlannerEmail == "" && !strings.Contains(to, ",") {
		change["plannerEmail"] = to
	}
	if _, err := v.Settings.Patch(v.Context(), op.BodyOf(change)); err != nil {
		return nil, err
	}
	return site.GoTo(site.SetupPath + "?tested=" + a.label), testAccount(v, a)
}

// testAccount sends a test message and, if the account has a mailbox, waits for a mail to come back.
func testAccount(v *site.Visit, a *account) error {
	attempt, err := v.Integrations.Test(v.Context(), integrations.TestInput{ID: a.ID})
	if err != nil {
		return err
	}
	if attempt.Verdict != string(event.Delivered) {
		why := strings.ReplaceAll(cmp.Or(site.NotSent(attempt), site.ReasonWords(attempt.Reason), "Check the server, the user name and the password."), "vendor's system", "server")
		return problem.New(problem.FieldInvalid, "the account is saved, but the test message could not be sent. %s", site.JoinWords(" Details: ", why, attempt.Detail))
	}
	if a.hasMailbox() {
		return testMailbox(v, a)
	}
	return nil
}

// storeIntegration creates an integration that has no ID, and replaces any other.
func storeIntegration(v *site.Visit, in integrations.Integration) (integrations.Integration, error) {
	if in.ID == "" {
		return v.Integrations.Create(v.Context(), op.BodyOf(in))
	}
	return v.Integrations.Put(v.Context(), integrations.PutInput{ID: in.ID, Body: in})
}
