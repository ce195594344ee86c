package guests

import (
	"cmp"
	"net/mail"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/edge/service/integrations"
)

// PageFor returns the branding of the pages that an integration's messages link to. agency may be empty.
func (svc *Service) PageFor(agency, integration string) PortalPage {
	e, ok := svc.cfg.Registry.Lookup(integration)
	if !ok {
		return PortalPage{}
	}
	settings := integrations.SettingTexts(e.Integration.Settings)
	page := svc.agencyPage(agency, PortalPage{Language: settings["language"]})
	if account, ok := svc.cfg.Registry.Lookup(e.Integration.Account); ok {
		settings = integrations.SettingTexts(account.Integration.Settings)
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
func (svc *Service) ZoneFor(integration string) *time.Location {
	e, ok := svc.cfg.Registry.Lookup(integration)
	if !ok {
		return nil
	}
	name := integrations.SettingTexts(e.Integration.Settings)["time_zone"]
	if account, ok := svc.cfg.Registry.Lookup(e.Integration.Account); ok && name == "" {
		name = integrations.SettingTexts(account.Integration.Settings)["time_zone"]
	}
	return fact.Location(name)
}

// agencyPage fills in what a page lacks from an agency's settings. It checks no permissions.
func (svc *Service) agencyPage(agency string, page PortalPage) PortalPage {
	if !svc.cfg.Settings.HasAgency(agency) {
		return page
	}
	s := svc.cfg.Settings.Of(agency)
	if (&PortalPage{Logo: s.Logo}).check() == nil {
		page.Logo = cmp.Or(page.Logo, s.Logo)
	}
	page.Name, page.Color, page.Language = cmp.Or(page.Name, s.Name), cmp.Or(page.Color, s.Color), cmp.Or(page.Language, s.Language)
	return page
}
