package assets

import (
	"context"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/cluster/stream"
)

// newFormat returns the format of a log that this node creates.
func (ca *Catalog) newFormat() int {
	if ca.FirstFormat {
		return layout.FirstFormat
	}
	return layout.Format
}

// OpenFormat adopts the format of an opened log, and first switches a log in format 1 if it may.
func (ca *Catalog) OpenFormat(ctx context.Context) error {
	if ca.Plan.Alone() || ca.Marker.dataFormat() == layout.Format {
		return ca.adoptFormat()
	}
	if ca.Members == nil {
		return nil
	}
	return logerr.Retry(ctx, ca.Logger, "waiting to switch the log to format 2", func() error { return ca.switchFormat(ctx) }, logerr.IsTransient)
}

// adoptFormat notes format 2 in the node's directory, so that an earlier release stops before it starts its server.
func (ca *Catalog) adoptFormat() error {
	if m := ca.dirMarker; ca.Dir != nil && m.Format != layout.Format {
		m.Format = layout.Format
		if err := ca.writeMarkerFile(m); err != nil {
			return logerr.Store(ca.Path, err, "check that the disk has free space and that this user can write there")
		}
	}
	ca.Marker.Format, ca.Marker.Switching = layout.Format, false
	return nil
}

// StoredFormat returns the highest format that any node may have written so far.
func (ca *Catalog) StoredFormat(ctx context.Context) (int, error) {
	if ca.Plan.Alone() || ca.Marker.dataFormat() == layout.Format {
		return ca.Marker.dataFormat(), nil
	}
	m, _, err := ca.sharedMarker(ctx)
	return m.dataFormat(), err
}

// switchFormat switches a shared log to format 2, unless a member cannot read that. Several nodes may call it concurrently.
func (ca *Catalog) switchFormat(ctx context.Context) error {
	active, err := ca.activeNodes(ctx)
	if err != nil {
		return logerr.WithRemedy(ca.Path, err)
	}
	ready, unready := ca.Members()
	if len(unready) > 0 {
		return nil
	}
	for _, name := range active {
		if !slices.Contains(ready, name) {
			unknown := fmt.Errorf("%w: node %s uses it, but gossip has not reported that node's release", stream.ErrUnavailable, name)
			return logerr.Store(ca.Path, unknown, "stop that node, or check that the nodes can reach each other")
		}
	}
	err = stream.Bounded(ctx, natsconn.UseTimeout, func(ctx context.Context) error { // concurrent updates may go unanswered
		if err := ca.allowOverlays(ctx); err != nil {
			return err
		}
		return ca.ChangeMarker(ctx, func(m *Marker) { m.Format, m.Switching = layout.Format, false })
	})
	if err != nil {
		return logerr.WithRemedy(ca.Path, err)
	}
	ca.Logger.Info().Msg("the log has switched to format 2; releases before 1.5 can no longer open it")
	return ca.adoptFormat()
}

// activeNodes returns the nodes that lead a cluster's log or renew their leases, which takes as long as a lease lasts. A starting
// node can reach the log before gossip has reported them.
func (ca *Catalog) activeNodes(ctx context.Context) (names []string, _ error) {
	if ca.Plan.Mode != layout.Cluster && !ca.Plan.Shared {
		return nil, nil
	}
	before, err := ca.sessions(ctx)
	if err != nil {
		return nil, err
	}
	backoff.Sleep(ctx, ca.LeaseTTL)
	after, err := ca.sessions(ctx)
	if err != nil {
		return nil, err
	}
	for name, renewal := range after {
		if renewal.Seq != before[name].Seq {
			names = append(names, name)
		}
	}
	if ca.Plan.Mode != layout.Cluster {
		return names, nil
	}
	info, err := ca.Conns.Jet.Info(ctx, layout.Events)
	if err != nil {
		return nil, err
	}
	if info.Cluster == nil || info.Cluster.Leader == "" {
		return nil, stream.ErrUnavailable
	}
	return append(names, info.Cluster.Leader), nil
}

// sessions returns each node's last renewal of its leases.
func (ca *Catalog) sessions(ctx context.Context) (map[string]jsclient.Message, error) {
	ctx, cancel := context.WithTimeout(ctx, natsconn.UseTimeout)
	defer cancel()
	return ca.Conns.Jet.LastOfEach(ctx, layout.StreamOf(layout.BucketShards), layout.SubjectOf(layout.BucketShards, lease.SessionPrefix))
}

// allowOverlays adds their subjects to the records' stream, if an earlier release has defined that stream.
func (ca *Catalog) allowOverlays(ctx context.Context) error {
	s, err := ca.Conns.JS.Stream(ctx, layout.Weddings)
	if err != nil {
		return err
	}
	c := s.CachedInfo().Config
	if slices.Contains(c.Subjects, layout.OverlaySubjects) {
		return nil
	}
	c.Subjects = append(c.Subjects, layout.OverlaySubjects)
	_, err = ca.Conns.JS.UpdateStream(ctx, c)
	return err
}
