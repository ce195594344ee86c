package messaging

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// PossibleDuplicate is another wedding that a supplier may take for the same one.
type PossibleDuplicate struct {
	ID        string
	Postponed bool
	SentAway  map[string]time.Time // by person, when a supplier last read of not being needed
}

// flagSentAway flags the rows of the participants who are needed, but whom a possible duplicate has sent away.
func (tb *Table) flagSentAway(dir Directory, rows []Row) {
	duplicates := dir.PossibleDuplicates()
	for i := range rows {
		row := &rows[i]
		if row.Kind != tracking.KindParticipant {
			continue
		}
		if duplicate := tb.sentAwayBy(row, duplicates); duplicate != "" && tb.Snapshot.Brief(row.Person).IsNeeded() {
			row.Twin, row.NeedsAttention = duplicate, true
		}
	}
}

// sentAwayBy returns the ID of the possible duplicate that has sent a row's participant away, or "".
func (tb *Table) sentAwayBy(row *Row, duplicates []PossibleDuplicate) string {
	for _, duplicate := range duplicates {
		bothPostponed := duplicate.Postponed && tb.Facts.Postponed()
		if duplicate.SentAway[row.Person].After(tb.assuredAt(row.Person)) && !bothPostponed {
			return duplicate.ID
		}
	}
	for _, p := range tb.Team {
		if p.Misled != "" && p.ID == row.ID {
			return p.Misled
		}
	}
	return ""
}

// assuredAt returns when a participant last joined, answered, or heard from the planner directly.
func (tb *Table) assuredAt(key string) time.Time {
	var times []time.Time
	for _, p := range tb.Team.ParticipantsOf(key) {
		times = append(times, p.Joined, p.Told)
	}
	if p := tb.People.Get(key); p != nil && p.Answer != nil {
		times = append(times, p.Answer.At)
	}
	return slices.MaxFunc(times, time.Time.Compare)
}
