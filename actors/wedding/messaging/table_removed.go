package messaging

import (
	"cmp"
	"slices"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// RemovedRows returns a row for each removed supplier who may still expect to work on the wedding. Its state is that of the removal.
func (tb *Table) RemovedRows(dir reach.Directory) (rows []Row) {
	for _, p := range tb.Team {
		if p.Former == nil || tb.Team.EntryOf(p.Owner) != p || tb.Team.ParticipantOf(p.Owner) != nil {
			continue
		}
		if row := tb.removedRow(dir, p); row.State != tracking.Delivered {
			rows = append(rows, row)
		}
	}
	return rows
}

func (tb *Table) removedRow(dir reach.Directory, removed *team.Participant) Row {
	methods := dir.Methods(removed.Former)
	p := dir.Complete(removed.Former, methods)
	mobile := collect.First(methods, func(m tracking.Method) bool { return isPhone(m.Contact) })
	row := Row{
		ID: p.RemovedRowID(), Kind: tracking.KindPerson, Person: p.PersonKey(),
		Name: cmp.Or(p.Name, p.ID), Role: p.Role, Phone: cmp.Or(p.Phone, mobile.Contact), Methods: methods,
		Delivered: map[string]string{}, Removed: removed.Removed, NeedsAttention: true,
	}
	row.State, row.Reason = tb.removalState(p)
	if row.State == tracking.NotNotified && !slices.ContainsFunc(methods, func(m tracking.Method) bool { return m.Unreachable == "" }) {
		row.State, row.Reason = tracking.Unreachable, ReasonNoMapping
		if len(methods) > 0 {
			row.Reason = methods[0].Unreachable
		}
	}
	tb.markRetrying(&row)
	return row
}

// removalState returns how far the removal has come with the best of a former participant's addresses. It is Delivered if none is needed.
func (tb *Table) removalState(p *team.Participant) (state tracking.State, reason string) {
	state = tracking.NotNotified
	recipients := tb.Recipients.Reaching(p)
	for _, r := range recipients {
		switch {
		case tracking.IsReleased(r, p):
			return tracking.Delivered, ""
		case r.Farewell != nil && state != tracking.StatePending:
			state, reason = tracking.RemovalState(r)
		}
	}
	if state == tracking.NotNotified && !tb.expectsWork(p, recipients) {
		return tracking.Delivered, ""
	}
	return state, reason
}

// expectsWork reports whether a participant has heard of the wedding, and has neither declined nor acknowledged its cancellation.
func (tb *Table) expectsWork(p *team.Participant, recipients []*tracking.Recipient) bool {
	if person := tb.People.Get(p.PersonKey()); person != nil && person.Answer != nil {
		return !person.Answer.Declined && person.Values[facts.Status] != facts.Cancelled
	}
	return slices.ContainsFunc(recipients, func(r *tracking.Recipient) bool { return len(r.Delivered) > 0 })
}
