package node

import (
	"cmp"
	"strings"

	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/registry"
)

// PlannerConfig holds the addresses at which the planner is notified, through the accounts in [PortalConfig]. Either
// may be empty.
type PlannerConfig struct {
	Email  string `koanf:"email"`
	Mobile string `koanf:"mobile"` // needs a country code unless [ContactsConfig] has a country
}

func (c PlannerConfig) validate(v *validator, country string) {
	if _, err := address.ParseEmail(c.Email); c.Email != "" && err != nil {
		v.wrong("planner.email", c.Email, "is not one email address; write it like name@example.com")
	}
	if _, err := address.ParsePhone(c.Mobile, strings.ToUpper(country)); c.Mobile != "" && err != nil {
		v.wrong("planner.mobile", c.Mobile, `is not one phone number; write it in quotes with its country code, like "+49 171 2345678"`)
	}
}

// fixed returns the settings that the configuration keeps the API from changing, in their canonical form.
func (c Config) fixed() registry.Settings {
	email, _ := address.ParseEmail(c.Planner.Email) // Validate has rejected everything but an empty value
	mobile, _ := address.ParsePhone(c.Planner.Mobile, c.Contacts.Country)
	s := registry.Settings{
		URL: strings.TrimRight(c.Portal.URL, "/"), Accounts: c.Portal.Accounts, Country: c.Contacts.Country, PlannerEmail: email.Value, PlannerMobile: mobile.Value,
		MovedBy: cmp.Or(c.Weddings.FactOwners.Start, c.Weddings.FactOwners.Status),
	}
	if c.Reminders.Enabled {
		s.Reminders = new(true)
	}
	return s
}

// plannerPhone returns the planner's number with its country code, and with the spaces that it was written with.
func (c Config) plannerPhone() string {
	number := c.fixed().PlannerMobile
	if strings.ReplaceAll(c.Planner.Mobile, " ", "") == number {
		return strings.TrimSpace(c.Planner.Mobile)
	}
	return number
}

// checkPlanner warns of the planner's addresses to which no account can send.
func (n *Node) checkPlanner() {
	for _, to := range n.Registry.Planners.Unreachable() {
		n.log.Warn().Str("address", to).
			Msg("no account can send to the planner's address; connect an email, SMS or WhatsApp integration without an owner, and list it in portal.accounts")
	}
}
