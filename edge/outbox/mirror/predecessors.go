package mirror

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// predecessors returns the removed suppliers who share an address with a newcomer, as when a supplier's key has changed.
func (m *mirror) predecessors(ctx context.Context, newcomers []string) (suppliers []string, _ error) {
	if m.AwaitMessages == nil {
		return nil, nil
	}
	w, err := m.read(ctx)
	if err != nil {
		return nil, err
	}
	var arriving []string
	for _, p := range w.Participants.Active() {
		if slices.Contains(newcomers, p.ID) {
			arriving = append(arriving, addressesOf(m.Contacts.Of(contacts.Editor{}, p.Owner))...)
		}
	}
	isArriving := func(address string) bool { return slices.Contains(arriving, address) }
	for _, p := range w.Participants {
		hasLeft := w.Participants.ParticipantOf(p.Owner) == nil
		if hasLeft && slices.ContainsFunc(addressesOf(m.Contacts.Of(contacts.Editor{}, p.Owner)), isArriving) {
			suppliers = append(suppliers, p.Owner[facts.SupplierVar])
		}
	}
	return suppliers, nil
}
