package model_test

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// The facts, as indexes of values.
const (
	start = iota
	end
	place
	room
	guests
	status
	schedule
)

var (
	factNames = values{"start", "end", "place", "room", "guestCount", "status", "schedule"}
	fields    = [...]string{"ceremonyTime", "endTime", "venue", "room", "guestCount"}
	causes    = map[int]int{end: start, room: place} // by fact, the one that it follows
)

// values has a text for each fact. It is empty if the fact has no value, which for the status means planned.
type values [7]string

// unsaid is the text of a fact that a message does not mention.
const unsaid = "?"

var nothing = values{unsaid, unsaid, unsaid, unsaid, unsaid, unsaid, unsaid}

func (v values) String() string {
	var all []string
	for f, text := range v {
		if text != unsaid {
			all = append(all, factNames[f]+"="+text)
		}
	}
	return "{" + strings.Join(all, ", ") + "}"
}

// add takes over what a message says.
func (v *values) add(says values) {
	for f, text := range says {
		if text != unsaid {
			v[f] = text
		}
	}
}

// read returns what a vendor finds in an event.
func read(eventType string, payload []byte) values {
	var p struct {
		Start   string      `json:"ceremonyTime"`
		End     string      `json:"endTime"`
		Place   string      `json:"venue"`
		Room    string      `json:"room"`
		Guests  json.Number `json:"guestCount"`
		List    []listEntry `json:"schedule"`
		Cleared []string    `json:"cleared"`
	}
	check(json.Unmarshal(payload, &p))
	says := nothing
	for f, text := range []string{p.Start, p.End, p.Place, p.Room, string(p.Guests)} {
		if says[f] = cmp.Or(text, unsaid); slices.Contains(p.Cleared, fields[f]) {
			says[f] = ""
		}
	}
	if p.List != nil || slices.Contains(p.Cleared, "schedule") {
		var lines []string
		for _, e := range p.List {
			lines = append(lines, lineText(e.Title, e.Time, false))
		}
		says[schedule] = joined(lines)
	}
	switch eventType {
	case event.TypeWeddingCancelled:
		says[status] = facts.Cancelled
	case event.TypeWeddingDateChanged:
		says[start], says[status] = p.Start, ""
	}
	return says
}

// summarized returns what a person reads in a message.
func summarized(sum *event.WeddingSummary) values {
	v := values{start: sum.Start, end: sum.End, guests: sum.GuestCount, schedule: sheetText(sum.Sheet)}
	if v[place], v[room], _ = strings.Cut(sum.Place, ", "); sum.Cancelled {
		v[status] = facts.Cancelled
	}
	return v
}

// knowledge is the oracle's account of one address or system.
type knowledge struct {
	received []*message // since the last removal
	dead     []*message
	since    int     // the number of the last removal
	promised values  // what it has once everything that was enqueued has arrived
	listed   *string // the start when it was last sent the schedule, which has the ceremony
	troubled bool    // a failure, a repeat or the planner can explain an update that says nothing new
	timedOut bool    // the wedding may not know that anything has arrived
	farewell bool    // it must be sent a removal
}

// has is like last, but a fact that no message has stated has no value.
func (k *knowledge) has(f int) string { return strings.TrimPrefix(k.last(f), unsaid) }

// informed reports whether it has been told anything that could be called off.
func (k *knowledge) informed() bool { return k.has(start)+k.has(place)+k.has(guests) != "" }

// last returns the last value of a fact that a message has stated.
func (k *knowledge) last(f int) string {
	for _, msg := range slices.Backward(k.received) {
		if msg.says[f] != unsaid {
			return msg.says[f]
		}
	}
	return unsaid
}

// knows reports whether an inbox has a value. A person also reads the summary, which has the derived end and room.
func (in *inbox) knows(f int, right func(string) bool) bool {
	if !in.personal() || f == guests {
		return right(in.has(f))
	}
	for _, msg := range slices.Backward(in.received) {
		if right(msg.shows[f]) || right(msg.says[f]) {
			return true
		}
		cause, follows := causes[f]
		hasSummary := msg.shows[f] != unsaid
		movesIt := follows && msg.says[cause] != unsaid && (hasSummary || !right(""))
		if msg.says[f] != unsaid || movesIt {
			return false
		}
	}
	return right("")
}

func (m *model) written(msg *message) {
	if msg.says[schedule] != unsaid {
		msg.to.listed = new(m.truth[start])
	}
	msg.to.promised.add(msg.says)
}

// checkLetter requires a message to a person to be true when it is written, and an update to be news.
func (m *model) checkLetter(msg *message, l *messaging.MessageContent) {
	in, want := msg.to, msg.truth
	if msg.shows[schedule] == unsaid || want[start] == "" {
		want[schedule] = msg.shows[schedule]
	}
	if msg.shows != want {
		m.fail("%s shows %v, but the wedding is %v", msg.id, msg.shows, want)
	}
	if l.Summary.Occasion == event.Introduction && slices.ContainsFunc(l.Summary.Changes, func(c event.FactChange) bool { return c.Previous != "" }) {
		m.fail("rule 2: the introduction to %s has previous values", in.Name)
	}
	onlySource := len(in.supplier.deeds) == 0 && len(in.supplier.inboxes) == 1 // otherwise she may have read other values elsewhere
	if l.Summary.Occasion == event.Difference && onlySource && len(in.received) > 0 {
		m.updated(in, msg.says)
	}
}

func (m *model) received(msg *message) {
	in, text := msg.to, *msg // another attempt may say something else
	text.arrival = m.serial()
	switch {
	case msg.removal && in.personal():
		m.dismissed(msg, m.now)
	case !msg.removal:
		in.received = append(in.received, &text)
	}
	if in.personal() && !msg.removal {
		in.promised.add(msg.says)
		if msg.said != nil { // it has a link
			in.supplier.read = append(in.supplier.read, &text)
		}
	}
}

func (m *model) lost(msg *message) {
	msg.to.farewell = msg.to.farewell && !msg.removal
	msg.to.dead, msg.to.troubled, m.failed = append(msg.to.dead, msg), true, true
}

// dismissed notes a removal, after which nothing that was sent or confirmed earlier counts.
func (m *model) dismissed(msg *message, at time.Time) {
	if msg == nil {
		return
	}
	in := msg.to
	if in.personal() { // a system keeps its values
		in.knowledge = knowledge{since: msg.number}
	}
	msg.removal, in.farewell, in.troubled, in.supplier.dismissed = true, false, true, at
}

// updated checks an update before it is sent.
func (m *model) updated(to *inbox, says values) {
	after, relisted := to.promised, !to.personal() && says[schedule] != unsaid && (to.listed == nil || *to.listed != m.truth[start])
	if after.add(says); after == to.promised && !relisted && !to.troubled && !m.interrupted {
		m.fail("rule 2: %s gets a duplicate update %v", to.Name, says)
	}
	// A waiting event may replace a value that this update only repeats.
	to.troubled = to.troubled || !to.personal() && slices.ContainsFunc(m.queue, func(msg *message) bool { return msg.to == to })
	if to.blocks == event.TypeGuestCountChanged && says[guests] != unsaid {
		m.fail("rule 2: %s gets the guest count, which the mapping filters", to.Name)
	}
}

// The kinds of deeds.
const (
	yes      = "yes"
	no       = "no"
	maybe    = "maybe"
	reopened = "reopened" // the planner has withdrawn the decline
)

// deed is an answer that has reached the wedding.
type deed struct {
	kind      string
	at        time.Time // when it was given
	arrived   time.Time
	about     values // what the message or the page showed
	version   uint64
	withdraws bool // it clearly takes back a decline
}

// note is a comment or a reply that has reached the wedding.
type note struct {
	text        string
	reply, read bool
}

func (s *supplier) did(d deed) {
	s.deeds = append(s.deeds, d)
	slices.SortStableFunc(s.deeds, func(a, b deed) int { return a.at.Compare(b.at) })
}

func day(v values) string { return v[start][:min(len(v[start]), len(time.DateOnly))] }

// declines reports whether a person's last decline must still stand.
func (s *supplier) declines() bool {
	var standing *deed
	for _, d := range s.deeds {
		switch {
		case d.kind == no:
			standing = &d
		case standing == nil, d.kind == maybe && d.arrived.After(standing.arrived):
		case d.kind == reopened:
			if d.arrived.After(standing.arrived) {
				standing = nil
			}
		case d.kind == yes && (d.withdraws || d.arrived.Before(standing.arrived) || d.version <= s.declinedVersion() || s.otherDate(d, *standing)):
			standing = nil
		}
	}
	return standing != nil
}

// otherDate reports whether a yes is about another date than a decline. A decline of an old message may only repeat that of a newer
// version, whose date then counts.
func (s *supplier) otherDate(yes, standing deed) bool {
	return day(yes.about) != "" && (day(yes.about) != day(standing.about) || slices.ContainsFunc(s.deeds, func(d deed) bool {
		return d.kind == no && d.version > standing.version && day(yes.about) != day(d.about)
	}))
}

// declinedVersion returns the newest version that a person has declined.
func (s *supplier) declinedVersion() (version uint64) {
	for _, d := range s.deeds {
		if d.kind == no {
			version = max(version, d.version)
		}
	}
	return version
}

// kept reports whether a participant is kept up to date.
func (m *model) kept(s *supplier) bool {
	return s.notify == nil || *s.notify
}

// concerns reports whether an inbox of a participant needs the current value of a fact.
func (m *model) concerns(in *inbox, f int) bool {
	switch {
	case m.truth[status] != "":
		return f == status && in.informed()
	case f == end && in.personal() && m.truth[start] == "" && in.last(start) == unsaid: // they know no date to call off
		return false
	case f == schedule && m.truth[start] == "": // the items that follow the ceremony have no times
		return false
	case f == guests && !in.passes(event.TypeGuestCountChanged), f != guests && !in.passes(event.TypeTimelineUpdated):
		return false
	}
	return in.has(f) != "" || f == schedule && m.edited && in.personal() && in.informed() || m.kept(in.supplier) && (m.truth[start] != "" || m.truth[place] != "")
}

// confirms reports whether a person has said yes to every current value that concerns them, and nothing else since.
func (m *model) confirms(s *supplier) bool {
	for _, d := range slices.Backward(s.deeds) {
		if d.kind == reopened {
			continue
		}
		if d.kind != yes || d.arrived.Before(s.dismissed) {
			return false
		}
		covered := true
		for f := range m.truth {
			needed := f != room && f != guests && (f != schedule || m.edited && m.truth[start] != "") || slices.ContainsFunc(s.inboxes, func(in *inbox) bool { return in.personal() && m.concerns(in, f) })
			moot := m.truth[status] != "" && f != status
			covered = covered && (moot || !needed || m.matcher(s, f)(d.about[f]))
		}
		if covered {
			return !s.declines()
		}
	}
	return false
}

func (s *supplier) unread(repliesOnly bool) (n int) {
	for _, note := range s.notes {
		if !note.read && (note.reply || !repliesOnly) {
			n++
		}
	}
	return n
}

func rowOf(rows []messaging.Row, id string) *messaging.Row {
	if at := slices.IndexFunc(rows, func(row messaging.Row) bool { return row.ID == id }); at >= 0 {
		return &rows[at]
	}
	return new(messaging.Row)
}

func (m *model) readiness() *readiness.Readiness {
	return cmp.Or(m.w.Checker().Readiness(m.w.Bind(m), func(string) string { return "" }), new(readiness.Readiness))
}

func finds(r *readiness.Readiness, row string, kinds ...string) bool {
	return slices.ContainsFunc(r.Problems, func(f readiness.Finding) bool {
		return f.Row == row && (len(kinds) == 0 || slices.Contains(kinds, f.Kind))
	})
}

// checkAnswers checks rules 1 and 3, which hold after every step.
func (m *model) checkAnswers() {
	if !slices.ContainsFunc(m.suppliers, func(s *supplier) bool { return len(s.deeds)+len(s.notes) > 0 }) {
		return // checkSettled covers this case, and rows take most of a seed's time
	}
	rows, green, questioned := m.w.Rows(m), 0, false
	for _, s := range m.suppliers {
		row := rowOf(rows, s.name)
		switch confirmed := row.State == tracking.StateConfirmed; {
		case s.active != (row.ID != ""):
			m.fail("%s works on the wedding: %v, but has the row %+v", s.name, s.active, row)
		case s.active && s.declines() && row.State != tracking.Declined:
			m.fail("rule 3: the decline of %s is lost; the row is %s", s.name, row.State)
		case confirmed && !m.confirms(s):
			m.fail("rule 1: %s is confirmed without a yes to %v", s.name, m.truthOf(s))
		case confirmed && s.unread(true) > 0:
			questioned = true
		case confirmed, row.State == tracking.Declined && m.truth[status] != "": // any answer shows that they know
			green++
		}
		m.checkNotes(s, rows)
	}
	if questioned && m.readiness().Confirmed > green {
		m.fail("rule 1: preflight counts someone with an unread reply as confirmed")
	}
}

// checkNotes requires each unread note to be on its person's row, or else to be counted there.
func (m *model) checkNotes(s *supplier, rows []messaging.Row) {
	if s.unread(false) == 0 {
		return
	}
	row, missing, omitted := rowOf(m.w.Table().RemarkRows(rows), s.name), 0, 0
	for _, n := range s.notes {
		if !n.read && !slices.ContainsFunc(row.Remarks, func(r answers.Remark) bool { return r.Text == n.text && r.Read.IsZero() }) {
			missing++
		}
	}
	for _, r := range row.Remarks {
		omitted += r.Omitted
	}
	if missing > omitted || missing > 0 && len(row.Remarks) < 20 || !row.NeedsAttention {
		m.fail("rule 3: %d remarks of %s are lost; the row is %+v", missing, s.name, row)
	}
}

// checkSettled checks rule 2, and that preflight shows what rule 3 has kept.
func (m *model) checkSettled() {
	ready, rows, cancelled := m.readiness(), m.w.Rows(m), m.truth[status] != ""
	if !cancelled && !slices.ContainsFunc(m.suppliers, func(s *supplier) bool { return s.active }) && !finds(ready, "", readiness.FindingNobody) {
		m.fail("rule 2: a wedding without participants passes preflight")
	}
	green := 0
	for _, s := range m.suppliers {
		if s.unread(false) > 0 && !finds(ready, s.name, readiness.FindingReplied, readiness.FindingDeclined) {
			m.fail("rule 3: preflight does not show what %s has written", s.name)
		}
		if s.active && m.confirms(s) && s.unread(true) == 0 {
			green++
		} else if s.active && !cancelled && !finds(ready, s.name) {
			m.fail("rule 2: %s has not confirmed, and is not in preflight", s.name)
		}
		m.checkLastWord(s, rowOf(rows, s.name))
		for _, in := range s.inboxes {
			if in.farewell && !s.active && in.Unreachable == "" {
				m.fail("rule 2: %s was not told of the removal", in.Name)
			}
			for f := range m.truth {
				if s.active && m.concerns(in, f) && !in.knows(f, m.matcher(in.reader(), f)) && !m.toldElsewhere(in, f) {
					m.checkLacking(in, f, rows, ready)
				}
			}
		}
	}
	if !cancelled && ready.Confirmed > green {
		m.fail("rule 1: preflight counts %d as confirmed, but only %d are", ready.Confirmed, green)
	}
}

// checkLastWord requires that the last thing that a person has read about each fact, at any address, is true. Her row must say so.
func (m *model) checkLastWord(s *supplier, row *messaging.Row) {
	hindered := m.failed || slices.ContainsFunc(s.inboxes, func(in *inbox) bool { return in.blocks != "" || in.Unreachable != "" })
	if !s.active || !m.kept(s) || hindered {
		return
	}
	var all knowledge
	for _, in := range s.inboxes {
		if in.personal() {
			all.received = append(all.received, in.received...)
		}
	}
	slices.SortFunc(all.received, func(a, b *message) int { return a.arrival - b.arrival })
	for f := range m.truth {
		if last := all.last(f); last != unsaid && m.concerns(s.inboxes[0], f) && !m.matcher(s, f)(last) {
			m.fail("rule 2: %s has last read the %s %q", s.name, factNames[f], last)
		}
	}
	if all.has(start) != "" && (row.State == tracking.NotNotified || row.State == tracking.StatePending) {
		m.fail("rule 2: the row of %s stays %s for %v", s.name, row.State, row.Missing)
	}
}

// toldAt returns the number of the last message that has shown a fact.
func (k *knowledge) toldAt(f int) int {
	for _, msg := range slices.Backward(k.received) {
		if msg.shows[f] != unsaid {
			return msg.number
		}
	}
	return 0
}

// toldElsewhere reports whether a later message to another of a person's addresses has a fact. That is enough if she prefers one,
// and for times once the day has run late.
func (m *model) toldElsewhere(in *inbox, f int) bool {
	late := !m.lateStart.IsZero() && (f == start || f == schedule)
	enough := late || in.supplier.prefers
	return enough && in.personal() && slices.ContainsFunc(in.supplier.inboxes, func(other *inbox) bool {
		later := other.toldAt(f) >= in.toldAt(f) || f == guests && in.last(f) == unsaid
		return other.personal() && other.knows(f, m.matcher(in.supplier, f)) && later
	})
}

// checkLacking requires an excuse for an inbox that lacks a value, and that the planner can see the gap.
func (m *model) checkLacking(in *inbox, f int, rows []messaging.Row, ready *readiness.Readiness) {
	s, want, right := in.supplier, m.truthOf(in.reader())[f], m.matcher(in.reader(), f)
	failed := in.Unreachable != "" || slices.ContainsFunc(in.dead, func(msg *message) bool {
		unheard := len(in.received) == 0 || in.timedOut
		return unheard || right(msg.says[f]) || in.personal() && right(msg.shows[f]) && f != guests
	})
	cause, follows := causes[f]
	derived := follows && !s.left && !in.personal() && in.has(f) == m.stated[f] && in.last(cause) == m.truth[cause]
	delayed := f == start && in.personal() && !m.lateStart.IsZero() && !s.left // a supplier who came back was not introduced again
	if !failed && in.blocks != event.TypeTimelineUpdated && (m.kept(s) || derived || f == schedule && m.edited || delayed) {
		m.fail("rule 2: %s was never told the %s %q, and has %q", in.Name, factNames[f], want, in.has(f))
	}
	if !in.personal() && !finds(ready, in.Integration) {
		m.fail("rule 2: %s lacks the %s %q, and is not in preflight", in.Name, factNames[f], want)
	}
	elsewhere := slices.ContainsFunc(s.read, func(msg *message) bool {
		return (msg.to != in || msg.number < in.since) && (right(msg.says[f]) || right(msg.shows[f]))
	})
	if in.personal() && !follows && !elsewhere && rowOf(rows, s.name).State == tracking.Delivered {
		m.fail("rule 2: %s lacks the %s %q, but the row is delivered", in.Name, factNames[f], want)
	}
}
