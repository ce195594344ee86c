package keeper

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// A visit during a change's deliveries would find every delivery pending, and would have to be repeated after them. Each visit
// writes the wedding and its index entry, so the first waits briefly for the results. These times are real times.

// postponeFor is how long after a change a visit may be postponed, and also how long a series of changes may postpone it.
const postponeFor = 600 * time.Millisecond

// lastChange describes the latest change of a wedding's facts in a Keeper.
type lastChange struct {
	at        time.Time
	postponed time.Time // when the next visit was first postponed, or zero
}

// note is called after each command. changed reports whether that command has changed a fact.
func (c *lastChange) note(changed bool) {
	if changed {
		c.at = time.Now()
	}
}

// postponeVisit reports whether a visit should be repeated later instead.
func (k *Keeper) postponeVisit() bool {
	if k.change.postponed.IsZero() {
		k.change.postponed = time.Now()
	}
	recent := time.Since(k.change.at) < postponeFor && time.Since(k.change.postponed) < postponeFor
	awaitsResults := k.delivering() || k.next != nil
	if recent && awaitsResults && !k.hasMessages() {
		return true
	}
	k.change.postponed = time.Time{}
	return false
}

// mayVisitNow reports whether a postponed visit may share the write of a change's last results. Questions are recorded only by a
// visit of their own.
func (k *Keeper) mayVisitNow() bool {
	if _, editing := k.edits.Load(k.id); editing || k.w.Planned || k.delivering() {
		return false
	}
	return k.isDue() && k.Suppressions.Loaded()
}

// isDue reports whether the wedding must be visited immediately.
func (k *Keeper) isDue() bool { return k.w.Due.Equal(time.Unix(1, 0)) }

// delivering reports whether any deliveries have yet to be routed or to finish.
func (k *Keeper) delivering() bool {
	pending := func(r *tracking.Recipient) bool { return len(r.Pending) > 0 }
	return len(k.w.Unrouted) > 0 || k.w.ChannelUpdates().HasNews(k.Now()) || slices.ContainsFunc(k.w.Recipients, pending)
}

// hasMessages reports whether any notice must be sent rather than only recorded.
func (k *Keeper) hasMessages() bool {
	return slices.ContainsFunc(k.w.Notices, func(n messaging.Notice) bool { return n.Kind != messaging.NoticeAsked })
}
