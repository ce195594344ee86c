package actors

import (
	"context"

	"github.com/wedsync/wedsync/actors/internal/admission"
	"github.com/wedsync/wedsync/actors/internal/calendars"
	"github.com/wedsync/wedsync/actors/internal/contacts"
	"github.com/wedsync/wedsync/actors/internal/deps"
	"github.com/wedsync/wedsync/actors/internal/erasure"
	"github.com/wedsync/wedsync/actors/internal/logsync"
	"github.com/wedsync/wedsync/actors/internal/notices"
	"github.com/wedsync/wedsync/actors/internal/oneoff"
	"github.com/wedsync/wedsync/actors/internal/profiles"
	"github.com/wedsync/wedsync/actors/internal/quota"
	"github.com/wedsync/wedsync/actors/internal/reminders"
	"github.com/wedsync/wedsync/actors/internal/resend"
	"github.com/wedsync/wedsync/actors/internal/status"
	"github.com/wedsync/wedsync/actors/internal/submit"
	"github.com/wedsync/wedsync/actors/internal/subscription"
	"github.com/wedsync/wedsync/actors/internal/weddings"
)

// services are the parts of a System that are not actors. None of them imports this package.
type services struct {
	common *deps.Common
	// The actors call these.
	erased    *erasure.List
	shares    *quota.Shares
	accounts  *quota.Accounts
	weddings  *weddings.Service
	preflight *weddings.DailyPreflight
	admission *admission.Checker
	calendars *calendars.Service
	writer    *submit.Writer
	syncs     *logsync.Services

	// These are clients of the actors. facade.go exports their methods.
	contacts      *contacts.Service
	eraser        *erasure.Service
	profiles      *profiles.Syncer
	notices       *notices.Service
	reminders     *reminders.Dispatcher
	resend        *resend.Service
	status        *status.Service
	oneoff        *oneoff.Sender
	subscriptions *subscription.Service
}

// wireServices creates the services. The workers and the metrics must already exist.
func (s *System) wireServices() {
	cfg, m := &s.cfg, s.metrics
	common := &deps.Common{
		Node: cfg.Node, Journal: cfg.Journal, Registry: cfg.Registry, Router: s.router, Now: cfg.Now, Log: s.log,
		Peers: cfg.Peers, OtherNodes: s.otherNodes,
	}
	s.common, s.erased = common, new(erasure.List)
	s.shares = quota.NewShares(s.workers.ctx, common, cfg.Owners, m.owners)
	s.accounts = &quota.Accounts{Common: common, MessagesPerDay: cfg.Owners.MessagesPerDay, CeilingPercent: cfg.Owners.CeilingPercent, Reached: m.owners}
	s.weddings = &weddings.Service{
		Common: common, Index: weddings.NewIndex(common), Marks: weddings.NewMarks(common), Ask: s.askWedding,
		FactOwners: cfg.FactOwners, Reminders: cfg.Reminders, Notify: cfg.Notify,
		SharePercent: cfg.Owners.WeddingPercent, Reached: m.owners,
	}
	s.weddings.Erased, s.weddings.Publishers, s.weddings.Unapplied, s.weddings.Backlog = s.erased.Has, cfg.Publishers, m.unapplied, m.backlog
	s.router.AgencyOf = s.weddings.Index.AgencyOf
	cfg.Registry.UseWeddings(s.weddings.Index.AgencyOfNames)
	s.weddings.Leads = func() bool { return s.shards[0].Load() != nil }
	s.weddings.SetLinkPrefix(cfg.LinkPrefix)
	s.contacts = contacts.New(cfg.Registry, s.Weddings())
	s.admission = &admission.Checker{Common: common, Weddings: s.weddings}
	s.writer = &submit.Writer{
		Common: common, Shares: s.shares, Erased: s.erased, Weddings: s.weddings, Live: s.live, Wake: s.wake,
		Outcomes: m.deliveries, CountLimit: m.countLimit, CountFinished: m.countFinished,
	}
	s.profiles = &profiles.Syncer{Common: common, Shares: s.shares, Erased: s.erased, Enqueue: s.writer.Enqueue}
	s.syncs = &logsync.Services{
		Writer: s.writer, Recorder: logsync.NewRecorder(s.writer, s.persist, s.noteFull), Profiles: s.profiles,
		Parked: m.parked, Retried: m.retries, StableIDs: !cfg.Direct,
	}
	s.notices = &notices.Service{Common: common, Writer: s.writer, NotableHealths: s.NotableHealths, HealthsOf: s.HealthsOf}
	s.calendars = &calendars.Service{Service: s.weddings, Do: cfg.Caller.Do, Persist: s.persist, Deliver: s.Deliver}
	s.eraser = &erasure.Service{Common: common, Erased: s.erased, Weddings: s.weddings, Notify: s.notices.NotifyErased, Calendars: s.calendars.Erase}
	s.reminders = reminders.New(reminders.Config{
		Common: common, Weddings: s.weddings, Writer: s.writer, Accounts: s.accounts, Metrics: cfg.Metrics,
		Owns: func(shard int) bool { return s.shards[shard].Load() != nil && !s.stopped.Load() },
		Busy: s.throttle.Busy,
	})
	s.resend = &resend.Service{Common: common, Reminders: s.reminders, Admission: s.admission, Writer: s.writer, Profiles: s.profiles, Weddings: s.weddings, Corrected: m.corrections}
	s.weddings.Correct = s.resend.Correct
	s.preflight = &weddings.DailyPreflight{Service: s.weddings, Schedule: cfg.Preflight.WithDefaults(), Healths: s.Healths}
	s.status = &status.Service{Common: common, Book: s.live, AskActor: s.askPending, HeldCounts: s.heldCounts, Relayed: s.reminders.Relayed}
	s.oneoff = &oneoff.Sender{
		Common: common, Accounts: s.accounts, Timeout: cfg.Timeout, Exchange: s.exchange, AwaitSlot: s.awaitSlot, ReleaseSlot: s.gate.Release,
	}
	s.subscriptions = &subscription.Service{Common: common, Timeout: cfg.Timeout, Go: s.workers.Go}
}

// askPending asks an integration's actor when it will next attempt the deliveries.
func (s *System) askPending(ctx context.Context, id string, deliveries []string) (status.Pending, bool) {
	pending, err := ask[status.Pending](ctx, s, command{Integration: id, Do: doPendingStatus, Deliveries: deliveries})
	return pending, err == nil
}
