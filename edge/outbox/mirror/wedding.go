package mirror

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/wedsync/wedsync/actors/event"
	stored "github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/participants"
	"github.com/wedsync/wedsync/edge/service/visible"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

// The only fields of setAgency and setCouple.
const (
	agencyField          = "agency"
	coupleAddressesField = "coupleAddresses"
)

// changeWedding carries out the writes to a wedding. Those who leave or join get none of the events for its facts and items, and those who
// stay get them together. So everybody gets one message.
func (m *mirror) changeWedding(ctx context.Context) error {
	if gone, err := m.removeWedding(ctx); gone || err != nil {
		return err
	}
	w, err := m.current(ctx)
	if err != nil {
		return m.refuseIfInvalid(m.unrefused(), err)
	}
	end := sync.OnceFunc(m.Weddings.BeginEdit(m.Wedding))
	defer end()
	if err := m.assign(ctx, w); err != nil {
		return err
	}
	arrived, err := m.writeParticipants(ctx, w)
	if err != nil {
		return err
	}
	if err := m.writeFacts(ctx, arrived.joining); err != nil {
		return err
	}
	if err := m.storeCouple(ctx); err != nil || len(arrived.joining) == 0 && !m.Quiet {
		return err
	}
	predecessors, err := m.predecessors(ctx, arrived.joining)
	if err != nil {
		return err
	}
	for _, supplier := range predecessors { // the removal has its own lane, and must not arrive after the introduction
		end()
		m.AwaitMessages(ctx, supplier)
	}
	if err := m.welcome(ctx, arrived.notify); !errors.Is(err, facts.ErrNotFound) {
		return err
	}
	return nil
}

// unrefused returns the indexes of the writes that have not been refused.
func (m *mirror) unrefused() (writes []int) {
	for i, refusal := range m.refusals {
		if refusal == nil {
			writes = append(writes, i)
		}
	}
	return writes
}

// current returns the wedding with the effects of an interrupted attempt, or else its first record.
func (m *mirror) current(ctx context.Context) (*wedding.Wedding, error) {
	w, err := m.read(ctx)
	if err != nil || m.Interrupted == nil {
		return w, err
	}
	if err := m.Weddings.AwaitEarlierEdits(ctx, w); err != nil {
		return nil, err
	}
	return m.read(ctx)
}

// removeWedding deletes the wedding if a write asks for that, which makes the earlier writes pointless. It reports whether the later
// ones are too, because none creates the wedding again.
func (m *mirror) removeWedding(ctx context.Context) (gone bool, err error) {
	n := m.combineOne(removeWedding)
	if n == nil {
		return false, nil
	}
	if m.Quiet {
		if err := m.dismissQuietly(ctx, m.leavesQuietly); err != nil {
			return false, err
		}
	}
	err = m.Facts.Delete(ctx, weddings.DeleteInput{ID: m.Wedding})
	if unless(problem.WeddingUnknown, err) != nil {
		return false, m.refuseIfInvalid(n.rows, err)
	}
	last := slices.Max(n.rows)
	m.List = slices.Concat(make([]Write, last), m.List[last:])
	return m.combineOne(setWedding) == nil, nil
}

func (m *mirror) assign(ctx context.Context, w *wedding.Wedding) error {
	n := m.combineOne(setAgency)
	if n == nil {
		return nil
	}
	var agency string
	err := n.given(false).decode(map[string]any{agencyField: &agency})
	if err == nil && agency != w.Agency {
		err = m.moveTo(ctx, w, agency)
	}
	return m.refuseIfInvalid(n.rows, err)
}

// moveTo gives the wedding to another agency. If only the former agency's own suppliers are in the way, they leave the wedding, because that
// agency would otherwise keep reading it. Their roles then show as vacant.
func (m *mirror) moveTo(ctx context.Context, w *wedding.Wedding, agency string) error {
	assignment := op.ForWedding(m.Wedding, weddings.AssignInputBody{Agency: agency})
	_, err := m.Facts.Assign(ctx, assignment)
	if m.invalidField(err) != agencyField || w.Agency == "" || event.AgencyOfID(w.ID) != "" {
		return err
	}
	isAgencysOwn := func(_ *wedding.Wedding, p *team.Participant) bool { return event.AgencyOf(p.Owner) == w.Agency }
	if err := m.dismissQuietly(ctx, isAgencysOwn); err != nil {
		return err
	}
	return op.Err(m.Facts.Assign(ctx, assignment))
}

func (m *mirror) storeCouple(ctx context.Context) error {
	n := m.combineOne(setCouple)
	if n == nil {
		return nil
	}
	var addresses []string
	err := n.given(false).decode(map[string]any{coupleAddressesField: &addresses})
	if err == nil {
		_, err = m.Participants.PutCouple(ctx, op.ForWedding(m.Wedding, participants.CoupleAddresses{Addresses: append([]string{}, addresses...)}))
	}
	if len(addresses) == 0 {
		err = unless(problem.WeddingUnknown, err)
	}
	return m.refuseIfInvalid(n.rows, err)
}

// writeFacts changes the wedding's facts and items with one edit. If that is invalid, it refuses the field or the writes at fault and tries again.
func (m *mirror) writeFacts(ctx context.Context, joining []string) error {
	for {
		facts, items := m.combineOne(setWedding), m.combine(setItem, removeItem)
		if facts == nil && len(items) == 0 {
			return nil
		}
		err := m.patch(ctx, facts, items, joining)
		if err == nil {
			return nil
		}
		m.placed = nil
		if m.refuseField(facts, err) {
			continue
		}
		w, unread := m.read(ctx)
		if unread != nil {
			return unread
		}
		if m.refuseItemField(w, items, err) {
			continue
		}
		if err := m.refuseIfInvalid(m.invalidRows(op.ProblemOf(err), facts, items), err); err != nil {
			return err
		}
	}
}

// invalidRows returns the writes that have the field which a problem names. If there are none, it returns those of the items, or else the rest.
func (m *mirror) invalidRows(p *problem.Problem, facts *netChange, items []*netChange) (writes []int) {
	field := ""
	if len(p.Errors) > 0 {
		field = p.Errors[0].Field
	}
	if culprit, _ := itemAt(items, field); culprit != nil {
		return culprit.rows
	}
	for _, n := range items {
		writes = append(writes, n.rows...)
	}
	if facts == nil {
		return writes
	}
	for _, i := range slices.Backward(facts.rows) {
		if m.List[i].Fields[field] != nil {
			return []int{i}
		}
	}
	if len(writes) == 0 || facts.unchanged[field] != nil {
		return facts.rows
	}
	return writes
}

func (m *mirror) patch(ctx context.Context, change *netChange, items []*netChange, joining []string) error {
	return m.edit(ctx, func(w *wedding.Wedding, e *stored.Edit) error {
		given, err := m.factChanges(w, change)
		if err != nil {
			return err
		}
		maps.DeleteFunc(given, func(name string, _ json.RawMessage) bool { return m.statedSinceBlocked(w, name) })
		items := slices.DeleteFunc(slices.Clone(items), func(n *netChange) bool { return m.statedSinceBlocked(w, facts.ItemPrefix+n.id) })
		moved := w.Moved(given)
		if e.Changes, err = weddings.ItemChanges(moved, nil, m.givenItems(w, moved, items), true); err != nil {
			return err
		}
		maps.Copy(e.Changes, given)
		maps.DeleteFunc(e.Changes, func(name string, _ json.RawMessage) bool { return m.overtaken(w, name) })
		if len(e.Changes) == 0 {
			return nil
		}
		now := m.Now()
		e.Together, e.OneOfMany, e.Joining = true, m.OneOfMany, joining
		e.Silent = m.Quiet || w.Snapshot().Over(now) && moved.Snapshot().Over(now)
		return nil
	})
}

// overtaken reports whether a fact has been stated since an interrupted attempt began, by that attempt or by someone who came later.
func (m *mirror) overtaken(w *wedding.Wedding, name string) bool {
	return m.Interrupted != nil && w.Facts[name].Current().Stamp.Seq > *m.Interrupted
}

// factChanges returns the checked and sanitized facts of a write, which may be nil.
func (m *mirror) factChanges(w *wedding.Wedding, n *netChange) (facts.Changes, error) {
	changes := facts.Changes{}
	if n == nil {
		return changes, nil
	}
	undescribed := w.Facts[facts.Couple] == nil && w.Facts.Start().IsZero()
	for name, value := range n.given(undescribed) {
		stated := w.Facts[name] != nil
		repeats := stated && n.fields[name] == nil
		known, isFact := weddings.Field(name)
		clearsNothing := !stated && string(value) == jsonNull && known
		switch {
		case known && !isFact:
			return nil, &event.FieldError{Field: name, Reason: "is not a fact; the outbox has separate writes for items, and no options"}
		case !repeats && !clearsNothing:
			changes[name] = value
		}
	}
	if ignoresDate(w, n.given(true)) {
		delete(changes, facts.Start)
		delete(changes, facts.End)
	}
	if len(changes) == 0 {
		return changes, nil
	}
	return m.Facts.ReadFacts(changes)
}

// ignoresDate reports whether the status among the product's facts keeps their start and end from counting. A date would end that status.
func ignoresDate(w *wedding.Wedding, fields Fields) bool {
	status := fields.text(facts.Status)
	return status == facts.Postponed || status == facts.Cancelled && w.Facts.Status() == facts.Cancelled
}

// read returns the wedding, which is empty if none is stored.
func (m *mirror) read(ctx context.Context) (*wedding.Wedding, error) {
	if m.rehearsed != nil {
		return m.rehearsed, nil
	}
	return visible.WeddingOrNew(ctx, m.Weddings, m.Wedding)
}

// edit applies the edit that fill describes.
func (m *mirror) edit(ctx context.Context, fill func(*wedding.Wedding, *stored.Edit) error) error {
	if m.rehearsed != nil {
		return fill(m.rehearsed, new(stored.Edit))
	}
	return m.Facts.Apply(ctx, m.Wedding, fill)
}
