package messaging

import (
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// NoticeLost notes that the vendor has reported the failure of an update, a reminder or a removal that it had accepted. number is the
// notice's, and by is as in tracking.SentValues. The address forgets what the message said, and the message is pending again.
//
// It returns the notice for [Messenger.Message], or false if later messages have replaced the lost one. It may be repeated.
func (ms *Messenger) NoticeLost(to tracking.Address, number, by uint64) (Notice, bool) {
	r := ms.Recipients.Peek(to)
	lost := tracking.LoseNotice(r, UpdateKey(number), by)
	roles := ms.Tracker.BriefAt(r).Roles
	n := Notice{Number: number, Kind: NoticeUpdate, Person: team.KeyOf(roles), To: to}
	switch {
	case ms.Snapshot.Admits(r.Owner):
		n.Update = ms.reopenUpdate(r, number, lost)
	case len(roles) > 0 && lost[tracking.FactRemoval] != "":
		n.Update = removalOf(roles[0])
		r.Farewell = &tracking.RemovalStatus{State: tracking.StatePending}
		tracking.ReopenMessage(r, removalContent(ms.Snapshot.Key(), number), outreach.Removal)
	}
	return n, n.Update != nil
}

// reopenUpdate makes the message for some lost values pending again. It returns nil if none of them is a fact.
func (ms *Messenger) reopenUpdate(r *tracking.Recipient, number uint64, lost map[string]string) *Update {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(lost)), facts.IsDetail)
	if len(names) == 0 {
		return nil
	}
	kind := outreach.Change
	if len(r.Delivered) == 0 {
		kind = outreach.Introduction
	}
	c := ms.Tracker.ContentOf(r, names)
	c.Correction = UpdateKey(number)
	p := tracking.ReopenMessage(r, c, kind)
	p.Facts = names
	p.Values = collect.Map(names, func(name string) string { return lost[name] }) // a newer value must not fail with them
	return &Update{Occasion: occasionOf(kind), Facts: names, Seq: p.Stamp.Seq}
}
