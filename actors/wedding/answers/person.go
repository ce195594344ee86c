package answers

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// People has a wedding's people, by key.
type People map[string]*Person

// Get returns a person, or nil if nothing is stored for the key.
func (ps *People) Get(key string) *Person { return (*ps)[key] }

// Person holds what somebody has been asked and has answered. A person is a participant's owner, in all of their
// roles, or else one recipient.
type Person struct {
	Answer   *Answer           `json:"answer,omitempty"`
	Values   map[string]string `json:"values,omitempty"`   // by fact, the values that the answer is about
	Version  uint64            `json:"version,omitempty"`  // 1 plus the version that the answer was given to
	Outdated bool              `json:"outdated,omitempty"` // the person has heard of other values since
	Declined string            `json:"declined,omitempty"` // the start that the person last declined
	Objected time.Time         `json:"objected,omitzero"`  // when the person last declined or answered "maybe"

	Spared map[string]*minorRun `json:"spared,omitempty"` // by fact, the latest changes if they were minor for the person
	Named  []string             `json:"named,omitempty"`  // facts that the person must confirm only because a change has said so

	Question string            `json:"question,omitempty"` // identifies the values that the person was last asked about
	AskedAt  time.Time         `json:"askedAt,omitzero"`   // when the first message about them arrived
	Chase    *ReminderProgress `json:"chase,omitempty"`
	Resent   resentLink        `json:"resent,omitzero"`
	Missed   string            `json:"missed,omitempty"` // identifies the last values that could not be sent at all

	Pace        Pace `json:"pace,omitzero"`         // of the notices about the person's answers
	Unannounced bool `json:"unannounced,omitempty"` // the notice about Answer is waiting
	Unrelayed   bool `json:"unrelayed,omitempty"`   // the notice about the last remark is waiting

	Revoked []uint64 `json:"revoked,omitempty"` // a mailbox's tag for each time that its tokens were revoked
}

// Ensure returns the person with a key, whom it adds if necessary.
func (ps *People) Ensure(key string) *Person {
	if ps.Get(key) == nil {
		collect.Put(ps, key, &Person{})
	}
	return ps.Get(key)
}

// Outdate makes a person answer again.
func (ps *People) Outdate(key string) {
	if p := ps.Get(key); p != nil {
		p.Outdated = true
	}
}

// Answered reports whether the person's answer is about the given values. p may be nil.
func Answered(p *Person, asked map[string]string) bool {
	if p == nil || p.Answer == nil || p.Outdated {
		return false
	}
	for name, value := range asked {
		if !p.accepts(name, value) {
			return false
		}
	}
	return true
}

// accepts reports whether the person's answer is about a value, or only minor changes have led to it since.
func (p *Person) accepts(name, value string) bool {
	then, ok := p.Values[name]
	switch {
	case name == facts.Date:
		then = facts.DateOf(p.Values[facts.Start])
	case ok:
	case slices.Contains(p.Named, name):
		return false
	case p.Version == 0 && (name == facts.SetupTime || name == facts.TimeZone): // earlier releases did not ask about these
		return true
	}
	return facts.Same(name, then, value) || p.Spared[name].covers(name, then, value)
}

// ConfirmedRemotely reports whether the person's answer is a yes that the planner did not record. p may be nil.
func ConfirmedRemotely(p *Person) bool {
	if p == nil || p.Answer == nil {
		return false
	}
	return !p.Answer.Declined && p.Answer.Via != ViaPhone
}

// NoteMisinformed makes a person answer again after being told a wrong value of a fact that the answer was about.
func (ps *People) NoteMisinformed(key, name string, at time.Time) {
	p := ps.Get(key)
	if p == nil || p.Answer == nil || !at.After(p.Answer.At) {
		return
	}
	if _, answered := p.Values[name]; answered {
		p.Outdated = true
	}
}
