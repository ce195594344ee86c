package node

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/edge"
	"github.com/wedsync/wedsync/edge/outbox"
	"github.com/wedsync/wedsync/edge/outbox/mirror"
)

// These leases elect the one node that reads the outbox, and the one that deletes its expired checksums.
const (
	outboxLease       = "outbox"
	outboxExpiryLease = "outbox-expiry"
)

// OutboxConfig selects the PostgreSQL database whose table wedsync.outbox the node publishes.
type OutboxConfig struct {
	DSN Credential `koanf:"dsn"` // postgres://user:password@host:5432/database; if it is empty, the node reads no outbox
	// AutoApprove carries out mass removals and unreported ones without waiting for an admin.
	AutoApprove bool `koanf:"autoApprove"`
}

func (c OutboxConfig) validate(v *validator) {
	if c.DSN == "" {
		return
	}
	if _, err := outbox.ParseDSN(string(c.DSN)); err != nil {
		v.wrong("outbox.dsn", c.DSN, err.Error())
	}
}

// openOutbox creates the outbox's reader. It does not connect, so a node starts while the database is unavailable.
func (n *Node) openOutbox(context.Context) (err error) {
	c := outbox.Config{
		Log: n.Journal, Ingest: n.Ingest, Receipts: n.buckets.answers.Patient(), Erased: n.System.Weddings().Tombstones, ClassOf: n.System.ClassOf,
		Weddings: n.System.Weddings(), Now: n.cfg.Clock.Now, Metrics: n.Metrics, Logger: n.part("outbox"), AutoApprove: n.cfg.Outbox.AutoApprove,
		HasRoom: n.logHealth().hasRoomForWrites, Reconfigured: n.Registry.Remapped, HasMessages: unsent{n.Journal, n.System}.hasMessages,
	}
	c.Mirror = func(ctx context.Context, w mirror.Writes) ([]error, error) { return n.api.Mirror.Apply(ctx, w) } // the API is opened later
	c.Subjects = func(ctx context.Context) ([]string, error) { return n.api.Mirror.Subjects(ctx) }
	if n.cfg.Outbox.DSN != "" {
		c.Database, err = outbox.ParseDSN(string(n.cfg.Outbox.DSN))
	}
	n.outbox = outbox.New(c)
	return err
}

// addOutbox runs the reader on one of the nodes that have the setting.
func (n *Node) addOutbox() {
	if n.cfg.Outbox.DSN != "" {
		n.addLeaderJob(outboxLease, n.outbox.Run)
		n.addLeaderJob(outboxExpiryLease, n.expireMirrored)
	}
}

// expireMirrored deletes the checksums of expired weddings, soon after the start and then daily, until ctx is done.
func (n *Node) expireMirrored(ctx context.Context) error {
	loop := n.cfg.Clock.NewLoop(outboxExpiryLease)
	defer loop.End()
	for wait := 20 * time.Minute; loop.Poll(ctx, wait); wait = 24 * time.Hour {
		if err := n.api.Mirror.Expire(ctx); err != nil && ctx.Err() == nil {
			n.log.Warn().Err(err).Msg("cannot delete the outbox's checksums of expired weddings; retrying later")
		}
	}
	return nil
}

// outboxChecks returns the outbox's health checks. The other nodes derive its incidents from them.
func (n *Node) outboxChecks() []edge.Check {
	if n.cfg.Outbox.DSN == "" {
		return nil
	}
	return []edge.Check{
		{Name: incidents.OutboxComponent, State: n.outbox.Trouble},
		{Name: incidents.OutboxRowsComponent, State: n.outbox.Invalid},
		{Name: incidents.OutboxTodayComponent, State: n.outbox.Today},
	}
}
