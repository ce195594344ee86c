package actors

import "github.com/wedsync/wedsync/actors/planning/gate"

// Gate returns the check for the events from outside that would change a wedding.
func (s *System) Gate(types gate.Types) *gate.Gate {
	return &gate.Gate{Weddings: s.weddings, Types: types}
}
