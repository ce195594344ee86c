package backend

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/bus"
	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/live"
	"github.com/wedsync/wedsync/cluster/journal/internal/natscheck"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/internal/weddingstore"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
	"github.com/wedsync/wedsync/cluster/stream"
)

// check checks that the NATS servers meet the log's requirements, and names every one that they do not meet. If
// the log has more replicas than the configuration, it adopts that number.
func (b *External) check(ctx context.Context) error {
	began := time.Now() // when the servers began to respond
	err := b.persist(ctx, func() error {
		nc, err := b.Dialer.Dial("check", nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {})) // refusals are expected
		if err != nil {
			began = time.Now()
			return natsconn.DialError(b.Path, err)
		}
		defer nc.Close()
		b.clustered = nc.ConnectedClusterName() != ""
		c := &externalCheck{b: b, nc: nc}
		if err := c.run(ctx); err != nil {
			began = time.Now()
			return logerr.WithRemedy(b.Path, err)
		}
		return c.result(time.Since(began) < b.Patience)
	})
	if err == nil {
		b.Logger.Info().Str("url", b.Path).Int("replicas", b.Plan.Replicas).
			Msg("cannot verify that the NATS servers sync their writes; unless each has sync_interval: always, a power failure can lose accepted events")
	}
	return err
}

// externalCheck is one attempt to check the servers.
type externalCheck struct {
	b  *External
	nc *nats.Conn

	problems []natscheck.Problem // only the operator can fix these
	missing  []natscheck.Problem // these go away if more servers start
	partial  bool                // JetStream did not respond, so there may be more problems
}

// run collects the problems. It fails if the servers do not respond.
func (c *externalCheck) run(ctx context.Context) error {
	b, connected := c.b, natscheck.Connected(c.nc)
	var servers []natscheck.Server
	if !b.Plan.Distributed() { // earlier releases started in spite of this
		if len(natscheck.Payload(c.nc, layout.MaxMessage)) > 0 {
			b.Logger.Warn().Int64("max_payload", c.nc.MaxPayload()).
				Msgf("the NATS server's max_payload is smaller than the largest message that wedsync may send; set max_payload to %d", layout.MaxMessage)
		}
	} else {
		publish, subscribe := b.subjects()
		denied, err := natscheck.Permissions(c.nc, publish, subscribe)
		if err != nil {
			return err
		}
		c.problems, servers = slices.Concat(denied, natscheck.Payload(c.nc, layout.MaxMessage)), natscheck.Census(c.nc)
	}
	if b.countable = len(servers) > 0; b.countable {
		c.problems = append(c.problems, natscheck.Versions(servers)...)
	} else {
		c.problems = append(c.problems, natscheck.Versions([]natscheck.Server{connected})...)
	}
	if natscheck.TooOld(connected.Version) && !b.Plan.Distributed() {
		return nil
	}
	grows, err := c.checkAccount(ctx)
	unexplained := err != nil && len(c.problems) == 0 && stream.KindOf(err) != nil
	switch {
	case unexplained && len(servers) > 0:
		// JetStream responds only if a majority of the servers is running.
		return fmt.Errorf("%w (%d NATS servers responded)", err, len(servers))
	case err != nil && len(c.problems) == 0:
		return err
	case err != nil:
		c.partial = true
	case !grows: // an existing log needs only a majority
	case len(servers) > 0:
		c.missing = natscheck.Enough(servers, b.Plan.Replicas)
	case b.Plan.Distributed():
		b.Logger.Info().Msg("cannot count the NATS servers, check their versions or detect partitions, because they did not respond on " + natscheck.CensusSubject)
	}
	return nil
}

// checkAccount checks JetStream and the account's limits. It reports whether the log needs new replicas.
func (c *externalCheck) checkAccount(ctx context.Context) (grows bool, err error) {
	b, within := c.b, jsclient.Timeout
	if b.Plan.Distributed() {
		within = natsconn.UseTimeout
	}
	js, err := jetstream.New(c.nc, jetstream.WithDefaultTimeout(within))
	if err != nil {
		return false, err
	}
	var account *jetstream.AccountInfo
	err = stream.Bounded(ctx, within, func(ctx context.Context) (err error) {
		account, err = js.AccountInfo(ctx)
		return err
	})
	if errors.Is(err, jetstream.ErrJetStreamNotEnabled) || errors.Is(err, jetstream.ErrJetStreamNotEnabledForAccount) {
		c.problems = append(c.problems, natscheck.Problem{
			What: "JetStream is not enabled for the account", Remedy: "add a jetstream block to every server, and jetstream: enabled to the account", Kind: stream.ErrUnavailable,
		})
		return b.Plan.Replicas > 1, nil
	}
	if err != nil {
		return false, err
	}
	bounds := maps.Clone(b.Plan.Sizes)
	bounds[layout.StreamOf(layout.BucketMarker)] = layout.MarkerBytes
	if !natscheck.Limited(account) {
		bounds = map[string]int64{layout.Events: bounds[layout.Events]}
	}
	streams, err := b.planStreams(ctx, js, bounds, within)
	if err != nil {
		return false, err
	}
	c.problems = append(c.problems, natscheck.Limits(account, streams)...)
	return slices.ContainsFunc(streams, func(s natscheck.Stream) bool { return s.Replicas < s.WantedReplicas }), nil
}

// planStreams returns the present and the wanted configuration of the streams that bounds names.
func (b *External) planStreams(ctx context.Context, js jetstream.JetStream, bounds map[string]int64, within time.Duration) (all []natscheck.Stream, err error) {
	for _, name := range slices.Sorted(maps.Keys(bounds)) {
		plan := natscheck.Stream{Name: name, WantedBytes: bounds[name]}
		err := stream.Bounded(ctx, within, func(ctx context.Context) error {
			s, err := js.Stream(ctx, name)
			if err == nil {
				info := s.CachedInfo()
				plan.Bytes, plan.Replicas, plan.WantedBytes = info.Config.MaxBytes, info.Config.Replicas, b.Plan.KeepBytes(name, plan.WantedBytes, info)
			}
			return err
		})
		if err != nil && !errors.Is(err, jetstream.ErrStreamNotFound) {
			return nil, fmt.Errorf("stream %s: %w", name, err)
		}
		if name == layout.Events {
			b.Plan.Replicas = max(b.Plan.Replicas, plan.Replicas)
		}
		all = append(all, plan)
	}
	for i := range all {
		all[i].WantedReplicas = b.Plan.Replicas
	}
	return all, nil
}

// result returns an error that lists the problems, if there are any. If patient is true, the error is temporary as long as
// more servers could change the list.
func (c *externalCheck) result(patient bool) error {
	all := slices.Concat(c.problems, c.missing)
	if len(all) == 0 {
		return nil
	}
	if patient && (len(c.problems) == 0 || c.partial) {
		return logerr.Store(c.b.Path, fmt.Errorf("%w: %s", stream.ErrUnavailable, all[0].What), all[0].Remedy)
	}
	if len(all) == 1 {
		return logerr.Store(c.b.Path, logerr.FinalError{Err: unsuitableError{all, all[0].What}}, all[0].Remedy)
	}
	var text strings.Builder
	fmt.Fprintf(&text, "%d requirements are not met:", len(all))
	for i, p := range all {
		fmt.Fprintf(&text, " (%d) %v.", i+1, p)
	}
	return logerr.Store(c.b.Path, logerr.FinalError{Err: unsuitableError{all, strings.TrimSuffix(text.String(), ".")}}, "then start the node again")
}

// unsuitableError reports requirements that the NATS servers do not meet. It wraps ErrForeign and their kinds.
type unsuitableError struct {
	problems []natscheck.Problem
	text     string
}

func (e unsuitableError) Error() string { return e.text }

func (e unsuitableError) Unwrap() []error {
	kinds := []error{logerr.ErrForeign}
	for _, p := range e.problems {
		if p.Kind != nil {
			kinds = append(kinds, p.Kind)
		}
	}
	return kinds
}

// subjects returns the subjects that the nodes publish and subscribe to.
func (b *External) subjects() (publish, subscribe []string) {
	between := []string{
		"_INBOX.>", bus.PostPrefix + ">", bus.TopicPrefix + ">", weddingstore.ChangedPrefix + "*", scheduled.NoticePrefix + ">",
		evsubject.LivePrefix + ">", live.ControlPrefix + ">",
	}
	publish = append([]string{"$JS.FC.>", "$JS.SNAPSHOT.>", "$JS.API.DIRECT.GET.>", "$JS.API.CONSUMER.CREATE.>", layout.KeysOf(layout.BucketMarker)}, between...)
	for _, api := range []string{"CREATE", "UPDATE", "INFO", "PURGE", "MSG.GET", "MSG.DELETE"} {
		publish = append(publish, "$JS.API.STREAM."+api+".*")
	}
	for _, c := range b.Plan.Streams() {
		publish = append(publish, c.Subjects...)
	}
	for _, c := range b.Plan.Buckets() {
		publish = append(publish, layout.KeysOf(c.Bucket))
	}
	return publish, append(between, bus.ReturnPrefix+">", natsconn.StreamElected+"*")
}
