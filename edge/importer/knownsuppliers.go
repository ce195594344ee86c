package importer

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/service/participants"
)

// knownSuppliers indexes the directory, so that an import need not compare each row with all of it. Its lists keep the directory's
// order. The zero value is empty.
type knownSuppliers struct {
	byAddress map[string][]participants.Participant // see address.Key
	byName    map[string][]participants.Participant // see wedding.Fold
	reachable map[string]bool                       // by owner
}

func indexSuppliers(directory []participants.Participant) knownSuppliers {
	k := knownSuppliers{byAddress: map[string][]participants.Participant{}, byName: map[string][]participants.Participant{}, reachable: map[string]bool{}}
	for _, p := range directory {
		name := facts.Fold(p.Name)
		k.byName[name] = append(k.byName[name], p)
		for _, text := range []string{p.Email, p.Mobile} {
			if text != "" {
				key := address.Key(text)
				k.byAddress[key] = append(k.byAddress[key], p)
				k.reachable[facts.Owner(p.Owner).String()] = true
			}
		}
	}
	return k
}

// candidates returns the suppliers among whom [Suppliers.Recognize] may find p. country is for a national number.
func (k knownSuppliers) candidates(p participants.Participant, country string) []participants.Participant {
	text := p.Email
	if text == "" {
		mobile, _ := address.ParsePhone(p.Mobile, country) // an invalid number matches nobody
		text = mobile.Value
	}
	return slices.Concat(k.byAddress[address.Key(text)], k.byName[facts.Fold(p.Name)])
}
