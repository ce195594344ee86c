package weddings

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/journal"
)

// maxPreflightBytes leaves room in the payload for the fields that a mapping adds.
const maxPreflightBytes = 128 << 10

// PublishPreflight publishes a preflight as the event with the given ID.
func (c *Client) PublishPreflight(ctx context.Context, id string, p *wedding.Preflight) error {
	payload, err := event.Encode(p.Payload(maxPreflightBytes))
	if err != nil {
		return err
	}
	now := c.s.Now().UTC()
	_, err = c.s.Journal.Append(ctx, &event.Event{
		V: event.Version, ID: id, Channel: c.preflightChannel(), Type: event.WeddingPreflight, Payload: payload,
		OccurredAt: now, AcceptedAt: now, Source: event.SystemSource, CorrelationID: id,
	})
	return err
}

func (c *Client) preflightChannel() string { return event.PlannerChannelOf(c.agency) + "preflight" }

// PreflightRouted reports whether a mapping can send the preflight event to the planner.
func (c *Client) PreflightRouted() bool {
	ev := &event.Event{Channel: c.preflightChannel(), Type: event.WeddingPreflight, Payload: json.RawMessage(`{}`)}
	chosen, conditional := c.s.Registry.Explain(ev)
	return slices.ContainsFunc(slices.Concat(chosen, conditional), func(m registry.Match) bool {
		return c.s.Router.PassOver(m, ev) == ""
	})
}

// DailyPreflight publishes the preflight once a day. It is not safe for concurrent use.
type DailyPreflight struct {
	*Service
	Schedule wedding.PreflightSchedule
	Healths  func(context.Context) []event.Health

	done map[string]string // by agency, the last date that needs nothing more
}

// Run calls Check every minute while this node leads, until ctx is done.
func (d *DailyPreflight) Run(ctx context.Context) {
	for rest(ctx, time.Minute) {
		if !d.Leads() {
			continue
		}
		if err := d.Check(ctx); err != nil && ctx.Err() == nil {
			d.Log.Warn().Err(err).Msg("cannot publish the daily preflight; retrying")
		}
	}
}

// Check publishes today's preflight if it is due, a mapping routes it, and there is an upcoming wedding. A record in the
// log keeps other nodes from publishing it again. Until that record is stored, the event's ID does.
// Each agency has a preflight of its own.
func (d *DailyPreflight) Check(ctx context.Context) (err error) {
	if d.done == nil {
		d.done = map[string]string{}
	}
	for _, agency := range append([]string{""}, d.Registry.Agencies()...) {
		schedule := d.Schedule
		if own := d.Registry.Stored(agency); agency != "" && own != nil {
			schedule.At, schedule.TimeZone = cmp.Or(own.Settings.PreflightAt, schedule.At), cmp.Or(own.Settings.TimeZone, schedule.TimeZone)
		}
		if date, due := schedule.Due(d.Now()); due && date != d.done[agency] {
			if failed := d.publish(ctx, agency, date); failed != nil {
				err = errors.Join(err, failed)
			} else {
				d.done[agency] = date
			}
		}
	}
	return err
}

func (d *DailyPreflight) publish(ctx context.Context, agency, date string) error {
	c, id := NewClient(d.Service).For(agency), strings.TrimSuffix("preflight_"+date+"_"+agency, "_")
	if !c.PreflightRouted() {
		return nil
	}
	seen, err := d.Journal.KV(ctx, "seen")
	if err != nil {
		return err
	}
	if _, err := seen.Get(ctx, id); !errors.Is(err, journal.ErrNotFound) {
		return err
	}
	p, err := c.Preflight(ctx, d.Schedule.Days, d.Healths)
	if err == nil && len(p.Weddings)+p.Unreviewed > 0 {
		err = c.PublishPreflight(ctx, id, p)
	}
	if err == nil {
		_, err = seen.Put(ctx, id, []byte("0"))
	}
	return err
}
