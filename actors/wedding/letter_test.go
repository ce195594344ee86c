package wedding_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// night is a stage whose florist is kept up to date, and whose messages wait until the morning.
type night struct {
	*stage
	turns []heldTurn
}

type heldTurn struct {
	to      wedding.Address
	content event.Content
}

// newNight returns a wedding that the florist has confirmed. If she has several methods, she prefers the first.
func newNight(t *testing.T, kinds ...string) *night {
	t.Helper()
	n := &night{stage: newStage(t, 300*24*time.Hour, kinds...)}
	n.methods["florist"][0].Preferred = len(kinds) > 1
	n.ParticipantByID("florist").Notify = new(true)
	n.Obey(n.stage)
	n.change("start", saturday)
	n.change("place", "Mill")
	n.morning()
	n.answer(florist, false)
	return n
}

func (n *night) change(fact, value string) {
	n.publish(wedding.Changes{fact: []byte(`"` + value + `"`)}, nil)
}

func (n *night) publish(changes wedding.Changes, err error) {
	for _, st := range n.apply(changes, err) {
		for _, m := range n.methods["florist"] {
			if v := n.Route(n.stage, []wedding.Address{m.Address}, wedding.Owner{"supplierId": "1"}, st, n.now); v.Skip == "" {
				n.turns = append(n.turns, heldTurn{m.Address, v.Content})
			}
		}
	}
}

func (n *night) remove() {
	roster := n.Roster()
	n.RemoveParticipant("florist", n.now)
	n.TellRemoved(n.stage, roster, nil, n.now)
	n.wake()
}

func (n *night) wake() {
	n.BringUpToDate(n, n.now.Add(time.Minute))
	for _, notice := range n.Notices {
		if notice.Update != nil {
			n.turns = append(n.turns, heldTurn{notice.To, n.Message(notice, n.now).Content})
		}
	}
	n.Sent(n.Notified)
}

// morning sends all that is due. It describes each message, as in "email1 change place Mill>Barn".
func (n *night) morning() (sent []string) {
	for n.wake(); len(n.turns) > 0 && len(sent) < 10; n.wake() {
		turn := n.turns[0]
		n.turns = n.turns[1:]
		if l := n.write(turn.to, turn.content); l.Skip == "" {
			words := []string{turn.to.Integration, string(l.Kind)}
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

func (n *night) want(state wedding.State, messages ...string) {
	n.t.Helper()
	if sent := n.morning(); !slices.Equal(sent, messages) {
		n.t.Errorf("the messages are %q, want %q", sent, messages)
	}
	n.wantState("florist", state)
}

func TestLetterHasTheNetChange(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.change("place", "Barn")
	n.change("place", "Mill")
	n.want(wedding.StateConfirmed)
	n.change("place", "Barn")
	n.change("place", "Hall")
	n.want(wedding.Delivered, "email1 change place Mill>Hall")
}

func TestLetterRepeatsAValueInDoubt(t *testing.T) {
	t.Parallel()
	for name, interrupt := range map[string]func(*night){
		"a timeout": func(n *night) { n.begin(n.turns[0].to, n.turns[0].content) },
		"a crash":   func(n *night) { n.Doubt() },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newNight(t, "email")
			n.change("place", "Barn")
			interrupt(n)
			n.change("place", "Mill")
			n.want(wedding.StateConfirmed, "email1 change place")
		})
	}
}

func TestLetterTakesBackWhatSheConfirmedOnHerPage(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.change("place", "Barn")
	n.answer(florist, false)
	n.change("place", "Mill")
	n.want(wedding.Delivered, "email1 change place Barn>Mill")
}

func TestLetterWaitsWhileCancelled(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.change("place", "Barn")
	n.change("status", wedding.Cancelled)
	n.want(wedding.Delivered, "email1 change status planned>cancelled")
	n.answer(florist, false)
	n.publish(n.EditItems(items{"setup": {Title: "Set-up", Time: "09:00", Participants: only("florist")}}, nil))
	n.want(wedding.StateConfirmed)
	n.change("status", wedding.Planned)
	n.want(wedding.Delivered, "email1 change place Mill>Barn schedule status cancelled>planned")
}

func TestLetterAfterARemoval(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.remove()
	n.join("florist", "1")
	n.want(wedding.StateConfirmed)
	n.change("place", "Barn")
	n.remove()
	if sent := n.morning(); !slices.Equal(sent, []string{"email1 removal"}) {
		t.Errorf("the messages are %q, want only the removal", sent)
	}
	n.join("florist", "1")
	n.want(wedding.Delivered, "email1 introduction start place")
}

func TestLetterByThePreferredMethod(t *testing.T) {
	t.Parallel()
	n := newNight(t, "sms", "email")
	n.change("layout", "Rows")
	n.want(wedding.StateConfirmed, "sms1 change layout")
	n.change("place", "Barn")
	n.want(wedding.Delivered, "sms1 change place Mill>Barn", "email1 calendar place Mill>Barn layout")

	n.change("place", "Hall")
	n.begin(n.turns[0].to, n.turns[0].content)
	n.report(n.turns[0].content, "sms1", wedding.StepFailed, event.Dead, "timeout")
	n.turns = nil
	n.want(wedding.Delivered, "email1 change place Barn>Hall")
}

func TestLetterIntroducesAPostponedWedding(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.remove()
	n.morning()
	delete(n.People, florist) // she is a newcomer
	n.apply(wedding.Changes{"start": []byte("null"), "place": []byte("null")}, nil)
	n.join("florist", "1")
	n.want(wedding.Delivered, "email1 introduction start")
}

func TestLetterWithdrawsTheEntryOfAnothersCeremony(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.join("dj", "2")
	n.publish(n.EditItems(items{"setup": {Title: "Set-up", Time: "09:00", Day: -1, Participants: only("florist")}}, nil))
	n.want(wedding.Delivered, "email1 change schedule")
	n.publish(n.EditItems(items{"ceremony": {Title: "Ceremony", Participants: only("dj")}}, nil))
	n.want(wedding.Delivered, "email1 calendar")
}

// Describe knows the florist's methods.
func (n *night) Describe(a wedding.Address) (wedding.Method, bool) {
	return wedding.Method{Address: a, Kind: strings.TrimSuffix(a.Integration, "1")}, true
}

func TestRefusedInvitationIsTriedAgain(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.change("place", "Barn")
	n.answer(florist, false) // on her page
	attempts := 0
	for ; len(n.turns) > 0 && attempts < 10; attempts++ {
		if l := n.begin(n.turns[0].to, n.turns[0].content); !l.Summary.Invite || !l.Summary.Confirmed {
			t.Errorf("the mail has %+v, want an invitation that asks nothing", l.Summary)
		}
		n.report(n.turns[0].content, "email1", wedding.StepRefused, "", "")
		n.report(n.turns[0].content, "email1", wedding.StepFailed, event.Dead, "smtp_552")
		n.turns = nil
		if n.wake(); len(n.turns) > 0 {
			t.Fatal("the next attempt does not wait")
		}
		n.now = n.now.Add(8 * 24 * time.Hour)
		n.wake()
	}
	if attempts != 7 {
		t.Errorf("there were %d attempts, want 7", attempts)
	}
}

func TestPaymentAfterARemovalKeepsItsText(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	payment := n.state("payment.received", `{"amount":100,"venue":"Mill"}`)
	n.route(payment, "email1")
	n.remove()
	n.morning()
	if l := n.begin(n.methods["florist"][0].Address, payment); l != nil {
		t.Errorf("the payment becomes %+v, want the event as it is", l)
	}
	n.report(payment, "email1", wedding.StepDelivered, "", "")
	n.join("florist", "1")
	n.want(wedding.Delivered, "email1 introduction start place")
}

func TestLetterSaysWhenSheWasRemoved(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.now = n.now.Add(time.Millisecond)
	n.remove()
	if l := n.write(n.turns[0].to, n.turns[0].content); !l.Ended.Equal(n.now) {
		t.Errorf("she was removed at %v, want %v", l.Ended, n.now)
	}
}

// refuse dead-letters the next turn, as a full mailbox does.
func (n *night) refuse() {
	turn := n.turns[0]
	n.turns = n.turns[1:]
	n.begin(turn.to, turn.content)
	n.report(turn.content, turn.to.Integration, wedding.StepRefused, "", "")
	n.report(turn.content, turn.to.Integration, wedding.StepFailed, event.Dead, "smtp_552")
}

func TestRefusedInvitationIsTriedAgainAfterACrash(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email", "sms")
	n.change("status", wedding.Cancelled)
	n.Doubt()
	n.refuse()
	n.want(wedding.Delivered, "sms1 change status")
	n.now = n.now.Add(time.Hour)
	n.want(wedding.Delivered, "email1 change status")
}

func TestRemovalIsASystemsLastEvent(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.join("florist", "1", wedding.KindSystem)
	first, second := n.move(ceremony), n.move(ceremony.Add(time.Hour))
	n.route(first, "system1")
	n.route(second, "system1")
	n.now = n.now.Add(time.Second)
	n.remove()
	afterwards := n.move(ceremony)
	for i, step := range []struct {
		event   event.Content
		repeats int
	}{{first, 0}, {second, 1}, {afterwards, 1}} {
		n.deliver(step.event, "system1")
		if got := len(n.updates(0)); got != step.repeats {
			t.Errorf("after event %d, the removal was repeated %d times, want %d", i, got, step.repeats)
		}
	}
}

func TestMergeLeavesHerSuccessorsIDVacant(t *testing.T) {
	t.Parallel()
	own, duplicate := newNight(t, "email"), newNight(t, "email")
	own.join("florist", "2")
	own.now = own.now.Add(time.Second)
	own.remove()
	duplicate.ID = "duplicate"
	duplicate.ParticipantByID("florist").Joined = own.now
	own.AbsorbDuplicate(own, duplicate.Wedding, own.now)
	if roles := own.ParticipantsOf(florist); len(roles) != 1 || roles[0].ID == "florist" {
		t.Errorf("she has the roles %+v, want one with a new ID", roles)
	}
}

func TestHeldEventDoesNotCallHerBackAtANewAddress(t *testing.T) {
	t.Parallel()
	n := newNight(t, "sms")
	n.change("place", "Barn")
	held := n.turns[0].content
	n.now = n.now.Add(time.Second)
	n.remove()
	n.morning()
	to := []wedding.Address{{Integration: "email1", To: "new@example.org"}}
	if l := n.Letter(to, held, wedding.Turn{Owner: wedding.Owner{"supplierId": "1"}}, n.now); l == nil || l.Skip == "" {
		t.Errorf("the letter is %+v, want it skipped", l)
	}
}

func TestRefusedRemovalIsTriedAgainAfterACancellation(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email", "sms")
	n.change("status", wedding.Cancelled)
	n.refuse()
	n.morning()
	n.remove()
	n.refuse()
	n.now = n.now.Add(time.Hour)
	if sent := n.morning(); !slices.Equal(sent, []string{"email1 removal"}) {
		t.Errorf("the messages are %q, want the removal that withdraws her invitation", sent)
	}
}

func TestRestartRepeatsNothingForATurnThatWasPassed(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.change("place", "Barn")
	n.change("place", "Hall")
	n.write(n.turns[1].to, n.turns[1].content)
	n.turns = n.turns[:1]
	n.Doubt()
	n.want(wedding.Delivered)
}

func TestHeldEventCountsAtHerNewAddress(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.change("status", wedding.Cancelled)
	mailbox := &n.methods["florist"][0].Address
	mailbox.To = "new@example.org"
	m := wedding.Report{Step: wedding.StepBegin, To: []wedding.Address{*mailbox}, Content: n.turns[0].content}
	m.Turn = &wedding.Turn{Owner: wedding.Owner{"supplierId": "1"}}
	m.Said = &n.Report(&m, n.now).Letter.Said
	m.Step = wedding.StepDelivered
	n.Report(&m, n.now)
	n.wantState("florist", wedding.Delivered)
}

func TestRepeatedNameIsNoReasonForALetter(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.alter(`{"couple":"Uma & Kai"}`)
	n.change("start", "2027-07-03T15:00:00+02:00") // its event repeats the name
	n.change("place", "Barn")
	n.write(n.turns[1].to, n.turns[1].content)
	delete(n.Peek(n.turns[0].to).Holds, wedding.FactCouple) // as at a corrected address
	n.turns = n.turns[:1]
	n.want(wedding.Delivered)
}

func TestHerAnswerStaysAboutAMinorValueThatRecurs(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.stage.change(`{"guestCount":83}`, "all")
	n.morning()
	n.stage.change(`{"guestCount":84}`, "")
	n.change("place", "Barn")
	n.want(wedding.Delivered, "email1 change place Mill>Barn guestCount 83>84")
	n.stage.change(`{"guestCount":83}`, "")
	n.answer(florist, false)
	n.stage.change(`{"guestCount":84}`, "all")
	n.want(wedding.Delivered, "email1 change guestCount 83>84")
}

func TestReminderBringsANewMailboxItsInvitation(t *testing.T) {
	t.Parallel()
	n := newNight(t, "sms")
	n.publish(wedding.Changes{"guestCount": []byte("80")}, nil)
	n.morning()
	to := wedding.Address{Integration: "email1"}
	content := n.Message(wedding.Notice{Kind: wedding.NoticeReminder, Person: florist, To: n.methods["florist"][0].Address}, n.now).Content
	l := n.Letter([]wedding.Address{to}, content, wedding.Turn{Owner: wedding.Owner{"supplierId": "1"}, Reminder: n.now}, n.now)
	if l.Skip != "" || !l.Summary.Invite {
		t.Errorf("the reminder is %+v, want an invitation", l)
	}
}

func TestPlaceInATwinsCancellationIsTakenBack(t *testing.T) {
	t.Parallel()
	own, twin := newNight(t, "email"), newNight(t, "email")
	own.publish(wedding.Changes{"place": []byte("null")}, nil)
	own.morning()
	twin.ID, twin.Recipients = "twin", nil // her introduction has not left
	twin.change("status", wedding.Cancelled)
	twin.morning()
	own.Inherit(twin.Wedding, []string{florist})
	own.want(wedding.Delivered, "email1 change place Mill> status cancelled>planned")
}

func TestYesToACancellationIsAboutNothingElse(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.change("status", wedding.Cancelled)
	n.change("place", "Barn")
	n.morning()
	n.answer(florist, false)
	n.change("place", "Hall")
	n.change("status", wedding.Planned)
	n.want(wedding.Delivered, "email1 change place Mill>Hall status cancelled>planned")
}

func TestASupplierWhoReturnsDoesNotMissHerFormerItems(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.publish(wedding.Changes{"item:arch": []byte(`{"title":"Arch","time":"11:00","participants":["florist"]}`)}, nil)
	n.morning()
	n.answer(florist, false)
	n.remove()
	n.morning()

	n.join("decor", "1", "email")
	n.ParticipantByID("decor").Notify = new(true)
	if sent := n.morning(); len(sent) != 1 || !strings.Contains(sent[0], "introduction") {
		t.Errorf("the messages are %q, want one introduction", sent)
	}
	n.wantState("decor", wedding.Delivered)
}

func TestAnIntroductionThatWaitsOutlastsManyChanges(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.methods["florist"][0].Integration = "email2"
	n.wake()
	for i := range 20 {
		n.change("place", "Barn "+strconv.Itoa(i))
	}
	slices.Reverse(n.turns) // they are in different lanes
	if sent := n.morning(); len(sent) != 1 || !strings.HasPrefix(sent[0], "email2 introduction") {
		t.Errorf("the messages are %q, want one introduction", sent)
	}
}

func TestRestartRepeatsACancellationOnlyIfItIsInDoubt(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	n.change("status", wedding.Cancelled)
	n.morning()
	n.change("place", "Barn")
	n.Doubt()
	n.want(wedding.Delivered)

	n.change("status", wedding.Planned)
	n.Doubt()
	n.change("status", wedding.Cancelled)
	if l := n.write(n.turns[0].to, n.turns[0].content); l.Skip != "" || !l.Summary.Invite {
		t.Errorf("the letter does not withdraw her invitation again: %+v", l)
	}
}

func TestANewMailboxTakesBackWhatOnlyTheWrongOneHasCorrected(t *testing.T) {
	t.Parallel()
	n := newNight(t, "sms", "email")
	n.change("place", "Barn")
	n.morning()
	sms, mailbox := &n.methods["florist"][0], &n.methods["florist"][1]
	sms.Preferred, mailbox.Preferred = false, true
	n.publish(wedding.Changes{"place": []byte("null")}, nil)
	n.want(wedding.Delivered, "email1 change place Barn>")

	wrong := mailbox.Address
	mailbox.Integration = "email2"
	n.Follow(wedding.Owner{"supplierId": "1"}, wrong, *mailbox, n.now)
	n.want(wedding.Delivered, "email2 introduction start place")
}

func TestARemovalInDoubtOutdatesOnlyAnEarlierAnswer(t *testing.T) {
	t.Parallel()
	for _, want := range []wedding.State{wedding.Delivered, wedding.StateConfirmed} {
		n := newNight(t, "email")
		n.remove()
		n.Doubt()
		n.join("florist", "1")
		if want == wedding.StateConfirmed {
			n.answer(florist, false)
		}
		n.want(want, "email1 introduction start place")
	}
}

func TestAnEventThatIsRoutedAgainKeepsItsTurnAtACorrectedAddress(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	route := func(st *wedding.Statement) string {
		return n.Route(n.stage, []wedding.Address{n.methods["florist"][0].Address}, wedding.Owner{"supplierId": "1"}, st, n.now).Skip
	}
	held := n.apply(wedding.Changes{"place": []byte(`"Barn"`)}, nil)[0]
	route(held)
	unrouted := n.apply(wedding.Changes{"place": []byte(`"Hall"`)}, nil)[0]
	n.methods["florist"][0].To = "new@blooms.test"
	n.remove()
	if again, first := route(held), route(unrouted); again != "" || first != event.ReasonUnaffected {
		t.Errorf("the held event is skipped as %q, and the other as %q", again, first)
	}
}

func TestRestartDoubtsNoValueThatWasOutdatedOnArrival(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	older := n.apply(wedding.Changes{"place": []byte(`"Barn"`)}, nil)[0]
	n.change("place", "Hall")
	n.want(wedding.Delivered, "email1 change place Mill>Hall")

	older.Stamp.Accepted, older.Stamp.Seq = n.now.Add(time.Second).UnixMicro(), 1000
	older.Facts = []event.Fact{{Name: wedding.FactPlace, Value: "Barn", Stamp: older.Stamp}}
	to := n.methods["florist"][0].Address
	held := n.Route(n.stage, []wedding.Address{to}, wedding.Owner{"supplierId": "1"}, older, n.now)
	n.turns = append(n.turns, heldTurn{to, held.Content})
	n.Doubt()
	n.want(wedding.Delivered)
}
