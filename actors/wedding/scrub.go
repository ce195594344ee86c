package wedding

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/timeofday"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Mention is a part of a stored wedding that names a person or another couple.
type Mention struct {
	Wedding string `json:"wedding"`
	As      string `json:"as"` // such as "recipient" or "schedule"
	Value   string `json:"value"`
}

// Scrub removes everything that mentions a data subject, and returns it. A fact whose value is removed becomes unknown,
// so that no older value takes its place. Another couple loses only its links to the wedding, which keeps all of its own texts.
func (pv Privacy) Scrub(who *event.DataSubject, now time.Time) []Mention {
	s := scrubber{who: who, wedding: facts.PublicID(pv.w.ID)}
	before := pv.w.beginChange()
	maps.DeleteFunc(pv.w.Facts, func(name string, _ *facts.Fact) bool { return s.finds("booking", name) })
	for _, name := range slices.Sorted(maps.Keys(pv.w.Facts)) {
		f := pv.w.Facts[name]
		for i := range f.Claims {
			s.claim(name, &f.Claims[i])
		}
		if f.Dissent != nil && s.claim(name, f.Dissent) {
			f.Dissent = nil
		}
	}
	for name, c := range pv.w.Problems {
		if s.claim(name, &c) {
			delete(pv.w.Problems, name)
		} else {
			pv.w.Problems[name] = c
		}
	}
	s.draft(&pv.w.Draft)
	pv.w.noteChanges(before, now)
	pv.w.History = slices.DeleteFunc(pv.w.History, func(c facts.Change) bool {
		return s.finds("booking", c.Fact) || s.finds(c.Fact, c.Value) || s.finds(c.Fact, c.Previous)
	})
	for i := range pv.w.History {
		s.source(&pv.w.History[i].Source)
	}
	pv.w.Channels = s.channels(pv.w.Channels)
	pv.w.CoupleIDs = slices.DeleteFunc(pv.w.CoupleIDs, func(id string) bool {
		return who.Is(facts.CoupleName(id)) && !pv.w.Named(facts.CoupleName(id).String()) && s.note("couple", id) // it is their second wedding
	})
	pv.w.Recipients = slices.DeleteFunc(pv.w.Recipients, s.recipient)
	maps.DeleteFunc(pv.w.Records, func(integration, _ string) bool {
		return !pv.w.Recipients.Tracks(pv.w.Recipients.Peek(tracking.Address{Integration: integration}))
	})
	pv.w.Participants = slices.DeleteFunc(pv.w.Participants, s.participant)
	pv.w.forgetDuplicates(s.duplicate)
	pv.w.Vacancies = slices.DeleteFunc(pv.w.Vacancies, s.vacancy)
	maps.DeleteFunc(pv.w.People, s.person)
	pv.w.noteChanges(pv.w.currentState(), now) // for the sheets of those who are gone
	maps.DeleteFunc(pv.w.Lags, s.lag)
	maps.DeleteFunc(pv.w.Unrouted, func(channel string, _ uint64) bool { return s.refers("channel", channel) })
	pv.w.Remarks = slices.DeleteFunc(pv.w.Remarks, s.remark)
	pv.w.Notices = slices.DeleteFunc(pv.w.Notices, func(n messaging.Notice) bool {
		s.answer(n.Answer)
		if s.remark(n.Remark) || s.conflict(n.Conflict) || s.webhook(n.Event) {
			return true
		}
		return s.finds("recipient", n.To.To) || s.finds("participant", n.Phone) || s.who.In(n.Person[strings.Index(n.Person, "/")+1:])
	})
	pv.scrubReported()
	return s.found
}

type scrubber struct {
	who     *event.DataSubject
	wedding string
	found   []Mention
}

// finds reports whether one of the wedding's own texts mentions the subject, and notes the mention. No such text is a couple's.
func (s *scrubber) finds(as, text string) bool { return s.who.Wedding == "" && s.refers(as, text) }

// refers is like finds, for a source, an owner or a channel, which may be a couple's too.
func (s *scrubber) refers(as, text string) bool {
	if !s.who.In(text) && (facts.Declared(as).Type != fact.List || !s.who.InJSON([]byte(text))) {
		return false
	}
	s.found = collect.AppendNew(s.found, Mention{s.wedding, as, text})
	return true
}

// clear reports whether it has emptied text.
func (s *scrubber) clear(as string, text *string) bool {
	found := s.finds(as, *text)
	if found {
		*text = ""
	}
	return found
}

func (s *scrubber) channels(all []string) []string {
	return slices.DeleteFunc(all, func(channel string) bool { return s.refers("channel", channel) })
}

// lag reports whether a channel is the subject's, and otherwise removes the subject from the values that the channel has.
func (s *scrubber) lag(channel string, lag *ChannelLag) bool {
	isBooking := func(name string) bool { return s.finds("booking", name) }
	lag.Updated = slices.DeleteFunc(lag.Updated, isBooking)
	lag.PassedOn = slices.DeleteFunc(lag.PassedOn, isBooking)
	maps.DeleteFunc(lag.Early, func(name string, _ event.Stamp) bool { return isBooking(name) })
	for name, c := range lag.Missed {
		if isBooking(name) {
			delete(lag.Missed, name)
		} else if s.clear(name, &c.Known) {
			lag.Missed[name] = c
		}
	}
	return s.refers("channel", channel)
}

// duplicate reports whether the ID of a former duplicate is the subject's.
func (s *scrubber) duplicate(id string) bool {
	return s.who.Is(event.ParseWeddingName(id)) && s.note("couple", id) || s.finds("couple", id)
}

// source keeps only the kind of a source that mentions the subject.
func (s *scrubber) source(source *string) {
	if s.refers("source", *source) {
		*source, _, _ = strings.Cut(*source, ":")
	}
}

// claim reports whether it has removed the claim's value.
func (s *scrubber) claim(fact string, c *facts.Claim) bool {
	s.source(&c.Source)
	if s.refers("source", c.Author) {
		c.Author = event.Erased
	}
	hasItems := fact == facts.Schedule || facts.IsSchedulePart(fact)
	if !hasItems || !s.finds(fact, c.Value) {
		return s.clear(fact, &c.Value)
	}
	c.Value = s.items(c.Value)
	return true
}

// items returns an item or a list without the texts that mention the subject. It returns "" if that is not enough.
func (s *scrubber) items(text string) string {
	var entries []json.RawMessage
	left := json.RawMessage(text)
	if event.Decode(left, &entries) == nil {
		left, _ = event.Encode(collect.Map(entries, s.entry)) // every entry is valid JSON
	} else {
		left = s.entry(left)
	}
	if s.mentions(left) {
		return ""
	}
	return string(left)
}

func (s *scrubber) mentions(value []byte) bool { return s.who.In(string(value)) || s.who.InJSON(value) }

// entry returns an item or an entry of a list without the texts that mention the subject. A line keeps its time.
func (s *scrubber) entry(raw json.RawMessage) json.RawMessage {
	var value any
	if !s.mentions(raw) || event.Decode(raw, &value) != nil {
		return raw
	}
	if line, ok := value.(string); ok {
		_, _, title, timed := timeofday.Cut(line)
		if timed && s.who.In(title) {
			value = strings.Replace(strings.Join(strings.Fields(line), " "), title, event.Erased, 1)
		}
	}
	left, _ := event.Encode(s.fields(value)) // it has been decoded from JSON
	return left
}

// draft removes the unsent values that mention the subject. The planner's open editor then has an outdated revision.
func (s *scrubber) draft(d *editing.Draft) {
	for name, v := range d.Values {
		if s.finds(name, v.Check) {
			d.Saves++
			v.Check = event.Erased
			d.Values[name] = v
		}
		if !s.finds(name, v.Value) {
			continue
		}
		d.Saves++
		delete(d.Values, name)
		if v.Value = s.items(v.Value); facts.IsSchedulePart(name) && v.Value != "" {
			d.Values[name] = v
		}
	}
}

// fields replaces each text in a decoded JSON value that mentions the subject, and removes the fields that still do.
func (s *scrubber) fields(value any) any {
	switch v := value.(type) {
	case string:
		if s.who.In(v) {
			return event.Erased
		}
	case []any:
		for i := range v {
			v[i] = s.fields(v[i])
		}
	case map[string]any:
		for name := range v {
			v[name] = s.fields(v[name])
			if field, _ := event.Encode(map[string]any{name: v[name]}); s.mentions(field) { // in its name, or as a number
				delete(v, name)
			}
		}
	}
	return value
}

// conflict reports whether a conflict, which may be nil, mentions the subject.
func (s *scrubber) conflict(c *facts.Conflict) bool {
	if c == nil {
		return false
	}
	inValues := s.finds(c.Fact, c.Value) || s.finds(c.Fact, c.OtherValue)
	return inValues || s.refers("source", c.Source) || s.refers("source", c.OtherSource)
}

// webhook reports whether the event of a waiting webhook, which may be nil, mentions the subject.
func (s *scrubber) webhook(ev *event.Event) bool {
	if ev == nil || s.who.Wedding != "" {
		return false
	}
	return (s.who.In(ev.Channel) || s.who.InJSON(ev.Payload)) && s.note("webhook", string(ev.Payload))
}

// participant reports whether the whole participant must be removed.
func (s *scrubber) participant(p *team.Participant) bool {
	if p.Former != nil && s.participant(p.Former) {
		p.Former = nil
	}
	if s.duplicate(p.Misled) {
		p.Misled = ""
	}
	s.clear("participant", &p.Name)
	s.clear("participant", &p.Role)
	s.clear("participant", &p.Phone)
	p.Channels = s.channels(p.Channels)
	p.Bookings = slices.DeleteFunc(p.Bookings, func(id string) bool { return s.finds("booking", id) })
	return s.finds("participant", p.ID) || p.Owner.Mentions(s.who) && s.note("participant", p.Owner.String())
}

// vacancy reports whether a vacancy mentions the subject.
func (s *scrubber) vacancy(v vacancy) bool {
	return s.finds("participant", v.Role) || s.finds("participant", v.Participant)
}

func (s *scrubber) note(as, text string) bool {
	s.found = append(s.found, Mention{s.wedding, as, text})
	return true
}

// recipient reports whether the whole recipient must be removed.
func (s *scrubber) recipient(r *tracking.Recipient) bool {
	mentions := func(name string, delivered facts.DeliveredValue) bool {
		return s.finds("booking", name) || s.finds(name, delivered.Value)
	}
	maps.DeleteFunc(r.Delivered, mentions)
	maps.DeleteFunc(r.Owed, func(name string, delivered facts.DeliveredValue) bool {
		_, has := r.Delivered[name]
		return mentions(name, delivered) || !has
	})
	r.Pending = slices.DeleteFunc(r.Pending, func(p *tracking.Pending) bool { return slices.ContainsFunc(p.Facts, s.who.In) })
	r.Record.Webhooks = slices.DeleteFunc(r.Record.Webhooks, func(w *tracking.Webhook) bool { return s.webhook(w.Event) })
	r.Doubts = slices.DeleteFunc(r.Doubts, s.who.In)
	r.Unsaid = slices.DeleteFunc(r.Unsaid, s.who.In)
	maps.DeleteFunc(r.Failures, func(name string, f tracking.Failure) bool { return mentions(name, f.DeliveredValue) })
	return s.finds("recipient", r.To) || r.Owner.Mentions(s.who) && s.note("recipient", r.Owner.String())
}

// person reports whether the whole person must be removed.
func (s *scrubber) person(key string, p *answers.Person) bool {
	s.answer(p.Answer)
	maps.DeleteFunc(p.Values, func(name, value string) bool { return s.finds("booking", name) || s.finds(name, value) })
	if p.Chase != nil {
		theirs := func(a tracking.Address) bool { return s.finds("recipient", a.To) }
		p.Chase.Used, p.Chase.Failed = slices.DeleteFunc(p.Chase.Used, theirs), slices.DeleteFunc(p.Chase.Failed, theirs)
	}
	theirs := s.refers("person", key) || s.refers("person", key[strings.Index(key, "/")+1:]) // see PersonKey
	if theirs && p.Answer != nil {
		s.noteAnswer(p.Answer)
	}
	return theirs
}

// remark reports whether a remark, which may be nil, is the subject's. It empties another's that mentions the subject.
func (s *scrubber) remark(r *answers.Remark) bool {
	if r == nil {
		return false
	}
	if s.who.In(r.By) || s.who.In(r.Person) || s.who.In(r.Person[strings.Index(r.Person, "/")+1:]) {
		return s.note("remark", r.Text)
	}
	s.clear("remark", &r.Text)
	return false
}

func (s *scrubber) noteAnswer(a *answers.Answer) bool {
	return s.note("answer", fmt.Sprintf("declined: %t; comment: %s", a.Declined, a.Comment))
}

func (s *scrubber) answer(a *answers.Answer) {
	if a != nil {
		s.clear("answer", &a.Comment)
		s.clear("answer", &a.By)
	}
}

// scrubReported forgets the participants whom an erasure has removed, so that no later event names them.
func (pv Privacy) scrubReported() {
	erased := func(id string) bool {
		return !slices.ContainsFunc(pv.w.Participants, func(p *team.Participant) bool { return p.ID == id })
	}
	if pv.w.Reported != nil {
		maps.DeleteFunc(pv.w.Reported.Standings, func(id string, _ messaging.ReportedState) bool { return erased(id) })
	}
	pv.w.Notices = slices.DeleteFunc(pv.w.Notices, func(n messaging.Notice) bool { return n.Standing != nil && erased(n.Standing.Participant) })
}
