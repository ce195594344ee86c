package people

import (
	"encoding/json"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// times is what a supplier must know. The ceremony is zero if it does not concern her.
type times struct {
	ceremony time.Time
	fixed    string
	offset   int
}

func (p *supplier) id() string { return p.owner[wedding.SupplierVar] }

func (s *story) timesOf(p *supplier) times {
	if p.item.After == "" {
		return times{fixed: p.item.Time}
	}
	return times{ceremony: s.start, offset: p.item.Offset}
}

// book announces the wedding with its suppliers and their items.
func (s *story) book(start time.Time) {
	ceremony := &wedding.Item{Title: "Ceremony"}
	items := map[string]*wedding.Item{wedding.Ceremony: ceremony}
	for _, p := range s.suppliers {
		if invalid := s.w.SetParticipant(wedding.Participant{ID: p.id(), Owner: p.owner}, s.now); invalid != nil {
			panic(invalid)
		}
		if items[p.id()] = &p.item; p.item.After != "" {
			ceremony.Participants = append(ceremony.Participants, p.id())
		}
	}
	changes := must(s.w.EditItems(items, nil))
	s.start, changes[wedding.FactStart] = start, must(json.Marshal(start))
	s.publish(changes)
}

func (s *story) moveCeremony(start time.Time) {
	s.start = start
	s.publish(wedding.Changes{wedding.FactStart: must(json.Marshal(start))})
}

// moveItem moves a supplier's item by half an hour, or back.
func (s *story) moveItem(p *supplier) {
	if p.item.After == "" {
		p.item.Time = map[string]string{"09:00": "08:30", "08:30": "09:00"}[p.item.Time]
	} else {
		p.item.Offset = map[int]int{-60: -90, -90: -60}[p.item.Offset]
	}
	s.publish(must(s.w.EditItems(map[string]*wedding.Item{p.id(): &p.item}, nil)))
}

// publish applies changes, and mails them to the suppliers whom the wedding considers affected.
func (s *story) publish(changes wedding.Changes) {
	for _, a := range must(s.w.Announce(changes)) {
		s.seq++
		st := &wedding.Statement{IDs: []string{s.w.ID}, Source: "api"}
		intent := &event.Intent{Wedding: s.w.ID, Repeats: a.Repeats, Items: a.Items, Derived: a.Derived}
		st.Read(&event.Event{Type: a.Type, Seq: s.seq, AcceptedAt: s.now, Payload: a.Payload, Intent: intent}, nil)
		s.w.Merge(s.now, st)
		for _, p := range s.suppliers {
			s.route(p, st)
		}
	}
	s.wake()
}

func (s *story) route(p *supplier, st *wedding.Statement) {
	if now := s.timesOf(p); now != p.current {
		p.current, p.changed, p.told = now, s.now, times{}
		if s.w.Decline(p.owner.String()) == event.DeclinedThisDate {
			p.told = now // the planner still sees the decline
		}
	}
	if len(p.methods) == 0 {
		return
	}
	to := p.methods[0].Address
	if verdict := s.w.Route(s, []wedding.Address{to}, p.owner, st, s.now); verdict.Skip == "" {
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
