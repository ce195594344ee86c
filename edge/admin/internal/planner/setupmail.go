package planner

import (
	"cmp"
	"net/mail"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/integrations"
)

const (
	mailFormPath  = site.SetupPath + "/mail"
	providerField = "provider"

	mailFields = "from username password sign_in tenant client_id client_secret refresh_token to host port tls language " +
		"imap_host imap_port imap_tls inbound_server"

	receiverHelp = "Without it, a calendar’s answer shows as a message for you to read. " +
		"It is the name after “Authentication-Results:” in the source of a mail that you have received."
)

// provider is a preset for a mail account. Each uses the default ports and encryption.
type provider struct {
	name, smtp, imap string
	advice           string
	signIn, receiver string // the settings sign_in and inbound_server
}

// providers returns the presets, after the choice of none.
func providers() []provider {
	const (
		appPassword = "Your usual password does not work here. Create an app password in your account's security settings."
		allowIMAP   = "Allow IMAP access in your mailbox's settings first."
		ownPassword = "Enter the password of your mailbox."
	)
	return []provider{
		{name: "Another provider", advice: "Its help pages name the SMTP server and the IMAP server."},
		{
			name: "Gmail or Google Workspace", smtp: "smtp.gmail.com", imap: "imap.gmail.com", receiver: "mx.google.com",
			advice: "Your usual password does not work here. Turn on 2-Step Verification in your Google account, and create an app password there.",
		},
		{
			name: "Microsoft 365", smtp: "smtp.office365.com", imap: "outlook.office365.com", signIn: "microsoft365", receiver: "microsoft365",
			advice: "Microsoft accepts no password here. Ask whoever manages your Microsoft 365 to register an application that may use " +
				"SMTP and IMAP for your mailbox, and to give you these details.",
		},
		{name: "Fastmail", smtp: "smtp.fastmail.com", imap: "imap.fastmail.com", advice: appPassword},
		{name: "GMX", smtp: "mail.gmx.net", imap: "imap.gmx.net", advice: allowIMAP},
		{name: "iCloud Mail", smtp: "smtp.mail.me.com", imap: "imap.mail.me.com", advice: appPassword},
		{name: "IONOS (Germany)", smtp: "smtp.ionos.de", imap: "imap.ionos.de", advice: ownPassword},
		{name: "IONOS (United States)", smtp: "smtp.ionos.com", imap: "imap.ionos.com", advice: ownPassword},
		{name: "STRATO", smtp: "smtp.strato.de", imap: "imap.strato.de", advice: ownPassword},
		{name: "WEB.DE", smtp: "smtp.web.de", imap: "imap.web.de", advice: allowIMAP},
		{name: "Yahoo Mail", smtp: "smtp.mail.yahoo.com", imap: "imap.mail.yahoo.com", advice: appPassword},
	}
}

func findProvider(match func(provider) bool) provider {
	all := providers()
	return all[max(slices.IndexFunc(all, match), 0)]
}

func providerOf(settings map[string]string) provider {
	return findProvider(func(p provider) bool { return strings.EqualFold(p.smtp, settings["host"]) })
}

// signInFields returns the first fields of the form, which depend on the setting sign_in.
func signInFields(signIn string) []string {
	switch signIn {
	case "microsoft365":
		return []string{"from", "to", "tenant", "client_id", "client_secret", "refresh_token"}
	case "google":
		return []string{"from", "to", "client_id", "client_secret", "refresh_token"}
	}
	return []string{"from", "to", "username", "password"}
}

// keptFields are the settings that keep their values when another provider is chosen. They travel in a URL, so none is a secret.
func keptFields() []string { return []string{"from", "to", "username", "language"} }

func keptFieldsSelector() string {
	return strings.Join(lists.Map(keptFields(), func(name string) string { return "#mail-account [name='" + integrations.SettingField + name + "']" }), ",")
}

// showMailForm returns the fields of the mail account with a provider's preset. It stores nothing.
func (*Handler) showMailForm(v *site.Visit) (templ.Component, error) {
	x, err := readSetup(v)
	if err != nil {
		return nil, err
	}
	a := x.accounts[0]
	values := integrations.SettingTexts(a.Settings)
	if chosen := findProvider(func(p provider) bool { return p.name == v.Query(providerField) }); chosen != a.provider {
		values = map[string]string{"host": chosen.smtp, "sign_in": chosen.signIn}
		a.provider = chosen
	}
	values["imap_host"] = cmp.Or(values["imap_host"], a.provider.imap)
	values["inbound_server"] = cmp.Or(values["inbound_server"], a.provider.receiver)
	for _, name := range keptFields() {
		values[name] = v.Query(integrations.SettingField + name)
	}
	return mailAccountFields(a, values), nil
}

// completeMailAccount adds the user name that a preset implies. It refuses a new IMAP server without the account's secrets,
// because the stored ones are not sent to another server, and the account would stop sending.
func completeMailAccount(v *site.Visit, a *account, changed map[string]any) error {
	posted := func(name string) string { return strings.TrimSpace(v.PostFormValue(integrations.SettingField + name)) }
	if from, err := mail.ParseAddress(posted("from")); err == nil && posted("username") == "" {
		if providerOf(map[string]string{"host": posted("host")}).smtp != "" {
			changed["username"] = from.Address
		}
	}
	stored := integrations.SettingTexts(a.Settings)
	differs := func(name string) bool { return !strings.EqualFold(posted(name), stored[name]) }
	if posted("imap_host") == "" || !slices.ContainsFunc([]string{"imap_host", "imap_port", "imap_tls"}, differs) {
		return nil
	}
	var wrong []problem.Field
	for _, name := range signInFields(posted("sign_in")) {
		if slices.Contains(a.Secrets, name) && v.PostFormValue(integrations.SecretField+name) == "" {
			wrong = append(wrong, problem.Field{Field: integrations.SecretField + name, Reason: "must be entered again, so that it may be sent to the IMAP server too"})
		}
	}
	if len(wrong) > 0 {
		return site.WrongFields(problem.FieldInvalid, "some details of the account are missing", wrong)
	}
	return nil
}

func (a *account) hasMailbox() bool { return integrations.SettingTexts(a.Settings)["imap_host"] != "" }

// testMailbox returns an error unless a mail to the account's own address arrives in its mailbox.
func testMailbox(v *site.Visit, a *account) error {
	trip, err := v.Integrations.TestMailbox(v.Context(), integrations.Ref{ID: a.ID})
	why := map[string]string{
		"refused":      "The IMAP server refused the sign-in. Check the user name and the password, and that IMAP is turned on for your mailbox.",
		"unreadable":   "Your mailbox could not be opened. Check the IMAP server, its port and its security, and that IMAP is turned on for your mailbox.",
		"not_sent":     "A mail to your own address could not be sent.",
		"not_returned": "A mail to your own address has not come back yet. Check that this mailbox gets the mail for the address under “From”.",
	}[trip.Result]
	if err != nil || why == "" {
		return err
	}
	return problem.New(problem.FieldInvalid, "the account is saved and can send, but replies do not reach wedsync. %s", site.JoinWords(" Details: ", why, trip.Detail))
}
