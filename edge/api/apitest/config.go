package apitest

import (
	"cmp"
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/cluster/progress"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/service/channels"
)

// New returns an API for a test. It fills in the parts of a node that the test has left out. cfg.Log and cfg.Engine must also
// serve package incidents, unless the test has set cfg.Incidents.
func New(cfg api.Config) *api.API {
	cfg.Limits = cfg.Limits.Or(event.Limits{Timeout: event.Duration(30 * time.Second), ParkLimit: event.Duration(48 * time.Hour), WebhooksPerHour: 1000})
	cfg.EventTypes = cmp.Or(cfg.EventTypes, eventtypes.BuiltIn())
	cfg.Source = access.Source(nil)
	cfg.Burning = func(context.Context) ([]alerts.Burning, error) { return nil, nil }
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Analytics == nil {
		cfg.Analytics = func() api.Analytics { return nil }
	}
	if cfg.AnalyticsStarts == nil {
		cfg.AnalyticsStarts = func() bool { return false }
	}
	if cfg.Clients == nil {
		cfg.Clients = func() channels.Clients { return nil }
	}
	if cfg.Troubles == nil {
		cfg.Troubles = func(context.Context) map[string]map[string]string { return nil }
	}
	if cfg.Actors == nil {
		cfg.Actors = func(context.Context, []string, observer.ActorQuery) observer.ActorList { return observer.ActorList{} }
	}
	if cfg.Incidents == nil {
		cfg.Incidents = incidents.New(IncidentConfig(cfg))
	}
	return api.New(cfg)
}

// IncidentConfig returns the configuration of a finder that uses the API's own dependencies.
func IncidentConfig(cfg api.Config) incidents.Config {
	log, _ := cfg.Log.(incidents.Log)
	engine, _ := cfg.Engine.(incidents.Engine)
	return incidents.Config{
		Log: log, Engine: engine, Members: cfg.Members, Integrations: cfg.Registry, Troubles: cfg.Troubles, Now: cfg.Now,
		Filling:      func(context.Context) []alerts.Filling { return nil },
		Began:        func(context.Context) (map[string]time.Time, error) { return nil, nil },
		Writes:       func() bool { return true },
		FindWeddings: func(context.Context, wedding.Query) ([]*wedding.Entry, error) { return nil, nil },
		Ignored:      func(context.Context, time.Time) alerts.IgnoredEvents { return alerts.IgnoredEvents{} },
		Backlog:      func(context.Context) (progress.Backlog, error) { return progress.Backlog{}, nil },
		Unreviewed:   func(context.Context) (alerts.Unreviewed, error) { return alerts.Unreviewed{}, nil },
		Delays:       func() []alerts.Delay { return nil },
		Wedding:      func(id string) *wedding.Entry { return cfg.Weddings.Lookup(id) },
	}
}
