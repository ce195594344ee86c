package keeper

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/loop"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Routed is a delivery together with the match that produced it.
type Routed struct {
	Match    registry.Match
	Delivery *event.Delivery
	Outcome  event.Outcome // set if the delivery has already finished
	Reason   string
	Deadline time.Time // set by Intake.Route; see messaging.Verdict
	Granted  bool      // set by Intake.Route; see tracking.Recipient.Grant
}

// Intake adds routed events to their weddings, and registers their deliveries there.
type Intake struct{ s *Service }

// Intake returns the Service's methods for routing.
func (s *Service) Intake() Intake { return Intake{s} }

// Needed reports whether routing an event involves its wedding. Most events without facts do not.
func (it Intake) Needed(ev *event.Event, st *facts.Statement, routed []Routed) bool {
	if st.PassedOn {
		return it.s.reportsRouting(ev)
	}
	toPerson := func(r Routed) bool { return r.Outcome == "" && IsPersonal(r.Delivery.Medium()) }
	return it.changesWedding(st) || slices.ContainsFunc(routed, toPerson)
}

func (it Intake) changesWedding(st *facts.Statement) bool {
	if !st.IsEmpty() || st.ChannelOwner == nil && facts.MayHaveNote(st) {
		return true
	}
	if !links(st) || it.s.Index.Linked(st) {
		return false
	}
	exists := func(n event.WeddingName) bool { return it.s.Index.Lookup(n.String()) != nil }
	return facts.IsUpdate(st.Event.Type) || slices.ContainsFunc(st.Named(), exists)
}

// InvolvesStranger reports whether a statement comes from or names an owner who is not known to work on its wedding. Facts
// merge in any order, but such a statement must follow the earlier events of its channel, which may add that owner.
func (it Intake) InvolvesStranger(st *facts.Statement) bool {
	isStranger := func(owner facts.Owner) bool {
		entry := it.s.Index.Lookup(st.Named()[0].String())
		return entry == nil || !entry.Admits(owner)
	}
	byStranger := st.Author != nil && isStranger(st.Author)
	aboutStranger := st.Supplier != "" && isStranger(facts.Owner{facts.SupplierVar: st.Supplier})
	return byStranger || aboutStranger
}

// IsPersonal reports whether a medium sends messages to people; see [event.Integration.Medium].
func IsPersonal(c event.Category) bool { return KindOf(c) != tracking.KindSystem }

// IsTracked reports whether a wedding keeps track of a delivery, which routing may have skipped for a reason. An event for the
// participants brings them no facts.
func IsTracked(d *event.Delivery, skipped string) bool {
	return skipped != event.ReasonOther && d.Integration != event.ParticipantsID
}

// Routing is an event on one channel, with its deliveries.
type Routing struct {
	Event     *event.Event
	Statement *facts.Statement
	Routed    []Routed
	Queued    bool // it is not urgent, and has waited for admission
}

// mergesWith reports whether two events say the same about the same wedding.
func (r Routing) mergesWith(other Routing) bool {
	copies := hasCopies(r.Event) && hasCopies(other.Event) && areCopies(r.Event, other.Event)
	return copies && speaksFor(r.Statement, other.Statement) && slices.Equal(r.Statement.Names, other.Statement.Names)
}

// Route adds the copies of an event to its wedding, and completes their deliveries. They get their contents and deadlines,
// and those to people become pending messages. Those that have nothing new for their recipients are marked as skipped.
//
// If the wedding is unavailable, the deliveries are sent as they are and the copies join the backlog. After an error,
// Route must be repeated.
func (it Intake) Route(ctx context.Context, copies []Routing) error {
	if len(copies) == 0 {
		return nil
	}
	part := it.partOf(copies)
	for len(copies) > 0 { // usually once, but a channel can imply another wedding or author
		alike := []Routing{copies[0]}
		var others []Routing
		for _, r := range copies[1:] {
			if alike[0].mergesWith(r) {
				alike = append(alike, r)
			} else {
				others = append(others, r)
			}
		}
		if err := it.routeTogether(ctx, alike, part); err != nil {
			return err
		}
		copies = others
		part = nil // the first command has counted them all
	}
	return nil
}

// routeTogether routes copies that share one command.
func (it Intake) routeTogether(ctx context.Context, copies []Routing, part *Part) error {
	first := copies[0]
	result, err := it.track(WithOutboxWait(ctx, first.Event.Waited), copies, part, nil)
	if err != nil && ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		for _, r := range copies {
			if err := it.postpone(ctx, r); err != nil {
				return err
			}
		}
	}
	return it.s.Correct(ctx, first.Event.DedupKey(), first.Event.Channel, result.Corrections)
}

// Resend registers the delivery of an event that is sent again. It reports whether later events replace the delivery.
func (it Intake) Resend(ctx context.Context, ev *event.Event, r Routed, how Resend) (superseded bool) {
	st := it.s.Statement(ev)
	if st == nil || len(r.Delivery.Digest) > 1 { // a digest's contents and body cover several events
		return false
	}
	Forward(r, ev, st)
	if !IsTracked(r.Delivery, "") {
		return false
	}
	result, err := it.track(ctx, []Routing{{Event: ev, Statement: st, Routed: []Routed{r}}}, nil, &how)
	if err != nil || len(result.Dues) == 0 {
		return false
	}
	if result.Dues[0].Overtaken && len(r.Delivery.Contents) > 0 {
		r.Delivery.Contents[0].Keep = true
	}
	return result.Dues[0].Superseded
}

// track sends the copies of an event to their wedding in one command, and completes the deliveries that it has registered.
func (it Intake) track(ctx context.Context, copies []Routing, part *Part, resend *Resend) (Result, error) {
	a := &Apply{Statement: copies[0].Statement, Dues: it.dues(copies[0], resend), Resend: resend, Part: part, Returned: returnedChange(copies)}
	for _, r := range copies[1:] {
		a.Others = append(a.Others, Copy{Seq: r.Event.Seq, Channel: r.Event.Channel, ChannelOwner: r.Statement.ChannelOwner, Dues: it.dues(r, resend)})
	}
	result, err := it.s.try(ctx, firstKey(a.Statement), a)
	switch {
	case err != nil:
	case result.NotFound: // a stranger must not send in the name of the wedding's agency, or at its cost
		for _, r := range copies {
			for _, routed := range r.Routed {
				routed.Delivery.Agency = r.Event.Agency()
			}
		}
	default:
		it.complete(copies[0], &result, result.Dues)
		for i, dues := range result.Others {
			it.complete(copies[1+i], &result, dues) // #nosec G602 -- there is at most one result for each copy
		}
	}
	return result, err
}

func (it Intake) dues(r Routing, resend *Resend) []Due {
	return collect.Map(r.Routed, func(routed Routed) Due {
		due := it.due(routed, r.Statement)
		due.FactsOnly = resend != nil && factsOnly(routed.Match, r.Event, r.Statement)
		due.Grant = resend == nil && len(due.To) == 1 && !routed.Delivery.Unencoded // an unwritten message needs Begin
		return due
	})
}

// complete gives the deliveries of one copy what the wedding has returned for them.
func (it Intake) complete(to Routing, result *Result, dues []DueResult) {
	ev, st, routed := to.Event, to.Statement, to.Routed
	contents := []event.Content{st.Content(result.ID)}
	deadline := brief.Deadline(result.Summary, it.s.Now())
	inLoop := to.inLoop(result.Looping)
	for i, r := range routed {
		d := r.Delivery
		d.WeddingID = cmp.Or(result.Renamed, d.WeddingID)
		due := dues[i]
		isMessage := r.Outcome == "" && IsPersonal(d.Medium()) && due.Admitted
		if isMessage {
			d.Unencoded, d.Event = true, ev
		}
		if isMessage && inLoop {
			d.Author = loop.Author
		}
		if len(st.Facts) > 0 || isMessage {
			d.Contents = contents
		}
		if len(result.Summary.Outdated) > 0 && factsOnly(r.Match, ev, st) { // only then is the answer worth two encodings
			d.Contents = []event.Content{facts.WithoutDetails(contents[0])}
		}
		d.Agency = ""
		if due.Admitted {
			d.Agency = result.Summary.Agency
		}
		if due.Admitted && !isMessage && result.RecordKey != d.WeddingID {
			d.RecordKey = result.RecordKey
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
		routed[i].Granted = due.Granted
		routed[i].Deadline = cmp.Or(due.Deadline, deadline)
	}
}

// firstKey returns the key of the wedding that is most likely to be a statement's.
func firstKey(st *facts.Statement) string { return st.Named()[0].ID }

// factsOnly reports whether an event has fields besides its facts, and a match sends none of them.
func factsOnly(match registry.Match, ev *event.Event, st *facts.Statement) bool {
	bare := st.WithoutDetails(ev)
	if bare == nil {
		return false
	}
	whole, err := routing.Encode(match, ev)
	reduced, failed := routing.Encode(match.Reapply(bare), bare)
	return err == nil && failed == nil && bytes.Equal(whole, reduced)
}

// viewer returns the owner who reads what a match sends, or nil if only the product's own people do.
func viewer(match registry.Match, st *facts.Statement) facts.Owner {
	if owner := match.Entry.Integration.Principal(); len(owner) > 0 {
		return owner
	}
	return st.ChannelOwner
}

func (it Intake) due(r Routed, st *facts.Statement) Due {
	return Due{
		To: it.s.Addresses(r.Delivery), Viewer: viewer(r.Match, st), Owner: it.s.Router.OwnerReached(r.Match, st.ChannelOwner, true),
		Personal: IsPersonal(r.Delivery.Medium()), Outcome: r.Outcome, Reason: r.Reason,
	}
}
