package admin_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/edge/access"
)

// rosaWrites files a reply of the florist.
func (s *season) rosaWrites(r answers.Remark) {
	s.t.Helper()
	r.Person, r.ID, r.At = "supplierId=s-17", r.Text, time.Now()
	must(s.t, s.stored.AddRemark(s.t.Context(), "w-anna", r))
}

func (s *season) rosaAnswers(answer string) {
	s.t.Helper()
	version := formVersion.FindStringSubmatch(s.planner.get(rosa+"/confirm", htmx()...).body)[1]
	s.planner.post(rosa+"/confirm", formOf("version", version, "answer", answer), htmx()...).shows(s.t, "Noted")
}

func TestAReplyNeedsAttentionUntilItIsRead(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	s.rosaAnswers("confirmed")
	s.planner.await(stored, "Everyone confirmed")

	s.rosaWrites(answers.Remark{Kind: answers.RemarkReply, Via: "sms", Text: "Peonies <sold out>, roses ok?", Unclear: true})
	for _, path := range []string{stored, annas} {
		s.planner.await(path, "Peonies &lt;sold out&gt;, roses ok?", "Reply · SMS", "May be about another wedding", "0 of 1 confirmed")
		s.planner.get(path).hides(t, "Everyone confirmed", "tone good")
	}
	shown := s.button("people/s-17/read")
	reader := s.signedIn(t, s.key(t, access.Key{Name: "reader", Scopes: []access.Scope{access.WeddingsRead}}))
	reader.get(annas).hides(t, "Mark as read")
	if got := reader.post(rosa+"/read", shown, htmx()...); got.status != http.StatusForbidden {
		t.Errorf("marking as read without the scope: %d", got.status)
	}

	// What arrives after the page was rendered stays unread.
	s.rosaWrites(answers.Remark{Kind: answers.RemarkAutomatic, Via: "email", Text: "Away until May", Unverified: true})
	s.planner.post(rosa+"/read", shown, htmx()...).shows(t, "Marked as read")
	s.planner.get(annas).shows(t, "1 earlier message", "Away until May", "Automatic reply", "Sender not verified", "Mark as read")
	s.planner.get(stored).hides(t, "Peonies")
	s.press("people/s-17/read").shows(t, "Marked as read")
	s.planner.await(stored, "Everyone confirmed")
}

func TestNoRemarkIsOutOfSight(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.day = s.day.AddDate(0, 0, 90)
	s.state("w-anna", "api", `"coupleName":"Anna & Jonas","venue":"Old Mill",`+s.ceremony(0, "15:00"))
	s.put("/api/weddings/w-anna/participants/s-17?notify=false", `{"name":"Rosa Müller","phone":"+49 171 2345678"}`) // so she needs no address
	s.planner.await(annas, "Old Mill", "Rosa Müller")
	s.planner.get(stored).hides(t, "Needs you")
	s.rosaWrites(answers.Remark{Kind: answers.RemarkReply, Via: "email", Text: "Which gate?"})
	s.planner.await(stored, "Needs you", "Which gate?", "Reply by text")

	// Her words outlast her part in the wedding.
	s.send(http.MethodDelete, "/api/weddings/w-anna/participants/s-17", "")
	s.planner.await(annas, "No longer on this wedding", "Which gate?")
	s.press("people/s-17/read").shows(t, "Marked as read")
	s.planner.get(annas).hides(t, "Which gate?")
}

func TestADeclineStandsUntilItIsWithdrawn(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	s.rosaAnswers("declined")
	s.state("w-anna", "api", `"guestCount":64`)
	s.planner.await(annas, "Guests set to 64", "Cannot make it", "By phone, noted by mia", "Withdraw decline")
	s.planner.post(rosa+"/withdraw", nil, htmx()...).shows(t, "Rosa Müller can make it after all")
	page := s.planner.get(annas)
	page.hides(t, "Cannot make it", "Withdraw decline")
	page.shows(t, "0 of 1 confirmed")
}

func TestPostponedAndEmptyWeddingsAreNotGreen(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.state("w-empty", "api", `"coupleName":"Uma & Kai",`+s.ceremony(0, "11:00"))
	s.planner.await(stored, "Nobody has been added")
	s.book()
	s.rosaAnswers("confirmed")
	s.send(http.MethodPatch, "/api/weddings/w-anna", `{"place":null}`)
	s.planner.await(annas, "Venue removed (was Old Mill)", "To be announced")
	s.send(http.MethodPatch, "/api/weddings/w-anna", `{"status":"postponed"}`)
	s.planner.await(annas, ">Postponed<", "No date yet", "Wedding postponed (was ")
	s.planner.await(stored, ">Postponed<", "0 of 1 confirmed")
	if list := s.planner.get(stored).body; strings.Contains(list, "Everyone confirmed") || strings.Contains(list, ">Moved<") {
		t.Errorf("the list is\n%s", list)
	}
}

func TestAWithheldReplyNeedsAttention(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	s.rosaAnswers("confirmed")
	s.rosaWrites(answers.Remark{Kind: answers.RemarkReply, Via: "sms", Unclear: true, Withheld: true})
	s.planner.await(annas, "Text not shown", "May be meant for another planner", "0 of 1 confirmed")
}
