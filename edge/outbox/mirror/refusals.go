package mirror

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// refusalOf returns why a write is invalid or lacks room, or "" if err is nil or another attempt may succeed.
func (m *mirror) refusalOf(err error) string {
	if err == nil {
		return ""
	}
	if m.shortage.note(err) {
		return errNoRoom.Error()
	}
	p := op.ProblemOf(err)
	raced := p.Code == problem.Conflict || p.Code == problem.PreconditionFailed
	temporary := p.Status >= http.StatusInternalServerError || p.Retry > 0 || raced
	reason := p.Detail
	if errors.Is(err, stream.ErrTooLarge) {
		reason = "the wedding would become too large to store; remove some of its items or participants"
	} else if temporary {
		return ""
	}
	for _, f := range p.Errors {
		if !strings.Contains(reason, f.Reason) {
			reason += "; " + f.Field + ": " + f.Reason
		}
	}
	return fmt.Sprintf("%s: %s", p.Code, reason)
}

// refuseIfInvalid refuses some writes if err says that they are invalid. It returns any other error.
func (m *mirror) refuseIfInvalid(writes []int, err error) error {
	reason := m.refusalOf(err)
	if reason == "" {
		return err
	}
	for _, i := range writes {
		m.refusals[i] = errors.New(reason)
	}
	return nil
}

// invalidField returns the field that makes a write invalid according to err, or "".
func (m *mirror) invalidField(err error) string {
	if m.refusalOf(err) == "" || len(op.ProblemOf(err).Errors) == 0 {
		return ""
	}
	return op.ProblemOf(err).Errors[0].Field
}

// refuseField leaves out the field that err names, and reports whether it has. The other fields are not applied without one that decides
// who may be notified. n may be nil.
func (m *mirror) refuseField(n *netChange, err error) bool {
	field := m.invalidField(err)
	if n == nil || !n.has(field) || slices.Contains([]string{facts.Status, "owner", "notify"}, field) {
		return false
	}
	m.replaceField(n, field, nil, m.refusalOf(err))
	return true
}

func (n *netChange) has(field string) bool {
	return n.fields[field] != nil || n.unchanged[field] != nil
}

// replaceField removes an invalid field from n and its writes, and adds the substitutes, if any.
func (m *mirror) replaceField(n *netChange, field string, substitutes Fields, reason string) {
	culprit := n.rows[len(n.rows)-1]
	for _, i := range n.rows {
		w := &m.List[i]
		if w.Fields[field] != nil {
			culprit = i
		}
		w.Fields, w.Unchanged = maps.Clone(w.Fields), maps.Clone(w.Unchanged)
		delete(w.Fields, field)
		delete(w.Unchanged, field)
	}
	delete(n.fields, field)
	delete(n.unchanged, field)
	last := &m.List[n.rows[len(n.rows)-1]]
	last.Fields = maps.Collect(maps.All(last.Fields))
	maps.Copy(last.Fields, substitutes)
	if m.invalid[culprit] == nil {
		m.invalid[culprit] = map[string]string{}
	}
	m.invalid[culprit][field] = reason
}

// allRefusals returns the reason for each write that has not taken effect in full.
func (m *mirror) allRefusals() []error {
	all := slices.Clone(m.refusals)
	for i, reasons := range m.invalid {
		rest := "the other fields have taken effect"
		if all[i] != nil {
			rest = all[i].Error()
		}
		all[i] = errors.New(strings.Join(slices.Compact(append(slices.Sorted(maps.Values(reasons)), rest)), "; "))
	}
	return all
}

// errNoRoom is the reason for a write that is refused because a part of the log is full.
var errNoRoom = errors.New("it takes effect once wedsync has room for it")

// shortage records that a part of the log was full during one call of [Service.Apply].
type shortage struct{ full *layout.FullError }

// note reports whether err means that one write lacks room. Almost every write needs room for events, so none passes another for that reason.
func (s *shortage) note(err error) bool {
	full, ok := errors.AsType[*layout.FullError](err)
	if !ok || full.Part == "events" {
		return false
	}
	s.full = full
	return true
}

// label makes the refusals of a change begin with the code log_full if any write lacked room. The others may depend on that write.
func (s *shortage) label(refusals []error) {
	for i, refusal := range refusals {
		if refusal != nil && s.full != nil {
			refusals[i] = fmt.Errorf("%s: %w (%w)", problem.LogFull, s.full, refusal)
		}
	}
}
