package deliveries

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// Replayed is the result of replaying a dead letter.
type Replayed struct {
	Seq        uint64 `json:"seq" doc:"The sequence number of the dead letter, which has now been removed."`
	Delivery   string `json:"delivery" doc:"The delivery id, which a replay does not change."`
	Replay     int    `json:"replay" doc:"How many times the delivery has been replayed."`
	Superseded bool   `json:"superseded,omitempty" doc:"True if the delivery is not sent because the recipient gets newer values of everything in it."`
	Published  bool   `json:"published,omitempty" doc:"True if the dead letter was an incoming webhook, whose events are now in the log."`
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

// ReplayedMany is the result of replaying several dead letters.
type ReplayedMany struct {
	DryRun     bool          `json:"dryRun"`
	Items      []ReplayedOne `json:"items" nullable:"false" doc:"Oldest first."`
	Superseded int           `json:"superseded,omitempty" doc:"How many items were superseded and not sent."`
	Next       uint64        `json:"next,omitempty" doc:"Pass this as after to continue. Omitted when there are no more."`
}

func (svc *Service) replayDead(ctx context.Context, in *DeadRef) (_ *Replayed, err error) {
	owner := map[string]string(nil)
	defer func() { svc.cfg.Audit.Record(ctx, owner, "dead.replay", strconv.FormatUint(in.Seq, 10), "", err) }()
	b, err := svc.letter(ctx, in.Seq)
	if err != nil {
		return nil, err
	}
	owner = visible.OwnerOf(ctx, svc.cfg.Registry, b.Letter.Delivery.Integration)
	done, err := svc.replay(ctx, b)
	return &done, err
}

func (svc *Service) replay(ctx context.Context, b *workqueue.StoredDeadLetter) (Replayed, error) {
	seq := b.Seq
	if b.Letter.Incoming != nil {
		return svc.replayIncoming(ctx, seq)
	}
	d, err := svc.cfg.Engine.Replay(ctx, seq)
	superseded := errors.Is(err, submit.ErrSuperseded)
	var encode *contract.EncodeError
	var settings *contract.SettingsError
	switch {
	case err == nil, superseded:
		return Replayed{Seq: seq, Delivery: d.ID, Replay: d.Replay, Superseded: superseded}, nil
	case errors.Is(err, stream.ErrNotFound):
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
	found, next, err := svc.selectDead(ctx, in.Body.DeadFilter, in.Body.After, in.Body.Limit, func(l *event.DeadLetter) bool {
		return !svc.cfg.Webhooks.Preview(ctx, l, nil).Unchanged // otherwise the vendor's usual extras would fail every replay
	})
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
				if err := svc.replayOne(ctx, &found[i], &out.Items[i]); err != nil {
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
func superseded(letters []workqueue.StoredDeadLetter) []bool {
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
func (svc *Service) replayOne(ctx context.Context, b *workqueue.StoredDeadLetter, one *ReplayedOne) error {
	done, err := svc.replay(ctx, b)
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

// ReplayedSought selects the replays for [Service.ReplayEnd].
type ReplayedSought struct {
	Deliveries []string // delivery ids, in full or shortened by ShortID
	After      uint64   // the result of [Service.LastRecord] before the first replay
}

// ShortID shortens a delivery id for use in forms. The result is still unique among thousands of ids.
func ShortID(id string) string { return id[:min(len(id), 20)] }

// LastRecord returns the current position in the record log. It checks no permissions.
func (svc *Service) LastRecord(ctx context.Context) (uint64, error) {
	_, last, err := svc.cfg.Log.RecordBounds(ctx)
	return last, err
}

// ReplayEnd is the status of replays. It omits the finished ones whose records have expired or are hidden from the caller.
type ReplayEnd struct {
	Waiting int
	Reasons map[event.Outcome][]string // one for each finished replay
}

// ReplayEnd returns the status of replays. It requires the scope for reading dead letters.
func (svc *Service) ReplayEnd(ctx context.Context, what ReplayedSought) (ReplayEnd, error) {
	return op.Run(ctx, svc.cfg.Audit, "list-dead-letters", op.Needs(access.DeadRead), func(ctx context.Context) (ReplayEnd, error) { return svc.replayEnd(ctx, what) })
}

func (svc *Service) replayEnd(ctx context.Context, what ReplayedSought) (end ReplayEnd, err error) {
	open := map[string]bool{}
	for _, id := range what.Deliveries {
		open[ShortID(id)] = true
	}
	waiting, all, err := svc.cfg.Incidents.ReadPending(ctx, 0) // a delivery is recorded before it leaves the queue
	if err != nil {
		return end, err
	}
	for i := range waiting {
		if id := ShortID(waiting[i].ID); open[id] {
			delete(open, id)
			end.Waiting++
		}
	}
	end.Reasons, err = svc.takeResults(ctx, open, what.After)
	if !all { // the others may be in the part of the queue that was not read
		end.Waiting += len(open)
	}
	return end, err
}

// takeResults finds the results of replays in the record log, and removes their short ids from open.
func (svc *Service) takeResults(ctx context.Context, open map[string]bool, after uint64) (map[event.Outcome][]string, error) {
	reasons := map[event.Outcome][]string{}
	for len(open) > 0 {
		entries, err := svc.cfg.Log.Records(ctx, after, 1000, 0)
		if err != nil || len(entries) == 0 {
			return reasons, err
		}
		for _, e := range entries {
			after = e.Seq
			if e.Record == nil || e.Record.Delivery == nil {
				continue
			}
			r := e.Record.Delivery
			isResult := r.Replay > 0 && r.Result != nil
			if isResult && open[ShortID(r.ID)] && visible.SeesDelivery(svc.cfg.Registry, op.CallerOf(ctx), r.Integration, r.Channel) {
				delete(open, ShortID(r.ID))
				reasons[r.Result.Outcome] = append(reasons[r.Result.Outcome], r.Result.Reason)
			}
		}
	}
	return reasons, nil
}

// DeadCounts returns the number of dead letters of each integration that the caller can access. It requires the scope
// for reading them.
func (svc *Service) DeadCounts(ctx context.Context) (map[string]uint64, error) {
	return op.Run(ctx, svc.cfg.Audit, "list-dead-letters", op.Needs(access.DeadRead), func(ctx context.Context) (map[string]uint64, error) {
		counts, err := svc.cfg.Log.DeadCounts(ctx)
		maps.DeleteFunc(counts, func(id string, _ uint64) bool { return !visible.Reachable(svc.cfg.Registry, op.CallerOf(ctx), id) })
		return counts, err
	})
}
