package guests

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// linksMailed limits the weddings in a mail with links.
const linksMailed = 12

// WeddingsOf returns the next weddings at which one of w's participants works for the same agency. It checks no permissions.
func (svc *Service) WeddingsOf(ctx context.Context, w *wedding.Wedding, p *team.Participant) ([]*wedding.Entry, error) {
	yesterday := svc.cfg.Now().AddDate(0, 0, -1).Format(time.DateOnly)
	return svc.cfg.Weddings.Find(ctx, wedding.Query{Owner: p.Owner, Limit: linksMailed, Match: func(e *wedding.Entry) bool {
		return e.Private == "" && e.Agency == w.Agency && cmp.Or(e.Day(), yesterday) >= yesterday
	}})
}

// MailLinks sends a participant the links to her weddings, as a text in the given language. It checks no permissions.
func (svc *Service) MailLinks(ctx context.Context, to tracking.Method, language, text string) error {
	e, ok := svc.cfg.Registry.Lookup(to.Integration)
	if !ok {
		return errors.New("the contact method no longer exists")
	}
	own := &e.Integration
	in := event.Integration{ID: "links", Account: cmp.Or(own.Account, own.ID), Owner: own.Owner, ChargedTo: own.ChargedTo}
	return svc.cfg.Integrations.Mail(ctx, in, map[string]string{"to": to.Contact, "language": language}, event.TypeWeddingLinks, map[string]string{"notes": text})
}
