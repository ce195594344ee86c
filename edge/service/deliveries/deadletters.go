package deliveries

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/op/period"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// BuriedLetter is a dead letter with its sequence number.
type BuriedLetter struct {
	Seq    uint64           `json:"seq" doc:"The dead letter's sequence number."`
	Letter event.DeadLetter `json:"letter"`
}

// BuriedLetters is a page of dead letters.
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

// DeadPage selects a page of dead letters.
type DeadPage struct {
	DeadFilter
	After uint64 `query:"after" doc:"Includes only dead letters after this sequence number."`
	Limit int    `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of items to return."`
}

// DeadRef names a dead letter.
type DeadRef struct {
	Seq uint64 `path:"seq" doc:"The dead letter's sequence number."`
}

func noLetter(seq uint64) error {
	return problem.New(problem.DeadLetterUnknown, "there is no dead letter %d; it may have been replayed or discarded, or expired after 30 days", seq)
}

func (svc *Service) listDead(ctx context.Context, in *DeadPage) (*BuriedLetters, error) {
	found, next, err := svc.selectDead(ctx, in.DeadFilter, in.After, in.Limit, func(l *event.DeadLetter) bool {
		return !l.Incoming.Repeat || in.Integration != "" || in.Reason != ""
	})
	if err != nil {
		return nil, err
	}
	out := BuriedLetters{Items: make([]BuriedLetter, len(found)), Next: next}
	for i, b := range found {
		l := *b.Letter
		l.Delivery.Body, l.Event.Payload = json.RawMessage("null"), json.RawMessage("null")
		svc.dropHidden(op.CallerOf(ctx), &l)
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
// so it starts with a small batch and doubles the batch size while it needs more matches. unknown selects among the webhooks
// with unknown names.
func (svc *Service) selectDead(ctx context.Context, given DeadFilter, after uint64, limit int, unknown func(*event.DeadLetter) bool) (all []workqueue.StoredDeadLetter, next uint64, err error) {
	const most = 1000
	takes, err := svc.deadFilter(given)
	if err != nil {
		return nil, 0, err
	}
	for look := limit; ; look = min(2*look, most) {
		found, err := svc.findDead(ctx, workqueue.DeadQuery{Integration: given.Integration, After: after, Limit: look})
		if err != nil || len(found) == 0 {
			return all, 0, err
		}
		for _, b := range found {
			after = b.Seq
			matches := takes(b.Letter) && svc.seesLetter(op.CallerOf(ctx), b.Letter)
			if matches && (!b.Letter.HasUnknownName() || unknown(b.Letter)) {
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
func (svc *Service) findDead(ctx context.Context, q workqueue.DeadQuery) ([]workqueue.StoredDeadLetter, error) {
	c, ids := op.CallerOf(ctx), []string{q.Integration}
	switch {
	case q.Integration != "" && !c.SomeChannels() && !visible.Reachable(svc.cfg.Registry, c, q.Integration):
		return nil, nil
	case q.Integration == "" && !c.Bound():
		return svc.cfg.Log.DeadLetters(ctx, q)
	case q.Integration == "":
		ids = visible.IntegrationIDs(svc.cfg.Registry, c)
	}
	var all []workqueue.StoredDeadLetter
	for _, q.Integration = range ids {
		for _, q.Unknown = range []bool{false, true} {
			found, err := svc.cfg.Log.DeadLetters(ctx, q)
			if err != nil {
				return nil, err
			}
			all = append(all, found...)
		}
	}
	slices.SortFunc(all, func(x, y workqueue.StoredDeadLetter) int { return cmp.Compare(x.Seq, y.Seq) })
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

// seesLetter is like [visible.SeesDelivery], for a dead letter. If an integration has changed owners, the new owner does not see the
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
	if origin.IsNotice(d) && !contract.ReachOf(d.Medium()).Personal() { // it is stored on the planner's channel, but was meant for the owner's
		ev.Channel, _ = origin.Route(d)
	}
	return svc.cfg.Registry.NotFor(&ev, &e.Integration, d.Vars) == "" && !svc.cfg.Registry.OtherAgency(&ev, &e.Integration)
}

func (svc *Service) letter(ctx context.Context, seq uint64) (*workqueue.StoredDeadLetter, error) {
	b, err := svc.cfg.Log.DeadLetter(ctx, seq)
	if errors.Is(err, stream.ErrNotFound) || err == nil && !svc.seesLetter(op.CallerOf(ctx), b.Letter) {
		return nil, noLetter(seq)
	}
	return b, err
}

func (svc *Service) getDead(ctx context.Context, in *DeadRef) (*BuriedLetter, error) {
	b, err := svc.letter(ctx, in.Seq)
	if err != nil {
		return nil, err
	}
	b.Letter.Delivery.Body = svc.shownBody(b.Letter)
	if l := b.Letter; visible.HidesAnswers(op.CallerOf(ctx), l.Delivery.Channel) { // the caller may still see why it failed, and replay it
		l.Delivery.Body, l.Event.Payload = json.RawMessage("null"), json.RawMessage("null")
	}
	svc.dropHidden(op.CallerOf(ctx), b.Letter)
	if err := svc.maskLetter(b.Letter); err != nil {
		return nil, err
	}
	return &BuriedLetter{b.Seq, *b.Letter}, nil
}

// shownBody returns a dead letter's body. Of a message to a person it returns only the words, because its links and buttons let
// their holder answer for her.
func (svc *Service) shownBody(l *event.DeadLetter) json.RawMessage {
	d := &l.Delivery
	if l.Incoming != nil || !contract.ReachOf(d.Medium()).Personal() {
		return routing.PublicBody(d)
	}
	var words *routing.Message
	if e, ok := svc.cfg.Registry.Lookup(d.Integration); ok {
		conn, _ := e.Connection() // on error, there are no words
		if t := adapter.Transcribe(conn, d); t != nil {
			words = &routing.Message{Subject: t.Subject, Text: t.Text}
		}
	}
	body, _ := event.Encode(words) // strings always encode
	return body
}

// dropHidden removes what only a replay needs: the originals, the publisher, and the second copy of an incoming webhook's body.
// It also removes the destinations that the caller may not see.
func (svc *Service) dropHidden(c op.Caller, l *event.DeadLetter) {
	l.Event.Originals, l.Event.Publisher, l.Delivery.Publisher = nil, "", ""
	if !svc.seesDestinations(c, l.Delivery.Integration) {
		for i := range l.Attempts {
			l.Attempts[i].Destination = ""
		}
	}
	if l.Incoming != nil {
		l.Incoming.Raw = nil
	}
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
		texts = append(texts, &l.Attempts[i].Detail, &l.Attempts[i].Destination)
	}
	if l.Incoming != nil {
		texts = append(texts, &l.Incoming.URL)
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
