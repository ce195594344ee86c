package deliveries

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/monitoring/status"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/logops"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// Place is where an event is stored.
type Place struct {
	Channel   string `json:"channel"`
	Seq       uint64 `json:"seq"`
	Duplicate bool   `json:"duplicate,omitempty" doc:"True if the channel already had an event with this id."`
}

const (
	// MaxWait limits the time that one request can wait for deliveries to finish; if exceeded: field_invalid, so repeat the request to wait longer.
	MaxWait = 30 * time.Second
	// WaitParam is the query parameter that asks for such a wait.
	WaitParam = "wait"
)

// Settlement is the status of a published event's deliveries.
type Settlement struct {
	Settled    bool              `json:"settled" doc:"True if no delivery is pending, and no update about the event's change is due."`
	Deliveries []status.Progress `json:"deliveries" nullable:"false" doc:"One entry for each integration and recipient that gets the event, and for each update or digest that carries it. They are limited to those that the API key can access."`
}

type progressInput struct {
	ID      string `path:"id" maxLength:"128" doc:"The event's id."`
	Channel string `query:"channel" doc:"Searches only this channel, or a pattern such as supplier:dashboard:*. Makes old events faster to find."`
	Wait    string `query:"wait" doc:"A duration such as 10s, at most 30s. Delays the response until all deliveries have finished or the time is up."`
}

// eventProgress is an event and the status of its deliveries.
type eventProgress struct {
	ID       string  `json:"id"`
	Type     string  `json:"type"`
	Channels []Place `json:"channels" nullable:"false" doc:"The channels that the event was published on."`
	Settlement
}

func (svc *Service) eventProgress(ctx context.Context, in *progressInput) (*eventProgress, error) {
	wait, err := ParseWait(in.Wait)
	if err != nil {
		return nil, err
	}
	events, err := svc.findEvent(ctx, in.ID, cmp.Or(in.Channel, "**"), "set the channel parameter to search further back")
	if err != nil {
		return nil, err
	}
	out := eventProgress{ID: in.ID, Type: events[0].Type}
	out.Channels = lists.Map(events, func(ev *event.Event) Place { return Place{Channel: ev.Channel, Seq: ev.Seq} })
	out.Settlement, err = svc.follow(ctx, op.CallerOf(ctx), events, wait)
	return &out, err
}

// findEvent searches the log for a limited time, and returns an event on each channel that the caller can access. remedy says
// what to do if the event is too old.
func (svc *Service) findEvent(ctx context.Context, id, pattern, remedy string) ([]*event.Event, error) {
	finding, cancel := context.WithTimeout(ctx, op.MaxWork/2)
	defer cancel()
	events, err := svc.cfg.Engine.FindEvent(finding, id, pattern)
	events = slices.DeleteFunc(events, func(ev *event.Event) bool { return !op.CallerOf(ctx).Reaches(ev.Channel) })
	switch {
	case errors.Is(err, logops.ErrTooFar):
		return nil, problem.New(problem.EventUnknown, "event %.140q is not among the most recent events; %s", id, remedy)
	case errors.Is(err, stream.ErrNotFound), err == nil && len(events) == 0:
		return nil, problem.New(problem.EventUnknown, "there is no event %.140q", id)
	}
	return events, err
}

// ProgressOf returns the status of the deliveries of events that were just published. It returns nil if wait is 0. It never fails,
// because an error would suggest that the publish itself had failed.
func (svc *Service) ProgressOf(ctx context.Context, who *access.Caller, places []Place, wait time.Duration) *Settlement {
	if wait == 0 {
		return nil
	}
	events := make([]*event.Event, len(places))
	var err error
	for i := 0; i < len(places) && err == nil; i++ {
		events[i], err = svc.cfg.Log.EventAt(ctx, places[i].Seq)
	}
	var p Settlement
	if err == nil {
		p, err = svc.follow(ctx, op.Caller{Caller: who}, events, wait)
	}
	if err != nil {
		svc.cfg.Logger.Warn().Err(err).Msg("cannot get the delivery status of a published event; responding with settled=false")
		return &Settlement{Deliveries: []status.Progress{}}
	}
	return &p
}

// follow returns the status of the events' deliveries that the caller can see. A key that is restricted to some channels also
// waits for the deliveries on the other channels to which the wedding passes a change on.
func (svc *Service) follow(ctx context.Context, c op.Caller, events []*event.Event, wait time.Duration) (p Settlement, err error) {
	all, err := svc.cfg.Engine.Progress(ctx, events, wait, func(integration, channel string) bool {
		passedOn := !slices.ContainsFunc(events, func(ev *event.Event) bool { return ev.Channel == channel })
		return visible.SeesDelivery(svc.cfg.Registry, c, integration, channel) || c.SomeChannels() && passedOn
	})
	unapplied := errors.Is(err, status.ErrUnapplied)
	if err != nil && !unapplied {
		return p, err
	}
	p = Settlement{Deliveries: append([]status.Progress{}, all...)}
	var g job.Group
	g.SetLimit(visible.RowReaders)
	for i := range p.Deliveries {
		g.Go(func() error {
			svc.completeProgress(ctx, c, &p.Deliveries[i])
			return nil
		})
	}
	_ = g.Wait() // nothing fails
	p.Settled = !unapplied && !slices.ContainsFunc(p.Deliveries, func(d status.Progress) bool { return !d.Ended() })
	p.Deliveries = slices.DeleteFunc(p.Deliveries, func(d status.Progress) bool {
		return !visible.SeesDelivery(svc.cfg.Registry, c, d.Integration, d.Channel)
	})
	return p, nil
}

// completeProgress adds what only ClickHouse or a dead letter says about a delivery, and masks its texts.
func (svc *Service) completeProgress(ctx context.Context, c op.Caller, d *status.Progress) {
	if d.Outcome == status.Unknown {
		svc.recall(ctx, d)
	}
	svc.maskTexts(d.Integration, &d.Reason)
	if d.Hold != nil {
		svc.maskTexts(d.Integration, &d.Hold.Detail)
	}
	if d.Outcome == event.Dead && d.Attempts == 0 {
		d.Detail = svc.failureDetail(ctx, c, d.Integration, d.ID, d.FinishedAt)
	}
	if d.LastError != nil {
		last := *d.LastError
		svc.maskTexts(d.Integration, &last.Detail)
		d.LastError = &last
	}
}

// recall fills in the outcome of an old delivery from ClickHouse, if that is available.
func (svc *Service) recall(ctx context.Context, d *status.Progress) {
	s := svc.cfg.Analytics()
	if s == nil {
		return
	}
	rows, _, err := s.Deliveries(ctx, analytics.DeliveryQuery{ID: d.ID, Limit: 1})
	if err != nil || len(rows) == 0 {
		return // the outcome stays unknown
	}
	d.Outcome, d.Reason, d.Attempts, d.FinishedAt = rows[0].Outcome, rows[0].Reason, rows[0].Attempts, rows[0].FinishedAt
}

// ParseWait parses the parameter [WaitParam]. An empty text means no wait.
func ParseWait(text string) (time.Duration, error) {
	if text == "" {
		return 0, nil
	}
	wait, err := event.ParseSpan(text)
	if err != nil || wait < 0 || wait > MaxWait {
		return 0, problem.New(problem.FieldInvalid, "wait %.60q must be a duration such as 10s, at most %v", text, MaxWait)
	}
	return wait, nil
}
