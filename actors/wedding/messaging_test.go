package wedding_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// night is a stage whose florist is kept up to date, and whose messages wait until the morning.
type night struct {
	*stage
	pending []pendingMessage
}

type pendingMessage struct {
	to      tracking.Address
	content event.Content
}

// newNight returns a wedding that the florist has confirmed. Of several methods, the first is preferred.
func newNight(t *testing.T, kinds ...string) *night {
	t.Helper()
	n := &night{stage: newStage(t, 300*24*time.Hour, kinds...)}
	n.methods["florist"][0].Preferred = len(kinds) > 1
	n.Participants.ParticipantByID("florist").Notify = new(true)
	n.SetPolicy(n.stage)
	n.change("start", saturday)
	n.change("place", "Mill")
	n.morning()
	n.answer(florist, false)
	return n
}

func (n *night) change(fact, value string) {
	n.publish(facts.Changes{fact: []byte(`"` + value + `"`)}, nil)
}

func (n *night) publish(changes facts.Changes, err error) {
	for _, st := range n.apply(changes, err) {
		for _, m := range n.methods["florist"] {
			if v := n.Route(n.stage, []tracking.Address{m.Address}, facts.Owner{"supplierId": "1"}, st, n.now); v.Skip == "" {
				n.pending = append(n.pending, pendingMessage{m.Address, v.Content})
			}
		}
	}
}

func (n *night) remove() {
	roster := n.Participants.Roster()
	n.Staffing().Remove("florist", n.now)
	n.Messenger().TellRemoved(n.Bind(n.stage), roster, nil, n.now)
	n.wake()
}

func (n *night) wake() {
	n.BringUpToDate(n, n.now.Add(time.Minute))
	for _, notice := range n.Notices {
		if notice.Update != nil {
			n.pending = append(n.pending, pendingMessage{notice.To, n.Messenger().Message(notice, n.now).Content})
		}
	}
	n.Queue().Sent(n.Notified)
}

// morning sends all that is due. It describes each message, as in "email1 change place Mill>Barn".
func (n *night) morning() (sent []string) {
	for n.wake(); len(n.pending) > 0 && len(sent) < 10; n.wake() {
		msg := n.pending[0]
		n.pending = n.pending[1:]
		if l := n.write(msg.to, msg.content); l.Skip == "" {
			words := []string{msg.to.Integration, string(l.Kind)}
			for _, c := range l.Summary.Changes {
				words = append(words, c.Fact)
				if c.Previous != "" {
					words = append(words, c.Previous+">"+c.Value)
				}
			}
			sent = append(sent, strings.Join(words, " "))
		}
	}
	return sent
}

func (n *night) want(state tracking.State, messages ...string) {
	n.t.Helper()
	if sent := n.morning(); !slices.Equal(sent, messages) {
		n.t.Errorf("the messages are %q, want %q", sent, messages)
	}
	n.wantState("florist", state)
}

func TestMessageWaitsWhileCancelled(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.change("place", "Barn")
	n.change("status", facts.Cancelled)
	n.want(tracking.Delivered, "email1 change status planned>cancelled")
	n.answer(florist, false)
	n.publish(n.Schedule().EditItems(items{"setup": {Title: "Set-up", Time: "09:00", Participants: only("florist")}}, nil))
	n.want(tracking.StateConfirmed)
	n.change("status", facts.Planned)
	n.want(tracking.Delivered, "email1 change place Mill>Barn schedule status cancelled>planned")
}

func TestMessageByThePreferredMethod(t *testing.T) {
	t.Parallel()
	n := newNight(t, "sms", "email")
	n.change("layout", "Rows")
	n.want(tracking.StateConfirmed, "sms1 change layout")
	n.change("place", "Barn")
	n.want(tracking.Delivered, "sms1 change place Mill>Barn", "email1 calendar place Mill>Barn layout")

	n.change("place", "Hall")
	n.begin(n.pending[0].to, n.pending[0].content)
	n.report(n.pending[0].content, "sms1", messaging.StepFailed, event.Dead, "timeout")
	n.pending = nil
	n.want(tracking.Delivered, "email1 change place Barn>Hall")
}

func TestMessageIntroducesAPostponedWedding(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.remove()
	n.morning()
	delete(n.People, florist) // the florist is a newcomer
	n.apply(facts.Changes{"start": []byte("null"), "place": []byte("null")}, nil)
	n.join("florist", "1")
	n.want(tracking.Delivered, "email1 introduction start")
}

func TestMessageWithdrawsTheEntryOfAnothersCeremony(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.join("dj", "2")
	n.publish(n.Schedule().EditItems(items{"setup": {Title: "Set-up", Time: "09:00", Day: -1, Participants: only("florist")}}, nil))
	n.want(tracking.Delivered, "email1 change schedule")
	n.publish(n.Schedule().EditItems(items{"ceremony": {Title: "Ceremony", Participants: only("dj")}}, nil))
	n.want(tracking.Delivered, "email1 calendar")
}

// Describe knows the florist's methods.
func (n *night) Describe(a tracking.Address) (tracking.Method, bool) {
	kind := strings.TrimSuffix(a.Integration, "1")
	return tracking.Method{Address: a, Kind: kind, AddressKind: contract.ReachByKind(kind).Address}, true
}

func (n *night) DescribeFor(_ string, a tracking.Address) (tracking.Method, bool) {
	return n.Describe(a)
}

func TestRefusedInvitationIsTriedAgain(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.change("place", "Barn")
	n.answer(florist, false) // on the page
	attempts := 0
	for ; len(n.pending) > 0 && attempts < 10; attempts++ {
		if l := n.begin(n.pending[0].to, n.pending[0].content); !l.Summary.Invite || !l.Summary.Confirmed {
			t.Errorf("the mail has %+v, want an invitation that asks nothing", l.Summary)
		}
		n.report(n.pending[0].content, "email1", messaging.StepRefused, "", "")
		n.report(n.pending[0].content, "email1", messaging.StepFailed, event.Dead, "smtp_552")
		n.pending = nil
		if n.wake(); len(n.pending) > 0 {
			t.Fatal("the next attempt does not wait")
		}
		n.now = n.now.Add(8 * 24 * time.Hour)
		n.wake()
	}
	if attempts != 7 {
		t.Errorf("there were %d attempts, want 7", attempts)
	}
}

// refuse dead-letters the next message, as a full mailbox does.
func (n *night) refuse() {
	msg := n.pending[0]
	n.pending = n.pending[1:]
	n.begin(msg.to, msg.content)
	n.report(msg.content, msg.to.Integration, messaging.StepRefused, "", "")
	n.report(msg.content, msg.to.Integration, messaging.StepFailed, event.Dead, "smtp_552")
}

func TestRefusedInvitationIsTriedAgainAfterACrash(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email", "sms")
	n.change("status", facts.Cancelled)
	n.Recipients.Doubt()
	n.refuse()
	n.want(tracking.Delivered, "sms1 change status")
	n.now = n.now.Add(time.Hour)
	n.want(tracking.Delivered, "email1 change status")
}

func TestRestartRepeatsNothingForAMessageThatWasPassed(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.change("place", "Barn")
	n.change("place", "Hall")
	n.write(n.pending[1].to, n.pending[1].content)
	n.pending = n.pending[:1]
	n.Recipients.Doubt()
	n.want(tracking.Delivered)
}

func TestRepeatedNameIsNoReasonForAMessage(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.alter(`{"couple":"Uma & Kai"}`)
	n.change("start", "2027-07-03T15:00:00+02:00") // its event repeats the name
	n.change("place", "Barn")
	n.write(n.pending[1].to, n.pending[1].content)
	delete(n.Recipients.Peek(n.pending[0].to).Delivered, facts.Couple) // as at a corrected address
	n.pending = n.pending[:1]
	n.want(tracking.Delivered)
}

func TestTheAnswerStaysAboutAMinorValueThatRecurs(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.stage.change(`{"guestCount":83}`, "all")
	n.morning()
	n.stage.change(`{"guestCount":84}`, "")
	n.change("place", "Barn")
	n.want(tracking.Delivered, "email1 change place Mill>Barn guestCount 83>84")
	n.stage.change(`{"guestCount":83}`, "")
	n.answer(florist, false)
	n.stage.change(`{"guestCount":84}`, "all")
	n.want(tracking.Delivered, "email1 change guestCount 83>84")
}

func TestReminderBringsANewMailboxItsInvitation(t *testing.T) {
	t.Parallel()
	n := newNight(t, "sms")
	n.publish(facts.Changes{"guestCount": []byte("80")}, nil)
	n.morning()
	to := tracking.Address{Integration: "email1"}
	content := n.Messenger().Message(messaging.Notice{Kind: messaging.NoticeReminder, Person: florist, To: n.methods["florist"][0].Address}, n.now).Content
	l := n.Messenger().Content([]tracking.Address{to}, content, messaging.PendingMessage{Owner: facts.Owner{"supplierId": "1"}, Reminder: n.now}, n.now)
	if l.Skip != "" || !l.Summary.Invite {
		t.Errorf("the reminder is %+v, want an invitation", l)
	}
}

func TestYesToACancellationIsAboutNothingElse(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.change("status", facts.Cancelled)
	n.change("place", "Barn")
	n.morning()
	n.answer(florist, false)
	n.change("place", "Hall")
	n.change("status", facts.Planned)
	n.want(tracking.Delivered, "email1 change place Mill>Hall status cancelled>planned")
}

func TestAnIntroductionThatWaitsOutlastsManyChanges(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.methods["florist"][0].Integration = "email2"
	n.wake()
	for i := range 20 {
		n.change("place", "Barn "+strconv.Itoa(i))
	}
	slices.Reverse(n.pending) // they are in different lanes
	if sent := n.morning(); len(sent) != 1 || !strings.HasPrefix(sent[0], "email2 introduction") {
		t.Errorf("the messages are %q, want one introduction", sent)
	}
}

func TestRestartRepeatsACancellationOnlyIfItIsInDoubt(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.change("status", facts.Cancelled)
	n.morning()
	n.change("place", "Barn")
	n.Recipients.Doubt()
	n.want(tracking.Delivered)

	n.change("status", facts.Planned)
	n.Recipients.Doubt()
	n.change("status", facts.Cancelled)
	if l := n.write(n.pending[0].to, n.pending[0].content); l.Skip != "" || !l.Summary.Invite {
		t.Errorf("the message does not withdraw her invitation again: %+v", l)
	}
}

func TestRestartDoubtsNoValueThatWasOutdatedOnArrival(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	older := n.apply(facts.Changes{"place": []byte(`"Barn"`)}, nil)[0]
	n.change("place", "Hall")
	n.want(tracking.Delivered, "email1 change place Mill>Hall")

	older.Stamp.Accepted, older.Stamp.Seq = n.now.Add(time.Second).UnixMicro(), 1000
	older.Facts = []event.Fact{{Name: facts.Place, Value: "Barn", Stamp: older.Stamp}}
	to := n.methods["florist"][0].Address
	held := n.Route(n.stage, []tracking.Address{to}, facts.Owner{"supplierId": "1"}, older, n.now)
	n.pending = append(n.pending, pendingMessage{to, held.Content})
	n.Recipients.Doubt()
	n.want(tracking.Delivered)
}

func TestARetryOutlastsTheResponseToItsLostAttempt(t *testing.T) {
	t.Parallel()
	n := newNight(t, "sms")
	n.change("place", "Barn")
	msg := n.pending[0]
	l := n.begin(msg.to, msg.content)
	n.Recipients.Peek(msg.to).Lost(msg.content)
	n.Recipients.Peek(msg.to).Expect(msg.content)
	n.Report(&messaging.Report{Step: messaging.StepDelivered, To: []tracking.Address{msg.to}, Content: msg.content, Said: &l.SentValues}, n.now)
	n.wantState("florist", tracking.StatePending)
	n.want(tracking.Delivered, "sms1 change start place Mill>Barn") // the lost message had restated the start
}

func TestRowAgreesWithTheMessageAboutARoomThatHasReturned(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.publish(facts.Changes{"place": []byte(`"Castle"`), "room": []byte(`"Garden"`)}, nil)
	n.morning()
	n.change("place", "Barn") // this clears the room
	n.change("room", "Garden")
	msg := n.pending[0]
	said := n.begin(msg.to, msg.content).SentValues
	said.By = msg.content.Events[0]
	n.Report(&messaging.Report{Step: messaging.StepDelivered, To: []tracking.Address{msg.to}, Content: msg.content, Said: &said}, n.now)
	n.pending = n.pending[1:]
	n.want(tracking.Delivered)
}
