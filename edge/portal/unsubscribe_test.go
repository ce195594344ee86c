package portal_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/mail"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

const (
	ines = "ines@blumen.example"
	tom  = "tom@blumen.example"
)

// withColleagues is a scene in which Ines and Tom each get the florist's mail, with links.
func withColleagues(t *testing.T) *scene {
	t.Helper()
	s := newScene(t)
	s.engine.SetLinkPrefix(s.url + "/c/")
	_, err := s.registry.PutMapping(t.Context(), event.Mapping{
		ID: "flora", Pattern: "supplier:dashboard:flora", Types: []string{"timeline.updated"},
		Targets: []event.Target{{Integration: "flora", Recipients: []string{"Ines Brandt <" + ines + ">", tom}}},
	})
	must(t, err)
	s.moveTo(16)
	return s
}

// mailed waits until a mailbox has n mails with a link, and returns the header of the last one.
func (s *scene) mailed(to string, n int) (header mail.Header) {
	s.t.Helper()
	testkit.Eventually(s.t, fmt.Sprint(n, " mails to ", to), func() (count int, ok bool) {
		for _, r := range s.mail.Received() {
			m, err := mail.ReadMessage(bytes.NewReader(r.Body))
			if err == nil && slices.Contains(r.Header["Delivered-To"], to) && m.Header.Get("List-Unsubscribe") != "" {
				header, count = m.Header, count+1
			}
		}
		return count, count >= n
	})
	return header
}

// linkIn returns the path of the confirmation page that a mail links to.
func (s *scene) linkIn(header mail.Header) string {
	return strings.TrimSuffix(strings.TrimPrefix(header.Get("List-Unsubscribe"), "<"+s.url), "/unsubscribe>")
}

func (s *scene) wantUnsubscribed(want ...string) {
	s.t.Helper()
	var got []string
	for _, m := range s.row("flora").Methods {
		if m.Unreachable == event.ReasonUnsubscribed {
			got = append(got, m.Contact)
		}
	}
	if !slices.Equal(got, want) {
		s.t.Fatalf("%q are unsubscribed, want %q", got, want)
	}
}

var oneClick = url.Values{"List-Unsubscribe": {"One-Click"}}

func TestUnsubscribingLeavesColleaguesSubscribed(t *testing.T) {
	t.Parallel()
	s := withColleagues(t)
	b, link := s.browser(t), s.linkIn(s.mailed(tom, 1))+"/unsubscribe"
	b.get(link).hides(t, "i•••@")
	b.post(link, url.Values{"mailbox": {fmt.Sprint(answers.MailboxTag(ines))}}).shows(t, "You have unsubscribed", "t•••@blumen.example")
	s.wantUnsubscribed(tom)
	s.mailed(ines, 1)
	s.moveTo(17)
	s.mailed(ines, 2)
	b.post(link, url.Values{"undo": {"yes"}}).shows(t, "receive our emails again")
	s.wantUnsubscribed()
}

func TestRemindersLinkToTheirMailbox(t *testing.T) {
	t.Parallel()
	s := withColleagues(t)
	s.mailed(ines, 1)
	s.admin(t, http.MethodPost, "/api/weddings/c1/recipients/flora/ask", "{}")
	s.browser(t).post(s.linkIn(s.mailed(ines, 2))+"/unsubscribe", oneClick).shows(t, "You have unsubscribed")
	s.wantUnsubscribed("Ines Brandt <" + ines + ">")
}

func TestAnswerNamesOneOfSeveralMailboxes(t *testing.T) {
	t.Parallel()
	s := withColleagues(t)
	for supplier, c := range map[string]struct{ to, by string }{"flora": {tom, tom}, "dj": {"dj@example.com", ""}} {
		b, link := s.browser(t), s.linkIn(s.mailed(c.to, 1))
		b.post(link, b.get(link).press(t, "confirm", ""))
		if a := s.row(supplier).Answer; a == nil || a.By != c.by {
			t.Errorf("%s answered %+v", supplier, a)
		}
	}
}

// Neither the links of earlier releases nor a mail to several addresses say who is reading.
func TestLinkWithoutMailboxOffersTheChoice(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.engine.SetLinkPrefix(s.url + "/c/")
	in, _ := s.registry.Lookup("flora")
	both := in.Copy()
	both.Settings = []byte(`{"to":"` + ines + `, ` + tom + `"}`)
	_, err := s.registry.Put(t.Context(), both)
	must(t, err)
	s.moveTo(16)
	header := s.mailed(tom, 1)
	if header.Get("List-Unsubscribe-Post") != "" || s.linkIn(header) != s.page("flora") {
		t.Errorf("the mail to both has %v", header)
	}
	b, link := s.browser(t), s.page("flora")+"/unsubscribe"
	b.post(link, oneClick).refused(t, http.StatusConflict, "i•••@blumen.example", "t•••@blumen.example")
	s.wantUnsubscribed()
	choices := regexp.MustCompile(`name="mailbox" value="(\d+)"`).FindAllStringSubmatch(b.get(link).body, -1)
	b.post(link, url.Values{"mailbox": {choices[1][1]}}).shows(t, "You have unsubscribed")
	s.wantUnsubscribed(tom)
}
