package people

import (
	"encoding/json"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// times is what a supplier must know. The ceremony is zero if it does not concern her.
type times struct {
	ceremony time.Time
	fixed    string
	offset   int
}

func (p *supplier) id() string { return p.owner[facts.SupplierVar] }

func (s *story) timesOf(p *supplier) times {
	if p.item.After == "" {
		return times{fixed: p.item.Time}
	}
	return times{ceremony: s.start, offset: p.item.Offset}
}

// book announces the wedding with its suppliers and their items.
func (s *story) book(start time.Time) {
	ceremony := &runsheet.Item{Title: "Ceremony"}
	items := map[string]*runsheet.Item{facts.Ceremony: ceremony}
	for _, p := range s.suppliers {
		if invalid := s.w.Staffing().Set(team.Participant{ID: p.id(), Owner: p.owner}, s.now); invalid != nil {
			panic(invalid)
		}
		if items[p.id()] = &p.item; p.item.After != "" {
			ceremony.Participants = append(ceremony.Participants, p.id())
		}
	}
	changes := must(s.w.Schedule().EditItems(items, nil))
	s.start, changes[facts.Start] = start, must(json.Marshal(start))
	s.publish(changes)
}

func (s *story) moveCeremony(start time.Time) {
	s.start = start
	s.publish(facts.Changes{facts.Start: must(json.Marshal(start))})
}

// moveItem moves a supplier's item by half an hour, or back.
func (s *story) moveItem(p *supplier) {
	if p.item.After == "" {
		p.item.Time = map[string]string{"09:00": "08:30", "08:30": "09:00"}[p.item.Time]
	} else {
		p.item.Offset = map[int]int{-60: -90, -90: -60}[p.item.Offset]
	}
	s.publish(must(s.w.Schedule().EditItems(map[string]*runsheet.Item{p.id(): &p.item}, nil)))
}

// publish applies changes, and mails them to the suppliers whom the wedding considers affected.
func (s *story) publish(changes facts.Changes) {
	for _, a := range must(s.w.Editor().Announce(changes)) {
		s.seq++
		st := &facts.Statement{IDs: []string{s.w.ID}, Source: "api"}
		intent := &event.Intent{Wedding: s.w.ID, Repeats: a.Repeats, Items: a.Items, Derived: a.Derived}
		st.Read(&event.Event{Type: a.Type, Seq: s.seq, AcceptedAt: s.now, Payload: a.Payload, Intent: intent}, nil)
		s.w.Merge(s.now, st)
		for _, p := range s.suppliers {
			s.route(p, st)
		}
	}
	s.wake()
}

func (s *story) route(p *supplier, st *facts.Statement) {
	if now := s.timesOf(p); now != p.current {
		p.current, p.changed, p.told = now, s.now, times{}
		if s.w.Book().Decline(p.owner.String()) == event.DeclinedThisDate {
			p.told = now // the planner still sees the decline
		}
	}
	if len(p.methods) == 0 {
		return
	}
	to := p.methods[0].Address
	if verdict := s.w.Route(s, []tracking.Address{to}, p.owner, st, s.now); verdict.Skip == "" {
		s.send(p, to, verdict.Content)
	}
}

// must panics if the wedding refuses a change, because the story makes only valid ones.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
