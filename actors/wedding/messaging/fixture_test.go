package messaging_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	_ "github.com/wedsync/wedsync/actors/adapter" // registers the vendors
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/brief/brieftest"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// ceremony is when the wedding of a fixture starts at first.
var ceremony = time.Date(2027, 6, 12, 15, 0, 0, 0, time.UTC)

const florist = "supplierId=1"

const week = 7 * 24 * time.Hour

// fixture plays the deliveries and the timer of one wedding. It is also the wedding's directory, and a policy that routes everything.
type fixture struct {
	*brieftest.Wedding
	t testing.TB

	recipients tracking.Recipients
	people     answers.People
	notices    []messaging.Notice
	lastNotice uint64
	remarks    []*answers.Remark
	adjusting  messaging.Adjustments

	policy  messaging.Reminders
	methods map[string][]tracking.Method // by participant
	quiet   func(time.Time) time.Time    // returns the end of the quiet hours; may be nil
	broken  []string                     // the integrations whose reminders are dead-lettered
	log     []messaging.Notice           // the notices that were sent
}

// newFixture returns a wedding whose florist has the given kinds of methods, and has confirmed nothing.
func newFixture(tb testing.TB, before time.Duration, kinds ...string) *fixture {
	tb.Helper()
	s := &fixture{
		Wedding: brieftest.New(ceremony.Add(-before)), t: tb,
		policy: messaging.Reminders{Enabled: true}.WithDefaults(), methods: map[string][]tracking.Method{},
	}
	s.join("florist", "1", kinds...)
	return s
}

// confirmedFixture returns a wedding at 15:00 that the florist has confirmed.
func confirmedFixture(tb testing.TB, before time.Duration, kinds ...string) *fixture {
	tb.Helper()
	s := newFixture(tb, before, kinds...)
	s.deliver(s.move(ceremony), kinds[0]+"1")
	s.answer(florist, false)
	s.runUntil(s.Now)
	s.log = nil
	return s
}

func (s *fixture) messenger() *messaging.Messenger {
	sn := s.Snapshot()
	queue := messaging.Queue{List: &s.notices, Last: &s.lastNotice, Version: s.Version}
	remarks := answers.Remarks{List: &s.remarks, Last: new(uint64)}
	tracker := &tracking.Tracker{Recipients: &s.recipients, Answers: &s.people, Snapshot: sn, Facts: sn.Facts, Team: sn.Team}
	filter := &reach.Filter{Policy: s, Snapshot: sn, Facts: sn.Facts, Team: sn.Team}
	book := &answers.Book{
		People: &s.people, Remarks: remarks, Notifier: queue, Snapshot: sn, Facts: sn.Facts, Team: sn.Team, Tracker: tracker, Filter: filter,
	}
	return &messaging.Messenger{
		Queue: queue, Sequence: new(int), Snapshot: sn, Facts: sn.Facts, Team: sn.Team,
		Recipients: &s.recipients, Tracker: tracker, Filter: filter, People: &s.people, Book: book,
		Channels: s, Adjusting: &s.adjusting,
		Table: &messaging.Table{
			Snapshot: sn, Facts: sn.Facts, Team: sn.Team,
			Recipients: &s.recipients, Tracker: tracker, People: &s.people, Remarks: remarks, Book: book,
		},
	}
}

// Underway implements messaging.Channels.
func (*fixture) Underway([]*team.Participant, time.Time) bool { return false }

func (s *fixture) reminder() *messaging.Reminder {
	return &messaging.Reminder{Messenger: s.messenger()}
}

func (s *fixture) book() *answers.Book { return s.messenger().Book }

func (s *fixture) rows() []messaging.Row { return s.messenger().Table.Rows(s) }

func (s *fixture) join(id, supplier string, kinds ...string) {
	s.Join(id, supplier).Phone = "+49" + supplier
	for _, kind := range kinds {
		s.methods[id] = append(s.methods[id], tracking.Method{Integration: kind + supplier, Kind: kind, AddressKind: contract.ReachByKind(kind).Address})
	}
}

func (s *fixture) Methods(p *team.Participant) []tracking.Method {
	all := slices.Clone(s.methods[p.ID])
	for i := range all {
		if s.quiet != nil {
			all[i].QuietUntil = s.quiet(s.Now)
		}
	}
	return all
}

func (s *fixture) Describe(a tracking.Address) (tracking.Method, bool) {
	return tracking.Method{Address: a, Kind: tracking.KindSystem, Name: a.Integration}, true
}

func (*fixture) Complete(p *team.Participant, _ []tracking.Method) *team.Participant { return p }

func (*fixture) Exists(tracking.Address) bool                      { return true }
func (*fixture) Mapped(string) bool                                { return true }
func (*fixture) PossibleDuplicates() []messaging.PossibleDuplicate { return nil }
func (*fixture) MinorFacts() []string                              { return nil }
func (*fixture) HasCalendar(string) bool                           { return false }

func (*fixture) Passes(*team.Participant, tracking.Address, facts.Announcement) bool { return true }

func (*fixture) Rewrites(*team.Participant, tracking.Address, facts.Announcement, string) bool {
	return false
}

// state merges an event, and returns the content of its deliveries.
func (s *fixture) state(eventType, payload string) event.Content {
	st := s.Event(eventType, payload)
	s.Merge(st)
	return st.Content(s.Key())
}

func (s *fixture) move(to time.Time) event.Content {
	return s.state("timeline.updated", fmt.Sprintf(`{"ceremonyTime":%q}`, to.Format(time.RFC3339)))
}

// route makes a delivery pending. An integration's name is its kind, followed by its supplier's one-digit ID.
func (s *fixture) route(c event.Content, integration string) {
	r := s.recipients.Ensure(tracking.Address{Integration: integration})
	r.Owner, r.Personal = facts.Owner{"supplierId": integration[len(integration)-1:]}, !strings.HasPrefix(integration, tracking.KindSystem)
	r.Routed(c)
}

func (s *fixture) report(c event.Content, integration string, step messaging.Step, outcome event.Outcome, reason string) {
	to := tracking.Address{Integration: integration}
	s.messenger().Report(&messaging.Report{Step: step, To: []tracking.Address{to}, Content: c, Outcome: outcome, Reason: reason}, s.Now)
	if outcome == event.Dead {
		s.reminder().Undelivered(s.messenger().Tracker.PersonKey(s.recipients.Peek(to)), to)
	}
}

func (s *fixture) deliver(c event.Content, integration string) {
	s.route(c, integration)
	s.report(c, integration, messaging.StepBegin, "", "")
	s.report(c, integration, messaging.StepDelivered, "", "")
}

func (s *fixture) fail(c event.Content, integration string, outcome event.Outcome, reason string) {
	s.route(c, integration)
	s.report(c, integration, messaging.StepFailed, outcome, reason)
}

func (s *fixture) answer(person string, declined bool) {
	s.t.Helper()
	s.Now = s.Now.Add(time.Second)
	if err := s.book().Answer(person, s.Version, answers.Answer{Declined: declined, Via: "link", At: s.Now}); err != nil {
		s.t.Fatal(err)
	}
}

// runUntil wakes the wedding whenever it is due, and sends its notices.
func (s *fixture) runUntil(end time.Time) {
	s.t.Helper()
	for range 1000 {
		next, notices := s.reminder().Remind(s, s.policy, s.Now), slices.Clone(s.notices)
		s.notices = nil
		s.log = append(s.log, notices...)
		for _, n := range notices {
			if n.Kind != messaging.NoticeReminder {
				continue
			}
			if c := s.messenger().Message(n, s.Now).Content; slices.Contains(s.broken, n.To.Integration) {
				s.report(c, n.To.Integration, messaging.StepFailed, event.Dead, "smtp_550")
			} else {
				s.report(c, n.To.Integration, messaging.StepBegin, "", "")
				s.report(c, n.To.Integration, messaging.StepDelivered, "", "")
			}
		}
		switch {
		case len(notices) > 0:
		case next.IsZero() || next.After(end):
			s.Now = end
			return
		case !next.After(s.Now):
			s.t.Fatalf("at %v, the next step is at %v", s.Now, next)
		default:
			s.Now = next
		}
	}
	s.t.Fatal("the reminders do not end")
}

func (s *fixture) row(id string) messaging.Row {
	s.t.Helper()
	rows := s.rows()
	at := slices.IndexFunc(rows, func(r messaging.Row) bool { return r.ID == id })
	if at < 0 {
		s.t.Fatalf("no row %s in %+v", id, rows)
	}
	return rows[at]
}

func (s *fixture) wantState(id string, want tracking.State) {
	s.t.Helper()
	if row := s.row(id); row.State != want {
		s.t.Errorf("%s is %s, want %s: %+v", id, row.State, want, row)
	}
}
