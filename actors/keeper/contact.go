package keeper

import (
	"cmp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// inContactOrder puts the addresses of a participant's contact first, in the contact's order, but those of the
// preferred method before the others.
func (d *Directory) inContactOrder(p *team.Participant, methods []tracking.Method) []tracking.Method {
	if len(methods) < 2 {
		return methods
	}
	if c := d.Registry.Contacts.Get(registry.ContactID(p.Owner)); c != nil {
		for i := range methods {
			methods[i].Preferred = methods[i].Kind == c.Prefers
		}
		position := func(m tracking.Method) int {
			if m.Preferred {
				return c.Position(m.Integration) - len(c.Links) - 1
			}
			if m.Kind == tracking.KindSystem {
				return len(c.Links)
			}
			return c.Position(m.Integration)
		}
		slices.SortStableFunc(methods, func(a, b tracking.Method) int { return position(a) - position(b) })
	}
	return methods
}

// Complete fills in a participant's name from the contact, and replaces a number that has been corrected.
func (d *Directory) Complete(p *team.Participant, methods []tracking.Method) *team.Participant {
	c := d.Registry.Contacts.Get(registry.ContactID(p.Owner))
	if c == nil {
		return p
	}
	complete := *p
	complete.Name = cmp.Or(p.Name, c.Name)
	replaced := func(phone string) bool {
		return slices.ContainsFunc(c.Replaced, func(old string) bool { return dials(phone, old) })
	}
	if len(c.Replaced) > 0 && (p.Phone == "" || replaced(p.Phone)) {
		complete.Phone = cmp.Or(collect.First(methods, func(m tracking.Method) bool { return isPhone(m) && !replaced(m.Contact) }).Contact, p.Phone)
	}
	return &complete
}

func isPhone(m tracking.Method) bool {
	return contract.ReachByKind(m.Kind).Address == event.AddressPhone && address.ResemblesPhone(m.Contact)
}

// minNationalDigits is the length from which a number without a country code identifies a phone.
const minNationalDigits = 7

// dials reports whether phone, which may lack its country code, is the given international number.
func dials(phone, number string) bool {
	digits := strings.TrimLeft(address.Key(phone), "0")
	return len(digits) >= minNationalDigits && strings.HasSuffix(address.Key(number), digits)
}

// readdress runs a Readdress. A corrected mobile number also replaces whatever number the planner was to call.
func (k *Keeper) readdress(cmd *Readdress) error {
	if len(cmd.Owner) > 0 {
		k.followCorrection(cmd)
		return nil
	}
	c := cmd.AddressChange
	c.Wrong = k.wrongAddress(cmd, k.w.Participants.ParticipantByID(cmd.Participant))
	if err := k.w.Reminder().Readdress(cmd.Participant, c, k.Now()); err != nil {
		return err
	}
	if m, _ := k.Directory().Describe(c.Right); c.Wrong != (tracking.Address{}) && isPhone(m) {
		for _, p := range k.w.Participants.Active() {
			if p.ID == cmd.Participant && p.Phone != "" {
				p.Phone = m.Contact
			}
		}
	}
	return nil
}

// followCorrection runs a Readdress that comes from another wedding.
func (k *Keeper) followCorrection(cmd *Readdress) {
	p := k.w.Participants.ParticipantOf(cmd.Owner)
	if p == nil { // the old links would work again if the supplier returned
		right, _ := k.Directory().Describe(cmd.Right)
		k.w.Reminder().Follow(cmd.Owner, cmd.Wrong, right, k.Now())
		return
	}
	for _, m := range k.Directory().Methods(k.w, p) {
		if m.Address == cmd.Right {
			k.w.Reminder().Follow(cmd.Owner, k.wrongAddress(cmd, p), m, k.Now())
		}
	}
}

// wrongAddress returns the address that a correction replaces. The repeat of an interrupted request does not know it,
// because the contact has already changed.
func (k *Keeper) wrongAddress(cmd *Readdress, p *team.Participant) tracking.Address {
	return cmp.Or(cmd.Wrong, k.w.Messenger().FormerAddress(k.w.Bind(k.Directory()), p, cmd.Right.Integration))
}
