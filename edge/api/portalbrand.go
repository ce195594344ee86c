package api

import (
	"cmp"
	"net/http"
	"net/mail"
	"net/netip"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/fact"
)

// PageOf returns the name, logo, color and language that an integration's messages have, as far as they are set. It
// checks no permissions.
func (a *API) PageOf(integration string) PortalPage { return a.PageFor("", integration) }

// PageFor is like PageOf, for the messages of an agency.
func (a *API) PageFor(agency, integration string) PortalPage {
	e, ok := a.cfg.Integrations.Lookup(integration)
	if !ok {
		return PortalPage{}
	}
	settings := SettingTexts(e.Integration.Settings)
	page := a.AgencyPage(agency, PortalPage{Language: settings["language"]})
	if account, ok := a.cfg.Integrations.Lookup(e.Integration.Account); ok {
		settings = SettingTexts(account.Integration.Settings)
	}
	page.Name, page.Logo = cmp.Or(page.Name, settings["planner"]), cmp.Or(page.Logo, settings["logo_url"])
	page.Color, page.Language = cmp.Or(page.Color, settings["color"]), cmp.Or(page.Language, settings["language"])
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

// ZoneFor returns the time zone in which an integration's messages show times in UTC, or nil. It checks no permissions.
func (a *API) ZoneFor(integration string) *time.Location {
	e, ok := a.cfg.Integrations.Lookup(integration)
	if !ok {
		return nil
	}
	name := SettingTexts(e.Integration.Settings)["time_zone"]
	if account, ok := a.cfg.Integrations.Lookup(e.Integration.Account); ok && name == "" {
		name = SettingTexts(account.Integration.Settings)["time_zone"]
	}
	return fact.Location(name)
}

// SourceOf returns the address of the client that sent a request; see Config.Source.
func (a *API) SourceOf(r *http.Request) netip.Addr { return a.cfg.Source(r) }

// AgencyPage fills in what a page lacks from an agency's settings. It checks no permissions.
func (a *API) AgencyPage(agency string, page PortalPage) PortalPage {
	if !a.hasAgency(agency) {
		return page
	}
	s := a.SettingsOf(agency)
	if (&PortalPage{Logo: s.Logo}).check() == nil {
		page.Logo = cmp.Or(page.Logo, s.Logo)
	}
	page.Name, page.Color, page.Language = cmp.Or(page.Name, s.Name), cmp.Or(page.Color, s.Color), cmp.Or(page.Language, s.Language)
	return page
}
