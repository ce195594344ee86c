package registry

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
)

// rules are the settings of a target that decide when a delivery is sent.
type rules struct {
	hours    *event.QuietHours // nil if there are no quiet hours
	quiet    delivery.Quiet    // the parsed form of hours
	window   time.Duration     // digest window; 0 if each event is sent separately
	critical []string
}

// newRules parses the rules of each of a mapping's targets. Errors wrap an *event.FieldError.
func newRules(m *event.Mapping) ([]*rules, error) {
	all := make([]*rules, len(m.Targets))
	for i, t := range m.Targets {
		if t.Digest != nil {
			all[i] = &rules{window: time.Duration(t.Digest.Window), critical: t.Critical}
		}
		if t.QuietHours == nil {
			continue
		}
		quiet, err := delivery.NewQuiet(*t.QuietHours)
		if err != nil {
			field, _ := errors.AsType[*event.FieldError](err)
			return nil, fmt.Errorf("mapping %s: %w", m.ID, field.In(fmt.Sprintf("targets[%d].quietHours", i)))
		}
		if all[i] == nil {
			all[i] = &rules{critical: t.Critical}
		}
		all[i].hours, all[i].quiet = t.QuietHours, quiet
	}
	return all, nil
}

// Critical reports whether events of this type bypass quiet hours and digests.
func (m Match) Critical(eventType string) bool {
	return m.rules != nil && slices.Contains(m.rules.critical, eventType)
}

// Critical reports whether [Match.Critical] is true for any of an event's matches.
func (r *Registry) Critical(ev *event.Event) bool {
	isCritical := func(m Match) bool { return m.Critical(ev.Type) }
	return r.mayBeCritical(ev) && slices.ContainsFunc(r.Resolve(ev), isCritical)
}

// mayBeCritical reports whether a mapping of the event's channel lists its type as critical. That costs far less than resolving the event.
func (r *Registry) mayBeCritical(ev *event.Event) bool {
	var segmentBuf [event.MaxChannelSegments]string
	var routeBuf [16]*route
	r.mu.RLock()
	defer r.mu.RUnlock()
	for _, route := range r.index.patterns.match(split(ev.Channel, segmentBuf[:0]), ev.Type, routeBuf[:0]) {
		for _, target := range route.rules {
			if (Match{rules: target}).Critical(ev.Type) {
				return true
			}
		}
	}
	return false
}

// Quiet returns the quiet hours that apply to events of this type, or nil if there are none.
func (m Match) Quiet(eventType string) *event.QuietHours {
	if m.rules == nil || m.Critical(eventType) {
		return nil
	}
	return m.rules.hours
}

// Immediate reports whether the target asks for neither a digest nor quiet hours for events of this type.
func (m Match) Immediate(eventType string) bool {
	exempt := m.rules == nil || m.Critical(eventType)
	return exempt || m.rules.window == 0 && m.rules.hours == nil
}

// When describes how the target's rules delay events of this type. It returns "" if they are sent immediately.
func (m Match) When(eventType string) string {
	var all []string
	if m.Digests(eventType) {
		all = append(all, "combined into a digest over "+m.rules.window.String())
	}
	if q := m.Quiet(eventType); q != nil {
		all = append(all, fmt.Sprintf("not sent from %s to %s in %s", q.From, q.To, q.TimeZone))
	}
	return strings.Join(all, ", ")
}

// ScheduledFor returns the time for which an event routed now is scheduled, or the zero time if it is due immediately.
func (m Match) ScheduledFor(eventType string, now time.Time) time.Time {
	until := now
	if m.Digests(eventType) {
		until = now.Add(m.rules.window)
	}
	if m.Quiet(eventType) != nil {
		until = m.rules.quiet.Until(until)
	}
	if until.After(now) {
		return until
	}
	return time.Time{}
}

// Digests reports whether events of this type go into a digest. The target must request one and the vendor must
// support it.
func (m Match) Digests(eventType string) bool {
	if m.rules == nil || m.rules.window == 0 || m.Critical(eventType) {
		return false
	}
	conn, err := m.Entry.Connection()
	_, can := conn.(contract.Digester)
	return err == nil && can
}
