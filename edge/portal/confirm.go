package portal

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/edge/internal/window"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/guests"
)

const (
	linkPath = "/c/"
	// linkKeptFor is how long after a wedding its confirmation pages can still be read.
	linkKeptFor = 30 * 24 * time.Hour
	// badLinksPerMinute limits the invalid confirmation links, per address and minute; if exceeded: refusals_limited instead of 404.
	badLinksPerMinute = 60
	linkTimeout       = 20 * time.Second
)

// link is a request with a valid token.
type link struct {
	*http.Request
	lang
	token    string
	weddings *weddings.Client
	wedding  *wedding.Wedding
	person   string
	methods  []tracking.Method // that reach the person
	page     guests.PortalPage
}

// linked wraps a handler that needs a token.
func (p *Portal) linked(h func(http.ResponseWriter, *link)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", linkPolicy(""))
		w.Header().Set("Referrer-Policy", "no-referrer")
		w.Header().Set("X-Robots-Tag", "noindex, nofollow")
		ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), linkTimeout) // a second click abandons the first request
		defer cancel()
		l := &link{Request: r.WithContext(ctx), lang: langFor(r), weddings: p.cfg.API.StoredWeddings()}
		l.Body = http.MaxBytesReader(w, r.Body, maxForm)
		l.token = strings.TrimRight(r.PathValue("token"), ".,;!)") // some apps make the end of the sentence part of a link
		if err := l.open(); err != nil {
			p.refuseOrExplain(w, l, err)
			return
		}
		p.dress(w, l)
		h(w, l)
	})
}

// linkPolicy returns a content security policy that allows neither scripts nor framing.
func linkPolicy(logo string) string {
	return "default-src 'none'; style-src 'self'; img-src " + imageSources(logo) + "; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"
}

// open reads the wedding of the token.
func (l *link) open() (err error) {
	l.wedding, l.person, _, err = l.weddings.Open(l.Context(), l.token)
	return err
}

// dress gives the page the language and the appearance of the person's messages.
func (p *Portal) dress(w http.ResponseWriter, l *link) {
	l.methods = methodsOf(l.weddings.Directory(), l.wedding, l.person)
	var own lang
	for _, m := range l.methods {
		page := p.cfg.API.Guests.PageFor(l.wedding.Agency, m.Integration)
		l.page.Name, l.page.Logo, l.page.Color = cmp.Or(l.page.Name, page.Name), cmp.Or(l.page.Logo, page.Logo), cmp.Or(l.page.Color, page.Color)
		own = cmp.Or(own, langOf(page.Language))
	}
	l.lang = cmp.Or(own, l.lang)
	w.Header().Set("Content-Security-Policy", linkPolicy(l.page.Logo))
}

// methodsOf returns the personal addresses that reach a person or have done so, the preferred one first.
func methodsOf(dir wedding.Directory, w *wedding.Wedding, person string) (all []tracking.Method) {
	add := func(m tracking.Method) {
		if m.Kind != tracking.KindSystem && !slices.ContainsFunc(all, func(old tracking.Method) bool { return old.Address == m.Address }) {
			all = append(all, m)
		}
	}
	for _, p := range w.Participants.ParticipantsOf(person) {
		for _, m := range dir.Methods(w, p) {
			add(m)
		}
	}
	for _, r := range w.Recipients {
		if w.Tracker().PersonKey(r) != person && r.Owner.String() != person { // only the owner names a removed participant
			continue
		}
		if m, ok := dir.DescribeFor(w.Agency, r.Address); ok {
			add(m)
		}
	}
	return all
}

// refuseOrExplain responds to a link that cannot be opened. A removed participant learns why, but nothing about the
// wedding, which may have changed since.
func (p *Portal) refuseOrExplain(w http.ResponseWriter, l *link, err error) {
	var removed bool
	if l.wedding != nil && errors.Is(err, facts.ErrNotFound) && !l.expired(p.cfg.Now()) {
		l.person, removed = l.wedding.Former(l.token)
	}
	if !removed {
		p.refuseLink(w, l.Request, err)
		return
	}
	p.dress(w, l)
	title := l.say("You are no longer needed at this wedding")
	text := l.say("The planner has taken you off this wedding, so there is nothing to confirm. If this comes as a surprise, please contact the planner.")
	p.send(w, l.Request, http.StatusGone, linkLayout(p, l.lang, title, l.page, note(title, text)))
}

// refuseLink responds to a link that cannot be opened. The page is the same for every invalid link, so it reveals
// nothing about weddings. Valid links are never limited, because many people can share an address.
func (p *Portal) refuseLink(w http.ResponseWriter, r *http.Request, err error) {
	w.Header().Set("Content-Security-Policy", linkPolicy(""))
	l := langFor(r)
	if !errors.Is(err, facts.ErrNotFound) {
		w.Header().Set("Retry-After", "60")
		p.sendLinkNote(w, r, observe(w, logUnavailable(err)), l.say("Something went wrong"), l.say("Please try again in a minute."))
		return
	}
	refusal := problem.New(problem.NotFound, "the link is not valid")
	if ok, _ := p.badLinks.Allow(window.Network(p.cfg.API.SourceOf(r)), badLinksPerMinute, p.cfg.Now()); !ok {
		w.Header().Set("Retry-After", "60")
		refusal = problem.New(problem.RefusalsLimited, "too many invalid links from this address")
	}
	p.sendLinkNote(w, r, observe(w, refusal), l.say("This link does not work"),
		l.say("It may be incomplete or no longer valid. Please use the link in the latest message, or contact the wedding planner."))
}

func (p *Portal) sendLinkNote(w http.ResponseWriter, r *http.Request, status int, title, text string) {
	p.send(w, r, status, linkLayout(p, langFor(r), title, guests.PortalPage{}, note(title, text)))
}

// expired reports whether the wedding was too long ago. A date that looks like a typing error does not end a link.
func (l *link) expired(now time.Time) bool {
	unlikely := func(p facts.Problem) bool { return p.Kind == facts.ProblemDate }
	return l.wedding.Snapshot().Over(now.Add(-linkKeptFor)) && !slices.ContainsFunc(l.wedding.View(nil).Problems, unlikely)
}

func (p *Portal) showQuestion(w http.ResponseWriter, l *link) { p.sendQuestion(w, l, reply{}, nil) }

// sendQuestion shows what the link's person is asked, unless the link has expired. If refused is not nil, the page
// explains why the given reply was not saved.
func (p *Portal) sendQuestion(w http.ResponseWriter, l *link, given reply, refused error) {
	if l.expired(p.cfg.Now()) {
		p.refuseLink(w, l.Request, facts.ErrNotFound)
		return
	}
	q, status := p.newQuestion(l.lang, l.wedding, l.person), http.StatusOK
	q.action, q.mailsLinks = linkPath+l.token, l.mailbox().Contact != ""
	if refused != nil {
		status = q.refuse(w, given, refused)
	}
	w.Header().Set("Content-Security-Policy", linkPolicy(l.page.Logo)+"; script-src 'self'; connect-src 'self'")
	p.send(w, l.Request, status, linkLayout(p, l.lang, q.couple(), l.page, sheetPage(p, q, p.liveChannel(l, q))))
}

func (p *Portal) answerLink(w http.ResponseWriter, l *link) {
	var given reply
	refused := readForm(l.Request)
	if refused == nil {
		given, refused = readReply(l.Request, "link")
	}
	if refused == nil {
		given.By = l.reader()
		refused = given.save(l.Context(), l.weddings, l.wedding.ID, l.person)
	}
	if refused == nil {
		w.Header().Set("Cache-Control", "no-store")
		http.Redirect(w, l.Request, linkPath+l.token, http.StatusSeeOther)
		return
	}
	if errors.Is(refused, facts.ErrChanged) || errors.Is(refused, facts.ErrNotFound) {
		if err := l.open(); err != nil {
			p.refuseOrExplain(w, l, err)
			return
		}
	}
	p.sendQuestion(w, l, given, refused)
}
