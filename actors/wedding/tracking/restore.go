package tracking

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// ForgetLost removes a recipient's pending entries from before a restore, unless they belong to one of the kept contents. A person may
// have read their messages. It reports whether a removal was among them.
func (tr *Tracker) ForgetLost(r *Recipient, kept []event.Content, restored time.Time) (removal bool) {
	lost := func(p *Pending) bool {
		old := !p.state().observed() && p.Stamp.Accepted < restored.UnixMicro()
		return old && !slices.ContainsFunc(kept, p.belongsTo)
	}
	if !slices.ContainsFunc(r.Pending, lost) {
		return false
	}
	if r.Personal {
		tr.SuspectAttempts(r)
	}
	removal = slices.ContainsFunc(r.Pending, func(p *Pending) bool { return lost(p) && p.isRemoval() })
	r.Pending = slices.DeleteFunc(r.Pending, lost)
	r.Updated = ""
	return removal
}
