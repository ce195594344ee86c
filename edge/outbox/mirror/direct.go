package mirror

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/internal/lists"
)

// reasonsByWrite says why writes have not taken effect in full, by index in Writes.List.
type reasonsByWrite [][]string

func (all reasonsByWrite) refusals() []error {
	refusals := make([]error, len(all))
	for i, reasons := range all {
		if len(reasons) > 0 {
			refusals[i] = errors.New(strings.Join(reasons, "; "))
		}
	}
	return refusals
}

func (m *mirror) mayRemove() bool {
	for i, w := range m.List {
		if len(w.Removals())+len(m.waitingAt(i)) > 0 {
			return true
		}
	}
	return false
}

// runGuarded carries out writes that have no [Reading], except for erased data and the removals that must wait.
func (m *mirror) runGuarded(ctx context.Context) ([]error, error) {
	s := &subject{env: m.environment, tables: &tables{}, id: m.Wedding}
	if m.Wedding == "" {
		s.name = kindContact + " " + m.List[0].ID
	}
	if err := s.refresh(ctx); err != nil {
		return nil, err
	}
	m.Writes = s.withoutErased(m.Writes)
	var steps []step
	for i := range m.List {
		steps = slices.Concat(steps, s.resume(m.Writes, i), s.outstanding(m.Writes, i))
	}
	steps = dropOverridden(steps)
	p := &plan{subject: s}
	v, err := p.review(ctx, m.Writes, newMirror(m.environment, m.withSteps(steps)), steps)
	if err != nil {
		return nil, err
	}
	steps = v.waiting.leaveOut(v.steps)
	reasons := make(reasonsByWrite, len(m.List))
	var problems []string
	if p.blocksAll(m.Writes, v, steps) {
		steps, problems = nil, p.block(m.Writes, v, reasons)
	} else {
		problems = v.keep(m.Writes, reasons)
	}
	if len(problems)+len(m.allWaiting()) > 0 {
		if err := s.setProblem(ctx, describe(problems)); err != nil {
			return nil, err
		}
	}
	rest := newMirror(m.environment, m.withSteps(steps))
	if err := rest.run(ctx); err != nil {
		return nil, err
	}
	for i, refusal := range rest.allRefusals() {
		if at := steps[i].at; refusal != nil {
			reasons[at] = append(reasons[at], refusal.Error())
		}
	}
	return reasons.refusals(), nil
}

func (w Writes) withSteps(steps []step) Writes {
	w.List = lists.Map(steps, func(s step) Write { return s.Write })
	return w
}
