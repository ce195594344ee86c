package weddings

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding"
)

// Statement returns what an event says about its wedding, or nil if it is not about one.
func (s *Service) Statement(ev *event.Event) *wedding.Statement {
	if ev.Source == event.SystemSource {
		return nil
	}
	owner, vars := s.Registry.OwnerOf(ev.Channel)
	id, ofCouple := strings.CutPrefix(ev.Channel, "couple:updates:")
	unknownCouple := ofCouple && vars == nil && event.CoupleOf(ev.Channel) == ""
	if unknownCouple && ev.Wedding(nil) == "" {
		if e := s.Index.Lookup(id); e != nil && slices.Contains(e.Channels, ev.Channel) { // an ID without a digit
			vars = map[string]string{"coupleId": id}
		}
	}
	ids := slices.DeleteFunc(ev.WeddingIDs(vars), func(id string) bool { return id != wedding.PublicID(id) })
	names := slices.DeleteFunc(ev.WeddingNames(vars), func(n event.WeddingName) bool { return n.ID != wedding.PublicID(n.ID) })
	if len(ids) == 0 || len(names) == 0 {
		return nil
	}
	st := &wedding.Statement{IDs: ids, Names: names, Source: ev.Source, Author: ev.Author, ChannelOwner: owner}
	integration, fromWebhook := strings.CutPrefix(ev.Source, event.WebhookSource)
	switch {
	case ev.Origin != nil:
		st.Source, st.Author = ev.Origin.Source, ev.Origin.Author
	case isProposal(ev): // its author was determined before it was moved
		if ev.Source == "api" && len(ev.Author) > 0 {
			st.Source += ":" + st.Author.String()
		}
	case strings.HasPrefix(ev.Source, event.IntegrationSource):
		return nil // an owner's mapping may have rewritten it
	case fromWebhook && ev.Author == nil: // the edge sets no author if only a mapping finds the wedding
		if entry, ok := s.Registry.Lookup(integration); ok {
			st.Author = entry.Integration.Principal()
		}
	case len(ev.Author) == 1 && ev.Author[event.AuthorChannel] != "",
		ev.Author == nil && strings.HasPrefix(ev.Source, "client:"),
		ev.Author == nil && vars != nil && ev.Wedding(nil) == "":
		st.Author = channelAuthor(ev, owner, vars)
		if s.poses(ev, st.Author) {
			st.Author = wedding.Owner{event.AuthorChannel: ev.Channel}
		}
		if ev.Source == "api" && ev.Author != nil {
			st.Source += ":" + st.Author.String()
		}
	case ev.Source == "api":
		if ev.Author == nil && ev.Seq > 0 {
			st.Author = s.earlierAuthor(ev)
		}
		if len(st.Author) > 0 {
			st.Source += ":" + st.Author.String()
		}
	}
	if len(st.Author) == 0 {
		st.Author = nil
	}
	if couple := st.Author.Couple(); slices.Contains(ids, couple) {
		st.IDs = []string{couple}
	}
	if own := st.Author.Name(); own.IsNumber() && names[0] == (event.WeddingName{ID: own.ID}) {
		names[0] = own
	}
	agency := s.Index.AgencyOf(names[0].String())
	if agency != "" && st.Source == "api:"+event.AgencyVar+"="+agency {
		st.Source = "api"
	}
	st.Read(ev, s.factOwners(agency))
	return st
}

// earlierAuthor returns the author of an event that an earlier release has accepted from an unknown API key. If an
// owner's key could have published it, it counts as that owner's. If there are several, it changes no wedding.
func (s *Service) earlierAuthor(ev *event.Event) wedding.Owner {
	if s.Publishers == nil {
		return nil
	}
	switch owners := s.Publishers(ev.Channel, ev.AcceptedAt); len(owners) {
	case 0:
		return nil
	case 1:
		return owners[0]
	}
	return wedding.Owner{event.AuthorChannel: ev.Channel}
}

// poses reports whether an owner's key has published an event on a channel that an owner's mapping attributes to another author.
func (s *Service) poses(ev *event.Event, author wedding.Owner) bool {
	byOwnersKey := ev.Source == "api" && ev.Sender != ""
	proven := ev.Sender == event.SenderOf(author) && author.Couple() == "" // a venue that adds a coupleId is the same sender as the couple
	return byOwnersKey && !proven && s.Registry.CapturedByOwner(ev.Channel)
}

// channelAuthor returns the author of an event whose sender is known only to have access to its channel.
func channelAuthor(ev *event.Event, owner wedding.Owner, vars map[string]string) wedding.Owner {
	if owner != nil {
		return owner
	}
	if names := (&event.Event{Channel: ev.Channel}).WeddingNames(vars); len(names) > 0 {
		if n := names[len(names)-1]; n.Kind == event.WeddingID && n.IsNumber() {
			return wedding.Owner{"weddingId": n.ID}
		}
		return wedding.Owner{"coupleId": names[len(names)-1].ID}
	}
	return wedding.Owner{event.AuthorChannel: ev.Channel}
}

// Routed is a delivery together with the match that produced it.
type Routed struct {
	Match    registry.Match
	Delivery *event.Delivery
	Outcome  event.Outcome // set if the delivery has already finished
	Reason   string
	Deadline time.Time // set by Service.Route; see wedding.Verdict
}

// Needed reports whether routing an event involves its wedding. Most events without facts do not.
func (s *Service) Needed(st *wedding.Statement, routed []Routed) bool {
	changesRecord := !st.IsEmpty() || links(st) && !s.Index.Linked(st)
	toPerson := func(r Routed) bool { return r.Outcome == "" && IsPersonal(r.Delivery.Category) }
	return changesRecord || slices.ContainsFunc(routed, toPerson)
}

// IsPersonal reports whether the vendors of a category send messages to people.
func IsPersonal(c event.Category) bool { return kindOf(c) != wedding.KindSystem }

// Route adds an event to its wedding and completes its deliveries. They get their contents and deadlines, and those to people
// become turns, which are written when they are sent. If the wedding is unavailable, the
// deliveries are sent as they are and the event joins the backlog. Messages to people whom the event does not concern
// are marked as skipped. After an error, Route must be repeated.
func (s *Service) Route(ctx context.Context, ev *event.Event, st *wedding.Statement, routed []Routed) error {
	a := &Apply{Statement: st}
	if len(st.Facts) > 0 && s.Now().Sub(ev.AcceptedAt) < time.Second { // a channel with a backlog must not wait for others
		a.Copies = ev.Copies
	}
	result, err := s.track(ctx, ev, a, routed)
	for _, r := range routed {
		if d := r.Delivery; r.Outcome == "" && d.Body == nil && !d.Unencoded {
			body, failed := routing.Encode(r.Match, ev)
			d.Body, d.Unencoded = body, failed != nil // its attempt then fails with the reason
		}
	}
	if err == nil && !result.NotFound {
		err = s.cancelSiblings(ctx, st, result.ID)
	}
	if err != nil && ctx.Err() == nil {
		return s.postpone(ctx, st, routed)
	}
	if err != nil {
		return ctx.Err()
	}
	return s.Correct(ctx, ev.DedupKey(), ev.Channel, result.Corrections)
}

// Resend is like Route, for an event that is sent again. It reports whether later events replace the delivery.
func (s *Service) Resend(ctx context.Context, ev *event.Event, r Routed, how Resend) (superseded bool) {
	st := s.Statement(ev)
	if st == nil || len(r.Delivery.Digest) > 1 { // a digest's contents and body cover several events
		return false
	}
	Forward(r, ev, st)
	result, err := s.track(ctx, ev, &Apply{Statement: st, Resend: &how}, []Routed{r})
	if err != nil || len(result.Dues) == 0 {
		return false
	}
	if result.Dues[0].Overtaken && len(r.Delivery.Contents) > 0 {
		r.Delivery.Contents[0].Keep = true
	}
	return result.Dues[0].Superseded
}

func (s *Service) track(ctx context.Context, ev *event.Event, a *Apply, routed []Routed) (Result, error) {
	st := a.Statement
	a.Turns = true
	for _, r := range routed {
		due := s.due(r, st)
		due.FactsOnly = a.Resend != nil && factsOnly(r.Match, ev, st)
		a.Dues = append(a.Dues, due)
	}
	result, err := s.try(ctx, firstKey(st), a)
	if result.NotFound { // a stranger must not send in the name of the wedding's agency, or at its cost
		for _, r := range routed {
			r.Delivery.Agency = ev.Agency()
		}
	}
	if err != nil || result.NotFound {
		return result, err
	}
	contents := []event.Content{st.Content(result.ID)}
	deadline := wedding.Deadline(result.Summary, s.Now())
	for i, r := range routed {
		d := r.Delivery
		d.WeddingID = cmp.Or(result.Renamed, d.WeddingID)
		due := result.Dues[i]
		isTurn := r.Outcome == "" && IsPersonal(d.Category) && due.Admitted
		if isTurn {
			d.Unencoded, d.Event = true, ev
		}
		if len(st.Facts) > 0 || isTurn {
			d.Contents = contents
		}
		if len(result.Summary.Outdated) > 0 && factsOnly(r.Match, ev, st) { // only then is the answer worth two encodings
			d.Contents = []event.Content{wedding.FactsOnly(contents[0])}
		}
		d.Agency = ""
		if due.Admitted {
			d.Agency = result.Summary.Agency
		}
		if due.Unaffected {
			routed[i].Outcome = event.Skipped
			routed[i].Reason = event.ReasonUnaffected
			d.Contents = nil
			continue
		}
		if due.Content != nil {
			d.Contents = []event.Content{*due.Content}
		}
		routed[i].Deadline = cmp.Or(due.Deadline, deadline)
	}
	return result, nil
}

// firstKey returns the key of the record that is most likely to be a statement's.
func firstKey(st *wedding.Statement) string { return st.Named()[0].ID }

// factsOnly reports whether an event has fields besides its facts, and a match sends none of them.
func factsOnly(match registry.Match, ev *event.Event, st *wedding.Statement) bool {
	bare := st.WithoutDetails(ev)
	if bare == nil {
		return false
	}
	whole, err := routing.Encode(match, ev)
	facts, failed := routing.Encode(match, bare)
	return err == nil && failed == nil && bytes.Equal(whole, facts)
}

// Forward lets a delivery to another channel pass on who stated its facts and when, unless an owner controls it.
func Forward(r Routed, ev *event.Event, st *wedding.Statement) {
	if in := &r.Match.Entry.Integration; isInternal(in.Vendor) && len(in.Owner) == 0 {
		r.Delivery.Origin = cmp.Or(ev.Origin, &event.Origin{Source: st.Source, Author: st.Author, AcceptedAt: ev.AcceptedAt, Intent: ev.Intent})
	}
}

// viewer returns the owner who reads what a match sends, or nil if only the product's own people do.
func viewer(match registry.Match, st *wedding.Statement) wedding.Owner {
	if owner := match.Entry.Integration.Principal(); len(owner) > 0 {
		return owner
	}
	return st.ChannelOwner
}

func (s *Service) due(r Routed, st *wedding.Statement) Due {
	return Due{
		To: s.addresses(r.Delivery), Viewer: viewer(r.Match, st), Owner: s.personOf(r.Match, st.ChannelOwner, true),
		Personal: IsPersonal(r.Delivery.Category), Outcome: r.Outcome, Reason: r.Reason,
	}
}
