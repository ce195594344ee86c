package tracking

import "github.com/wedsync/wedsync/actors/wedding/facts"

// KeepsTrue reports whether a recipient gets a fact whatever its mappings' types and conditions say. Those decide only what a person
// or a record is told first. From then on, it gets the wedding's date, its status, its owner's removal, and each fact that it has.
func (tr *Tracker) KeepsTrue(r *Recipient, name string) bool {
	if !r.Personal && r.Record.Destination == "" || !tr.Snapshot.Telling {
		return false
	}
	_, has := ValueOf(r, name)
	switch {
	case has:
		return true
	case facts.DecidesNeed(name):
		return WasSent(r) || r.Dismissed
	case facts.IsStart(name): // every message has shown the date of its time
		return len(r.Delivered) > 0 && tr.Facts.ClaimOf(facts.Start).Stamp.Accepted > r.DeliveredAt.UnixMicro()
	}
	return false
}
