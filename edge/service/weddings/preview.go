package weddings

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// NotifiedRecipient is a delivery that a change of a wedding would cause.
type NotifiedRecipient struct {
	Participant string `json:"participant,omitempty" doc:"Omitted if the delivery is not for a participant."`
	Integration string `json:"integration"`
	Recipient   string `json:"recipient,omitempty" doc:"Omitted if the integration has one destination."`
	Channel     string `json:"channel"`
	Type        string `json:"type" doc:"The event type."`
}

// PreviewedMessage is what a person would read because of a change.
type PreviewedMessage struct {
	NotifiedRecipient
	routing.Message
}

// WeddingClash is another wedding that a participant works at on one of the same days.
type WeddingClash struct {
	Participant string `json:"participant"`
	Wedding     string `json:"wedding" doc:"Empty, like couple and start, if the caller is an agency and the wedding is not its own."`
	Couple      string `json:"couple"`
	Start       string `json:"start"`
	Date        string `json:"date" example:"2027-06-11" doc:"The first day on which the participant works at both. It need not be the day of either ceremony."`
}

// previewPatch returns the result of a dry run. It changes the plan's copy of the wedding. messages is only for a planner.
func (svc *Service) previewPatch(ctx context.Context, p *patchPlan, messages bool) (out PatchedWedding, err error) {
	out = PatchedWedding{DryRun: true, Proposed: p.Proposed, Notified: []NotifiedRecipient{}, Unreached: []string{}}
	participants := slices.DeleteFunc(p.wedding.Participants.Active(), func(one *team.Participant) bool { return !visible.SeesParticipant(p.who, p.viewer, one) })
	reached := map[string]bool{}
	told := map[string]bool{} // by person
	assessed := p.wedding.Assess(svc.cfg.Weddings.Directory())
	for _, n := range svc.cfg.Weddings.PreviewPatch(p.wedding, p.Events, p.Channels) {
		item := NotifiedRecipient{Integration: n.Integration, Recipient: n.To, Channel: n.Channel, Type: n.Type}
		participant := p.wedding.Participants.ParticipantOf(n.Owner)
		if participant == nil {
			participant = p.wedding.Participants.ParticipantOn(n.Channel)
		}
		if participant != nil {
			item.Participant, reached[participant.ID] = participant.ID, true
			if n.Message != nil || n.Type == event.WeddingUpdate {
				told[participant.PersonKey()] = true
			}
		}
		if messages && n.Message != nil {
			if m := n.Message(); m != nil {
				out.Messages = append(out.Messages, PreviewedMessage{item, *m})
			}
		}
		listsAll := messages || participant != nil && p.who.Agency() != ""
		if listsAll || visible.SeesDelivery(svc.cfg.Registry, op.CallerOf(ctx), n.Integration, n.Channel) && p.shows(n.Channel) {
			out.Notified = append(out.Notified, item)
		}
	}
	impact := assessed()
	if p.who.Plans() {
		out.Asked = append([]string{}, impact.Asked...)
		out.Optional = append([]string{}, impact.Optional...)
		out.Suggested = append([]string{}, impact.Suggested...)
		for _, row := range impact.Review {
			at := slices.IndexFunc(participants, func(one *team.Participant) bool { return one.ID == row.Participant })
			if at >= 0 {
				row.Told = told[participants[at].PersonKey()]
				out.Review = append(out.Review, row)
			}
		}
	}
	for _, participant := range participants {
		unaffected := slices.Contains(impact.Spared, participant.ID)
		if len(p.Events) > 0 && !reached[participant.ID] && !unaffected {
			out.Unreached = append(out.Unreached, participant.ID)
		}
	}
	out.View = *p.wedding.View(p.viewer)
	out.Clashes, err = svc.clashes(ctx, p.wedding, participants)
	return out, err
}

// clashes returns the other weddings that participants have on their days at w, among those that the caller may see. An
// agency learns only the dates of the others.
func (svc *Service) clashes(ctx context.Context, w *wedding.Wedding, participants []*team.Participant) ([]WeddingClash, error) {
	c, all := op.CallerOf(ctx).Caller, []WeddingClash{}
	err := svc.cfg.Weddings.EachClash(ctx, w, participants, func(p *team.Participant, other *wedding.Entry, there *team.Participant) {
		if viewer, ok := visible.ViewerOf(c, other); ok && visible.SeesParticipant(c, viewer, there) {
			all = append(all, WeddingClash{p.ID, other.ID, other.Couple, other.Start, svc.sharedDate(ctx, w.Snapshot().WorkDates(p), other, there)})
		} else if c.Agency() != "" {
			all = append(all, WeddingClash{Participant: p.ID, Date: svc.sharedDate(ctx, w.Snapshot().WorkDates(p), other, there)})
		}
	})
	return all, err
}

// Clashes returns the other weddings at which a participant works on one of the same days. The caller must be a planner who may read weddings.
func (svc *Service) Clashes(ctx context.Context, id, participant string) (all []WeddingClash, err error) {
	err = op.Plan(ctx, svc.cfg.Audit, "list-clashes", func(ctx context.Context) error {
		w, _, err := visible.Wedding(ctx, svc.cfg.Weddings, id)
		if err != nil {
			return err
		}
		if p := w.Participants.ParticipantByID(participant); p != nil {
			all, err = svc.clashes(ctx, w, []*team.Participant{p})
		}
		return err
	})
	return all, err
}

// sharedDate returns the first of some dates on which a participant also works at another wedding.
func (svc *Service) sharedDate(ctx context.Context, dates []string, other *wedding.Entry, there *team.Participant) string {
	if w, err := svc.cfg.Weddings.Get(ctx, other.ID); err == nil { // if it has just been erased, its day will do
		busy := w.Snapshot().WorkDates(there)
		if at := slices.IndexFunc(dates, func(date string) bool { return slices.Contains(busy, date) }); at >= 0 {
			return dates[at]
		}
	}
	return other.Day()
}
