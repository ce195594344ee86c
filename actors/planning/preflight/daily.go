package preflight

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Daily publishes the preflight once a day. It is not safe for concurrent use.
type Daily struct {
	*keeper.Service
	Schedule readiness.PreflightSchedule
	Healths  Healths

	done map[string]string // by agency, the last date that needs nothing more
}

// Loop names the loop of [Daily.Run].
const Loop = "preflight"

// Run calls Check every minute while this node leads, until ctx is done.
func (d *Daily) Run(ctx context.Context) {
	loop := d.Clock.NewLoop(d.LoopName(Loop))
	defer loop.End()
	polled := d.Now()
	loop.Due = func() time.Time { return d.next(polled) }
	for loop.Poll(ctx, time.Minute) {
		polled = d.Now()
		if !d.Leads() {
			continue
		}
		if err := d.Check(ctx); err != nil && ctx.Err() == nil {
			d.Log.Warn().Err(err).Msg("cannot publish the daily preflight; retrying")
		}
	}
}

// Check publishes today's preflight if it is due, a mapping routes it, and there is an upcoming wedding. An entry in the
// log keeps other nodes from publishing it again. Until that entry is stored, the event's ID does.
// Each agency has a preflight of its own.
func (d *Daily) Check(ctx context.Context) (err error) {
	for _, agency := range d.agencies() {
		if date, due := d.scheduleOf(agency).Due(d.Now()); due && date != d.done[agency] {
			if failed := d.publish(ctx, agency, date); failed != nil {
				err = errors.Join(err, failed)
			} else {
				collect.Put(&d.done, agency, date)
			}
		}
	}
	return err
}

// next returns when the first preflight after a given time is due, or the zero time if no mapping routes any.
func (d *Daily) next(after time.Time) time.Time {
	var times []time.Time
	for _, agency := range d.agencies() {
		if NewChecker(d.Service, agency).Routed() {
			times = append(times, nextPreflight(d.scheduleOf(agency), after))
		}
	}
	if len(times) == 0 {
		return time.Time{}
	}
	return slices.MinFunc(times, time.Time.Compare)
}

// nextPreflight returns the first time after now at which a day's preflight becomes due.
func nextPreflight(s readiness.PreflightSchedule, now time.Time) time.Time {
	now = now.In(cmp.Or(fact.Location(s.TimeZone), time.Local))
	at, _ := time.Parse("15:04", s.At) // it has been validated
	for day := now.Day(); ; day++ {
		if next := time.Date(now.Year(), now.Month(), day, at.Hour(), at.Minute(), 0, 0, now.Location()); next.After(now) {
			return next
		}
	}
}

// agencies returns all agencies, after "" for the installation itself.
func (d *Daily) agencies() []string { return append([]string{""}, d.Registry.Agencies.IDs()...) }

func (d *Daily) scheduleOf(agency string) readiness.PreflightSchedule {
	schedule := d.Schedule
	if own := d.Registry.Settings.Stored(agency); agency != "" && own != nil && own.Settings.PreflightAt+own.Settings.TimeZone != "" {
		schedule.At = cmp.Or(own.Settings.PreflightAt, schedule.At)
		schedule.TimeZone = cmp.Or(d.Registry.Settings.Of(agency).TimeZone, schedule.TimeZone)
	}
	return schedule
}

func (d *Daily) publish(ctx context.Context, agency, date string) error {
	c, id := NewChecker(d.Service, agency), strings.TrimSuffix("preflight_"+date+"_"+agency, "_")
	if !c.Routed() {
		return nil
	}
	if _, err := d.Seen().Get(ctx, id); !errors.Is(err, stream.ErrNotFound) {
		return err
	}
	p, err := c.Check(ctx, d.Schedule.Days, d.Healths)
	if err == nil && len(p.Weddings)+p.Unreviewed > 0 {
		err = c.Publish(ctx, id, p)
	}
	if err == nil {
		_, err = d.Seen().Put(ctx, id, []byte("0"))
	}
	return err
}
