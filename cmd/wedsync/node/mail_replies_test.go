package node_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// invite moves the ceremony, and returns the invitation in the nth mail, which is Rosa's.
func (o *office) invite(n, hour int) vendors.Invitation {
	o.t.Helper()
	o.move("rosa", hour)
	i, _ := vendors.InvitationOf(o.received(o.sims.Email, n))
	o.awaitRow("rosa", inState(tracking.Delivered))
	return i
}

// rsvp posts a calendar reply, after making the given pairs of replacements in the mail.
func (o *office) rsvp(i vendors.Invitation, from, status string, replacements ...string) {
	o.t.Helper()
	w := vendors.CalendarReply(i, from, status, o.now().Add(time.Second)) // the stamp is rounded down
	w.Data["raw"] = strings.NewReplacer(replacements...).Replace(w.Data["raw"].(string))
	o.post(o.sims.Email, "email", w)
}

func (o *office) lastRemark(id string) answers.Remark {
	o.t.Helper()
	all := o.row(id).Remarks
	if len(all) == 0 {
		o.t.Fatalf("%s has no remarks", id)
	}
	return all[len(all)-1]
}

func TestCalendarReplies(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	o.share("rosa", "email", rosaMail)
	o.account("own", "email", "eve")
	old, current := o.invite(1, 15), o.invite(2, 16)
	o.post(o.sims.Email, "own", vendors.CalendarReply(current, rosaMail, "ACCEPTED", o.now()))
	o.rsvp(old, rosaMail, "ACCEPTED")
	o.received(o.sims.Email, 3) // she is asked again
	o.awaitRow("rosa", inState(tracking.Delivered))

	o.publish("nobody", "guest_count.changed", `"guestCount":80`) // she is not asked about it
	o.awaitRow("rosa", func(messaging.Row) bool { return o.wedding().Sequence > current.Sequence })
	o.rsvp(current, rosaMail, "ACCEPTED")
	o.post(o.sims.Email, "email", vendors.CalendarReply(current, rosaMail, "TENTATIVE", o.now().Add(-time.Hour))) // it was overtaken
	o.wantState("rosa", facts.Confirmed)
	o.rsvp(current, rosaMail, "TENTATIVE")
	if o.wantState("rosa", tracking.Delivered); o.lastRemark("rosa").Kind != answers.RemarkMaybe {
		t.Errorf("%+v", o.row("rosa"))
	}

	o.rsvp(vendors.Invitation{UID: old.UID, Sequence: 1}, rosaMail, "DECLINED", "END:VEVENT", "COMMENT:"+strings.Repeat("Ask Léo. ", 500)+"\r\nEND:VEVENT")
	o.post(o.sims.Email, "email", vendors.CalendarReply(current, rosaMail, "ACCEPTED", o.now().Add(-time.Hour)))
	if a := o.wantState("rosa", tracking.Declined).Decline; a.Via != "calendar" || a.By != rosaMail || !strings.HasPrefix(a.Comment, "Ask Léo.") {
		t.Errorf("%+v", a)
	}
	if r := o.lastRemark("rosa"); strings.Count(r.Text, "Ask Léo.") != 500 {
		t.Errorf("the long note has become %q", r.Text)
	}
	o.rsvp(current, rosaMail, "ACCEPTED")
	o.wantState("rosa", facts.Confirmed)

	o.rsvp(current, rosaMail, "ACCEPTED", "METHOD:REPLY", "METHOD:COUNTER")
	if o.wantState("rosa", tracking.Delivered); o.lastRemark("rosa").Text != "[proposed another time]" {
		t.Errorf("%+v", o.row("rosa"))
	}
}

func TestDoubtfulCalendarRepliesBecomeRemarks(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	o.route("rosa", event.Target{Integration: "email", Recipients: []string{rosaMail}})
	i := o.invite(1, 15)
	want := func(text, by string) {
		t.Helper()
		if r := o.lastRemark("rosa"); r.Text != text || r.By != by || !r.Unverified || o.row("rosa").State != tracking.Delivered {
			t.Errorf("want %q by %s, got %+v", text, by, o.row("rosa"))
		}
	}
	o.rsvp(i, rosaMail, "ACCEPTED", "dmarc=pass", "dmarc=none")
	want("[accepted the calendar invitation]", rosaMail)
	o.rsvp(i, "max@florist.test", "ACCEPTED")
	want("[accepted the calendar invitation]", "max@florist.test")
	o.rsvp(i, "rosa@home.test", "DECLINED", "END:VEVENT", "COMMENT:Abroad\r\nEND:VEVENT")
	want("[declined the calendar invitation]\nAbroad", "rosa@home.test")

	o.rsvp(i, "friend@home.test", "ACCEPTED")
	o.route("dj", event.Target{Integration: "email", Recipients: []string{"dj@music.test"}})
	o.rsvp(i, "stranger@home.test", "DECLINED")
	if rosa, dj := o.row("rosa").Remarks, o.row("dj").Remarks; len(rosa) != 3 || len(dj) > 0 {
		t.Errorf("replies from strangers: %+v and %+v", rosa, dj)
	}
}

// reply posts a reply to a mail, after making the given pairs of replacements in it.
func (o *office) reply(to vendors.Receipt, from, text string, replacements ...string) {
	o.t.Helper()
	w := vendors.MailReply(to, from, text, o.now())
	w.Data["raw"] = strings.NewReplacer(replacements...).Replace(w.Data["raw"].(string))
	o.post(o.sims.Email, "email", w)
}

func TestOnlyAPlainYesToOurMailConfirms(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	o.share("rosa", "email", rosaMail)
	o.invite(1, 15)
	o.invite(2, 16)
	o.tell("supplier:dashboard:rosa", "w2", 7) // a second question is open
	old, current := o.received(o.sims.Email, 1), o.received(o.sims.Email, 2)
	id, unquoted := current.Header.Get("Message-Id"), vendors.Receipt{Header: current.Header}
	verified := []string{"MIME-Version:", "Authentication-Results: mail.sim.test; dmarc=pass header.from=florist.test\r\nMIME-Version:"}
	remark := func(name, text string, unverified bool) {
		t.Helper()
		if r := o.lastRemark("rosa"); !strings.Contains(r.Text, text) || r.Unverified != unverified || o.row("rosa").State != tracking.Delivered {
			t.Fatalf("%s: %+v", name, o.row("rosa"))
		}
	}
	o.reply(old, rosaMail, "Fine")
	remark("an outdated mail", "Fine", false)
	o.reply(current, "max@elsewhere.test", "Yes")
	remark("a colleague", "Yes", true)
	o.reply(current, rosaMail, "Ok", "> Ceremony:", "> too late for us! Ceremony:")
	remark("in the quotation", "too late for us!", false)
	o.reply(current, rosaMail, "Ok", "Subject: Re:", "Subject: Re: we are ill")
	remark("in the subject", "we are ill", false)
	o.reply(current, rosaMail, "Okay", "MIME-Version:", "Auto-Submitted: auto-replied\r\nMIME-Version:")
	remark("a program", "Okay", false)
	o.reply(unquoted, rosaMail, "Perfect", "In-Reply-To: "+id, "In-Reply-To: <by-hand@planner.test>")
	remark("the planner's own mail in the thread", "Perfect", false)
	o.reply(current, rosaMail, strings.Repeat("Peonies, then. ", 1000)+"We withdraw.")
	remark("a long reply", "We withdraw.", false)
	bare := vendors.Receipt{Header: http.Header{"Message-Id": {"<invoice@planner.test>"}}}
	o.reply(bare, rosaMail, "Yes, thanks", verified...)
	remark("another thread", "Yes, thanks", false)
	bare.Header = http.Header{"Message-Id": {"<" + current.ID + "@planner.test>"}, "References": {"<wedding-w1@planner.test>"}}
	o.reply(bare, rosaMail, "Noted", verified...)
	remark("the mail of an earlier release", "Noted", false)
	o.reply(unquoted, rosaMail, "Agreed", "@k-", "@k-0", ".k-", ".k-0")
	remark("a wrong proof", "Agreed", true)
	o.reply(current, rosaMail, "Understood", "@k-", "@k-0", ".k-", ".k-0")
	remark("only her link", "Understood", false)

	remarks := len(o.row("rosa").Remarks)
	for range 2 { // saying so again changes nothing
		o.reply(current, "Rosa Lang <"+rosaMail+">", "Hi Katrin,\n\nGot it, thanks!\n\nRosa")
		if row := o.wantState("rosa", facts.Confirmed); len(row.Remarks) != remarks || row.Answer.Via != "email" {
			t.Errorf("%+v", row)
		}
	}
	if other := o.onlyRow("w2"); other.State != tracking.Delivered {
		t.Errorf("her other wedding: %+v", other)
	}
}

func TestOurMessageIDVerifiesAReplyWithoutAThread(t *testing.T) {
	t.Parallel()
	o := openOffice(t)
	o.route("rosa", event.Target{Integration: "email", Recipients: []string{rosaMail}})
	i := o.invite(1, 15)
	sent := o.received(o.sims.Email, 1)
	o.publish("nobody", "guest_count.changed", `"guestCount":80`) // she is not asked about it
	o.awaitRow("rosa", func(messaging.Row) bool { return o.wedding().Sequence > i.Sequence })
	o.reply(sent, rosaMail, "Confirmed", "References:", "X-References:")
	o.wantState("rosa", facts.Confirmed)
	o.rsvp(i, rosaMail, "DECLINED", "dmarc=pass", "dmarc=none", "MIME-Version:", "In-Reply-To: "+sent.Header.Get("Message-Id")+"\r\nMIME-Version:")
	o.wantState("rosa", tracking.Declined)
}
