package integration

import (
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/pipeline/circuits"
	"github.com/wedsync/wedsync/actors/queue/quota"
	"github.com/wedsync/wedsync/actors/registry"
)

// configure loads the integration's current configuration.
func (in *integration) configure() {
	entry, ok := in.cfg.Registry.Lookup(in.id)
	if !ok {
		in.entry = nil
		in.conn = nil
		in.paused = nil
		in.account = nil
		in.shared = circuits.Account{}
		in.excuses.Configure(nil, nil)
		in.setLimits(&event.Integration{})
		return
	}
	if in.entry == entry {
		return
	}
	var before *event.Pause
	if in.entry != nil {
		before = in.entry.Integration.Paused
	}
	in.entry = entry // the registry also replaces the entry when its account changes
	in.tenant = entry.Integration.Tenant()
	in.account = quota.AccountOf(in.cfg.Registry, &entry.Integration)
	in.shared = in.cfg.Circuits.Of(&entry.Integration)
	in.excuses.Configure(&entry.Integration, in.account)
	in.host = entry.Host()
	in.mailbox = entry.MailAccount()
	in.probes.forget()
	in.conn, in.connErr = entry.Callable()
	in.lastWrites = in.findLastWrites()
	if in.connErr != nil {
		in.log.Warn().Err(in.connErr).Msg("the integration is misconfigured; its deliveries stay pending until it is fixed")
	}
	in.warnPlain(entry)
	in.followPause(before, entry.Integration.Paused)
	in.setLimits(&entry.Integration)
	if len(in.inbox.Refused()) > 0 { // the address or the account may have been corrected
		in.step(core.RetryNow{})
	}
}

// warnPlain warns, once per revision, that an integration sends events without TLS.
func (in *integration) warnPlain(entry *registry.Entry) {
	to := entry.Plain()
	if len(to) == 0 {
		return
	}
	if was, warned := in.node.plain.Swap(entry.Integration.ID, entry.Revision); !warned || was != entry.Revision {
		in.log.Warn().Strs("to", to).Msg("events are sent without TLS and can be read in transit")
	}
}

func (in *integration) setLimits(of *event.Integration) {
	limits := of.Limits
	if vendor, err := adapter.Lookup(of.Vendor); err == nil {
		limits = limits.Or(vendor.Describe().Limits)
	}
	calls := delivery.UnownedCalls
	if of.Tenant() != "" {
		calls = delivery.OwnedCalls
	}
	limits = limits.Or(event.Limits{MaxInFlight: calls, Timeout: event.Duration(in.cfg.Timeout), ParkLimit: event.Duration(in.cfg.ParkLimit)})
	if limits == in.limits {
		return
	}
	in.limits = limits
	in.limiter = delivery.NewLimiter(limits.PerSecond, max(limits.Burst, 1))
	in.recipients = nil
	if limits.PerRecipient > 0 {
		in.recipients = new(delivery.NewKeyedLimiter(time.Duration(limits.PerRecipient), limits.RecipientBurst))
	}
}
