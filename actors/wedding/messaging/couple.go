package messaging

import (
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// UpdateCouple adds a notice for each of the couple's addresses and systems that differs from the wedding.
func (ms *Messenger) UpdateCouple(dir reach.Directory, now time.Time) {
	if !ms.Snapshot.SendsUpdates() || ms.Snapshot.Over(now) {
		return
	}
	couple := ms.Snapshot.Couple()
	for _, m := range dir.Methods(couple) {
		if m.Unreachable != "" {
			continue
		}
		r := ms.Recipients.Ensure(m.Address)
		r.Owner, r.Personal = couple.Owner, m.Kind != tracking.KindSystem
		if r.Personal {
			ms.updateOther(m, now)
		} else {
			ms.updateSystem(ms.Filter.RolesAt(r), m, anyNew, now)
		}
	}
}

// askOther sends the system or the person with a row, who is not a participant, what they lack. It returns ErrNotFound or ErrUnreachable.
func (ms *Messenger) askOther(dir Directory, id string, now time.Time) error {
	row := collect.First(ms.Table.Rows(dir), func(row Row) bool { return row.ID == id && row.Kind == tracking.KindPerson })
	switch {
	case row.ID == "":
		return ms.askSystem(dir, id, now)
	case row.Methods[0].Unreachable != "":
		return ErrUnreachable
	}
	ms.updateOther(row.Methods[0], now)
	return nil
}

// updateOther sends a person who is not a participant what they lack.
func (ms *Messenger) updateOther(m tracking.Method, now time.Time) {
	r := ms.Recipients.At(m)
	b := ms.Tracker.BriefAt(r)
	cp := ms.compare(b, []*tracking.Recipient{r}, nil, now)
	a := cp.at(r)
	a.Blank = a.Blank && !b.Released() // the couple expect their wedding, even if no message has introduced it
	cp.addMessage(r, m, cp.Requested(a), now)
}
