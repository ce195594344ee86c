package reach

import (
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Directory knows the current integrations, mappings and contacts, as they apply to one wedding.
type Directory interface {
	// Methods returns the ways in which mappings reach a participant, in order of preference.
	Methods(p *team.Participant) []tracking.Method
	// Describe returns the method at an address, if the address exists.
	Describe(a tracking.Address) (tracking.Method, bool)
	// Exists reports false for a deleted integration, and for one that forwards to a channel.
	Exists(a tracking.Address) bool
	// Complete returns a participant with the details that follow from the contact. The result may be p.
	Complete(p *team.Participant, methods []tracking.Method) *team.Participant
}

// MethodsOf returns the contact methods of all of a person's roles.
func MethodsOf(dir Directory, roles []*team.Participant) (methods []tracking.Method) {
	for _, role := range roles {
		for _, m := range dir.Methods(role) {
			if !tracking.HasMethod(methods, m.Address) {
				methods = append(methods, m)
			}
		}
	}
	return methods
}
