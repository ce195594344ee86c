package keeper

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/loop"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/progress"
)

// Apply adds an event to its wedding, and registers the event's deliveries.
type Apply struct {
	Statement *facts.Statement `json:"statement"`
	Dues      []Due            `json:"dues,omitempty"`
	Resend    *Resend          `json:"resend,omitempty"` // if set, the event is being sent again and changes no fact
	Others    []Copy           `json:"others,omitempty"` // the same event on further channels
	Part      *Part            `json:"part,omitempty"`   // set if other nodes have further copies
	// Replay is set if the event comes from the backlog. A Due without an outcome is then still pending.
	Replay progress.Cause `json:"replay,omitempty"`
	// Returned is set if a webhook returns the event to its author.
	Returned *loop.Change `json:"returned,omitempty"`
}

// Copy is what distinguishes an event on one channel from the first copy in its Apply.
type Copy struct {
	Seq          uint64      `json:"seq"`
	Channel      string      `json:"channel"`
	ChannelOwner facts.Owner `json:"channelOwner,omitempty"`
	Dues         []Due       `json:"dues,omitempty"`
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
	To        []tracking.Address `json:"to"`
	Viewer    facts.Owner        `json:"viewer,omitempty"` // whose eyes it reaches; nil for the product's
	Owner     facts.Owner        `json:"owner,omitempty"`  // see tracking.Recipient
	Personal  bool               `json:"personal,omitempty"`
	FactsOnly bool               `json:"factsOnly,omitempty"` // its body has none of the event's other fields
	Grant     bool               `json:"grant,omitempty"`     // it can use a grant; see tracking.Recipient.Grant
	Outcome   event.Outcome      `json:"outcome,omitempty"`   // set if it has already finished
	Reason    string             `json:"reason,omitempty"`
}

// DueResult is what the wedding knows about a Due.
type DueResult struct {
	Admitted   bool `json:"admitted,omitempty"` // the viewer may see the wedding
	Granted    bool `json:"granted,omitempty"`
	Superseded bool `json:"superseded,omitempty"` // only for a Resend
	Overtaken  bool `json:"overtaken,omitempty"`  // it would be superseded, were it not for Resend.UpTo or Force

	Content *event.Content `json:"content,omitempty"` // set if it may differ from the statement's

	Unaffected bool      `json:"unaffected,omitempty"` // the event has nothing new for the recipient
	Deadline   time.Time `json:"deadline,omitzero"`    // for a person; see messaging.Verdict
}

// maxPrivateWeddings limits the private copies of weddings that one owner has; if exceeded: further weddings are missing from the owner's calendar.
const maxPrivateWeddings = 1000

func (a *Apply) validate() error {
	if a.Statement == nil || len(a.Statement.IDs)+len(a.Statement.Names) == 0 {
		return errors.New("it has no statement about a wedding")
	}
	return nil
}

// statements returns the statement of each copy.
func (a *Apply) statements() []*facts.Statement {
	first := *a.Statement
	for _, due := range a.Dues {
		if !due.Personal && due.Outcome == "" && len(due.To) == 1 && due.To[0].To != "" { // see Service.Addresses
			first.Forwards = append(first.Forwards, due.To[0].To)
		}
	}
	all := []*facts.Statement{&first}
	for _, c := range a.Others {
		all = append(all, restate(&first, c.Seq, c.Channel, c.ChannelOwner))
	}
	return all
}

func (a *Apply) hasDues() bool {
	return len(a.Dues) > 0 || slices.ContainsFunc(a.Others, func(c Copy) bool { return len(c.Dues) > 0 })
}

func (a *Apply) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	s := a.Statement
	if slices.ContainsFunc(s.Named(), func(n event.WeddingName) bool { return k.erased(s.Stamp, n.String(), "") }) {
		return Result{NotFound: true}, nil
	}
	// A repair changes the stored wedding from outside. If the statement adds nothing to the copy in memory, no write would reveal that.
	if a.Replay != "" || k.w.Unchecked() {
		if err := k.verify(ctx); err != nil {
			return Result{}, err
		}
	}
	key, name, err := k.locate(ctx, s)
	if key != k.id || err != nil {
		return Result{Redirect: key}, err
	}
	statements := a.statements()
	// Most events without facts only need the wedding for the text of their messages.
	reads := k.exists() && (s.PassedOn || !slices.ContainsFunc(statements, k.Intake().changesWedding))
	repeats := collect.Map(statements, k.w.ChannelUpdates().MayRepeat)
	if !k.exists() {
		if a.Resend != nil || s.PassedOn || !slices.ContainsFunc(statements, k.worthCreating) {
			return Result{NotFound: true}, nil
		}
		if stale, err := k.predatesDeletion(ctx, s, name); stale || err != nil {
			return Result{NotFound: stale}, err
		}
		if err := k.create(ctx, name); err != nil {
			return Result{}, err
		}
		if k.id != facts.PublicID(k.id) {
			k.w.Private = s.Author
		}
	}
	var result Result
	if a.Resend == nil && !reads {
		if result, err = k.link(ctx, s); result.Redirect != "" || err != nil {
			return result, err
		}
		k.mergeUnlessPatched(ctx, statements)
		k.w.Predates(k.knownGaps(), time.UnixMicro(s.Stamp.Accepted))
	}
	if a.Resend == nil {
		k.noteRouted(statements)
	}
	result.Summary = k.w.Snapshot().Summary(k.w.Interpret(s))
	result.RecordKey = k.w.RecordKey()
	result.Looping = a.detectLoop(k)
	dir := k.Directory()
	result.Dues = a.registerAll(k, dir, s, repeats[0], a.Dues, &result)
	for i, c := range a.Others {
		result.Others = append(result.Others, a.registerAll(k, dir, statements[1+i], repeats[1+i], c.Dues, &result))
	}
	if k.w.Recovery.Delays(time.UnixMicro(s.Stamp.Accepted)) { // the deliveries may have been sent after the backup
		k.w.Recipients.Doubt()
	}
	k.mustSave = k.mustSave || !reads || s.PassedOn && a.hasDues()
	if k.w.Private == nil && !k.w.Named(s.Named()[0].ID) {
		result.Renamed = k.w.ID
	}
	return result, nil
}

// registerAll notes the deliveries of one copy, and adds any corrections to result. For mayRepeat, see [wedding.ChannelUpdates.MayRepeat].
func (a *Apply) registerAll(k *Keeper, dir *Directory, stated *facts.Statement, mayRepeat bool, dues []Due, result *Result) (all []DueResult) {
	s := k.w.Interpret(stated)
	whole := s.Content(k.id)
	for _, due := range dues {
		due.Grant = due.Grant && k.epoch != 0 && len(result.Summary.Outdated) == 0 // otherwise its content may still change
		content := whole
		if due.FactsOnly {
			content = facts.WithoutDetails(whole)
		}
		found := DueResult{Admitted: k.w.Admits(due.Viewer)}
		if s != stated { // the sender has the content as it was stated
			found.Content = &content
		}
		if !found.Admitted && due.Personal {
			found.Admitted = k.w.Participants.RemovedSince(due.Owner, s)
		}
		due.To = slices.DeleteFunc(slices.Clone(due.To), func(to tracking.Address) bool { return k.erased(s.Stamp, "", to.To) })
		isMessage := due.Personal && found.Admitted && due.Outcome == ""
		carriesNote := isMessage && len(s.Details) > 0 && a.Replay == "" && a.Resend == nil
		tracked := len(s.Facts) > 0 || carriesNote
		isNew := a.Resend == nil && a.Replay == "" && due.Outcome == ""
		switch {
		case mayRepeat && isNew && k.w.ChannelUpdates().SkipRepeat(due.To, due.Personal, s, content):
			found.Unaffected = true
		case !tracked:
		case a.Replay != "":
			result.Corrections = append(result.Corrections, k.replay(a, due, content)...)
		case isMessage && a.Resend == nil:
			verdict := k.w.Route(dir, due.To, due.Owner, s, k.Now())
			found.Content, found.Deadline = &verdict.Content, verdict.Deadline
			found.Unaffected = verdict.Skip != ""
		default:
			k.register(a, s, due, content, &found)
		}
		if isMessage && tracked {
			k.ensureSecret()
			k.mustSave = true
		}
		all = append(all, found)
	}
	return all
}

// merge adds statements to the wedding, and alerts the planner to the conflicts that they cause.
func (k *Keeper) merge(ctx context.Context, statements ...*facts.Statement) {
	k.scopeOldList(ctx, statements...)
	k.w.Merge(k.Now(), statements...)
	k.scheduleChannels() // an outdated event needs an update, although it changes nothing
	k.alert()
}

// mergeUnlessPatched merges statements, except those that the last patch has merged.
func (k *Keeper) mergeUnlessPatched(ctx context.Context, statements []*facts.Statement) {
	left := collect.Filter(statements, func(s *facts.Statement) bool { return !slices.Contains(k.patched, s.Stamp) })
	if len(left) > 0 {
		k.merge(ctx, left...)
	}
}

// alert adds the notices about conflicts that are due, and sets the timer for any others.
func (k *Keeper) alert() { k.wakeBy(k.w.Conflicts().Alert(k.Now())) }

// wakeBy makes the wedding due at a time, unless that is zero or it is due earlier.
func (k *Keeper) wakeBy(at time.Time) {
	if !at.IsZero() && (k.w.Due.IsZero() || at.Before(k.w.Due)) {
		k.w.Due = at
	}
}

// worthCreating reports whether a statement says enough to start a wedding.
func (k *Keeper) worthCreating(s *facts.Statement) bool {
	states := !s.IsEmpty() && !facts.OnlyContext(s)
	if k.id != facts.PublicID(k.id) {
		return states && len(s.Facts) > 0 && k.Index.Private(s.Author) < maxPrivateWeddings
	}
	return states || links(s) && facts.IsUpdate(s.Event.Type)
}

// links reports whether a statement may imply a participant or an alias.
func links(s *facts.Statement) bool {
	engages := s.ChannelOwner != nil && facts.IsUpdate(s.Event.Type)
	if s.Author == nil {
		return engages || len(s.Named()) > 1
	}
	return engages && s.Author.Couple() != ""
}

// register notes a delivery at each of its recipients.
func (k *Keeper) register(a *Apply, s *facts.Statement, due Due, c event.Content, found *DueResult) {
	if a.Resend != nil {
		found.Superseded, found.Overtaken = len(due.To) > 0 && !a.Resend.Force, a.Resend.Force
		for _, to := range due.To {
			r := k.w.Recipients.Peek(to)
			if a.Resend.Lost {
				r.Lost(c)
			}
			if found.Superseded {
				found.Superseded = r.Replaced(c, a.Resend.UpTo) || a.Resend.Lost && r.Repeated(c)
			}
			found.Overtaken = found.Overtaken || r.Replaced(c, 0)
		}
		found.Superseded = found.Superseded || !a.Resend.Force && k.repeatsDuplicate(s, due.To, c)
		if found.Superseded || a.Resend.DryRun {
			return
		}
	}
	for _, to := range due.To {
		r := k.w.Track(to, s)
		r.Owner, r.Personal = due.Owner, due.Personal
		switch {
		case due.Reason == event.ReasonEcho:
			r.Stated(c)
		case due.Outcome != "":
			r.Fail(c, due.Outcome, due.Reason)
		case due.Grant && r.Grant(c):
			found.Granted = true
		case a.Resend == nil:
			r.Routed(c)
		default:
			r.Expect(c)
		}
	}
}
