package replies

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// maxReplyWeddings limits the upcoming weddings on which one reply appears; if exceeded: it appears on the nearest, and a plain yes does not confirm.
const maxReplyWeddings = 200

// membership is a person's place in a wedding.
type membership struct {
	w   *wedding.Wedding
	row messaging.Row

	left    time.Time // when the person was removed; row then has only Person and Methods
	version uint64    // for answers.Remark.Version
}

// removalAnswered is how long after a removal a reply may be about it, although the person has other weddings.
const removalAnswered = 7 * 24 * time.Hour

// upcoming reports false if the wedding is over, or the person has acknowledged its cancellation or was removed some time ago.
func (at membership) upcoming(now time.Time) bool {
	calledOff := at.w.Facts.Status() == facts.Cancelled && at.row.Answer != nil
	longGone := !at.left.IsZero() && now.Sub(at.left) > removalAnswered
	return !at.w.Snapshot().Over(now) && !calledOff && !longGone
}

// sender is an address that has written to an integration.
type sender struct {
	*Service
	directory *keeper.Directory
	receiver  *event.Integration
	spellings []string
}

func (s *Service) sender(receiver *event.Integration, from string) *sender {
	return &sender{s, s.Weddings.Directory(), receiver, spellings(from)}
}

// optionalDigit matches the numbers of Brazil, Mexico and Argentina, which WhatsApp reports with or without the digit
// that marks a mobile phone. The digit belongs between the two groups.
var optionalDigit = map[string]*regexp.Regexp{
	"9": regexp.MustCompile(`^(55\d\d)9?([6-9]\d{7})$|^(54)9?(\d{10})$`),
	"1": regexp.MustCompile(`^(52)1?(\d{10})$`),
}

// spellings returns the addresses to which wedsync may have written if a vendor reports this one.
func spellings(reported string) []string {
	for digit, number := range optionalDigit {
		if key := address.Key(reported); number.MatchString(key) {
			return []string{number.ReplaceAllString(key, "+$1$3$2$4"), number.ReplaceAllString(key, "+${1}${3}"+digit+"$2$4")}
		}
	}
	return []string{reported}
}

// is reports whether an address is the sender's.
func (s *sender) is(contact string) bool {
	return slices.ContainsFunc(s.spellings, func(own string) bool { return address.Same(own, contact) })
}

// hears reports whether the receiver may speak for an integration.
func (s *sender) hears(integration string) bool {
	entry, ok := s.Registry.Lookup(integration)
	return ok && s.Weddings.AddressBook().Vouches(s.receiver, &entry.Integration)
}

// uses reports whether a method reaches the sender.
func (s *sender) uses(m tracking.Method) bool {
	own := m.Contact == "" && m.Integration == s.receiver.ID && s.spellings[0] == "" // such as Slack's incoming webhook
	return (own || s.is(m.Contact)) && s.hears(m.Integration)
}

// membershipsIn returns a membership for each person in a wedding whom the sender's address reaches or, if there is none, for
// a removed participant whom it has reached.
func (s *sender) membershipsIn(w *wedding.Wedding) (all []membership) {
	for _, row := range w.Rows(s.directory) {
		listed := slices.ContainsFunc(all, func(other membership) bool { return other.row.Person == row.Person })
		if row.Person != "" && !listed && slices.ContainsFunc(row.Methods, s.uses) {
			all = append(all, membership{w: w, row: row})
		}
	}
	for _, r := range w.Recipients {
		at := slices.IndexFunc(w.Participants, func(p *team.Participant) bool { return p.Owner.Includes(r.Owner) })
		if at < 0 || len(all) > 0 || w.Participants.ParticipantOf(r.Owner) != nil {
			continue
		}
		if m, _ := s.directory.Describe(r.Address); s.uses(m) {
			p := w.Participants[at]
			all = append(all, membership{w: w, row: messaging.Row{Person: p.PersonKey(), Methods: []tracking.Method{m}}, left: p.Removed})
		}
	}
	return all
}

// integrations returns those that the receiver may speak for, and whose settings have the sender's address.
func (s *sender) integrations() (all []*event.Integration) {
	ids := []string{s.receiver.ID}
	for _, spelling := range s.spellings {
		if spelling != "" {
			ids = append(ids, s.Registry.Mentioning(s.receiver.Vendor, spelling)...)
		}
	}
	add := func(id string) bool {
		entry, ok := s.Registry.Lookup(id)
		ok = ok && slices.ContainsFunc(s.Weddings.Addresses(&event.Delivery{Integration: id}), func(a tracking.Address) bool {
			m, _ := s.directory.Describe(a)
			return s.uses(m)
		})
		if ok {
			all = append(all, &entry.Integration)
		}
		return ok
	}
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		if add(id) {
			for _, user := range s.Registry.AccountUsers(id) { // it may have no address of its own
				add(user)
			}
		}
	}
	return all
}

// candidates returns the index entries of the weddings that may have the sender: those of the owners who have the
// address, and those with a channel that a mapping routes there.
func (s *sender) candidates(ctx context.Context) ([]*wedding.Entry, error) {
	var owners []facts.Owner
	var unowned []*event.Integration
	for _, in := range s.integrations() {
		if len(in.Owner) > 0 {
			owners = append(owners, in.Principal())
		} else {
			unowned = append(unowned, in)
		}
	}
	patterns := s.Registry.PatternsTo(func(t event.Target) bool {
		return slices.ContainsFunc(t.Recipients, s.is) || len(t.Recipients) == 0 && slices.ContainsFunc(unowned, func(in *event.Integration) bool {
			return t.Integration == in.ID || t.Category == in.Category
		})
	})
	if len(owners)+len(patterns) == 0 {
		return nil, nil
	}
	routed := func(channel string) bool {
		return slices.ContainsFunc(patterns, func(p event.Pattern) bool { _, ok := p.Match(channel); return ok })
	}
	onDashboard := func(owner string) bool {
		id, _ := strings.CutPrefix(owner, facts.SupplierVar+"=")
		return slices.ContainsFunc((&team.Participant{Owner: facts.Owner{facts.SupplierVar: id}}).ChannelsOrDefault(), routed)
	}
	hasLeft := func(owner string) bool {
		return slices.ContainsFunc(owners, func(o facts.Owner) bool { return o.String() == owner }) || onDashboard(owner)
	}
	return s.Weddings.Index.FindCurrent(ctx, wedding.Query{Match: func(e *wedding.Entry) bool {
		if slices.ContainsFunc(owners, e.Admits) || slices.ContainsFunc(e.Left, hasLeft) {
			return true
		}
		return len(patterns) > 0 && (slices.ContainsFunc(e.Channels, routed) || slices.ContainsFunc(e.Owners, onDashboard))
	}})
}

// memberships returns the sender's memberships in upcoming weddings or, if there are none, in the latest wedding. complete is false
// if there were too many to read.
func (s *sender) memberships(ctx context.Context) (all []membership, complete bool, err error) {
	entries, err := s.candidates(ctx)
	if err != nil {
		return nil, false, err
	}
	now := s.Now()
	recently := now.AddDate(0, 0, -7).Format(time.DateOnly) // a wedding can last several days
	first := slices.IndexFunc(entries, func(e *wedding.Entry) bool { return e.Day() == "" || e.Day() >= recently })
	if first < 0 {
		first = len(entries)
	}
	var latest []membership
	for _, e := range entries[first:min(first+maxReplyWeddings, len(entries))] {
		found, err := s.membershipsAt(ctx, e)
		switch {
		case err != nil:
			return nil, false, err
		case len(found) == 0:
		case !found[0].upcoming(now):
			latest = found
		default:
			all = append(all, found...)
		}
	}
	for i := first - 1; i >= max(first-maxReplyWeddings, 0) && len(all)+len(latest) == 0 && err == nil; i-- {
		latest, err = s.membershipsAt(ctx, entries[i])
	}
	if len(all) == 0 {
		all = latest
	}
	return all, len(entries)-first <= maxReplyWeddings, err
}

func (s *sender) membershipsAt(ctx context.Context, e *wedding.Entry) ([]membership, error) {
	w, err := s.Weddings.At(ctx, e.Key)
	if _, damaged := errors.AsType[*keeper.UndecodableError](err); damaged { // it must not keep the reply from the other weddings
		return nil, nil
	}
	if w == nil {
		return nil, err
	}
	return s.membershipsIn(w), nil
}

// inUnknownChannel reports whether the receiver's own channel may be the one in which the reply was written. Slack
// reports a channel's ID, but an integration may know only its name, or nothing.
func (s *sender) inUnknownChannel() (own string, ok bool) {
	own = s.Weddings.AddressBook().ContactAt(s.receiver, tracking.Address{})
	return own, contract.ReachOf(s.receiver.Category).Address == event.AddressChannel && (own == "" || own[0] == '#')
}
