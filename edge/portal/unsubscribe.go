package portal

import (
	"net/http"
	"net/mail"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

const unsubscribePath = "/unsubscribe"

// subscription is the state of a person's email addresses.
type subscription struct {
	lang
	back      string // the path of the confirmation page
	addresses string // masked, because the link may have been forwarded
	stopped   bool
	resumed   bool // by this request
}

// mailboxes returns the email addresses that reach the link's person.
func (l *link) mailboxes() []wedding.Method {
	return slices.DeleteFunc(slices.Clone(l.methods), func(m wedding.Method) bool { return m.Kind != "email" })
}

func (l *link) subscription() subscription {
	s := subscription{lang: l.lang, back: linkPath + l.token, stopped: true}
	var masked []string
	for _, m := range l.mailboxes() {
		masked, s.stopped = append(masked, mask(m.Contact)), s.stopped && m.Unreachable == event.ReasonUnsubscribed
	}
	slices.Sort(masked)
	s.addresses = strings.Join(slices.Compact(masked), ", ")
	return s
}

// mask hides all of an email address but its first letter and its domain.
func mask(address string) string {
	if parsed, err := mail.ParseAddress(address); err == nil {
		address = parsed.Address
	}
	at := strings.LastIndexByte(address, '@')
	if at <= 0 {
		return "•••"
	}
	first, _ := utf8.DecodeRuneInString(address)
	return string(first) + "•••" + address[at:]
}

func (p *Portal) showUnsubscribe(w http.ResponseWriter, l *link) {
	p.send(w, l.Request, http.StatusOK, linkLayout(p, l.lang, l.say("Unsubscribe"), l.page, unsubscribePage(l.subscription())))
}

// unsubscribe is the target of List-Unsubscribe-Post, so it must not redirect (RFC 8058, section 3.1). Only the page's
// own button for undoing it sends the field "undo".
func (p *Portal) unsubscribe(w http.ResponseWriter, l *link) {
	if err := readForm(l.Request); err != nil {
		p.failBare(w, l.Request, err)
		return
	}
	undo := l.PostFormValue("undo") != ""
	for _, m := range l.mailboxes() {
		if err := l.weddings.SetSubscribed(l.Context(), m, undo); err != nil {
			p.refuseLink(w, l.Request, err)
			return
		}
	}
	if err := l.weddings.Reconsider(l.Context(), wedding.TokenWedding(l.token)); err != nil {
		p.refuseLink(w, l.Request, err)
		return
	}
	s := l.subscription()
	s.stopped, s.resumed = !undo, undo
	p.send(w, l.Request, http.StatusOK, linkLayout(p, l.lang, l.say("Unsubscribe"), l.page, unsubscribePage(s)))
}
