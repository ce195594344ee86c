package node

import (
	"context"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/analytics/recording"
)

// openRecording creates the component that writes records to ClickHouse. addParts starts it.
func (n *Node) openRecording(context.Context) error {
	c := n.cfg.ClickHouse
	n.records = recording.New(recording.Config{
		DSN: c.DSN, Cluster: c.Cluster, Library: c.Library, Dir: n.cfg.Data, Node: n.cfg.Node.Name, Alone: n.ring == nil, Clock: n.cfg.Clock,
		Source: n.Journal, Lead: n.election().lead, StopTimeout: CloseTimeout, Metrics: n.Metrics, Tracer: n.tracer, Logger: n.part("analytics"),
		Busy: func() bool { return n.System.Busy() }, // the actors are opened later
		Weddings: func(ctx context.Context, found func(*model.Wedding) error) error {
			return n.System.Weddings().ForAnalytics(ctx, found)
		},
		WeddingsRevision: n.Journal.Weddings().Revision,
		Names:            n.integrationNames,
		Jobs:             n.jobs,
	})
	return nil
}

// integrationNames returns the name and the owner of each integration by its ID.
func (n *Node) integrationNames() map[string]analytics.Integration {
	names := map[string]analytics.Integration{}
	for _, in := range n.Registry.Integrations() {
		names[in.ID] = analytics.Integration{Name: registry.Title(in.ID, in.Name, in.Vendor, in.Owner), Owner: in.Party()}
	}
	return names
}
