package messaging

import (
	"cmp"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Table makes the rows that show who has the current facts, and who has confirmed them. It changes nothing. All fields are required.
type Table struct {
	Snapshot   *brief.Snapshot
	Facts      facts.Set
	Team       team.Team
	Recipients *tracking.Recipients
	Tracker    *tracking.Tracker
	People     *answers.People
	Remarks    answers.Remarks
	Book       *answers.Book
}

// Directory adds what the whole table needs to a [reach.Directory].
type Directory interface {
	reach.Directory
	// Mapped reports whether any mapping may route the wedding to an integration.
	Mapped(integration string) bool
	// PossibleDuplicates returns the similar weddings that have sent any of the wedding's participants away.
	PossibleDuplicates() []PossibleDuplicate
}

// rowIndex holds what all rows of a wedding need, so that it is computed once.
type rowIndex struct {
	facts      []string                         // the sorted names
	recipients map[string][]*tracking.Recipient // by person
}

func (tb *Table) rowIndex() *rowIndex {
	index := &rowIndex{facts: tb.Facts.Names(), recipients: make(map[string][]*tracking.Recipient, len(*tb.Recipients))}
	for _, r := range *tb.Recipients {
		key := tb.Tracker.PersonKey(r)
		index.recipients[key] = append(index.recipients[key], r)
	}
	return index
}

// Rows returns a row for each participant, other person and system, with problems first.
func (tb *Table) Rows(dir Directory) []Row {
	rows := make([]Row, 0, len(tb.Team))
	index, systems := tb.rowIndex(), map[tracking.Address]*team.Participant{}
	for _, p := range tb.Team.Active() {
		methods := dir.Methods(p)
		row := tb.participantRow(dir, dir.Complete(p, methods), methods, index)
		if row.Cancellation != nil {
			row.State = tracking.BookingCancelled
		}
		rows = append(rows, row)
		for _, m := range methods {
			if _, listed := systems[m.Address]; m.Kind == tracking.KindSystem && !listed {
				systems[m.Address] = p
				rows = append(rows, tb.recipientRow(tb.Recipients.Peek(m.Address), m, p, index))
			}
		}
	}
	for _, r := range *tb.Recipients {
		p := tb.Team.ParticipantOf(r.Owner)
		hasRow := systems[r.Address] != nil || p != nil && r.Personal
		if hasRow || !tb.Snapshot.Admits(r.Owner) {
			continue
		}
		if m, ok := dir.Describe(r.Address); ok {
			if row := tb.recipientRow(r, m, p, index); p != nil || !disconnected(dir, &row) {
				rows = append(rows, row)
			}
		}
	}
	tb.markUnverified(rows)
	tb.flagSentAway(dir, rows)
	slices.SortStableFunc(rows, func(a, b Row) int {
		return cmp.Or(b.urgency()-a.urgency(), tracking.Rank(a.State)-tracking.Rank(b.State), cmp.Compare(a.Kind, b.Kind))
	})
	return rows
}

// disconnected reports whether a row lacks values only because an admin has removed every mapping to its integration.
func disconnected(dir Directory, row *Row) bool {
	onlyLacksValues := row.State == tracking.NotNotified && row.Unread == 0
	return onlyLacksValues && !dir.Mapped(row.Integration)
}

// participantRow returns a row whose state follows from the messages and the answer, even if the participant's bookings are cancelled.
func (tb *Table) participantRow(dir reach.Directory, p *team.Participant, methods []tracking.Method, index *rowIndex) Row {
	key := p.PersonKey()
	row := Row{
		ID: p.ID, Kind: tracking.KindParticipant, Name: cmp.Or(p.Name, p.ID), Role: p.Role,
		Participant: p.ID, Phone: p.Phone, Methods: methods, Person: key,
	}
	personal := slices.DeleteFunc(slices.Clone(methods), func(m tracking.Method) bool { return m.Kind == tracking.KindSystem })
	recipients := tb.inUse(dir, index.recipients[key], personal)
	if len(personal) == 0 { // all that the participant knows is in their systems
		personal = methods
		for _, m := range methods {
			recipients = append(recipients, tb.Recipients.At(m))
		}
	}
	b := tb.Snapshot.Brief(key)
	booked := *p
	booked.Bookings = tb.Team.BookingsOf(p.Owner)
	tb.fill(&row, b, index.facts, recipients, &booked)
	if !slices.ContainsFunc(personal, func(m tracking.Method) bool { return m.Unreachable == "" }) {
		row.State, row.Reason = tracking.Unreachable, ReasonNoMapping
	}
	for _, m := range personal {
		if row.State == tracking.Unreachable {
			row.Reason = m.Unreachable
		}
		if row.Phone == "" && isPhone(m.Contact) {
			row.Phone = m.Contact
		}
	}
	row.Unlinked = collect.Map(collect.Filter(methods, tb.lacksLink), func(m tracking.Method) string { return m.Integration })
	tb.markAssumed(&row, p)
	tb.addAnswer(&row, tb.Book.Asked(b, index.recipients[key]))
	tb.markRetrying(&row)
	tb.addCancellation(&row, p)
	return row
}

// inUse returns a person's recipients without the addresses that have been replaced or deleted.
func (tb *Table) inUse(dir reach.Directory, recipients []*tracking.Recipient, methods []tracking.Method) (used []*tracking.Recipient) {
	for _, r := range recipients {
		if at := slices.IndexFunc(methods, func(m tracking.Method) bool { return m.Address == r.Address }); at >= 0 {
			used = append(used, tb.Recipients.At(methods[at]))
		} else if dir.Exists(r.Address) && !slices.ContainsFunc(methods, func(m tracking.Method) bool { return m.Integration == r.Integration }) {
			used = append(used, r) // a mapping for other event types reaches it
		}
	}
	return used
}

// isPhone reports whether the planner can call an address.
func isPhone(contact string) bool {
	_, err := address.ParsePhone(contact, "")
	return err == nil
}

func (tb *Table) recipientRow(r *tracking.Recipient, m tracking.Method, p *team.Participant, index *rowIndex) Row {
	row := Row{
		ID: tracking.RowID(r), Kind: tracking.KindSystem, Name: m.Name, Integration: r.Integration,
		Methods: []tracking.Method{m}, Person: tb.Tracker.PersonKey(r),
	}
	var involved *team.Participant
	if p != nil {
		row.Participant, row.Role = p.ID, p.Role
		involved = &team.Participant{Owner: p.Owner, Channels: p.Channels, Notify: p.Notify} // a booking is a matter for the person
	}
	var b *brief.Brief
	if r.Personal {
		b = tb.Snapshot.Brief(row.Person)
	}
	tb.fill(&row, b, index.facts, []*tracking.Recipient{tb.Recipients.At(m)}, involved)
	tb.addRecord(&row, r, m)
	if m.Ended {
		row.State, row.Reason = tracking.Unreachable, event.ReasonRevoked
	} else if m.Unreachable != "" {
		row.State, row.Reason = tracking.Unreachable, m.Unreachable
	}
	if r.Personal {
		row.Kind, row.Name = tracking.KindPerson, cmp.Or(m.Contact, m.Name)
		tb.addAnswer(&row, tb.Book.Asked(b, []*tracking.Recipient{r}))
		tb.markRetrying(&row)
	}
	return row
}

// personRow returns a participant's row, with the contact methods of all the person's roles.
func (tb *Table) personRow(dir reach.Directory, p *team.Participant) *Row {
	roles, person := tb.Team.ParticipantsOf(p.PersonKey()), *p
	for _, role := range roles {
		person.Phone = cmp.Or(person.Phone, role.Phone)
	}
	methods := reach.MethodsOf(dir, roles)
	row := tb.participantRow(dir, dir.Complete(&person, methods), methods, tb.rowIndex())
	return &row
}

// markRetrying notes whether a row's reason is a refusal that is being retried.
func (tb *Table) markRetrying(row *Row) {
	row.Retrying = row.Reason != "" && slices.ContainsFunc(row.Methods, func(m tracking.Method) bool {
		return tracking.IsRetrying(tb.Recipients.Peek(m.Address), row.Reason)
	})
}

// markAssumed corrects the row of a participant who is only assumed to know the current facts.
func (tb *Table) markAssumed(row *Row, p *team.Participant) {
	if p.Loaded.IsZero() || tb.Tracker.WrittenTo(row.Person) {
		row.assumed = row.State == tracking.Delivered && tb.Tracker.IsUnasked(row.Person)
		return
	}
	row.assumed = row.State == tracking.Delivered || tb.Tracker.AsLoaded(p)
	clear(row.Delivered)
	if row.State == tracking.Delivered {
		row.State = tracking.NotNotified
	}
}

// addRemarks adds the remarks of a row's person.
func (tb *Table) addRemarks(row *Row) {
	for _, r := range tb.Remarks.Of(row.Person) {
		shown := *r
		shown.Person, shown.Version = "", 0
		row.Remarks = append(row.Remarks, shown)
		if r.Read.IsZero() {
			row.Unread, row.NeedsAttention = row.Unread+1, true
		}
	}
}

// RemarkRows returns those of the wedding's rows that have remarks, one for each person. It adds a row for each person
// with remarks who has left the wedding.
func (tb *Table) RemarkRows(rows []Row) (all []Row) {
	for _, r := range *tb.Remarks.List {
		theirs := func(row Row) bool { return row.Person == r.Person }
		if slices.ContainsFunc(all, theirs) {
			continue
		}
		if at := slices.IndexFunc(rows, theirs); at >= 0 {
			all = append(all, rows[at])
			continue
		}
		row := Row{ID: "former." + facts.Hash(r.Person), Kind: tracking.KindPerson, Name: cmp.Or(r.By, "A former recipient"), Person: r.Person}
		if p := tb.Team.EverWithKey(r.Person); p != nil {
			row.ID, row.Name = p.ID, p.ID+" (removed)"
		}
		tb.addRemarks(&row)
		all = append(all, row)
	}
	return all
}

// addCancellation notes who has cancelled a participant's bookings, and whether the supplier may still turn up.
func (tb *Table) addCancellation(row *Row, p *team.Participant) {
	row.Cancellation = tb.Snapshot.CancellationOf(p)
	told := row.State == tracking.Delivered || row.State == tracking.StateConfirmed || row.State == tracking.Declined
	if row.Cancellation != nil && row.Cancellation.By != brief.BySupplier && !told {
		row.Untold = row.State
	}
}

// StaysAway reports whether a participant's bookings are cancelled, and the supplier knows that.
func StaysAway(row *Row) bool { return row.Cancellation != nil && row.Untold == "" }
