package deliveries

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
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/period"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

type BuriedLetter struct {
	Seq    uint64           `json:"seq" doc:"The dead letter's sequence number."`
	Letter event.DeadLetter `json:"letter"`
}

type BuriedLetters struct {
	Items []BuriedLetter `json:"items" nullable:"false"`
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

type DeadPage struct {
	DeadFilter
	After uint64 `query:"after" doc:"Includes only dead letters after this sequence number."`
	Limit int    `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of items to return."`
}

type DeadRef struct {
	Seq uint64 `path:"seq" doc:"The dead letter's sequence number."`
}

type Replayed struct {
	Seq        uint64 `json:"seq" doc:"The sequence number of the dead letter, which has now been removed."`
	Delivery   string `json:"delivery" doc:"The delivery id, which a replay does not change."`
	Replay     int    `json:"replay" doc:"How many times the delivery has been replayed."`
	Superseded bool   `json:"superseded,omitempty" doc:"True if the delivery is not sent because the recipient gets newer values of everything in it."`
}

func (svc *Service) declareDead(r op.Router) {
	svc.DeadLetters = op.Add(r, "list-dead-letters", "GET /api/dead-letters", svc.listDead, op.Needs(access.DeadRead),
		"List dead letters, oldest first",
		op.Details("Request bodies and event payloads are omitted. Get a single dead letter to see them."))
	svc.DeadLetter = op.Add(r, "get-dead-letter", "GET /api/dead-letters/{seq}", svc.getDead, op.Needs(access.DeadRead),
		"Get a dead letter with its event, request body and attempts",
		op.Details("The integration's secrets are masked. On the planner's channels, the payload and the body require the scope weddings:read."))
	svc.Replay = op.Add(r, "replay-dead-letter", "POST /api/dead-letters/{seq}/replay", svc.replayDead, op.Needs(access.DeadReplay),
		"Replay a dead letter, in order and with the same idempotency id", op.Responds(http.StatusAccepted))
	svc.ReplayMany = op.Add(r, "replay-dead-letters", "POST /api/dead-letters/replay", svc.replayMany, op.Needs(access.DeadReplay),
		"Replay multiple dead letters, oldest first", op.Responds(http.StatusAccepted),
		op.Details("Replays use the same lanes, circuit breakers and rate limits as other deliveries. If several dead letters change the same facts for one recipient, only the newest is sent and the others are superseded. A dead letter that cannot be encoded is kept and reported with its problem."))
	svc.Discard = op.AddAction(r, "discard-dead-letter", "DELETE /api/dead-letters/{seq}", svc.discardDead, op.Needs(access.DeadReplay),
		"Discard a dead letter")
}

// ReplayManyInputBody selects the dead letters to replay.
type ReplayManyInputBody struct {
	DeadFilter
	After  uint64 `json:"after,omitempty" doc:"Includes only dead letters after this sequence number."`
	Limit  int    `json:"limit,omitempty" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of dead letters to replay."`
	DryRun bool   `json:"dryRun,omitempty" doc:"Lists the matching dead letters without replaying them."`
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

type ReplayedMany struct {
	DryRun     bool          `json:"dryRun"`
	Items      []ReplayedOne `json:"items" nullable:"false" doc:"Oldest first."`
	Superseded int           `json:"superseded,omitempty" doc:"How many items were superseded and not sent."`
	Next       uint64        `json:"next,omitempty" doc:"Pass this as after to continue. Omitted when there are no more."`
}

func noLetter(seq uint64) error {
	return problem.New(problem.DeadLetterUnknown, "there is no dead letter %d; it may have been replayed or discarded, or expired after 30 days", seq)
}

func (svc *Service) listDead(ctx context.Context, in *DeadPage) (*BuriedLetters, error) {
	found, next, err := svc.selectDead(ctx, in.DeadFilter, in.After, in.Limit)
	if err != nil {
		return nil, err
	}
	out := BuriedLetters{Items: make([]BuriedLetter, len(found)), Next: next}
	for i, b := range found {
		l := *b.Letter
		l.Delivery.Body, l.Event.Payload = json.RawMessage("null"), json.RawMessage("null")
		svc.maskTexts(l.Delivery.Integration, responseTexts(&l)...)
		out.Items[i] = BuriedLetter{b.Seq, l}
	}
	return &out, nil
}

// deadFilter validates a filter, and returns the function that applies it, apart from its integration.
func (svc *Service) deadFilter(f DeadFilter) (func(*event.DeadLetter) bool, error) {
	if f.Integration != "" && event.CheckID(f.Integration) != nil {
		return nil, problem.New(problem.FieldInvalid, "integration: %v", event.CheckID(f.Integration))
	}
	channels, err := event.ParsePattern(cmp.Or(f.Channel, "**"))
	if err != nil {
		return nil, problem.New(problem.FieldInvalid, "channel: %v", err)
	}
	since, until, err := period.Parse(f.Since, f.Until, svc.cfg.Now())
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
func (svc *Service) selectDead(ctx context.Context, given DeadFilter, after uint64, limit int) (all []journal.StoredDeadLetter, next uint64, err error) {
	const most = 1000
	takes, err := svc.deadFilter(given)
	if err != nil {
		return nil, 0, err
	}
	for look := limit; ; look = min(2*look, most) {
		found, err := svc.findDead(ctx, journal.DeadQuery{Integration: given.Integration, After: after, Limit: look})
		if err != nil || len(found) == 0 {
			return all, 0, err
		}
		for _, b := range found {
			if after = b.Seq; takes(b.Letter) && svc.seesLetter(op.CallerOf(ctx), b.Letter) {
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
func (svc *Service) findDead(ctx context.Context, q journal.DeadQuery) ([]journal.StoredDeadLetter, error) {
	c := op.CallerOf(ctx)
	switch {
	case q.Integration != "" && !c.SomeChannels() && !visible.Reachable(svc.cfg.Registry, c, q.Integration):
		return nil, nil
	case q.Integration != "" || !c.Bound():
		return svc.cfg.Log.DeadLetters(ctx, q)
	}
	var all []journal.StoredDeadLetter
	for _, id := range visible.IntegrationIDs(svc.cfg.Registry, c) {
		q.Integration = id
		found, err := svc.cfg.Log.DeadLetters(ctx, q)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	slices.SortFunc(all, func(x, y journal.StoredDeadLetter) int { return cmp.Compare(x.Seq, y.Seq) })
	return all[:min(len(all), q.Limit)], nil
}

// predatesOwner reports whether the caller is bound to an owner who got an integration only after the time of a delivery.
func (svc *Service) predatesOwner(c op.Caller, integration string, at time.Time) bool {
	if !c.Bound() {
		return false
	}
	e, ok := svc.cfg.Registry.Lookup(integration)
	return ok && at.Before(e.Integration.HandedOver)
}

// seesLetter is like sees, for a dead letter. If an integration has changed owners, the new owner does not see the
// previous owner's dead letters. Nor does an agency see those of a wedding that has left it.
func (svc *Service) seesLetter(c op.Caller, l *event.DeadLetter) bool {
	d := &l.Delivery
	if !visible.SeesDelivery(svc.cfg.Registry, c, d.Integration, d.Channel) || svc.predatesOwner(c, d.Integration, d.RoutedAt) {
		return false
	}
	e, ok := svc.cfg.Registry.Lookup(d.Integration)
	if !c.Bound() || !ok {
		return true
	}
	ev := l.Event
	ev.RoutedAgency = d.Agency
	return svc.cfg.Registry.NotFor(&ev, &e.Integration, d.Vars) == "" && !svc.cfg.Registry.OtherAgency(&ev, &e.Integration)
}

func (svc *Service) letter(ctx context.Context, seq uint64) (*journal.StoredDeadLetter, error) {
	b, err := svc.cfg.Log.DeadLetter(ctx, seq)
	if errors.Is(err, journal.ErrNotFound) || err == nil && !svc.seesLetter(op.CallerOf(ctx), b.Letter) {
		return nil, noLetter(seq)
	}
	return b, err
}

func (svc *Service) getDead(ctx context.Context, in *DeadRef) (*BuriedLetter, error) {
	b, err := svc.letter(ctx, in.Seq)
	if err != nil {
		return nil, err
	}
	if l := b.Letter; visible.HidesAnswers(op.CallerOf(ctx), l.Delivery.Channel) { // the caller may still see why it failed, and replay it
		l.Delivery.Body, l.Event.Payload = json.RawMessage("null"), json.RawMessage("null")
	}
	if err := svc.maskLetter(b.Letter); err != nil {
		return nil, err
	}
	return &BuriedLetter{b.Seq, *b.Letter}, nil
}

// maskLetter masks the integration's secrets in the request body, the payload and the vendor's responses. An
// event may have contained a secret, or the vendor may have echoed one.
func (svc *Service) maskLetter(l *event.DeadLetter) error {
	e, ok := svc.cfg.Registry.Lookup(l.Delivery.Integration)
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
	svc.maskTexts(l.Delivery.Integration, responseTexts(l)...)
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
func (svc *Service) maskTexts(integration string, texts ...*string) {
	e, ok := svc.cfg.Registry.Lookup(integration)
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

func (svc *Service) replayDead(ctx context.Context, in *DeadRef) (_ *Replayed, err error) {
	owner := map[string]string(nil)
	defer func() { svc.cfg.Audit.Record(ctx, owner, "dead.replay", strconv.FormatUint(in.Seq, 10), "", err) }()
	b, err := svc.letter(ctx, in.Seq)
	if err != nil {
		return nil, err
	}
	owner = visible.OwnerOf(ctx, svc.cfg.Registry, b.Letter.Delivery.Integration)
	done, err := svc.replay(ctx, in.Seq)
	return &done, err
}

func (svc *Service) replay(ctx context.Context, seq uint64) (Replayed, error) {
	d, err := svc.cfg.Engine.Replay(ctx, seq)
	superseded := errors.Is(err, submit.ErrSuperseded)
	var encode *contract.EncodeError
	var settings *contract.SettingsError
	switch {
	case err == nil, superseded:
		return Replayed{seq, d.ID, d.Replay, superseded}, nil
	case errors.Is(err, journal.ErrNotFound):
		return Replayed{}, noLetter(seq)
	case errors.As(err, &encode), errors.As(err, &settings), errors.Is(err, contract.ErrUnsupported),
		errors.Is(err, routing.ErrUnknown), errors.Is(err, submit.ErrPassedOver):
		return Replayed{}, problem.New(problem.ReplayImpossible, "%s; fix that first, or discard the dead letter", strings.TrimPrefix(err.Error(), "actors: "))
	}
	return Replayed{}, err
}

func (svc *Service) replayMany(ctx context.Context, in *op.Body[ReplayManyInputBody]) (_ *ReplayedMany, err error) {
	ctx = priority.NewContext(ctx, priority.Bulk)
	out := ReplayedMany{DryRun: in.Body.DryRun, Items: []ReplayedOne{}}
	if !out.DryRun {
		defer func() { svc.auditReplays(ctx, in, out.Items, err) }()
	}
	found, next, err := svc.selectDead(ctx, in.Body.DeadFilter, in.Body.After, in.Body.Limit)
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
				if err := svc.replayOne(ctx, &out.Items[i]); err != nil {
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
	return &out, nil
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
func (svc *Service) replayOne(ctx context.Context, one *ReplayedOne) error {
	done, err := svc.replay(ctx, one.Seq)
	switch one.Superseded = done.Superseded; {
	case err == nil:
	case op.ProblemOf(err).Code == problem.ReplayImpossible, op.ProblemOf(err).Code == problem.DeadLetterUnknown:
		one.Problem = op.ProblemOf(err).Detail
	default:
		return err
	}
	return nil
}

// auditReplays writes one audit record per integration, because each may have a different owner.
func (svc *Service) auditReplays(ctx context.Context, in *op.Body[ReplayManyInputBody], items []ReplayedOne, err error) {
	count := map[string]int{}
	for _, item := range items {
		count[item.Integration]++
	}
	if len(items) == 0 {
		count[in.Body.Integration] = 0
	}
	for _, id := range slices.Sorted(maps.Keys(count)) {
		svc.cfg.Audit.Record(ctx, visible.OwnerOf(ctx, svc.cfg.Registry, id), "dead.replay_many", id, fmt.Sprintf("%d dead letters%s", count[id], in.Body.auditText()), err)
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

func (svc *Service) discardDead(ctx context.Context, in *DeadRef) (err error) {
	owner := map[string]string(nil)
	defer func() { svc.cfg.Audit.Record(ctx, owner, "dead.discard", strconv.FormatUint(in.Seq, 10), "", err) }()
	b, err := svc.letter(ctx, in.Seq)
	if err != nil {
		return err
	}
	owner = visible.OwnerOf(ctx, svc.cfg.Registry, b.Letter.Delivery.Integration)
	return svc.cfg.Log.RemoveDeadLetter(ctx, in.Seq)
}
