package wedding_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	_ "github.com/wedsync/wedsync/actors/adapter" // registers the vendors
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/actors/wedding/weddingtest"
)

// ceremony is when the wedding of a stage starts at first.
var ceremony = time.Date(2027, 6, 12, 15, 0, 0, 0, time.UTC)

const florist = "supplierId=1"

// stage plays the deliveries and the timer of one wedding. It is also the wedding's directory.
type stage struct {
	weddingtest.Defaults
	*wedding.Wedding
	t       testing.TB
	now     time.Time
	seq     uint64
	policy  messaging.Reminders
	methods map[string][]tracking.Method // by participant
	broken  []string                     // the integrations whose updates are dead-lettered
	log     []messaging.Notice           // the notices that were sent
}

// newStage returns a wedding whose florist has the given kinds of methods, and has confirmed nothing.
func newStage(tb testing.TB, before time.Duration, kinds ...string) *stage {
	tb.Helper()
	s := &stage{
		Wedding: &wedding.Wedding{ID: "w", Secrets: []string{"secret"}}, t: tb, now: ceremony.Add(-before),
		policy: messaging.Reminders{Enabled: true}.WithDefaults(), methods: map[string][]tracking.Method{},
	}
	s.join("florist", "1", kinds...)
	return s
}

func (s *stage) join(id, supplier string, kinds ...string) {
	s.t.Helper()
	err := s.Staffing().Set(team.Participant{
		ID:    id,
		Role:  id,
		Phone: "+49" + supplier,
		Owner: facts.Owner{"supplierId": supplier},
	}, s.now)
	if err != nil {
		s.t.Fatal(err)
	}
	for _, kind := range kinds {
		s.methods[id] = append(s.methods[id], tracking.Method{Integration: kind + supplier, Kind: kind, AddressKind: contract.ReachByKind(kind).Address})
	}
}

func (s *stage) Methods(_ *wedding.Wedding, p *team.Participant) []tracking.Method {
	return slices.Clone(s.methods[p.ID])
}

func (s *stage) Describe(a tracking.Address) (tracking.Method, bool) {
	return tracking.Method{Address: a, Kind: tracking.KindSystem, Name: a.Integration}, true
}

func (s *stage) DescribeFor(_ string, a tracking.Address) (tracking.Method, bool) {
	return s.Describe(a)
}

func (s *stage) state(eventType, payload string) event.Content {
	s.seq++
	s.now = s.now.Add(time.Second)
	st := &facts.Statement{IDs: []string{"w"}, Source: "api"}
	st.Read(&event.Event{
		Seq: s.seq, Channel: "planning", Type: eventType,
		Payload: json.RawMessage(payload), OccurredAt: s.now, AcceptedAt: s.now,
	}, nil)
	s.Merge(s.now, st)
	return st.Content("w")
}

func (s *stage) move(to time.Time) event.Content {
	return s.state("timeline.updated", fmt.Sprintf(`{"ceremonyTime":%q}`, to.Format(time.RFC3339)))
}

// route makes a delivery pending. An integration's name is its kind, followed by its supplier's one-digit ID.
func (s *stage) route(c event.Content, integration string) {
	r := s.Recipients.Ensure(tracking.Address{Integration: integration})
	r.Owner, r.Personal = facts.Owner{"supplierId": integration[len(integration)-1:]}, !strings.HasPrefix(integration, tracking.KindSystem)
	r.Routed(c)
}

func (s *stage) report(c event.Content, integration string, step messaging.Step, outcome event.Outcome, reason string) {
	to := tracking.Address{Integration: integration}
	s.Report(&messaging.Report{Step: step, To: []tracking.Address{to}, Content: c, Outcome: outcome, Reason: reason}, s.now)
	if outcome == event.Dead {
		s.Reminder().Undelivered(s.Tracker().PersonKey(s.Recipients.Peek(to)), to)
	}
}

func (s *stage) deliver(c event.Content, integration string) {
	s.route(c, integration)
	s.report(c, integration, messaging.StepBegin, "", "")
	s.report(c, integration, messaging.StepDelivered, "", "")
}

func (s *stage) fail(c event.Content, integration string, outcome event.Outcome, reason string) {
	s.route(c, integration)
	s.report(c, integration, messaging.StepFailed, outcome, reason)
}

func (s *stage) answer(person string, declined bool) {
	s.t.Helper()
	s.now = s.now.Add(time.Second)
	if err := s.Book().Answer(person, s.Version, answers.Answer{Declined: declined, Via: "link", At: s.now}); err != nil {
		s.t.Fatal(err)
	}
}

// runUntil wakes the wedding whenever it is due, and sends its notices.
func (s *stage) runUntil(end time.Time) {
	s.t.Helper()
	for range 1000 {
		next, notices := s.Reminder().Remind(s.Bind(s), s.policy, s.now), slices.Clone(s.Notices)
		s.Queue().Sent(s.Notified)
		s.log = append(s.log, notices...)
		for _, n := range notices {
			if n.Kind != messaging.NoticeReminder {
				continue
			}
			c := s.Messenger().Message(n, s.now).Content
			s.report(c, n.To.Integration, messaging.StepBegin, "", "")
			s.report(c, n.To.Integration, messaging.StepDelivered, "", "")
		}
		switch {
		case len(notices) > 0:
		case next.IsZero() || next.After(end):
			s.now = end
			return
		case !next.After(s.now):
			s.t.Fatalf("at %v, the next step is at %v", s.now, next)
		default:
			s.now = next
		}
	}
	s.t.Fatal("the reminders do not end")
}

func (s *stage) row(id string) messaging.Row {
	s.t.Helper()
	rows := s.Rows(s)
	at := slices.IndexFunc(rows, func(r messaging.Row) bool { return r.ID == id })
	if at < 0 {
		s.t.Fatalf("no row %s in %+v", id, rows)
	}
	return rows[at]
}

func (s *stage) wantState(id string, want tracking.State) {
	s.t.Helper()
	if row := s.row(id); row.State != want {
		s.t.Errorf("%s is %s, want %s: %+v", id, row.State, want, row)
	}
}

// confirmedStage returns a wedding at 15:00 that the florist has confirmed.
func confirmedStage(tb testing.TB, before time.Duration, kinds ...string) *stage {
	tb.Helper()
	s := newStage(tb, before, kinds...)
	s.deliver(s.move(ceremony), kinds[0]+"1")
	s.answer(florist, false)
	s.runUntil(s.now)
	s.log = nil
	return s
}

const week = 7 * 24 * time.Hour

func (*stage) Passes(*wedding.Wedding, *team.Participant, tracking.Address, facts.Announcement) bool {
	return true
}

func (s *stage) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// reminded returns the reminders and the calls so far.
func (s *stage) reminded() []messaging.Notice {
	return slices.DeleteFunc(slices.Clone(s.log), func(n messaging.Notice) bool {
		return n.Kind != messaging.NoticeReminder && n.Kind != messaging.NoticeCall
	})
}

// steps lists the integrations of the reminders so far, and "call" for a call.
func (s *stage) steps() string {
	var all []string
	for _, n := range s.reminded() {
		if n.Kind == messaging.NoticeCall {
			n.To.Integration = "call"
		}
		all = append(all, n.To.Integration)
	}
	return strings.Join(all, " ")
}
