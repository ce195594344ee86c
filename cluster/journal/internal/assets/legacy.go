package assets

import (
	"context"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
)

// agelessAssets is what the releases from 1.2 to 1.4 store in a cluster's marker in place of version 3.
const agelessAssets = 1

// recreateStream replaces a stream from an earlier release whose configuration JetStream cannot update in place.
func (ca *Catalog) recreateStream(ctx context.Context, c jetstream.StreamConfig, old *jetstream.StreamInfo) (jetstream.Stream, error) {
	if old.State.Msgs > 0 {
		return nil, fmt.Errorf("%w: an earlier release left %d pending deliveries in it; run that release until they are sent, or restore a backup of the log into an empty data folder", logerr.ErrForeign, old.State.Msgs)
	}
	if err := ca.Conns.JS.DeleteStream(ctx, c.Name); err != nil {
		return nil, err
	}
	c.Replicas = ca.Plan.KeepReplicas(old)
	return ca.Conns.JS.CreateStream(ctx, c)
}

// addStream creates a stream in a cluster of an earlier release. The number of replicas comes from the event stream, because
// an edge node's configuration does not say.
func (ca *Catalog) addStream(ctx context.Context, c jetstream.StreamConfig) (jetstream.Stream, error) {
	c.Replicas = ca.Streams[layout.Events].CachedInfo().Config.Replicas
	return ca.Conns.JS.CreateStream(ctx, c)
}
