package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api/internal/period"
	"github.com/wedsync/wedsync/edge/problem"
)

type buriedLetter struct {
	Seq    uint64           `json:"seq" doc:"The dead letter's sequence number."`
	Letter event.DeadLetter `json:"letter"`
}

type buriedLetters struct {
	Items []buriedLetter `json:"items" nullable:"false"`
	Next  uint64         `json:"next,omitempty" doc:"Pass this as after to get the next page. Omitted on the last page."`
}

// DeadFilter selects dead letters. A dead letter must match every field that is set. The type is exported
// because huma ignores unexported embedded types.
type DeadFilter struct {
	Integration string `query:"integration" json:"integration,omitempty" doc:"Filters by integration."`
	Vendor      string `query:"vendor" json:"vendor,omitempty" doc:"Filters by vendor."`
	Reason      string `query:"reason" json:"reason,omitempty" doc:"Filters by failure reason, such as attempts_exhausted."`
	Type        string `query:"type" json:"type,omitempty" doc:"Filters by event type."`
	Channel     string `query:"channel" json:"channel,omitempty" doc:"Filters by channel, or by a pattern such as supplier:dashboard:*."`
	Since       string `query:"since" json:"since,omitempty" doc:"Includes deliveries dead-lettered at or after this time: an RFC 3339 time, a date in UTC, or a duration before now, such as 24h or 7d."`
	Until       string `query:"until" json:"until,omitempty" doc:"Includes deliveries dead-lettered before this time, in the same format as since."`
}

type deadListInput struct {
	DeadFilter
	After uint64 `query:"after" doc:"Includes only dead letters after this sequence number."`
	Limit int    `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of items to return."`
}

type deadInput struct {
	Seq uint64 `path:"seq" doc:"The dead letter's sequence number."`
}

type replayed struct {
	Seq        uint64 `json:"seq" doc:"The sequence number of the dead letter, which has now been removed."`
	Delivery   string `json:"delivery" doc:"The delivery id, which a replay does not change."`
	Replay     int    `json:"replay" doc:"How many times the delivery has been replayed."`
	Superseded bool   `json:"superseded,omitempty" doc:"True if the delivery is not sent because the recipient gets newer values of everything in it."`
}

func (a *API) routeDead(r router) {
	handle(r, "list-dead-letters", "GET /api/dead-letters", a.listDead, needs(access.DeadRead),
		"List dead letters, oldest first",
		details("Request bodies and event payloads are omitted. Get a single dead letter to see them."))
	handle(r, "get-dead-letter", "GET /api/dead-letters/{seq}", a.getDead, needs(access.DeadRead),
		"Get a dead letter with its event, request body and attempts",
		details("The integration's secrets are masked. On the planner's channels, the payload and the body require the scope weddings:read."))
	handle(r, "replay-dead-letter", "POST /api/dead-letters/{seq}/replay", a.replayDead, needs(access.DeadReplay),
		"Replay a dead letter, in order and with the same idempotency id", responds(http.StatusAccepted))
	handle(r, "replay-dead-letters", "POST /api/dead-letters/replay", a.replayMany, needs(access.DeadReplay),
		"Replay multiple dead letters, oldest first", responds(http.StatusAccepted),
		details("Replays use the same lanes, circuit breakers and rate limits as other deliveries. If several dead letters change the same facts for one recipient, only the newest is sent and the others are superseded. A dead letter that cannot be encoded is kept and reported with its problem."))
	handle(r, "discard-dead-letter", "DELETE /api/dead-letters/{seq}", a.discardDead, needs(access.DeadReplay),
		"Discard a dead letter")
}

type replayManyInput struct {
	Body struct {
		DeadFilter
		After  uint64 `json:"after,omitempty" doc:"Includes only dead letters after this sequence number."`
		Limit  int    `json:"limit,omitempty" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of dead letters to replay."`
		DryRun bool   `json:"dryRun,omitempty" doc:"Lists the matching dead letters without replaying them."`
	}
}

// ReplayedOne is the result of replaying one dead letter, or its expected result in a dry run.
type ReplayedOne struct {
	Seq         uint64 `json:"seq"`
	Integration string `json:"integration"`
	Delivery    string `json:"delivery"`
	Reason      string `json:"reason" doc:"Why the delivery was dead-lettered."`
	Problem     string `json:"problem,omitempty" doc:"Why the dead letter cannot be replayed. It is kept."`
	Superseded  bool   `json:"superseded,omitempty" doc:"True if the delivery is not sent because the recipient gets newer values of everything in it. The dead letter is removed."`
}

type replayedMany struct {
	DryRun     bool          `json:"dryRun"`
	Items      []ReplayedOne `json:"items" nullable:"false" doc:"Oldest first."`
	Superseded int           `json:"superseded,omitempty" doc:"How many items were superseded and not sent."`
	Next       uint64        `json:"next,omitempty" doc:"Pass this as after to continue. Omitted when there are no more."`
}

func noLetter(seq uint64) error {
	return problem.New(problem.DeadLetterUnknown, "there is no dead letter %d; it may have been replayed or discarded, or expired after 30 days", seq)
}

func (a *API) listDead(ctx context.Context, in *deadListInput) (*body[buriedLetters], error) {
	found, next, err := a.selectDead(ctx, in.DeadFilter, in.After, in.Limit)
	if err != nil {
		return nil, err
	}
	out := buriedLetters{Items: make([]buriedLetter, len(found)), Next: next}
	for i, b := range found {
		l := *b.Letter
		l.Delivery.Body, l.Event.Payload = json.RawMessage("null"), json.RawMessage("null")
		a.maskTexts(l.Delivery.Integration, responseTexts(&l)...)
		out.Items[i] = buriedLetter{b.Seq, l}
	}
	return &body[buriedLetters]{out}, nil
}

// deadFilter validates a filter, and returns the function that applies it, apart from its integration.
func (a *API) deadFilter(f DeadFilter) (func(*event.DeadLetter) bool, error) {
	if f.Integration != "" && event.CheckID(f.Integration) != nil {
		return nil, problem.New(problem.FieldInvalid, "integration: %v", event.CheckID(f.Integration))
	}
	channels, err := event.ParsePattern(cmp.Or(f.Channel, "**"))
	if err != nil {
		return nil, problem.New(problem.FieldInvalid, "channel: %v", err)
	}
	since, until, err := period.Parse(f.Since, f.Until, a.cfg.Now())
	return func(l *event.DeadLetter) bool {
		d := &l.Delivery
		_, matches := channels.Match(d.Channel)
		unsetOrEqual := func(filter, value string) bool { return filter == "" || value == filter }
		fieldsMatch := unsetOrEqual(f.Vendor, d.Vendor) && unsetOrEqual(f.Type, d.EventType) && unsetOrEqual(f.Reason, l.Reason)
		onChannel := f.Channel == "" || matches
		inPeriod := !l.DiedAt.Before(since) && (until.IsZero() || l.DiedAt.Before(until))
		return onChannel && fieldsMatch && inPeriod
	}, err
}

// selectDead returns a page of matching dead letters, and the next page's value of after, or 0. Dead letters are large,
// so it starts with a small batch and doubles the batch size while it needs more matches.
func (a *API) selectDead(ctx context.Context, given DeadFilter, after uint64, limit int) (all []journal.StoredDeadLetter, next uint64, err error) {
	const most = 1000
	takes, err := a.deadFilter(given)
	if err != nil {
		return nil, 0, err
	}
	for look := limit; ; look = min(2*look, most) {
		found, err := a.findDead(ctx, journal.DeadQuery{Integration: given.Integration, After: after, Limit: look})
		if err != nil || len(found) == 0 {
			return all, 0, err
		}
		for _, b := range found {
			if after = b.Seq; takes(b.Letter) && a.seesLetter(callerOf(ctx), b.Letter) {
				all = append(all, b)
			}
			if len(all) == limit {
				return all, after, nil
			}
		}
	}
}

// findDead reads dead letters. For a caller that is bound to an owner, it queries each of the owner's
// integrations, to avoid scanning other owners' dead letters.
func (a *API) findDead(ctx context.Context, q journal.DeadQuery) ([]journal.StoredDeadLetter, error) {
	c := callerOf(ctx)
	switch {
	case q.Integration != "" && !c.SomeChannels() && !a.reachable(c, q.Integration):
		return nil, nil
	case q.Integration != "" || !c.Bound():
		return a.cfg.Dead.DeadLetters(ctx, q)
	}
	var all []journal.StoredDeadLetter
	for _, id := range a.accessibleIDs(c) {
		q.Integration = id
		found, err := a.cfg.Dead.DeadLetters(ctx, q)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	slices.SortFunc(all, func(x, y journal.StoredDeadLetter) int { return cmp.Compare(x.Seq, y.Seq) })
	return all[:min(len(all), q.Limit)], nil
}

// sees reports whether the caller can access a delivery. That depends on the integration's owner, or on the
// channel if the caller is restricted only by channels.
func (a *API) sees(c caller, integration, channel string) bool {
	if c.SomeChannels() {
		return c.Reaches(channel)
	}
	return a.reachable(c, integration)
}

// predatesOwner reports whether the caller is bound to an owner who got an integration only after the time of a delivery.
func (a *API) predatesOwner(c caller, integration string, at time.Time) bool {
	if !c.Bound() {
		return false
	}
	e, ok := a.cfg.Integrations.Lookup(integration)
	return ok && at.Before(e.Integration.HandedOver)
}

// ownerChecker finds events that belong to a different owner than an integration. [*registry.Registry] implements it.
type ownerChecker interface {
	NotFor(ev *event.Event, in *event.Integration, vars map[string]string) string
	OtherAgency(ev *event.Event, in *event.Integration) bool
}

var _ ownerChecker = (*registry.Registry)(nil)

// seesLetter is like sees, for a dead letter. If an integration has changed owners, the new owner does not see the
// previous owner's dead letters. Nor does an agency see those of a wedding that has left it.
func (a *API) seesLetter(c caller, l *event.DeadLetter) bool {
	d := &l.Delivery
	if !a.sees(c, d.Integration, d.Channel) || a.predatesOwner(c, d.Integration, d.RoutedAt) {
		return false
	}
	owners, checks := a.cfg.Integrations.(ownerChecker)
	e, ok := a.cfg.Integrations.Lookup(d.Integration)
	unchecked := !c.Bound() || !checks || !ok
	if unchecked {
		return true
	}
	ev := l.Event
	ev.RoutedAgency = d.Agency
	return owners.NotFor(&ev, &e.Integration, d.Vars) == "" && !owners.OtherAgency(&ev, &e.Integration)
}

func (a *API) letter(ctx context.Context, seq uint64) (*journal.StoredDeadLetter, error) {
	b, err := a.cfg.Dead.DeadLetter(ctx, seq)
	if errors.Is(err, journal.ErrNotFound) || err == nil && !a.seesLetter(callerOf(ctx), b.Letter) {
		return nil, noLetter(seq)
	}
	return b, err
}

func (a *API) getDead(ctx context.Context, in *deadInput) (*body[buriedLetter], error) {
	b, err := a.letter(ctx, in.Seq)
	if err != nil {
		return nil, err
	}
	if l := b.Letter; hidesAnswers(callerOf(ctx), l.Delivery.Channel) { // the caller may still see why it failed, and replay it
		l.Delivery.Body, l.Event.Payload = json.RawMessage("null"), json.RawMessage("null")
	}
	if err := a.maskLetter(b.Letter); err != nil {
		return nil, err
	}
	return &body[buriedLetter]{buriedLetter{b.Seq, *b.Letter}}, nil
}

// maskLetter masks the integration's secrets in the request body, the payload and the vendor's responses. An
// event may have contained a secret, or the vendor may have echoed one.
func (a *API) maskLetter(l *event.DeadLetter) error {
	e, ok := a.cfg.Integrations.Lookup(l.Delivery.Integration)
	if !ok {
		return nil // the integration and its secrets were deleted
	}
	for _, raw := range []*json.RawMessage{&l.Delivery.Body, &l.Event.Payload} {
		text, err := e.Mask(string(*raw))
		if err != nil {
			return err
		}
		if *raw = json.RawMessage(text); !json.Valid(*raw) {
			*raw, _ = json.Marshal(text) // masking a numeric secret broke the JSON; return it as a string
		}
	}
	a.maskTexts(l.Delivery.Integration, responseTexts(l)...)
	return nil
}

// responseTexts returns pointers to the vendor's responses in a dead letter.
func responseTexts(l *event.DeadLetter) []*string {
	texts := []*string{&l.Detail}
	for i := range l.Attempts {
		texts = append(texts, &l.Attempts[i].Detail)
	}
	return texts
}

// maskTexts masks an integration's secrets in vendor responses. If the secrets cannot be decrypted, it clears
// the texts, because they might contain one.
func (a *API) maskTexts(integration string, texts ...*string) {
	e, ok := a.cfg.Integrations.Lookup(integration)
	if !ok {
		return // the integration and its secrets were deleted
	}
	for _, text := range texts {
		masked, err := e.Mask(*text)
		if err != nil {
			masked = ""
		}
		*text = masked
	}
}

func (a *API) replayDead(ctx context.Context, in *deadInput) (_ *body[replayed], err error) {
	owner := map[string]string(nil)
	defer func() { a.audit(ctx, owner, "dead.replay", strconv.FormatUint(in.Seq, 10), "", err) }()
	b, err := a.letter(ctx, in.Seq)
	if err != nil {
		return nil, err
	}
	owner = a.ownerOf(ctx, b.Letter.Delivery.Integration)
	done, err := a.replay(ctx, in.Seq)
	return &body[replayed]{done}, err
}

func (a *API) replay(ctx context.Context, seq uint64) (replayed, error) {
	d, err := a.cfg.Engine.Replay(ctx, seq)
	superseded := errors.Is(err, submit.ErrSuperseded)
	var encode *contract.EncodeError
	var settings *contract.SettingsError
	switch {
	case err == nil, superseded:
		return replayed{seq, d.ID, d.Replay, superseded}, nil
	case errors.Is(err, journal.ErrNotFound):
		return replayed{}, noLetter(seq)
	case errors.As(err, &encode), errors.As(err, &settings), errors.Is(err, contract.ErrUnsupported),
		errors.Is(err, routing.ErrUnknown), errors.Is(err, submit.ErrPassedOver):
		return replayed{}, problem.New(problem.ReplayImpossible, "%s; fix that first, or discard the dead letter", strings.TrimPrefix(err.Error(), "actors: "))
	}
	return replayed{}, err
}

func (a *API) replayMany(ctx context.Context, in *replayManyInput) (_ *body[replayedMany], err error) {
	ctx = priority.NewContext(ctx, priority.Bulk)
	out := replayedMany{DryRun: in.Body.DryRun, Items: []ReplayedOne{}}
	if !out.DryRun {
		defer func() { a.auditReplays(ctx, in, out.Items, err) }()
	}
	found, next, err := a.selectDead(ctx, in.Body.DeadFilter, in.Body.After, in.Body.Limit)
	if err != nil {
		return nil, err
	}
	out.Next = next
	late := superseded(found)
	for i, b := range found {
		l := b.Letter
		out.Items = append(out.Items, ReplayedOne{Seq: b.Seq, Integration: l.Delivery.Integration, Delivery: l.Delivery.ID, Reason: l.Reason, Superseded: late[i]})
	}
	for _, last := range []bool{false, true} { // replay the newest first, so that the engine sees the others as superseded
		for i := range out.Items {
			if late[i] == last && !out.DryRun {
				if err := a.replayOne(ctx, &out.Items[i]); err != nil {
					return nil, err
				}
			}
		}
	}
	for i := range out.Items {
		if out.Items[i].Superseded {
			out.Superseded++
		}
	}
	return &body[replayedMany]{out}, nil
}

// superseded reports, for each dead letter, whether a later one in the list replaces it.
func superseded(letters []journal.StoredDeadLetter) []bool {
	type about struct{ integration, recipient, channel string }
	late, of := make([]bool, len(letters)), map[about][]int{}
	keyOf := func(d *event.Delivery) about { return about{d.Integration, d.Recipient, d.Channel} }
	for i := range slices.Backward(letters) { // newest first, because it is the most likely to supersede
		key := keyOf(&letters[i].Letter.Delivery)
		of[key] = append(of[key], i)
	}
	for i, b := range letters {
		late[i] = slices.ContainsFunc(of[keyOf(&b.Letter.Delivery)], func(other int) bool { return actors.Supersedes(letters[other].Letter, b.Letter) })
	}
	return late
}

// replayOne replays a dead letter and stores the result in one. It returns only errors that are not specific
// to this dead letter.
func (a *API) replayOne(ctx context.Context, one *ReplayedOne) error {
	done, err := a.replay(ctx, one.Seq)
	switch one.Superseded = done.Superseded; {
	case err == nil:
	case problemOf(err).Code == problem.ReplayImpossible, problemOf(err).Code == problem.DeadLetterUnknown:
		one.Problem = problemOf(err).Detail
	default:
		return err
	}
	return nil
}

// auditReplays writes one audit record per integration, because each may have a different owner.
func (a *API) auditReplays(ctx context.Context, in *replayManyInput, items []ReplayedOne, err error) {
	count := map[string]int{}
	for _, item := range items {
		count[item.Integration]++
	}
	if len(items) == 0 {
		count[in.Body.Integration] = 0
	}
	for _, id := range slices.Sorted(maps.Keys(count)) {
		a.audit(ctx, a.ownerOf(ctx, id), "dead.replay_many", id, fmt.Sprintf("%d dead letters%s", count[id], in.Body.auditText()), err)
	}
}

// auditText describes the filter for an audit record. It omits the integration and truncates each value.
func (f *DeadFilter) auditText() string {
	var b strings.Builder
	for _, part := range [][2]string{
		{"vendor", f.Vendor}, {"reason", f.Reason}, {"type", f.Type}, {"channel", f.Channel}, {"since", f.Since}, {"until", f.Until},
	} {
		if part[1] != "" {
			fmt.Fprintf(&b, ", %s %.80q", part[0], part[1])
		}
	}
	return b.String()
}

func (a *API) discardDead(ctx context.Context, in *deadInput) (_ *struct{}, err error) {
	owner := map[string]string(nil)
	defer func() { a.audit(ctx, owner, "dead.discard", strconv.FormatUint(in.Seq, 10), "", err) }()
	b, err := a.letter(ctx, in.Seq)
	if err != nil {
		return nil, err
	}
	owner = a.ownerOf(ctx, b.Letter.Delivery.Integration)
	return nil, a.cfg.Dead.RemoveDeadLetter(ctx, in.Seq)
}
