package actors

import "github.com/wedsync/wedsync/actors/planning/contacts"

// Contacts returns the directory of people and businesses.
func (s *System) Contacts() *contacts.Service { return s.contacts }
