package messaging

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// PendingMessage describes a delivery to a person whose message is about to be written.
type PendingMessage struct {
	Owner    facts.Owner `json:"owner,omitempty"`   // as in Recipient; nil if the stored wedding knows it
	Viewer   facts.Owner `json:"viewer,omitempty"`  // whose eyes it reaches, if it has no owner
	Author   facts.Owner `json:"author,omitempty"`  // see Statement
	Reminder time.Time   `json:"reminder,omitzero"` // when the reminder was due, if it is one
	Again    bool        `json:"again,omitempty"`   // it is sent even if the person lacks nothing
	Refused  bool        `json:"refused,omitempty"` // the vendor has refused an earlier attempt, so later messages may have passed it
}

// MessageContent is what a message to a person says if it is sent now.
type MessageContent struct {
	Skip string `json:"skip,omitempty"` // the reason why there is nothing to say; no other field is then set

	Kind    outreach.Kind         `json:"kind,omitempty"`
	Type    string                `json:"type,omitempty"`    // of the event that would say the same
	Payload json.RawMessage       `json:"payload,omitempty"` // the current values that the person may read
	Summary *event.WeddingSummary `json:"summary,omitempty"` // it lacks the token and the link
	Asks    bool                  `json:"asks,omitempty"`    // the person can answer, so the message needs a token
	News    bool                  `json:"news,omitempty"`    // it has a value that has never been sent to the address
	Covers  []uint64              `json:"covers,omitempty"`  // the positions of other pending events that it can replace, given their notes
	Ended   time.Time             `json:"ended,omitzero"`    // when the person was removed, or the wedding or the bookings were cancelled

	tracking.SentValues `json:"said"`
}

// Content returns what the pending message that c identifies would say now, and changes nothing. It returns nil if the wedding does
// not admit the reader, who then gets the event as it is.
func (ms *Messenger) Content(to []tracking.Address, c event.Content, pending PendingMessage, now time.Time) (content *MessageContent) {
	for _, a := range to {
		if content = ms.contentFor(ms.Recipients.PersonAt(a, pending.Owner), c, pending, now); content == nil || content.Skip == "" {
			break
		}
	}
	return content
}

func (ms *Messenger) contentFor(r *tracking.Recipient, c event.Content, pending PendingMessage, now time.Time) *MessageContent {
	admitted := ms.Snapshot.Admits(r.Owner) && (r.Owner != nil || ms.Snapshot.Admits(pending.Viewer))
	if !admitted && !ms.yieldsToRemoval(r, c) {
		if isRouted(c, pending) && !tracking.Lapsed(r, c) {
			return nil
		}
		return &MessageContent{Skip: event.ReasonSuperseded}
	}
	cp := ms.compareFor(r, c.Facts, now)
	msg, a := cp.describeMessage(r, c, pending, now), cp.at(r)
	if msg.Kind == outreach.Calendar {
		a.Invited, a.StaleCalendar = true, r.Calendar != cp.brief.CalendarValue()
	}
	cp.Over = ms.Snapshot.Over(now)
	d := cp.Say(a, msg)
	if d.Kind == outreach.Nothing {
		return &MessageContent{Skip: event.ReasonSuperseded}
	}
	content := cp.write(r, c, d, now)
	if d.Kind == outreach.Reminder {
		cp.messenger.Book.AddUnreadItems(cp.brief, content.Summary)
		if ms.Book.ResendsLink(cp.brief.Key, pending.Reminder) {
			content.Summary.Occasion = event.Incomplete
		}
	}
	if pending.Author != nil && len(content.Covers) == 0 { // the other changes may have other authors
		content.Summary.From = ms.Snapshot.Summary(&facts.Statement{Author: pending.Author}).From
	}
	return content
}

// isRouted reports whether a pending message belongs to an event that a mapping has routed.
func isRouted(c event.Content, pending PendingMessage) bool {
	return c.Correction == "" && pending.Reminder.IsZero()
}

// yieldsToRemoval reports whether a former participant's pending message may say only that the participant is no longer needed. That
// also holds at an address which needs no removal, such as a new one, because the event would read as a request to come.
func (ms *Messenger) yieldsToRemoval(r *tracking.Recipient, c event.Content) bool {
	switch {
	case facts.IsAside(c) && c.Keep: // a payment must arrive whole, unlike an update without facts
		return false
	case r.Farewell != nil:
		return true
	case !ms.Team.RemovedSince(r.Owner, &facts.Statement{Stamp: facts.NewestStamp(c)}):
		return false
	}
	p := ms.Tracker.BriefAt(r).Roles[0]
	if facts.Cancels(c) && !tracking.IsReleased(r, p) { // the cancellation is news
		return false
	}
	state, _ := ms.Table.removalState(p)
	return ms.Filter.Keeps(p) && state != tracking.NotNotified
}

// describeMessage describes the delivery with a content to the rule.
func (cp *comparison) describeMessage(
	r *tracking.Recipient, c event.Content, pending PendingMessage, now time.Time,
) outreach.PendingMessage {
	msg := outreach.PendingMessage{Facts: cp.indexes(tracking.TriggeringFacts(r, c)), Insists: pending.Again, Routed: isRouted(c, pending)}
	if facts.IsAside(c) {
		msg.Aside = true
		msg.Stated = collect.Filter(cp.indexes(c.Facts), func(i int) bool { return facts.HasFact(c.Facts, cp.Facts[i].Name) })
	}
	own := cmp.Or(tracking.PendingOf(r, c), &tracking.Pending{})
	switch {
	case !pending.Reminder.IsZero():
		msg.Kind = outreach.Reminder
		overtaken := pending.Refused && r.DeliveredAt.After(pending.Reminder)
		msg.Answered = overtaken || !cp.messenger.Book.Awaits(cp.brief.Key, pending.Reminder, now)
	case tracking.IsRemoval(c):
		return outreach.PendingMessage{Kind: outreach.Removal}
	case strings.HasPrefix(c.Correction, NoticeUpdate):
		msg.Kind = cmp.Or(own.Kind, outreach.Introduction) // a replay has no entry; it introduces only a blank address
		msg.Insists = msg.Insists || tracking.LacksDetail(r, c) && cp.Need == outreach.Needed
	default:
		ownText := c.Keep || len(c.Facts) == 0 || tracking.LacksDetail(r, c)

		msg.Insists = pending.Again || ownText || tracking.SendsAlone(r, c)
		if !c.Keep && slices.ContainsFunc(r.Pending, func(p *tracking.Pending) bool { return p.Kind == outreach.Introduction }) {
			msg.Kind = outreach.Introduction
		}
	}
	return msg
}

// write puts a decision into the form that adapters read.
func (cp *comparison) write(r *tracking.Recipient, c event.Content, d outreach.Decision, now time.Time) *MessageContent {
	ms := cp.messenger
	content := &MessageContent{Kind: d.Kind, Ended: cp.brief.Ended(), Summary: cp.brief.Summary(cp.previous(r, facts.Schedule))}
	sum := ms.Book.WithDecline(cp.brief, content.Summary)
	sum.At = now
	sum.Net = true
	sum.ToCouple = r.Owner.Couple() != ""
	if !facts.IsAside(c) {
		content.Covers = tracking.CoverableEvents(r, c, cp.rewritten(r), now)
	}
	if d.Kind == outreach.Removal {
		content.Type, content.Payload = event.TypeBookingCancelled, ms.Snapshot.Payload(nil, nil)
		content.Removal, content.News = true, true
		cp.brief.Invite(sum, "")
		return content
	}
	changed := cp.names(d.Facts)
	content.Facts = cp.statedFacts(changed, c)
	content.Asks = len(c.Facts) > 0 && ms.Snapshot.Private == nil && !ms.Snapshot.Over(now)
	content.News = d.Kind != outreach.Calendar && slices.ContainsFunc(d.Facts, func(i int) bool {
		state := cp.at(r).Facts[i]
		return !state.Failed && state.State != outreach.Unsure
	})
	sum.Unsaid = cp.messenger.Book.Unsaid(cp.brief)
	sum.Confirmed = cp.confirmed()
	cp.addChanges(content, r, c, changed)
	cp.addPayload(content, r, changed)
	cp.addInvitation(content, r, c, changed)
	return content
}

// rewritten returns the facts that a pending message must leave to their own messages; see outreach.FactState.Rewritten.
func (cp *comparison) rewritten(r *tracking.Recipient) (names []string) {
	for i, state := range cp.at(r).Facts {
		if state.Rewritten {
			names = append(names, cp.Facts[i].Name)
		}
	}
	return names
}

// confirmed reports whether the person's yes still holds.
func (cp *comparison) confirmed() bool {
	p := cp.messenger.People.Get(cp.brief.Key)
	agreed := p != nil && p.Answer != nil && !p.Answer.Declined
	return agreed && answers.Answered(p, cp.messenger.Book.AskedOf(cp.brief.Key))
}

// statedFacts returns the current values of the facts that have changed, and of the others that a pending message is about.
func (cp *comparison) statedFacts(changed []string, c event.Content) (values []event.Fact) {
	for _, f := range cp.Facts {
		undated := facts.IsStart(f.Name) && cp.messenger.Facts.Postponed() && !facts.IsAside(c) // every message says that the date is open
		if undated || slices.Contains(changed, f.Name) || facts.HasFact(c.Facts, f.Name) {
			current := cp.current(f.Name)
			values = append(values, event.Fact{Name: f.Name, Value: current.Value, Stamp: current.Stamp})
		}
	}
	return append(values, collect.Filter(c.Facts, func(f event.Fact) bool { return facts.IsDetail(f.Name) })...)
}

// addPayload sets the event that would say the same as a message.
func (cp *comparison) addPayload(content *MessageContent, r *tracking.Recipient, changed []string) {
	known := tracking.ValuesOf(r)
	if content.Kind == outreach.Delay { // the message is short, so it repeats nothing else
		known = nil
	}
	content.Payload = cp.messenger.Snapshot.Payload(collect.Map(content.Facts, func(f event.Fact) string { return f.Name }), known)
	values, moved := map[string]string{}, false
	for _, c := range content.Summary.Changes {
		values[c.Fact] = c.Value
		if c.Fact == facts.Start && c.Previous != "" {
			moved = facts.DateOf(cp.messenger.Facts.Local(c.Previous).Text) != facts.DateOf(c.Value)
		}
	}
	types := collect.Map(changed, func(name string) string { return facts.EventTypeFor(name, values, moved) })
	gravest := []string{event.TypeWeddingCancelled, event.TypeBookingCancelled, event.TypeWeddingDateChanged}
	content.Type = collect.First(append(gravest, types...), func(t string) bool { return slices.Contains(types, t) })
}

// addInvitation makes a message replace an outdated invitation. The first is sent with a fact that a calendar shows.
func (cp *comparison) addInvitation(content *MessageContent, r *tracking.Recipient, c event.Content, changed []string) {
	news := collect.Map(content.Summary.Changes, func(c event.FactChange) string { return c.Fact })
	if content.Kind == outreach.Reminder { // its changes leave out what the person has read at another address
		news = append(news, changed...)
	}
	shows := slices.ContainsFunc(news, func(name string) bool { return facts.InCalendar(name) && name != facts.Schedule })
	invited := r.Calendar != "" || len(cp.brief.Duplicates()) > 0
	if !shows && (!invited || facts.IsAside(c)) {
		return
	}
	content.Calendar = cp.brief.CalendarValue()
	cp.brief.Invite(content.Summary, r.Calendar)
}
