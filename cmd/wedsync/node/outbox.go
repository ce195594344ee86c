package node

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/cluster/journal/retention"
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
		HasRoom: n.hasRoomForWrites, Reconfigured: n.Registry.Remapped, HasMessages: n.hasMessages,
	}
	c.Mirror = func(ctx context.Context, w mirror.Writes) ([]error, error) { return n.api.Mirror(ctx, w) } // the API is opened later
	c.Subjects = func(ctx context.Context) ([]string, error) { return n.api.MirroredSubjects(ctx) }
	if n.cfg.Outbox.DSN != "" {
		c.Database, err = outbox.ParseDSN(string(n.cfg.Outbox.DSN))
	}
	n.outbox = outbox.New(c)
	return err
}

// hasRoomForWrites reports whether the log can store more contacts and weddings.
func (n *Node) hasRoomForWrites(ctx context.Context) bool {
	fills, err := n.Journal.Retention.CurrentFills(ctx) // an earlier result may predate the write that lacked room
	return err == nil && !slices.ContainsFunc(fills, func(f retention.Fill) bool {
		return f.Full && slices.Contains([]string{"config", "weddings", "wedding-index"}, f.Part)
	})
}

// hasMessages reports whether a wedding or an integration has yet to send a message to one of a supplier's addresses.
func (n *Node) hasMessages(ctx context.Context, supplier string) (bool, error) {
	owner, weddings := facts.Owner{facts.SupplierVar: supplier}, n.System.Weddings()
	var integrations []string
	for _, a := range n.System.Contacts().Of(contacts.Editor{}, owner).Addresses {
		integrations = append(integrations, a.Integration)
	}
	entries, err := weddings.Find(ctx, wedding.Query{Match: func(e *wedding.Entry) bool { return e.Due != 0 && e.HasHad(owner) }})
	if err != nil || len(integrations) == 0 {
		return false, err
	}
	isHers := func(notice messaging.Notice) bool { return slices.Contains(integrations, notice.To.Integration) }
	for _, e := range entries {
		switch w, err := weddings.Get(ctx, e.Key); {
		case errors.Is(err, facts.ErrNotFound):
		case err != nil:
			return false, err
		case slices.ContainsFunc(w.Notices, isHers):
			return true, nil
		}
	}
	if waiting, err := n.awaitsReview(ctx, owner, integrations); waiting || err != nil {
		return waiting, err
	}
	return slices.ContainsFunc(n.System.HealthsOf(ctx, integrations), func(h event.Health) bool {
		return h.Queued+h.Scheduled > 0 || h.InFlight > 0 || h.State == event.Unknown
	}), nil
}

// awaitsReview reports whether a delivery to any of some integrations waits for the review of one of a supplier's weddings.
func (n *Node) awaitsReview(ctx context.Context, supplier facts.Owner, integrations []string) (bool, error) {
	queue := n.Journal.Work.ReviewQueue()
	counts, err := queue.Counts(ctx)
	if len(counts) == 0 {
		return false, err
	}
	waits := func(e *wedding.Entry) bool { return e.HasHad(supplier) && counts[queue.Group(e.Key)] > 0 }
	entries, err := n.System.Weddings().Find(ctx, wedding.Query{Match: waits})
	for _, e := range entries {
		waiting, err := queue.Read(ctx, queue.Group(e.Key))
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(waiting, func(p event.QueueEntry) bool { return slices.Contains(integrations, p.Delivery.Integration) }) {
			return true, nil
		}
	}
	return false, err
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
		if err := n.api.ExpireMirrored(ctx); err != nil && ctx.Err() == nil {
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
