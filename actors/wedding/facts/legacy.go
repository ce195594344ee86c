package facts

import "github.com/wedsync/wedsync/actors/event"

// ImportSource is the source of the facts that were taken from the calendars of earlier releases.
const ImportSource = "calendar"

// Sighting is a retained event that an earlier release has added to a stored wedding.
type Sighting struct {
	Names   []event.WeddingName // two only if the product has stated them
	Seq     uint64
	Channel string
	Couple  string // the couple's name, if the event states it
}

// Sighting returns what Wedding.PlanRepair needs to know of a statement.
func (s *Statement) Sighting() Sighting {
	seen := Sighting{Names: s.Named(), Seq: s.Stamp.Seq, Channel: s.Channel, Couple: StatedCouple(s)}
	if s.Author != nil {
		seen.Names = seen.Names[:1]
	}
	return seen
}
