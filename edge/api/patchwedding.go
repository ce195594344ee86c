package api

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/problem"
)

// The channels of a couple and a supplier who have no others. Their id follows the prefix.
const (
	coupleChannelPrefix   = "couple:updates:"
	supplierChannelPrefix = "supplier:dashboard:"
)

type patchWeddingInput struct {
	ID          string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	IfMatch     string `header:"If-Match" doc:"The ETag of the version to change."`
	TraceParent string `header:"traceparent" hidden:"true"`
	DryRun      bool   `query:"dryRun" doc:"Reports what would happen, without changing anything."`
	Body        WeddingChanges
}

// PatchedWedding is a wedding after a change, or as it would be after a dry run.
type PatchedWedding struct {
	wedding.View
	Events    []actors.PublishedEvent `json:"events,omitzero" nullable:"false" doc:"The published events, on the channels that the caller may know about. Empty if no value changed. Omitted in a dry run."`
	DryRun    bool                    `json:"dryRun,omitempty"`
	Notified  []NotifiedRecipient     `json:"notified,omitzero" nullable:"false" doc:"In a dry run, the deliveries that the change would cause."`
	Unreached []string                `json:"unreached,omitzero" nullable:"false" doc:"In a dry run, the participants that no delivery would reach."`
	Clashes   []WeddingClash          `json:"clashes,omitzero" nullable:"false" doc:"In a dry run, the participants' other weddings on the same day."`
}

func (a *API) routePatchWedding(h huma.API) {
	handle(h, huma.Operation{
		OperationID: "patch-wedding", Method: http.MethodPatch, Path: "/api/weddings/{id}", Tags: []string{"weddings"}, Security: needs(access.WeddingsWrite),
		SkipValidateBody: true, // huma would ignore a null
		Summary:          "Change a wedding's facts",
		Description: "Publishes the usual events for the values that differ, on the channels of the couple and of each participant. " +
			"It creates the wedding if there is none, unless the API key is bound to an owner. If the wedding's version is not that of If-Match, the response is 412.",
	}, a.patchWedding)
}

func (a *API) patchWedding(ctx context.Context, in *patchWeddingInput) (_ *tagged[PatchedWedding], err error) {
	changes, dryRun, err := in.Body.read(a.cfg.Publisher)
	if dryRun = dryRun || in.DryRun; !dryRun {
		defer func() {
			a.audit(ctx, nil, "wedding.patch", in.ID, strings.Join(slices.Sorted(maps.Keys(changes)), ", "), err)
		}()
	}
	if err != nil {
		return nil, err
	}
	for first := true; ; first = false { // it repeats only if another change has succeeded
		p, err := a.planPatch(ctx, in, changes)
		if err != nil {
			return nil, err
		}
		version := p.wedding.Version
		if dryRun {
			out, err := a.previewPatch(ctx, p)
			return &tagged[PatchedWedding]{etag(version), out}, err
		}
		if len(p.events) == 0 {
			return &tagged[PatchedWedding]{etag(version), PatchedWedding{View: *p.wedding.View(p.viewer), Events: []actors.PublishedEvent{}}}, nil
		}
		if first {
			if err := a.cfg.Throttle(senderOf(p.who), len(p.events)*len(p.channels)); err != nil {
				return nil, err
			}
		}
		view, published, err := a.cfg.Weddings.Patch(ctx, p.wedding.ID, version, p.events, p.channels)
		if errors.Is(err, wedding.ErrChanged) {
			continue
		}
		if err != nil {
			return nil, err
		}
		published = slices.DeleteFunc(published, func(e actors.PublishedEvent) bool { return !p.shows(e.Channel) })
		return &tagged[PatchedWedding]{etag(view.Version), PatchedWedding{View: *view, Events: published}}, nil
	}
}

// patchPlan holds the events that change one version of a wedding.
type patchPlan struct {
	who      *access.Caller
	viewer   wedding.Owner // also the events' author
	wedding  *wedding.Wedding
	events   []*event.Event // none if no value differs
	channels []string
}

func (a *API) planPatch(ctx context.Context, in *patchWeddingInput, changes WeddingChanges) (*patchPlan, error) {
	p := &patchPlan{who: callerOf(ctx).Caller}
	exists, err := a.openPatch(ctx, p, in.ID)
	if err == nil {
		err = checkVersion(in.IfMatch, p.wedding.Version, exists)
	}
	if err != nil {
		return nil, err
	}
	named := *p.wedding
	named.ID, p.channels = coupleOf(p.wedding, cmp.Or(p.viewer.Couple(), in.ID))
	for _, participant := range p.wedding.Active() {
		p.channels = append(p.channels, channelsOf(participant)...)
	}
	p.channels = distinct(p.channels)
	announcements, err := named.Announce(changes)
	switch {
	case err != nil:
		return nil, err
	case len(announcements) == 0 && !exists:
		return nil, problem.New(problem.FieldInvalid, "there is no wedding %q yet; to create it, also give a fact such as couple or start", in.ID)
	case len(announcements) > 0 && len(p.channels) == 0:
		return nil, problem.New(problem.FieldInvalid, "the wedding has no channel to publish on, because its id %.140q cannot be part of a channel's name; add a participant first", in.ID)
	}
	for _, announced := range announcements {
		d := ingest.Draft{Channel: p.channels[0], Type: announced.Type, Payload: announced.Payload, Source: "api", TraceParent: in.TraceParent}
		ev, err := a.cfg.Publisher.Prepare(d)
		if err != nil {
			return nil, err
		}
		ev.WeddingID, ev.Author = p.wedding.ID, p.viewer
		ev.Undated = p.wedding.Start().IsZero() && changes[wedding.FactStart] == nil
		p.events = append(p.events, ev)
	}
	return p, nil
}

// openPatch sets the plan's wedding and viewer, if the caller may change or create the wedding.
func (a *API) openPatch(ctx context.Context, p *patchPlan, id string) (exists bool, err error) {
	p.wedding, p.viewer, err = a.readWedding(ctx, id)
	if err == nil && p.who.SomeChannels() && !slices.ContainsFunc(idsOf(p.wedding.Entry()), p.who.CoversWedding) {
		return true, problem.New(problem.ChannelOutOfReach, "changing a wedding publishes on the couple's channel, and the API key has no access to that channel")
	}
	if !errors.Is(err, wedding.ErrNotFound) {
		return true, err
	}
	if errors.Is(err, errHidden) || !p.who.CoversWedding(id) || p.who.Author(coupleChannelPrefix+id, []string{id}) != nil {
		return false, unknownWedding(id)
	}
	p.wedding = &wedding.Wedding{ID: id}
	return false, a.checkNewWedding(id)
}

// checkVersion returns a problem unless a wedding satisfies an If-Match header. A missing wedding has version 0.
func checkVersion(ifMatch string, version uint64, exists bool) error {
	if ifMatch == "" || ifMatch == "*" && exists {
		return nil
	}
	var wanted uint64
	var err error
	for tag := range strings.SplitSeq(ifMatch, ",") {
		if wanted, err = strconv.ParseUint(strings.Trim(strings.TrimPrefix(strings.TrimSpace(tag), "W/"), `"`), 10, 64); err == nil && wanted == version {
			return nil
		}
	}
	switch {
	case err != nil && ifMatch != "*":
		return problem.New(problem.PreconditionFailed, `If-Match %.80q is not an ETag from this API; send the wedding's version in quotes, as in If-Match: "3"`, ifMatch)
	case !exists:
		return problem.New(problem.PreconditionFailed, "the wedding does not exist; leave out If-Match to create it")
	}
	return problem.New(problem.PreconditionFailed, "the wedding has version %d, not %d; fetch it again and retry", version, wanted)
}

// coupleOf returns the couple's channels, and the wedding's id in them, which vendors know as the coupleId. If the
// wedding has no such channel, it returns id and the default channel for it, if there can be one.
func coupleOf(w *wedding.Wedding, id string) (coupleID string, channels []string) {
	ids := idsOf(w.Entry())
	for _, channel := range w.Channels {
		pattern, _ := event.ParsePattern(channel) // a channel is a valid pattern
		at := slices.IndexFunc(ids, func(id string) bool {
			return event.CoupleOf(channel) == id || event.CoversWedding([]event.Pattern{pattern}, id)
		})
		if at < 0 {
			continue
		}
		if channels = append(channels, channel); coupleID == "" || strings.HasPrefix(channel, "couple:") {
			coupleID = ids[at]
		}
	}
	if len(channels) == 0 && event.ValidSegment(id) {
		channels = []string{coupleChannelPrefix + id}
	}
	return cmp.Or(coupleID, id), channels
}

// channelsOf returns the channels on which a wedding's changes reach a participant.
func channelsOf(p *wedding.Participant) []string {
	if id := p.Owner[wedding.SupplierVar]; len(p.Channels) == 0 && event.ValidSegment(id) {
		return []string{supplierChannelPrefix + id}
	}
	return p.Channels
}

// distinct returns the items without repeats, in their order.
func distinct(all []string) (some []string) {
	for _, item := range all {
		if !slices.Contains(some, item) {
			some = append(some, item)
		}
	}
	return some
}

// shows reports whether the caller may know about one of the plan's channels. A supplier's channel reveals that
// the supplier works on the wedding.
func (p *patchPlan) shows(channel string) bool {
	participant := p.participantOn(channel)
	return participant == nil || p.who.Reaches(channel) || seesParticipant(p.who, p.viewer, participant)
}

// participantOn returns the participant that a channel reaches, or nil.
func (p *patchPlan) participantOn(channel string) *wedding.Participant {
	for _, participant := range p.wedding.Active() {
		if slices.Contains(channelsOf(participant), channel) {
			return participant
		}
	}
	return nil
}
