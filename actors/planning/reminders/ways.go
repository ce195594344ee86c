package reminders

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/internal/waits"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/clock"
)

// After a change of the configuration, the index is searched once the change has had time to complete. That pause is at least
// restFactor times as long as the last search. While integrations keep changing, as in an import, it is extended up to mostExtensions times.
const (
	searchAfter    = 500 * time.Millisecond
	restFactor     = 10
	mostExtensions = 20
)

// outdated reports whether an upcoming wedding disagrees with the configuration. A past wedding keeps the ways and the roles that it had.
func (d *Dispatcher) outdated(e *wedding.Entry) bool {
	agreed := d.agreed.Load()
	if agreed == nil { // comparing every wedding would delay the node's start, so followWays does it afterwards
		return false
	}
	if !d.mayBeOutdated(e) {
		return false
	}
	inputs := comparison{d.Weddings.WaysInputs(e), e.Private, e.Ways, e.ContactRoles}
	if last, _ := agreed.Load(e.Key); last == inputs { // most changes of a wedding, such as an answer, need no comparison
		return false
	}
	if d.disagrees(e) {
		return true
	}
	agreed.Store(e.Key, inputs)
	return false
}

// comparison holds what disagrees reads from the index.
type comparison struct {
	waysInputs                  uint64
	private, ways, contactRoles string
}

// mayBeOutdated reports whether a wedding is still to come, and has participants or keeps anybody up to date.
func (d *Dispatcher) mayBeOutdated(e *wedding.Entry) bool {
	follows := len(e.Owners) > 0 || e.Ways != ""
	return follows && (e.Day() == "" || d.upcoming(e))
}

// disagrees reports whether the roles in a wedding's contacts, or the ways to reach its participants, have changed since it last
// compared them.
func (d *Dispatcher) disagrees(e *wedding.Entry) bool {
	if len(e.Owners) > 0 && d.Weddings.NeedsRefresh(e) {
		return true
	}
	return d.followsWays(e) && e.Ways != d.Weddings.Directory().Ways(e)
}

// followsWays reports whether a wedding keeps anybody up to date, or must begin to because a participant has connected a calendar
// or a product has asked for the participants' reported states.
func (d *Dispatcher) followsWays(e *wedding.Entry) bool {
	switch {
	case e.Ways != "":
		return true
	case e.Private != "", len(e.Owners) == 0:
		return false
	}
	return slices.ContainsFunc(e.Owners, d.Weddings.Policy().HasCalendar) || d.Weddings.ReportsStates(e.Agency, e.ID)
}

// followsConfiguration reports whether a change of the configuration can make a wedding due.
func (d *Dispatcher) followsConfiguration(e *wedding.Entry) bool {
	lacksReminders := d.Weddings.Reminds(e.Agency) && !e.Planned
	return lacksReminders || d.mayBeOutdated(e)
}

func (d *Dispatcher) upcoming(e *wedding.Entry) bool {
	return e.Day() >= d.Now().UTC().AddDate(0, 0, -1).Format(time.DateOnly)
}

// followWays schedules the weddings that a change of the integrations, the mappings, the contacts' roles or the suppression
// list concerns, until ctx is done. Every node does so, because it may be about to take over their shards.
func (d *Dispatcher) followWays(ctx context.Context, loop *clock.Loop) {
	if d.Weddings.Index.AwaitLoaded(ctx) != nil {
		return
	}
	edited := make(chan struct{}, 1)
	defer d.Registry.Subscribe(func(string) { waits.Signal(edited) })()
	for {
		remapped, marked, began := d.Registry.Remapped(), d.Weddings.Suppressions.Changed(), time.Now()
		d.agreed.Store(&sync.Map{})
		for _, e := range d.Weddings.Index.Find(wedding.Query{Match: d.followsConfiguration}) {
			if ctx.Err() != nil {
				return
			}
			d.schedule.changed(e.Key)
		}
		pause := max(searchAfter, restFactor*time.Since(began))
		loop.Await(ctx, edited, remapped, marked)
		if !backoff.Sleep(ctx, d.Clock.Slack(pause)) || !d.awaitLull(ctx, edited) {
			return
		}
	}
}

// awaitLull extends the pause before a search while edits continue. It reports whether ctx is still active.
func (d *Dispatcher) awaitLull(ctx context.Context, edited <-chan struct{}) bool {
	for range mostExtensions {
		select {
		case <-edited:
		default:
			return true
		}
		if !backoff.Sleep(ctx, d.Clock.Slack(searchAfter)) {
			return false
		}
	}
	return true
}
