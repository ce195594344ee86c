package people

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	_ "github.com/wedsync/wedsync/actors/adapter" // registers the vendors
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// supplier is a simulated person.
type supplier struct {
	habit
	rng     *rand.Rand
	owner   facts.Owner
	methods []tracking.Method // mail first; changes go only there
	bounces bool

	item    runsheet.Item // her own
	current times
	changed time.Time // when current last changed

	knows    times     // from the newest message that the person has read
	knowsAt  time.Time // when that message was sent
	answered times
	told     times // what the planner has been asked to call about
	missed   bool
}

// story is the life of one wedding. It takes the place of the wedding's actor, the dispatcher and the vendors.
type story struct {
	w         *wedding.Wedding
	policy    messaging.Reminders
	suppliers []*supplier
	result    *Result

	now    time.Time
	agenda []step    // in order of time
	due    time.Time // of the wedding's timer
	start  time.Time
	seq    uint64
}

type step struct {
	at time.Time
	do func()
}

func newStory(rng *rand.Rand, policy messaging.Reminders, result *Result) *story {
	s := &story{w: &wedding.Wedding{V: event.Version, ID: "c1"}, policy: policy, result: result}
	for i := range suppliersPerWedding {
		p := &supplier{
			habit: drawHabit(rng), rng: rand.New(rand.NewPCG(rng.Uint64(), 0)),
			owner: facts.Owner{facts.SupplierVar: strconv.Itoa(i)}, bounces: rng.Float64() < bouncingShare,
		}
		kinds := []string{"email"}
		if rng.Float64() < unmappedShare {
			kinds = nil
		} else if rng.Float64() < smsShare {
			kinds = append(kinds, "sms")
		}
		for _, kind := range kinds {
			to := tracking.Address{Integration: kind + strconv.Itoa(i)}
			p.methods = append(p.methods, tracking.Method{Address: to, Kind: kind, AddressKind: contract.ReachByKind(kind).Address})
		}
		p.item = runsheet.Item{Title: "Set-up", After: facts.Ceremony, Offset: -60, Participants: []string{p.id()}}
		if i >= atCeremony {
			p.item.After, p.item.Offset, p.item.Time = "", 0, "09:00"
		}
		s.suppliers = append(s.suppliers, p)
	}
	// The changes move the ceremony by half hours around its final time, and may return to an earlier one.
	final := time.Date(2027, time.June, 12, 14, 0, 0, 0, time.UTC)
	changes := append(drawChanges(rng), bookedBefore)
	slices.Sort(changes)
	offset := 0
	for _, before := range changes {
		start := final.Add(time.Duration(offset) * 30 * time.Minute)
		if before == bookedBefore {
			s.at(final.Add(-before), func() { s.book(start) })
		} else if p := s.suppliers[rng.IntN(suppliersPerWedding)]; rng.Float64() < itemShare {
			s.at(final.Add(-before), func() { s.moveItem(p) })
		} else {
			s.at(final.Add(-before), func() { s.moveCeremony(start) })
			offset = (offset + 1 + rng.IntN(2)) % 3
		}
	}
	return s
}

func (s *story) at(at time.Time, do func()) {
	i := slices.IndexFunc(s.agenda, func(other step) bool { return other.at.After(at) })
	if i < 0 {
		i = len(s.agenda)
	}
	s.agenda = slices.Insert(s.agenda, i, step{at, do})
}

// play runs the agenda until the wedding begins.
func (s *story) play() {
	counted := false
	for {
		if next := s.next(); !s.start.IsZero() {
			if !counted && next.After(s.start.Add(-eve)) {
				s.countEve()
				counted = true
			}
			if next.After(s.start) {
				break
			}
		}
		first := s.agenda[0]
		s.now, s.agenda = first.at, s.agenda[1:]
		first.do()
	}
	for _, p := range s.suppliers {
		if s.result.People++; p.missed || s.overlooked(p) {
			s.result.Missed++
		}
	}
}

// next returns the time of the next step. If there is none, the result is after the wedding's start.
func (s *story) next() time.Time {
	if len(s.agenda) == 0 {
		return s.start.Add(time.Second)
	}
	return s.agenda[0].at
}

func (s *story) overlooked(p *supplier) bool {
	return p.answered != s.timesOf(p) && p.told != s.timesOf(p)
}

func (s *story) countEve() {
	for _, p := range s.suppliers {
		if p.knows != s.timesOf(p) {
			s.result.Stale++
		}
		if p.answered == s.timesOf(p) {
			continue
		}
		if s.result.Unconfirmed++; p.told == s.timesOf(p) {
			s.result.Told++
		} else {
			p.missed = s.start.Sub(p.changed) >= eve+grace
		}
	}
}

// send delivers a message a second later. A mail that bounces makes its address unreachable.
func (s *story) send(p *supplier, to tracking.Address, c event.Content) {
	r, told := s.w.Recipients.Ensure(to), s.timesOf(p)
	r.Owner, r.Personal = p.owner, true
	r.Expect(c)
	s.at(s.now.Add(time.Second), func() {
		report := messaging.Report{Step: messaging.StepBegin, To: []tracking.Address{to}, Content: c}
		if s.w.Report(&report, s.now).Superseded {
			return
		}
		if mail := &p.methods[0]; p.bounces && to == mail.Address {
			report.Step, report.Outcome, report.Reason = messaging.StepFailed, event.Dead, "bounced"
			mail.Unreachable = report.Reason
			s.w.Report(&report, s.now)
			s.w.Reminder().Undelivered(p.owner.String(), to)
			s.wake()
			return
		}
		report.Step = messaging.StepDelivered
		s.w.Report(&report, s.now)
		if sent := s.now; p.rng.Float64() < p.reads {
			s.at(sent.Add(time.Duration(float64(p.delay)*math.Exp(p.rng.NormFloat64()))), func() { s.read(p, told, sent) })
		}
	})
}

// read lets a person read a message. Somebody who answers opens its link, which shows the current facts.
func (s *story) read(p *supplier, told times, sent time.Time) {
	if !p.answers {
		if sent.After(p.knowsAt) {
			p.knows, p.knowsAt = told, sent
		}
		return
	}
	if p.knows = s.timesOf(p); p.answered == s.timesOf(p) && s.w.Book().Question(p.owner.String(), s.now).Answer != nil {
		return
	}
	answer := answers.Answer{Declined: p.rng.Float64() < declineShare, Withdraws: true, Via: "link", At: s.now}
	if s.w.Book().Answer(p.owner.String(), s.w.Version, answer) == nil {
		p.answered = s.timesOf(p)
	}
}

// wake takes the steps that are due, sends the notices and sets the timer.
func (s *story) wake() {
	due := s.w.Reminder().Remind(s.w.Bind(s), s.policy, s.now)
	if !due.IsZero() && !due.Equal(s.due) {
		s.at(due, func() {
			if s.due.Equal(due) {
				s.wake()
			}
		})
	}
	s.due = due
	for _, n := range s.w.Notices {
		switch p := s.supplier(n.Person); n.Kind {
		case messaging.NoticeReminder:
			s.result.Reminders++
			s.send(p, n.To, s.w.Messenger().Message(n, s.now).Content)
		case messaging.NoticeCall:
			s.result.Calls++
			p.told = s.timesOf(p)
		}
	}
	s.w.Queue().Sent(s.w.Notified)
}

func (s *story) supplier(key string) *supplier {
	return s.suppliers[slices.IndexFunc(s.suppliers, func(p *supplier) bool { return p.owner.String() == key })]
}

// Methods implements wedding.Directory.
func (s *story) Methods(_ *wedding.Wedding, p *team.Participant) []tracking.Method {
	return s.supplier(p.PersonKey()).methods
}

// Describe implements wedding.Directory. Every recipient of a story is a participant, so none needs a description.
func (s *story) Describe(tracking.Address) (tracking.Method, bool) { return tracking.Method{}, false }

// DescribeFor implements wedding.Directory.
func (s *story) DescribeFor(_ string, a tracking.Address) (tracking.Method, bool) {
	return s.Describe(a)
}

// Complete implements wedding.Directory. A story has no contacts.
func (*story) Complete(p *team.Participant, _ []tracking.Method) *team.Participant { return p }

// Mapped implements wedding.Directory.
func (*story) Mapped(*wedding.Wedding, string) bool { return true }

// MisleadingTwins implements wedding.Directory. A story has only one wedding.
func (*story) MisleadingTwins(*wedding.Wedding) []*wedding.Entry { return nil }
