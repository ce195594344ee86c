package weddings

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/progress"
)

// Apply adds an event to its wedding, and registers the event's deliveries.
type Apply struct {
	Statement *wedding.Statement `json:"statement"`
	Dues      []Due              `json:"dues,omitempty"`
	Resend    *Resend            `json:"resend,omitempty"` // if set, the event is being sent again and changes no fact
	Copies    int                `json:"copies,omitempty"` // if set, the event's other copies are about to follow; see event.Event
	// Replay is set if the event comes from the backlog. A Due without an outcome is then still pending.
	Replay progress.Cause `json:"replay,omitempty"`
}

// Resend describes why an event is sent again.
type Resend struct {
	UpTo   uint64 `json:"upTo,omitempty"`  // the later events before this position are sent again too
	Lost   bool   `json:"lost,omitempty"`  // the vendor has reported that the earlier delivery failed
	Force  bool   `json:"force,omitempty"` // it is sent even if later events replace it
	DryRun bool   `json:"dryRun,omitempty"`
}

// Due is a delivery that a mapping has routed.
type Due struct {
	To        []wedding.Address `json:"to"`
	Viewer    wedding.Owner     `json:"viewer,omitempty"` // whose eyes it reaches; nil for the product's
	Owner     wedding.Owner     `json:"owner,omitempty"`  // see wedding.Recipient
	Personal  bool              `json:"personal,omitempty"`
	FactsOnly bool              `json:"factsOnly,omitempty"` // its body has none of the event's other fields
	Outcome   event.Outcome     `json:"outcome,omitempty"`   // set if it has already finished
	Reason    string            `json:"reason,omitempty"`
}

// DueResult is what the wedding knows about a Due.
type DueResult struct {
	Admitted   bool   `json:"admitted,omitempty"`  // the viewer may see the wedding
	Withdrawn  bool   `json:"withdrawn,omitempty"` // see wedding.Wedding.Withdrawn
	ToCouple   bool   `json:"toCouple,omitempty"`
	Token      string `json:"token,omitempty"`
	Superseded bool   `json:"superseded,omitempty"` // only for a Resend
	Overtaken  bool   `json:"overtaken,omitempty"`  // it would be superseded, were it not for Resend.UpTo or Force

	// For a wedding with a schedule, a person has her own summary, and the content of her message may differ.
	Summary    *event.WeddingSummary `json:"summary,omitempty"`
	Content    *event.Content        `json:"content,omitempty"`
	Unaffected bool                  `json:"unaffected,omitempty"` // see wedding.Wedding.Unaffected

	Decline  event.Decline      `json:"decline,omitempty"`
	Restated []event.FactChange `json:"restated,omitempty"` // see wedding.Wedding.Restated
}

// maxPrivateWeddings limits the weddings about which an owner can keep private records.
const maxPrivateWeddings = 1000

func (a *Apply) validate() error {
	if a.Statement == nil || len(a.Statement.IDs)+len(a.Statement.Names) == 0 {
		return errors.New("it has no statement about a wedding")
	}
	return nil
}

func (a *Apply) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	s := a.Statement
	if slices.ContainsFunc(s.Named(), func(n event.WeddingName) bool { return k.erased(s.Stamp, n.String(), "") }) {
		return Result{NotFound: true}, nil
	}
	key, name, err := k.locate(ctx, s)
	if key != k.id || err != nil {
		return Result{Redirect: key}, err
	}
	// Most events without facts only need the wedding for the text of their messages.
	reads := k.exists() && !k.Needed(s, nil)
	if !k.exists() {
		if a.Resend != nil || !k.worthCreating(s) {
			return Result{NotFound: true}, nil
		}
		if err := k.create(ctx, name); err != nil {
			return Result{}, err
		}
		if k.id != wedding.PublicID(k.id) {
			k.w.Private = s.Author
		}
	}
	var result Result
	if a.Resend == nil && !reads {
		if result, err = k.link(ctx, s); result.Redirect != "" || err != nil {
			return result, err
		}
		k.merge(ctx, s)
		k.w.Predates(k.knownGaps(), time.UnixMicro(s.Stamp.Accepted))
	}
	whole := s.Content(k.id)
	result.Summary = k.w.Summary(s)
	for _, due := range a.Dues {
		content := whole
		if due.FactsOnly {
			content = wedding.FactsOnly(whole)
		}
		found := DueResult{Admitted: k.w.Admits(due.Viewer), Withdrawn: k.w.Withdrawn(due.Viewer)}
		due.To = slices.DeleteFunc(slices.Clone(due.To), func(to wedding.Address) bool { return k.erased(s.Stamp, "", to.To) })
		if due.Personal {
			found.Restated, found.Decline = k.w.Restated(s, due.To), declineOf(k.w, due)
		}
		if due.Personal && a.Replay == "" {
			content = personalize(k.w, s, due, content, &found)
			found.Unaffected = found.Unaffected && a.Resend == nil && due.Outcome == ""
		}
		switch {
		case len(s.Facts) == 0, found.Unaffected:
		case a.Replay != "":
			result.Corrections = append(result.Corrections, k.replay(a, due, content)...)
		default:
			k.register(a, due, content, &found)
			found.Token = k.token(due)
		}
		result.Dues = append(result.Dues, found)
	}
	k.mustSave = k.mustSave || !reads
	if k.w.Private == nil && !k.w.Named(s.Named()[0].ID) {
		result.Renamed = k.w.ID
	}
	return result, nil
}

// personalize adds to found what the wedding's schedule means for the person whom a delivery reaches, and returns its content.
func personalize(w *wedding.Wedding, s *wedding.Statement, due Due, c event.Content, found *DueResult) event.Content {
	found.ToCouple = due.Owner.Couple() != ""
	if len(due.To) == 0 || w.Facts[wedding.FactSchedule] == nil || !w.Admits(due.Viewer) {
		return c
	}
	r := *w.Peek(due.To[0])
	r.Owner, r.Personal = due.Owner, true
	own, listed := w.Tells(&r, s, c)
	if listed {
		found.Content = &own
	}
	found.Summary, found.Unaffected = w.Summary(s), w.Unaffected(&r, s)
	found.Summary.Changes, found.Restated = append(found.Summary.Changes, found.Restated...), nil
	w.Address(found.Summary, &r, listed)
	return own
}

// declineOf says whether the participant whom a delivery reaches has declined.
func declineOf(w *wedding.Wedding, due Due) event.Decline {
	if p := w.ParticipantOf(due.Owner); p != nil {
		return w.Decline(p.PersonKey())
	}
	return ""
}

// merge adds statements to the wedding, and alerts the planner to the conflicts that they cause.
func (k *Keeper) merge(ctx context.Context, statements ...*wedding.Statement) {
	k.scopeOldList(ctx, statements...)
	k.w.Merge(k.Now(), statements...)
	k.alert()
}

// alert adds the notices about conflicts that are due, and sets the timer for any others.
func (k *Keeper) alert() { k.wakeBy(k.w.Alert(k.Now())) }

// wakeBy makes the wedding due at a time, unless that is zero or it is due earlier.
func (k *Keeper) wakeBy(at time.Time) {
	if !at.IsZero() && (k.w.Due.IsZero() || at.Before(k.w.Due)) {
		k.w.Due = at
	}
}

// worthCreating reports whether a statement says enough to start a record.
func (k *Keeper) worthCreating(s *wedding.Statement) bool {
	if k.id != wedding.PublicID(k.id) {
		return len(s.Facts) > 0 && k.Index.Private(s.Author) < maxPrivateWeddings
	}
	return !s.IsEmpty() || links(s)
}

// links reports whether a statement implies a participant or an alias.
func links(s *wedding.Statement) bool {
	if s.Author == nil {
		return s.ChannelOwner != nil || len(s.Named()) > 1
	}
	return s.ChannelOwner != nil && s.Author.Couple() != ""
}

// register notes a delivery at each of its recipients.
func (k *Keeper) register(a *Apply, due Due, c event.Content, found *DueResult) {
	if a.Resend != nil {
		found.Superseded, found.Overtaken = len(due.To) > 0 && !a.Resend.Force, a.Resend.Force
		for _, to := range due.To {
			r := k.w.Peek(to)
			if a.Resend.Lost {
				r.Lost(c)
			}
			if found.Superseded {
				found.Superseded = r.Replaced(c, a.Resend.UpTo) || a.Resend.Lost && r.Repeated(c)
			}
			found.Overtaken = found.Overtaken || r.Replaced(c, 0)
		}
		if found.Superseded || a.Resend.DryRun {
			return
		}
	}
	for _, to := range due.To {
		r := k.w.Track(to, a.Statement)
		r.Owner, r.Personal = due.Owner, due.Personal
		switch {
		case due.Reason == event.ReasonEcho:
			r.Stated(c)
		case due.Outcome != "":
			r.Fail(c, due.Outcome, due.Reason)
		case a.Resend == nil:
			r.Routed(c)
		default:
			r.Expect(c)
		}
	}
}
