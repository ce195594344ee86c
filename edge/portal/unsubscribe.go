package portal

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

const unsubscribePath = "/unsubscribe"

// subscription is the state of one mailbox.
type subscription struct {
	tag     uint64 // see answers.MailboxTag
	address string // masked, because the link may have been forwarded
	methods []tracking.Method
	stopped bool
	resumed bool // by this request
}

// subscriptions returns the mailbox with a tag. If tag is 0, it returns all current mailboxes of the link's person.
func (l *link) subscriptions(tag uint64) (all []subscription) {
	methods := l.methods
	if roles := l.wedding.Participants.ParticipantsOf(l.person); tag == 0 && len(roles) > 0 {
		methods = nil
		for _, p := range roles {
			methods = append(methods, l.weddings.Directory().Methods(l.wedding, p)...)
		}
	}
	for _, m := range methods {
		own := answers.MailboxTag(m.Contact)
		if contract.ReachByKind(m.Kind).Address != event.AddressEmail || tag != 0 && own != tag {
			continue
		}
		at := slices.IndexFunc(all, func(s subscription) bool { return s.tag == own })
		if at < 0 {
			at, all = len(all), append(all, subscription{tag: own, address: mask(m.Contact), stopped: true})
		}
		all[at].methods, all[at].stopped = append(all[at].methods, m), all[at].stopped && m.Unreachable == event.ReasonUnsubscribed
	}
	return all
}

// reader returns the mailbox that the link was sent to, if that is known and the person has several.
func (l *link) reader() string {
	if own := l.subscriptions(answers.TokenMailbox(l.token)); len(own) == 1 && len(l.subscriptions(0)) > 1 {
		return own[0].methods[0].Contact
	}
	return ""
}

// mask hides all of an email address but its first letter and its domain.
func mask(text string) string {
	a, err := address.ParseEmail(text)
	if err != nil {
		return "•••"
	}
	first, _ := utf8.DecodeRuneInString(a.Value)
	return string(first) + "•••" + a.Value[strings.LastIndexByte(a.Value, '@'):]
}

func (p *Portal) showUnsubscribe(w http.ResponseWriter, l *link) {
	p.sendSubscriptions(w, l, http.StatusOK, l.subscriptions(answers.TokenMailbox(l.token)))
}

func (p *Portal) sendSubscriptions(w http.ResponseWriter, l *link, status int, all []subscription) {
	p.send(w, l.Request, status, linkLayout(p, l.lang, l.say("Unsubscribe"), l.page, unsubscribePage(l, all)))
}

// unsubscribe is the target of List-Unsubscribe-Post, so it must not redirect (RFC 8058, section 3.1). Only the page's
// own forms send the fields "mailbox" and "undo". If neither the token nor the form selects one of several mailboxes,
// it changes nothing and offers the choice.
func (p *Portal) unsubscribe(w http.ResponseWriter, l *link) {
	if err := readForm(l.Request); err != nil {
		p.failBare(w, l.Request, err)
		return
	}
	tag, undo := answers.TokenMailbox(l.token), l.PostFormValue("undo") != ""
	if tag == 0 {
		tag, _ = strconv.ParseUint(l.PostFormValue("mailbox"), 10, 32) // anything else selects no mailbox
	}
	all := l.subscriptions(tag)
	if len(all) > 1 {
		p.sendSubscriptions(w, l, http.StatusConflict, all)
		return
	}
	for i, s := range all {
		for _, m := range s.methods {
			if err := l.weddings.For(l.wedding.Agency).SetSubscribed(l.Context(), m, undo); err != nil {
				p.refuseLink(w, l.Request, err)
				return
			}
		}
		all[i].stopped, all[i].resumed = !undo, undo
	}
	if err := l.weddings.Reconsider(l.Context(), answers.TokenWedding(l.token)); err != nil {
		p.refuseLink(w, l.Request, err)
		return
	}
	p.sendSubscriptions(w, l, http.StatusOK, all)
}
