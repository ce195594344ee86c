package api

import (
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/importer"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/outbox/mirror"
	"github.com/wedsync/wedsync/edge/service/channels"
	"github.com/wedsync/wedsync/edge/service/deliveries"
	"github.com/wedsync/wedsync/edge/service/directory"
	"github.com/wedsync/wedsync/edge/service/guests"
	"github.com/wedsync/wedsync/edge/service/integrations"
	"github.com/wedsync/wedsync/edge/service/keys"
	"github.com/wedsync/wedsync/edge/service/mappings"
	"github.com/wedsync/wedsync/edge/service/nodes"
	"github.com/wedsync/wedsync/edge/service/participants"
	"github.com/wedsync/wedsync/edge/service/privacy"
	"github.com/wedsync/wedsync/edge/service/reports"
	"github.com/wedsync/wedsync/edge/service/runsheets"
	"github.com/wedsync/wedsync/edge/service/settings"
	"github.com/wedsync/wedsync/edge/service/suppliers"
	"github.com/wedsync/wedsync/edge/service/visible"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

// Services has the API's operations, by topic. Each service uses only those above it here.
type Services struct {
	Audit *op.Audit

	Settings     *settings.Service
	Directory    *directory.Service
	Channels     *channels.Service
	Mappings     *mappings.Service
	Integrations *integrations.Service
	Keys         *keys.Service
	Guests       *guests.Service
	Weddings     *weddings.Service
	RunSheets    *runsheets.Service
	Participants *participants.Service
	Suppliers    *suppliers.Service
	Deliveries   *deliveries.Service
	Reports      *reports.Service
	Nodes        *nodes.Service

	Imports *importer.Service
	Mirror  *mirror.Service
}

// newServices returns the services, and the routes that they have declared.
func newServices(c Config) (*Services, []*op.Spec) {
	s := &Services{Audit: &op.Audit{Log: c.Auditor, Now: c.Now, AgencyOf: c.agencyOf}}
	set := &op.Set{Audit: s.Audit}
	s.addConfiguration(set, c)
	s.addWeddings(set, c)
	s.addOperations(set, c)
	return s, set.Routes
}

func (c Config) agencyOf(who *access.Caller, wedding string) string {
	if e := visible.LookupWedding(c.Weddings, who, wedding); e != nil {
		return e.Agency
	}
	return ""
}

func (s *Services) addConfiguration(set *op.Set, c Config) {
	ownerChannels := c.Portal.Channels
	if ownerChannels == nil {
		ownerChannels = guests.DefaultPortalChannels()
	}
	s.Settings = settings.New(set, settings.Config{
		Registry: c.Registry, Contacts: c.Contacts, Weddings: c.Weddings, Keyring: c.Keys, Audit: s.Audit,
		URL: c.Portal.URL, Accounts: c.Portal.Accounts, Country: c.Country,
	})
	s.Directory = directory.New(set, directory.Config{
		Contacts: c.Contacts, Settings: s.Settings, Publisher: c.Publisher, Audit: s.Audit, OwnerChannels: ownerChannels,
	})
	s.Channels = channels.New(set, channels.Config{Log: c.Log, EventTypes: c.EventTypes, Clients: c.Clients, Audit: s.Audit})
	s.Mappings = mappings.New(set, mappings.Config{
		Registry: c.Registry, Contacts: c.Contacts, EventTypes: c.EventTypes, Channels: s.Channels, Engine: c.Engine, Audit: s.Audit,
	})
	s.Integrations = integrations.New(set, integrations.Config{
		Registry: c.Registry, Contacts: c.Contacts, EventTypes: c.EventTypes, Mappings: s.Mappings, Settings: s.Settings,
		Weddings: c.Weddings, Engine: c.Engine, Log: c.Log, Publisher: c.Publisher, Audit: s.Audit, Now: c.Now, Limits: c.Limits,
	})
	s.Keys = keys.New(set, keys.Config{
		Keyring: c.Keys, People: c.People, Registry: c.Registry, Contacts: c.Contacts, Weddings: c.Weddings,
		Settings: s.Settings, Integrations: s.Integrations, Clients: c.Clients, Audit: s.Audit, Now: c.Now,
	})
	s.Guests = guests.New(set, guests.Config{
		Sessions: c.Portal.Guests, Calendars: c.Portal.Calendars, Registry: c.Registry, Contacts: c.Contacts, Weddings: c.Weddings,
		Directory: s.Directory, Settings: s.Settings, Integrations: s.Integrations, Mappings: s.Mappings, Engine: c.Engine,
		Audit: s.Audit, Now: c.Now, Logger: c.Logger, OwnerChannels: ownerChannels,
	})
}

func (s *Services) addWeddings(set *op.Set, c Config) {
	s.Weddings = weddings.New(set, weddings.Config{
		Weddings: c.Weddings, Registry: c.Registry, Settings: s.Settings, Publisher: c.Publisher, Engine: c.Engine, Audit: s.Audit, Now: c.Now,
	})
	s.RunSheets = runsheets.New(set, runsheets.Config{Weddings: c.Weddings, Editor: s.Weddings, Settings: s.Settings, Audit: s.Audit, Now: c.Now})
	s.Participants = participants.New(set, participants.Config{
		Weddings: c.Weddings, Registry: c.Registry, Contacts: c.Contacts, Directory: s.Directory, Keys: s.Keys,
		Publisher: c.Publisher, Audit: s.Audit, Now: c.Now,
	})
	s.Suppliers = suppliers.New(suppliers.Config{
		Weddings: c.Weddings, Registry: c.Registry, Contacts: c.Contacts, Directory: s.Directory, Settings: s.Settings, Audit: s.Audit, Now: c.Now,
	})
	s.Imports = importer.New(set, importer.Config{
		Weddings: c.Weddings, Contacts: c.Contacts, Registry: c.Registry, Audit: s.Audit, Now: c.Now,
		Facts: s.Weddings, Participants: s.Participants, Suppliers: s.Suppliers, Directory: s.Directory, Settings: s.Settings,
	})
	s.Mirror = mirror.New(set, mirror.Config{
		Outbox: c.Outbox, Weddings: c.Weddings, Contacts: c.Contacts, Country: c.Country, Audit: s.Audit, Now: c.Now,
		Facts: s.Weddings, Participants: s.Participants, Directory: s.Directory,
	})
}

func (s *Services) addOperations(set *op.Set, c Config) {
	s.Deliveries = deliveries.New(set, deliveries.Config{
		Registry: c.Registry, Weddings: c.Weddings, Incidents: c.Incidents, Engine: c.Engine, Log: c.Log, Webhooks: c.Webhooks,
		Analytics: func() deliveries.Analytics { return c.Analytics() }, AnalyticsStarts: c.AnalyticsStarts,
		Audit: s.Audit, Now: c.Now, Logger: c.Logger,
	})
	s.Reports = reports.New(set, reports.Config{
		Registry: c.Registry, Weddings: c.Weddings, Contacts: c.Contacts, Settings: s.Settings, Incidents: c.Incidents, Engine: c.Engine,
		Analytics: func() reports.Analytics { return c.Analytics() }, AnalyticsStarts: c.AnalyticsStarts, Burning: c.Burning,
		PersonName: s.Keys.PersonName, Now: c.Now, Logger: c.Logger,
	})
	privacy.New(set, privacy.Config{
		Weddings: c.Weddings, Registry: c.Registry, Contacts: c.Contacts, Keyring: c.Keys, Sessions: c.Portal.Guests, Calendars: c.Portal.Calendars,
		Engine: c.Engine, Analytics: func() privacy.Analytics { return c.Analytics() }, Responses: responses{c.Answers},
		Settings: s.Settings, Integrations: s.Integrations, Mappings: s.Mappings, Keys: s.Keys, Audit: s.Audit, Now: c.Now,
	})
	s.Nodes = nodes.New(set, nodes.Config{
		Node: c.Node, Version: c.Version, Registry: c.Registry, Log: c.Log, Members: c.Members, ClusterKeys: c.ClusterKeys, Audit: s.Audit,
		HasAnalytics: func() bool { return c.Analytics() != nil }, Drain: c.Drain, Actors: c.Actors, Troubles: c.Troubles,
	})
}
