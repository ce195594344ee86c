package livelist

import (
	"cmp"

	"github.com/wedsync/wedsync/actors/wedding"
)

func (u *Updater) join(s *Subscription) {
	l := u.lists[s.query.key()]
	if l == nil {
		l = u.openList(s.query)
	}
	l.subscribers[s] = false
	u.touched.add(l)
}

// leave removes a subscription, which may never have joined.
func (u *Updater) leave(s *Subscription) {
	l := u.lists[s.query.key()]
	if l == nil {
		return
	}
	delete(l.subscribers, s)
	if len(l.subscribers) == 0 {
		u.closeList(l)
	}
}

func (u *Updater) openList(q Query) *list {
	if len(u.lists) == 0 {
		u.unwatchIndex = u.source.WatchIndex(u.noteEntry)
	}
	l := &list{query: q, subscribers: map[*Subscription]bool{}}
	u.lists[q.key()] = l
	for _, party := range q.parties() {
		if u.byParty[party] == nil {
			u.byParty[party] = map[*list]bool{}
		}
		u.byParty[party][l] = true
	}
	u.stale.add(l)
	u.dropPast(l)
	return l
}

// dropPast marks a list of upcoming weddings as stale when a new day has begun.
func (u *Updater) dropPast(l *list) {
	if l.query.Upcoming && l.query.since != u.since {
		l.query.since = u.since
		u.stale.add(l)
	}
}

func (u *Updater) closeList(l *list) {
	u.setRows(l, nil)
	for _, party := range l.query.parties() {
		delete(u.byParty[party], l)
		if len(u.byParty[party]) == 0 {
			delete(u.byParty, party)
		}
	}
	delete(u.lists, l.query.key())
	if len(u.lists) == 0 {
		u.unwatchIndex()
	}
}

// noteEntry runs on the index's goroutine.
func (u *Updater) noteEntry(before, after *wedding.Entry) {
	if sameLists(before, after) {
		return
	}
	u.inbox.add(func(n *notes) {
		if n.entries == nil {
			n.entries = map[string]*wedding.Entry{}
		}
		n.entries[cmp.Or(before, after).Key] = after
	})
}

// placeEntry marks the lists as stale that a wedding leaves, enters or moves in. e is nil if it has left the index.
func (u *Updater) placeEntry(key string, e *wedding.Entry) {
	// The entry is stored before the wedding, whose save may then precede the watch's arrival at the other nodes.
	u.doubtful.add(key)
	var lists map[*list]*wedding.Entry
	if r := u.rows[key]; r != nil {
		lists = r.lists
	}
	for l, listed := range lists {
		if !l.query.matches(e) || !samePosition(listed, e) {
			u.stale.add(l)
		}
	}
	if e == nil {
		return
	}
	for _, party := range partiesOf(e) {
		for l := range u.byParty[party] {
			if lists[l] == nil && l.query.matches(e) {
				u.stale.add(l)
			}
		}
	}
}

// setRows replaces a list's rows, and forgets those that no list has any more.
func (u *Updater) setRows(l *list, entries []*wedding.Entry) {
	former := l.rows
	for _, r := range former {
		delete(r.lists, l)
	}
	l.rows = make([]*row, len(entries))
	for i, e := range entries {
		l.rows[i] = u.rowOf(e)
		l.rows[i].lists[l] = e
	}
	for _, r := range former {
		if len(r.lists) == 0 {
			r.unwatch()
			delete(u.rows, r.key)
		}
	}
}

// rowOf returns an entry's row. If that is new or renamed, it queues a read.
func (u *Updater) rowOf(e *wedding.Entry) *row {
	r := u.rows[e.Key]
	if r == nil {
		r = &row{key: e.Key, lists: map[*list]*wedding.Entry{}}
		r.unwatch = u.source.WatchKey(r.key, func() {
			u.inbox.add(func(n *notes) { n.saved.add(r.key) })
		})
		u.rows[r.key] = r
	}
	if r.id != e.ID {
		r.id = e.ID
		u.backlog.add(r.key)
	}
	return r
}
