package mirror

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// reconciliation carries out writes of which some are marks.
type reconciliation struct {
	*plan
	given    Writes
	steps    []step
	lastMark map[rowKey]int // the index in given.List of each row's last mark; the zero key has the last of all
	reasons  reasonsByWrite
	problems []string // why removals wait
	blocked  bool     // none of the steps may take effect
}

// step is a write that is carried out.
type step struct {
	Write
	at      int            // the index in the given writes at which it takes effect, and is reported if it is invalid
	derived bool           // it comes from the plan
	resumed *OutboxRemoval // set if it has waited
}

// reconcile is [Apply] for writes with a [Reading]. The baseline is stored before and after the writes. After a crash between the two, it
// names the fields that wedsync may or may not have got, even if the product has changed them back.
func reconcile(ctx context.Context, env environment, writes Writes) ([]error, error) {
	t, err := parseTables(writes.Reading.Tables)
	if err != nil {
		return nil, err
	}
	if writes.Reading.Outdated {
		t.rewind(writes)
	}
	s, err := openSubject(ctx, env, writes.Reading.Subject, t, newMirror(env, writes))
	if err != nil {
		return nil, err
	}
	if expired, err := s.hasExpired(ctx); expired || err != nil {
		return make([]error, len(writes.List)), err
	}
	s.base.Existed = s.base.Existed || writes.Reading.Deleted
	r, err := planGuarded(ctx, s, s.withoutErased(writes))
	if err != nil {
		return nil, err
	}
	if r.blocked {
		return r.reasons.refusals(), r.finishBlocked(ctx)
	}
	m := r.mirror()
	if len(r.steps) > 0 {
		r.next.Open = true
		if err := s.storeBaseline(ctx, r.next); err != nil {
			return nil, err
		}
	}
	if err := m.run(ctx); err != nil {
		return nil, err
	}
	if err := r.finish(ctx, m); err != nil {
		return nil, err
	}
	return r.reasons.refusals(), nil
}

// planGuarded plans a change. If some of its removals must wait, it plans the change again without them.
func planGuarded(ctx context.Context, s *subject, writes Writes) (*reconciliation, error) {
	base := s.base.clone() // planning can change it
	first := newReconciliation(s, writes, nil)
	v, err := first.review(ctx, writes, first.mirror(), first.steps)
	if err != nil || len(v.waiting) == 0 {
		return first, err
	}
	s.base = base.clone()
	second := newReconciliation(s, writes, v.waiting)
	second.blocked = second.blocksAll(writes, v, second.steps)
	if second.blocked {
		second.next = base
		second.problems = second.block(writes, v, second.reasons)
	} else {
		second.problems = v.keep(writes, second.reasons)
	}
	return second, nil
}

func newReconciliation(s *subject, writes Writes, waiting removalList) *reconciliation {
	p := &plan{
		subject: s, next: s.base.clone(), waiting: waiting,
		marked: map[rowKey]Fields{}, deleted: map[rowKey]bool{}, unassigned: map[string]bool{},
	}
	p.next.At, p.next.Dropped = writes.Reading.At, nil
	p.next.Day = s.nextDay()
	r := &reconciliation{plan: p, given: writes, lastMark: map[rowKey]int{}, reasons: make(reasonsByWrite, len(writes.List))}
	for i, from := range writes.Reading.origins {
		r.takeWaiting(i, from)
		for _, rest := range s.outstanding(writes, i) {
			r.take(i, rest.Write, from)
		}
	}
	p.followErasure(writes.Reading)
	p.noteErasedPeople(writes.Tombstones.Since(p.base.At))
	p.derive()
	if p.lacks(weddingRow) && p.wasInTables(weddingRow) && !waiting.removes(weddingRow) {
		p.noteTold(writes.Quiet)
	}
	for _, w := range p.writes {
		at, marked := r.lastMark[w.row()]
		if !marked {
			at = r.lastMark[rowKey{}]
		}
		r.steps = append(r.steps, step{Write: w, at: at, derived: true})
	}
	r.steps = waiting.leaveOut(dropOverridden(r.steps))
	for _, s := range r.steps { // the baseline no longer describes the fields that a mark itself has written
		if !s.derived && r.given.Reading.origins[s.at].mark != "" && p.lastRead(s.row()) != nil {
			state := p.state(s.row())
			for name := range state {
				if s.removes() || s.Fields[name] != nil {
					state[name] = owed
				}
			}
		}
	}
	slices.SortStableFunc(r.steps, func(a, b step) int { return a.at - b.at })
	return r
}

// takeWaiting notes the removals that a given write keeps.
func (r *reconciliation) takeWaiting(i int, from origin) {
	r.steps = append(r.steps, r.resume(r.given, i)...)
	if waiting := r.given.waitingAt(i); len(waiting) > 0 && from.mark != "" {
		r.lastMark[rowKey{}] = i
		r.waited = append(r.waited, waiting...)
		r.thorough = true
	}
}

// take notes a given write. A function's write is carried out as it is, and so is a mark if the rows of its kind are unknown.
func (r *reconciliation) take(i int, w Write, from origin) {
	key := w.row()
	inTables := r.complete[key.kind] && (!r.given.Reading.Outdated || from.mark == loadMark)
	switch {
	case from.mark != "" && (inTables || w.Operation == checkOperation):
		r.lastMark[key], r.lastMark[rowKey{}] = i, i
		r.noteMark(w, from)
	case from.refusal != "":
		r.reasons[i] = []string{from.refusal}
	case from.mark == loadMark && (!r.given.Reading.Erased.IsZero() || r.vanished()):
	default:
		r.created = r.created || w.Operation == setWedding
		r.steps = append(r.steps, step{Write: w, at: i})
	}
}

func (p *plan) noteMark(w Write, from origin) {
	switch key := w.row(); {
	case from.refusal != "", w.Operation == checkOperation:
		p.thorough = true
	case from.mark == loadMark:
		p.load, p.thorough = true, true
	case w.removes():
		p.deleted[key] = true
	default:
		if p.marked[key] == nil {
			p.marked[key] = Fields{presence: encode(true)}
		}
		maps.Copy(p.marked[key], w.Fields)
	}
}

// mirror returns what carries out the steps.
func (r *reconciliation) mirror() *mirror {
	writes := r.given.withSteps(r.steps)
	writes.Wedding = r.id
	if r.base.Open && writes.Interrupted == nil {
		writes.Interrupted = new(uint64(math.MaxUint64))
	}
	m := newMirror(r.env, writes)
	m.unassigned, m.calendar = r.unassigned, facts.Changes{}
	m.toldBefore = func(person string) bool { return r.next.Told[r.sum(person)] }
	m.dateWaits = ignoresDate(r.wedding, r.rows[weddingRow]) && r.next.Rows[r.sum(weddingRow.String())][facts.Start].is(owed)
	if start := r.rows[weddingRow][facts.Start]; start != nil {
		m.calendar[facts.Start] = start
	}
	return m
}

// finish notes the results of the steps in the baseline, and shows on the wedding what could not be applied.
func (r *reconciliation) finish(ctx context.Context, m *mirror) error {
	problems := slices.Concat(r.faults, r.problems)
	if last, ok := r.lastMark[rowKey{}]; ok {
		r.reasons[last] = append(r.reasons[last], r.faults...)
	}
	for i, refusal := range m.allRefusals() {
		s := r.steps[i]
		if s.derived && m.refusals[i] == nil {
			r.noteApplied(s.Write, m.invalid[i], m.placed)
		}
		if refusal == nil {
			continue
		}
		reason := fmt.Sprintf("%.80s: %v", s.row(), refusal)
		r.reasons[s.at] = append(r.reasons[s.at], reason)
		problems = append(problems, reason)
	}
	if err := r.refresh(ctx); err != nil {
		return err
	}
	r.next.Open, r.next.Existed = false, r.next.Existed || r.exists()
	if err := r.showProblems(ctx, problems); err != nil {
		return err
	}
	return r.storeBaseline(ctx, r.next)
}

// finishBlocked shows on the wedding why a change waits. The baseline keeps its rows, so that the next attempt finds the same differences.
func (r *reconciliation) finishBlocked(ctx context.Context) error {
	if err := r.showProblems(ctx, slices.Concat(r.faults, r.problems)); err != nil || r.next.Problem == r.base.Problem {
		return err
	}
	return r.storeBaseline(ctx, r.next)
}

// noteApplied notes that a write has taken effect, except for its invalid fields.
func (p *plan) noteApplied(w Write, invalid, placed map[string]string) {
	key := w.row()
	if w.removes() {
		p.next.Dropped = append(p.next.Dropped, p.sum(key.String()))
		delete(p.next.Rows, p.sum(key.String()))
		if key == p.root() {
			clear(p.next.Rows)
		}
		return
	}
	state := p.state(key)
	state[presence] = state[presence].as(applied)
	for name := range w.Fields {
		state[name] = state[name].as(applied)
	}
	for name := range invalid {
		state[name] = state[name].as(owed)
	}
	if place, ok := placed[key.id]; ok && key.kind == kindItem {
		state[placement] = fieldState(p.sum(place))
	}
}
