package actors

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal"
)

// An owner is told when a system of their own has taken nothing for an hour, and when it works again. The ways are the
// owner's integrations that use an account of somebody else. Nothing is told of these themselves.

const (
	// outagePrefix and an integration's id are the key, among the configuration, of what is known of its outage.
	outagePrefix = "outage."
	outagesEvery = time.Minute // from one look at all systems to the next
	outageAfter  = time.Hour   // from when a system takes nothing until its owner is told
	// outageOver is how long a system seems to work before its owner is told: an actor that has just begun knows of no
	// failure yet.
	outageOver = 2 * time.Minute
)

// outage is what is known of one. The zero value stands for none.
type outage struct {
	V     int       `json:"v"`
	Since time.Time `json:"since"`          // when the system began to take nothing
	Told  bool      `json:"told,omitempty"` // its owner knows
	Works time.Time `json:"works,omitzero"` // since when it seems to work
}

// after returns what is known after a look at the system, and the type of the event to tell its owner; "": none.
func (o outage) after(h *event.Health, now time.Time) (_ outage, tell string) {
	switch {
	case !o.Told && tookSome(h):
		return outage{}, ""
	case takesNothing(h):
		o.V, o.Works = event.Version, time.Time{}
		if o.Since.IsZero() {
			o.Since = now.UTC()
			if !h.Since.IsZero() {
				o.Since = h.Since
			}
		}
		if !o.Told && now.Sub(o.Since) >= outageAfter {
			o.Told = true
			return o, event.OutageStarted
		}
	case o.Since.IsZero() || !works(h, now):
	case o.Works.IsZero():
		o.Works = now.UTC()
	case now.Sub(o.Works) >= outageOver:
		if o.Told {
			tell = event.OutageEnded
		}
		return outage{}, tell
	}
	return o, ""
}

// tookSome reports whether some of the last minutes' attempts succeeded. A rate of 1 may stand for no attempt.
func tookSome(h *event.Health) bool { return h.SuccessRate > 0 && h.SuccessRate < 1 }

// takesNothing reports whether nothing gets through to the system, as far as its actor knows.
func takesNothing(h *event.Health) bool {
	switch h.State {
	case event.Open, event.Paused, event.Suspended:
		return true
	case event.Degraded:
		return h.SuccessRate == 0 || !tookSome(h) && h.InLine() > 0
	}
	return false
}

// works reports whether the system takes what comes, and nothing from before waits.
func works(h *event.Health, now time.Time) bool {
	switch h.State {
	case event.Idle:
		return true
	case event.Healthy, event.Degraded:
		return (h.State == event.Healthy || tookSome(h)) && (h.WaitingSince.IsZero() || now.Sub(h.WaitingSince) < outagesEvery)
	}
	return false
}

// TellOutages tells owners of the outages of their systems, until ctx ends. One node does it for all.
func (s *System) TellOutages(ctx context.Context) error {
	for {
		if err := s.tellOutages(ctx); err != nil && ctx.Err() == nil {
			s.log.Warn().Err(err).Msg("cannot notify all owners of their integrations' outages; retrying")
		}
		if !pause(ctx, outagesEvery) {
			return nil
		}
	}
}

// tellOutages looks once. What it does again after a crash has the same id.
func (s *System) tellOutages(ctx context.Context) error {
	config, err := s.cfg.Journal.KV(ctx, "config")
	if err != nil {
		return err
	}
	known, err := outagesIn(ctx, config)
	if err != nil {
		return err
	}
	systems := s.systemsWithWays()
	var failed []error
	if len(systems) > 0 {
		for _, h := range s.Healths(ctx) {
			system := systems[h.Integration]
			if system == nil {
				continue
			}
			before := known[h.Integration]
			delete(known, h.Integration)
			failed = append(failed, s.followOutage(ctx, config, system, before, &h))
		}
	}
	for id := range known { // it was deleted or paused, or nobody can be told any more
		failed = append(failed, config.Delete(ctx, outagePrefix+id))
	}
	return errors.Join(failed...)
}

// outagesIn returns what is known, by integration.
func outagesIn(ctx context.Context, config *journal.Bucket) (map[string]outage, error) {
	stored, err := config.List(ctx, outagePrefix+"*")
	all := map[string]outage{}
	for _, v := range stored {
		var o outage
		if json.Unmarshal(v.Data, &o) == nil { // else it begins anew
			all[strings.TrimPrefix(v.Key, outagePrefix)] = o
		}
	}
	return all, err
}

// ownSystem is an integration whose owner can be told of it.
type ownSystem struct {
	event.Integration
	ways []string // ids of the integrations by which the owner is told
}

// systemsWithWays returns those that are meant to work, by id.
func (s *System) systemsWithWays() map[string]*ownSystem {
	all := s.cfg.Registry.Integrations()
	ways := map[string][]string{}
	for i := range all {
		if in := &all[i]; in.Account != "" && len(in.Owner) > 0 && !in.Disabled {
			ways[ownerKey(in)] = append(ways[ownerKey(in)], in.ID)
		}
	}
	systems := map[string]*ownSystem{}
	for i := range all {
		in := &all[i]
		if to := ways[ownerKey(in)]; len(to) > 0 && in.Account == "" && !in.Disabled && !in.Paused.Wanted() {
			systems[in.ID] = &ownSystem{*in, to}
		}
	}
	return systems
}

// ownerKey is the same for integrations of the same owner.
func ownerKey(in *event.Integration) string {
	text, _ := json.Marshal(in.Owner) // a map of texts, written in the order of its keys
	return string(text)
}

// followOutage tells the owner what is new, and keeps what is known then.
func (s *System) followOutage(ctx context.Context, config *journal.Bucket, system *ownSystem, before outage, h *event.Health) error {
	after, tell := before.after(h, s.cfg.Now())
	if after == before {
		return nil
	}
	if tell != "" {
		about, began := event.Outage{Integration: system.ID, System: systemName(&system.Integration)}, after.Since
		if tell == event.OutageStarted {
			about.Since, about.Waiting = began, h.InLine()
		} else {
			about.Since, began = before.Works, before.Since
		}
		ev, err := s.publishNotice(ctx, fmt.Sprintf("%s-%s-%d", tell, system.ID, began.UnixMilli()), event.HealthChannel+system.ID, tell, about)
		if err == nil {
			err = s.tellOwner(ctx, ev, system.ways)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", system.ID, err)
		}
	}
	if after == (outage{}) {
		return config.Delete(ctx, outagePrefix+system.ID)
	}
	data, err := json.Marshal(after)
	if err == nil {
		_, err = config.Put(ctx, outagePrefix+system.ID, data)
	}
	return err
}

// systemName is what its owner calls it, or the vendor's name.
func systemName(in *event.Integration) string {
	name := in.Vendor
	if vendor, err := adapter.Lookup(in.Vendor); err == nil {
		name = vendor.Describe().Name
	}
	return cmp.Or(in.Name, name)
}

// tellOwner makes the deliveries of an event of the log to the owner's ways. They wait for the end of quiet hours there.
func (s *System) tellOwner(ctx context.Context, ev *event.Event, ways []string) error {
	now := s.cfg.Now().UTC()
	p := &plan{sys: s, event: ev, ordered: true}
	for _, id := range ways {
		entry, ok := s.cfg.Registry.Lookup(id)
		if !ok {
			continue
		}
		d, skipped, err := s.router.Route(registry.Match{Entry: entry}, ev, now)
		switch {
		case err != nil:
			p.giveUp(d, err, now)
		case skipped == "":
			s.keepQuiet(d, now)
			p.deliveries = append(p.deliveries, d)
		}
	}
	if err := p.commit(ctx); err != nil {
		return err
	}
	for _, d := range p.deliveries {
		s.cameFirst(ctx, d.Integration)
	}
	return nil
}

// keepQuiet gives a delivery the quiet hours that the mappings to its integration have.
func (s *System) keepQuiet(d *event.Delivery, now time.Time) {
	for _, m := range s.cfg.Registry.Mappings() {
		at := slices.IndexFunc(m.Targets, func(t event.Target) bool { return t.Integration == d.Integration && t.QuietHours != nil })
		if at < 0 {
			continue
		}
		hours := m.Targets[at].QuietHours
		quiet, err := delivery.NewQuiet(*hours)
		if err != nil {
			continue // cannot be: the registry has read them before
		}
		if d.Quiet = hours; quiet.Until(now).After(now) {
			d.NotBefore = quiet.Until(now)
		}
		return
	}
}
