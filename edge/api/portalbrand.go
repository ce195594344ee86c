package api

import (
	"cmp"
	"net/http"
	"net/mail"
	"net/netip"
)

// PageOf returns the name, logo, color and language that an integration's messages have, as far as they are set. It
// checks no permissions.
func (a *API) PageOf(integration string) PortalPage {
	e, ok := a.cfg.Integrations.Lookup(integration)
	if !ok {
		return PortalPage{}
	}
	settings := SettingTexts(e.Integration.Settings)
	language := settings["language"]
	if account, ok := a.cfg.Integrations.Lookup(e.Integration.Account); ok {
		settings = SettingTexts(account.Integration.Settings)
	}
	page := PortalPage{Name: settings["planner"], Logo: settings["logo_url"], Color: settings["color"], Language: cmp.Or(language, settings["language"])}
	if from, err := mail.ParseAddress(settings["from"]); err == nil {
		page.Name = cmp.Or(page.Name, from.Name)
	}
	if (&PortalPage{Logo: page.Logo}).check() != nil {
		page.Logo = ""
	}
	if !isColor(page.Color) {
		page.Color = ""
	}
	return page
}

// SourceOf returns the address of the client that sent a request; see Config.Source.
func (a *API) SourceOf(r *http.Request) netip.Addr { return a.cfg.Source(r) }
