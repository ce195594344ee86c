package contacts

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/language"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Errors of the methods that change contacts.
var (
	ErrNotFound = errors.New("there is no such contact")
	ErrExists   = errors.New("the owner already has a contact")
)

const (
	maxAddresses = 10 // addresses of a contact; if exceeded: field_invalid
	maxReplaced  = 10 // former phone numbers of a contact
)

// Create stores a new contact. If c has no owner, it gets a new supplierId. Create returns ErrExists if the owner has one.
func (s *Service) Create(ctx context.Context, by Editor, c Contact) (Contact, error) {
	if len(c.Owner) == 0 {
		c.Owner = map[string]string{facts.SupplierVar: event.AgencyID(by.Agency, "s0"+strings.ToLower(rand.Text()[:12]))} // the digit marks it as an ID in a channel
	}
	if err := s.checkAccess(by, c.Owner, by.tenant()); err != nil {
		return Contact{}, err
	}
	err := s.update(ctx, by, c.Owner, func(tx *transaction) error {
		if tx.before != nil {
			return ErrExists
		}
		return tx.become(c)
	})
	return s.Of(by, c.Owner), err
}

// Check returns the error that giving an owner's contact the values and further addresses in c would get. It stores nothing.
func (s *Service) Check(by Editor, c Contact) error {
	tx := s.load(by, c.Owner)
	if err := s.checkAccess(by, c.Owner, tx.after.ChargedTo); err != nil {
		return err
	}
	return tx.become(c)
}

func (s *Service) checkAccess(by Editor, owner map[string]string, chargedTo string) error {
	if err := s.CheckOwner(owner); err != nil {
		return err
	}
	if !by.manages(owner, chargedTo) {
		return &event.FieldError{Field: "owner", Reason: "the API key has no access to " + event.TenantOf(owner)}
	}
	return nil
}

// become gives the contact the values in c. It keeps the addresses that the owner already has.
func (tx *transaction) become(c Contact) error {
	return tx.change(func(current *Contact) error {
		*current, current.Addresses = c, append(slices.Clone(c.Addresses), missing(current.Addresses, c.Addresses, tx.by.Country)...)
		return nil
	})
}

// missing returns the addresses in all that listed lacks.
func missing(all, listed []ContactAddress, country string) []ContactAddress {
	return slices.DeleteFunc(slices.Clone(all), func(a ContactAddress) bool {
		return slices.ContainsFunc(listed, func(wanted ContactAddress) bool { return a.is(wanted, country) })
	})
}

// Change calls edit with a copy of a contact, and stores the result. It returns ErrNotFound, or the error of edit, which
// may be called more than once. The owner cannot change, and an address that is not managed cannot be removed.
func (s *Service) Change(ctx context.Context, by Editor, id string, edit func(*Contact) error) (Contact, error) {
	err := s.updateStored(ctx, by, id, func(tx *transaction) error { return tx.change(edit) })
	c, _ := s.Get(by, id)
	return c, err
}

// Remove deletes a contact and its managed addresses, or returns ErrNotFound. The owner's systems stay connected.
func (s *Service) Remove(ctx context.Context, by Editor, id string) error {
	return s.RemoveIf(ctx, by, id, func(*Contact) error { return nil })
}

// RemoveIf is like Remove, but deletes only a version of the contact that check accepts. It returns the error of check.
func (s *Service) RemoveIf(ctx context.Context, by Editor, id string, check func(*Contact) error) error {
	return s.updateStored(ctx, by, id, func(tx *transaction) error {
		if err := check(new(tx.contact())); err != nil {
			return err
		}
		tx.remove()
		return nil
	})
}

func (s *Service) updateStored(ctx context.Context, by Editor, id string, change func(*transaction) error) error {
	if err := s.registry.Contacts.Reconcile(ctx, id); err != nil { // ErrNotFound must mean that the addresses are gone too
		return err
	}
	record := s.registry.Contacts.Get(id)
	if record == nil {
		return ErrNotFound
	}
	return s.update(ctx, by, record.Owner, func(tx *transaction) error {
		if tx.before == nil || !by.manages(tx.after.Owner, tx.after.ChargedTo) {
			return ErrNotFound
		}
		return change(tx)
	})
}

func (tx *transaction) remove() {
	tx.removeAddresses(tx.contact().Addresses)
	tx.after.Pending.DeleteContact = true
}

// removeAddresses deletes those of some addresses that are managed.
func (tx *transaction) removeAddresses(all []ContactAddress) {
	for _, a := range all {
		if in := tx.integration(a.Integration); a.Managed && in != nil {
			tx.deleteIntegration(in, tx.ownMappings(in.ID))
		}
	}
}

// CheckOwner returns an *event.FieldError unless each of an owner's variables can appear in a channel.
func (s *Service) CheckOwner(owner map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(owner)) {
		if _, err := event.ParsePattern("{" + name + "}"); err != nil || !event.ValidSegment(name) || !event.ValidSegment(owner[name]) {
			return &event.FieldError{Field: "owner", Reason: fmt.Sprintf("%.80q=%.80q must be a variable's name and a channel segment, as in supplierId=42", name, owner[name])}
		}
	}
	return nil
}

func (tx *transaction) change(edit func(*Contact) error) error {
	p, err := tx.prepare(edit, nil)
	if err != nil {
		return err
	}
	tx.apply(p)
	if tx.before == nil {
		tx.mapAdopted(p)
	}
	return nil
}

// addressChange is a validated change of a contact.
type addressChange struct {
	before, after Contact
	order         []string // the integrations of the addresses in after
	added         []event.Integration
	removed       []ContactAddress
	channels      []string // for the added addresses
}

// prepare validates the result of edit. New addresses get the channels of the existing ones and the given
// channels, or else the default channels.
func (tx *transaction) prepare(edit func(*Contact) error, channels []string) (*addressChange, error) {
	p := &addressChange{before: tx.contact(), channels: channels}
	p.after, p.after.Addresses = p.before, slices.Clone(p.before.Addresses)
	if err := edit(&p.after); err != nil {
		return nil, err
	}
	c, r := &p.after, tx.after
	if err := c.check(); err != nil {
		return nil, err
	}
	r.Name, r.Role, r.Language, r.TimeZone, r.QuietFrom, r.QuietTo = c.Name, c.Role, c.Language, c.TimeZone, c.QuietHours.From, c.QuietHours.To
	for i, wanted := range c.Addresses {
		id, err := tx.resolve(p, wanted)
		if err == nil && slices.Contains(p.order, id) {
			err = &event.FieldError{Reason: fmt.Sprintf("%q is listed twice", wanted.Address)}
		}
		if err != nil {
			return nil, err.In(fmt.Sprintf("addresses[%d]", i))
		}
		p.order = append(p.order, id)
	}
	if len(p.added) > 0 && len(p.order) > maxAddresses {
		return nil, &event.FieldError{Field: "addresses", Reason: fmt.Sprintf("has %d items; the maximum is %d", len(p.order), maxAddresses)}
	}
	for _, a := range p.before.Addresses {
		for _, m := range tx.ownMappings(a.Integration) {
			p.channels = append(p.channels, m.Pattern)
		}
		switch {
		case slices.Contains(p.order, a.Integration):
		case !a.Managed:
			return nil, &event.FieldError{Field: "addresses", Reason: fmt.Sprintf(
				"%q is missing, but it is set in the integration %s, which an admin has created; keep it in the list, or delete that integration", a.Address, a.Integration)}
		case a.Verified && tx.by.Agency != "":
			return nil, errVerified(a.Address)
		default:
			p.removed = append(p.removed, a)
		}
	}
	if err := tx.setPreferred(p); err != nil {
		return nil, err
	}
	if len(p.channels) == 0 {
		p.channels = defaultChannels(tx.by.Channels, r.Owner)
	}
	slices.Sort(p.channels)
	p.channels = slices.DeleteFunc(slices.Compact(p.channels), func(pattern string) bool { return !tx.by.covers(pattern) })
	if len(p.added) > 0 && len(p.channels) == 0 {
		return nil, &event.FieldError{Field: "owner", Reason: fmt.Sprintf(
			"%s has no channel, so nothing would be sent; ask an admin to add a pattern with one of its variables to portal.channels", event.TenantOf(r.Owner))}
	}
	return p, nil
}

// check validates everything but the addresses, and puts the language in its usual form.
func (c *Contact) check() error {
	if c.Language != "" {
		tag, err := language.Parse(c.Language)
		if err != nil {
			return &event.FieldError{Field: "language", Reason: fmt.Sprintf("%.40q is not a language tag, such as de or en-GB", c.Language)}
		}
		c.Language = tag.String()
	}
	if _, err := time.LoadLocation(c.TimeZone); err != nil || c.TimeZone == "Local" {
		return &event.FieldError{Field: "timeZone", Reason: fmt.Sprintf("%.80q is not a time zone, such as Europe/Berlin", c.TimeZone)}
	}
	if c.QuietHours != (Hours{}) && c.TimeZone == "" {
		return &event.FieldError{Field: "timeZone", Reason: "is required with quiet hours; use a name such as Europe/Berlin"}
	}
	if w := c.preferences(); w.Check() != nil {
		return &event.FieldError{Field: "quietHours", Reason: fmt.Sprintf(
			"from %.20q and to %.20q must be two different times, such as 22:00 and 07:00", c.QuietHours.From, c.QuietHours.To)}
	}
	return nil
}

// preferences returns those of a new address.
func (c *Contact) preferences() Preferences {
	w := Preferences{Zone: c.TimeZone, Urgent: true}
	if c.QuietHours != (Hours{}) {
		w.Quiet = &event.QuietHours{From: c.QuietHours.From, To: c.QuietHours.To, TimeZone: c.TimeZone}
	}
	return w
}

// is reports whether a request's entry means the stored address a.
func (a *ContactAddress) is(wanted ContactAddress, country string) bool {
	parsed, _ := address.Parse(wanted.Address, country) // an admin's integration may have a list of addresses
	return (wanted.Address == a.Address || address.Same(parsed.Value, a.Address)) &&
		cmp.Or(wanted.Kind, a.Kind) == a.Kind && cmp.Or(wanted.Account, a.Account) == a.Account
}

// resolve returns the integration for an entry of a request. If there is none, it adds one to the change.
func (tx *transaction) resolve(p *addressChange, wanted ContactAddress) (id string, _ *event.FieldError) {
	for _, a := range p.before.Addresses {
		if a.is(wanted, tx.by.Country) {
			if id = a.Integration; !slices.Contains(p.order, id) {
				break
			}
		}
	}
	if id != "" {
		return id, nil
	}
	parsed, err := address.Parse(wanted.Address, tx.by.Country)
	if err != nil {
		return "", &event.FieldError{Reason: err.Error()}
	}
	account, invalid := tx.chooseAccount(wanted, parsed)
	if invalid != nil {
		return "", invalid
	}
	for i := range p.added {
		if in := &p.added[i]; in.Account == account.ID && address.Same(setting(in, settingTo), parsed.Value) {
			return in.ID, nil
		}
	}
	to, _ := readAddress(account.Vendor, wanted.Address, tx.by.Country) // chooseAccount has checked it
	p.added = append(p.added, tx.newIntegration(account, to))
	return p.added[len(p.added)-1].ID, nil
}

// defaultChannels returns the patterns that contain one of the owner's variables, with their values filled in.
func defaultChannels(patterns []string, owner map[string]string) (all []string) {
	for _, pattern := range patterns {
		segments := strings.Split(pattern, ":")
		for name, value := range owner {
			if at := slices.Index(segments, "{"+name+"}"); at >= 0 {
				segments[at] = value
			}
		}
		if filled := strings.Join(segments, ":"); filled != pattern {
			all = append(all, filled)
		}
	}
	return all
}

// apply changes the transaction's addresses to those of a change.
func (tx *transaction) apply(p *addressChange) {
	for i := range p.added {
		tx.add(p, &p.added[i])
	}
	for _, a := range p.before.Addresses {
		if a.Managed && slices.Contains(p.order, a.Integration) {
			tx.adjust(p, tx.integration(a.Integration))
		}
	}
	for _, a := range p.removed {
		tx.noteReplaced(a.Address, "")
	}
	for _, id := range p.order {
		tx.link(id)
		tx.noteReplaced("", setting(tx.integration(id), settingTo))
	}
	rank := func(l registry.ContactLink) uint { return uint(slices.Index(p.order, l.Integration)) } // systems go last
	slices.SortStableFunc(tx.after.Links, func(a, b registry.ContactLink) int { return cmp.Compare(rank(a), rank(b)) })
	tx.create = true
	tx.removeAddresses(p.removed)
}

// add adds a new address. If it replaces one of the same kind, it keeps the choices that the owner made for that one.
func (tx *transaction) add(p *addressChange, in *event.Integration) {
	w := p.after.preferences()
	if at := slices.IndexFunc(p.removed, func(a ContactAddress) bool { return a.Account == in.Account }); at >= 0 {
		if old := tx.ownMappings(p.removed[at].Integration); len(old) > 0 {
			w = p.adjusted(preferencesOf(&old[0]))
		}
	}
	tx.putIntegration(in)
	tx.link(in.ID).Own = true
	for _, pattern := range p.channels {
		tx.addMapping(in, w.mapping(in.ID, tx.by), pattern)
	}
}

// adjusted applies a change of the contact's quiet hours or time zone to an address's preferences.
func (p *addressChange) adjusted(w Preferences) Preferences {
	switch {
	case p.after.QuietHours != p.before.QuietHours:
		w.Quiet = p.after.preferences().Quiet
	case p.after.TimeZone != p.before.TimeZone && p.after.TimeZone != "" && w.Quiet != nil:
		w.Quiet = &event.QuietHours{From: w.Quiet.From, To: w.Quiet.To, TimeZone: p.after.TimeZone}
	}
	return w
}

// adjust applies the changed fields of a contact to one of its addresses. The owner's other choices remain.
func (tx *transaction) adjust(p *addressChange, in *event.Integration) {
	for _, m := range tx.ownMappings(in.ID) {
		was := preferencesOf(&m)
		if w := p.adjusted(was); w.Quiet != was.Quiet {
			t := w.target(in.ID)
			m.Targets[0].QuietHours, m.Targets[0].Critical = t.QuietHours, t.Critical
			tx.putMapping(in, m)
		}
	}
	changed := *in
	if p.after.Language != p.before.Language {
		tx.setLanguage(&changed, p.after.Language)
	}
	if p.after.TimeZone != p.before.TimeZone {
		setSetting(&changed, settingZone, p.after.TimeZone)
	}
	if !slices.Equal(changed.Settings, in.Settings) {
		tx.putIntegration(&changed)
	}
}

// noteReplaced records that the planner must no longer call old, and may call current. Either may be empty.
func (tx *transaction) noteReplaced(old, current string) {
	all := tx.after.Replaced
	if number, err := address.ParsePhone(old, ""); err == nil && !slices.Contains(all, number.Value) {
		all = append(all, number.Value)
	}
	all = slices.DeleteFunc(all, func(number string) bool { return address.Same(number, current) })
	tx.after.Replaced = all[max(0, len(all)-maxReplaced):]
}
