package strict

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/planning/keeper"
	"github.com/wedsync/wedsync/actors/internal/rules/facts"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Mode applies the setting to the events that a node accepts. It is safe for concurrent use.
type Mode struct {
	*Findings
	on       bool
	weddings *keeper.Service
}

// New returns a Mode that keeps its findings in a bucket. declared reports whether the product has declared that a type states facts.
func New(weddings *keeper.Service, on bool, declared func(eventType string) bool, bucket *journal.Bucket) *Mode {
	findings := &Findings{bucket: bucket, declared: declared, now: weddings.Now, log: weddings.Log, wake: make(chan struct{}, 1)}
	return &Mode{Findings: findings, on: on, weddings: weddings}
}

// On reports whether the setting is on.
func (m *Mode) On() bool { return m.on }

// Mark notes in an event what it may change. sender matters only if it is a [Token].
func (m *Mode) Mark(ev *event.Event, sender any) {
	m.markType(ev)
	token, ok := sender.(Token)
	switch {
	case !ok:
	case len(token.NamedOwner()) > 0:
		if ev.Author == nil && m.weddings.Statement(ev) != nil { // only a mapping or the index finds the wedding
			ev.Author = token.NamedOwner()
		}
	case m.on:
		m.restrict(ev, token)
	}
}

func (m *Mode) markType(ev *event.Event) {
	switch {
	case facts.IsUpdate(ev.Type), ev.Source == event.SystemSource:
	case m.declared(ev.Type):
		editIntent(ev).Declared = true
	case m.on && mayConcernWedding(ev):
		editIntent(ev).Aside = true
	}
}

// mayConcernWedding is also true of an event without facts that names a wedding, because a mapping that forwards it may add some.
func mayConcernWedding(ev *event.Event) bool {
	return ev.WeddingID != "" || event.CoupleOf(ev.Channel) != "" || facts.MayHaveFacts(ev.Payload)
}

// editIntent gives an event an intent that it does not share with its copies, and returns it.
func editIntent(ev *event.Event) *event.Intent {
	ev.Intent = new(ev.OwnIntent())
	return ev.Intent
}

// Warn returns a warning, and notes a finding, if the setting would keep a marked event from changing its wedding. It also
// warns of a booking that has no effect. It must be called before the event is appended.
func (m *Mode) Warn(ctx context.Context, ev *event.Event, sender any) (warning string) {
	if warning = m.warnOfBooking(ev); warning != "" || m.on {
		return warning
	}
	undeclared := !facts.IsUpdate(ev.Type) && !ev.OwnIntent().Declared && facts.MayHaveFacts(ev.Payload)
	token, isToken := sender.(Token)
	guessed := isToken && isGuessed(ev, token)
	if !undeclared && !guessed {
		return ""
	}
	st := m.weddings.Statement(ev)
	if st == nil {
		return ""
	}
	fields := m.statedFields(ctx, st)
	kind, _, _ := strings.Cut(ev.Source, ":")
	finding := Finding{Type: ev.Type, Fields: fields, Sources: []string{kind}}
	if guessed && m.losesAuthority(*ev, token, st, len(fields) > 0) {
		finding.Reason = reasonToken
		m.note(finding) // the reply to a client's publish has no field for a warning
	}
	if !undeclared || len(fields) == 0 {
		return ""
	}
	finding.Reason = reasonType
	m.note(finding)
	return fmt.Sprintf("%s sets the wedding's %s; if that is intended, declare the type with statesFacts, and otherwise turn on weddings.strict",
		ev.Type, strings.Join(fields, ", "))
}

// warnOfBooking returns a warning if a confirmation or cancellation has no effect on the supplier whom its sender seems to mean.
func (m *Mode) warnOfBooking(ev *event.Event) string {
	if ev.Type != adapter.TypeBookingConfirmed && ev.Type != adapter.TypeBookingCancelled {
		return ""
	}
	st := m.weddings.Statement(ev)
	if st == nil {
		return ""
	}
	lacksSupplier := st.ChannelOwner == nil && st.Author == nil && st.Supplier == ""
	switch {
	case facts.NamesOtherSupplier(st) && st.Author[event.AgencyVar] == "":
		return fmt.Sprintf("the booking of supplier %.80q is unchanged, because a supplier speaks only for their own bookings", st.Supplier)
	case lacksSupplier && strings.HasPrefix(ev.Channel, "supplier:"):
		return fmt.Sprintf("%s names no supplier, because its ID has no digit; publish on supplier:dashboard:ID with that supplierId in the "+
			"payload, or let a mapping capture the ID as {supplierId}", ev.Channel)
	}
	return ""
}

// statedFields returns the payload fields with which a statement can change its wedding. "status" stands for what a type implies.
func (m *Mode) statedFields(ctx context.Context, st *facts.Statement) (fields []string) {
	gaps := m.gaps(ctx, st)
	for _, f := range st.Facts {
		switch {
		case facts.Repeats(st, f.Name), facts.IsContext(f) && !slices.Contains(gaps, f.Name):
		case facts.DecidesNeed(f.Name):
			fields = append(fields, facts.Status)
		default:
			fields = append(fields, facts.Declared(f.Name).Field)
		}
	}
	return fields
}

// gaps returns the facts that a statement's values for context would fill. If the wedding cannot be read, any of them may.
func (m *Mode) gaps(ctx context.Context, st *facts.Statement) []string {
	if len(st.Fills) == 0 {
		return nil
	}
	name := st.Named()[0].String()
	entry := m.weddings.Index.Lookup(name)
	if entry == nil {
		return st.Fills
	}
	mayLack := func(fact string) bool {
		switch {
		case fact == facts.Couple:
			return entry.Couple == ""
		case facts.IsStart(fact):
			return entry.Start == ""
		}
		return true
	}
	if !slices.ContainsFunc(st.Fills, mayLack) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	w, err := m.weddings.Get(ctx, name)
	if err != nil {
		return st.Fills
	}
	return facts.Set(w.Facts).Gaps(st)
}
