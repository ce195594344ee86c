package messaging

import (
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// The states that only a [ReportedState] has.
const (
	stateUnconfirmed tracking.State = "unconfirmed" // NotNotified, StatePending or Delivered
	stateRemoved     tracking.State = "removed"
)

// ReportedState is the part of a participant's row that a product keeps in its own database. It leaves out the progress of
// deliveries, which changes several times with every message.
type ReportedState struct {
	Person   string         `json:"person"` // see Participant.PersonKey
	State    tracking.State `json:"state"`
	Reason   string         `json:"reason,omitempty"`
	Need     brief.Need     `json:"need"`
	Unread   int            `json:"unread,omitempty"`
	Answered int64          `json:"answered,omitempty"` // when the person gave the answer that counts, in Unix microseconds
}

// StateChange is the content of a notice of the kind NoticeStanding.
type StateChange struct {
	ReportedState
	Participant string         `json:"participant"`
	Previous    tracking.State `json:"previous,omitempty"`
	// Sequence rises with each change. It follows the clock, so that it also rises after a deletion or a restore.
	Sequence int64 `json:"sequence"`
}

// ReportedStates is what a wedding has reported about its participants.
type ReportedStates struct {
	Standings map[string]ReportedState `json:"standings,omitempty"` // by the participant's ID
	Scope     string                   `json:"scope"`               // see wedding.Wedding.reportScope
	Sequence  int64                    `json:"sequence"`
}

// ReportStates adds a notice for each participant whose state differs from the one last reported. If there is no room for
// more notices, a later call continues.
//
// restored is the time of a restore that awaits review, or zero. The product may then know more than the wedding, so only removals and
// later answers are reported.
func (ms *Messenger) ReportStates(dir reach.Directory, m *ReportedStates, scope string, restored, now time.Time) {
	if scope != m.Scope {
		m.Scope = scope
		for id := range m.Standings {
			m.doubt(id)
		}
	}
	current, answerOf := ms.currentStates(dir, m)
	for _, id := range slices.Sorted(maps.Keys(current)) {
		certain := restored.IsZero() || current[id].State == stateRemoved || max(current[id].Answered, m.Standings[id].Answered) > restored.UnixMicro()
		changed := current[id] != m.Standings[id]
		if certain && changed && !ms.Queue.Crowded() {
			ms.reportState(m, id, current[id], answerOf[id], now)
		}
	}
}

// currentStates returns the state and the answer of each participant who is active or was last reported as active, by ID.
func (ms *Messenger) currentStates(dir reach.Directory, m *ReportedStates) (map[string]ReportedState, map[string]*answers.Answer) {
	states, answerOf := map[string]ReportedState{}, map[string]*answers.Answer{}
	for id, reported := range m.Standings {
		states[id] = ReportedState{Person: reported.Person, State: stateRemoved, Need: brief.NeedRemoved}
	}
	index := ms.Table.rowIndex()
	for _, p := range ms.Team.Active() {
		row := ms.Table.participantRow(dir, p, dir.Methods(p), index)
		s := ReportedState{Person: row.Person, State: row.State, Reason: row.Reason, Need: ms.Snapshot.Brief(row.Person).Need, Unread: row.Unread}
		if row.Cancellation != nil {
			row.State = tracking.BookingCancelled
		}
		switch row.State {
		case tracking.BookingCancelled: // products store a fixed set of states
			s.State, s.Reason = tracking.Declined, string(tracking.BookingCancelled)
		case tracking.NotNotified, tracking.StatePending, tracking.Delivered:
			s.State, s.Reason = stateUnconfirmed, ""
		case tracking.StateConfirmed:
			answerOf[p.ID] = row.Answer
		case tracking.Declined:
			answerOf[p.ID] = row.Decline
		case tracking.Unreachable, tracking.Failed:
		}
		if a := answerOf[p.ID]; a != nil {
			s.Answered = a.At.UnixMicro()
		}
		states[p.ID] = s
	}
	return states, answerOf
}

func (ms *Messenger) reportState(m *ReportedStates, id string, s ReportedState, answer *answers.Answer, now time.Time) {
	m.Sequence = max(m.Sequence+1, now.UnixMicro())
	change := &StateChange{ReportedState: s, Participant: id, Previous: m.Standings[id].State, Sequence: m.Sequence}
	ms.Queue.Add(Notice{Kind: NoticeStanding, Person: s.Person, Answer: answer, Standing: change, At: now})
	collect.Put(&m.Standings, id, s)
	if s.State == stateRemoved {
		delete(m.Standings, id)
	}
}

// Recover adopts the scope that follows a restore. The states are reported again, except for answers: the product has those or newer ones.
func (m *ReportedStates) Recover(scope string) {
	m.Scope = scope
	for id, s := range m.Standings {
		if s.Answered == 0 {
			m.doubt(id)
		}
	}
}

// doubt makes the wedding report a participant's state again. No current state has an empty Need.
func (m *ReportedStates) doubt(id string) {
	s := m.Standings[id]
	s.Need = ""
	m.Standings[id] = s
}
