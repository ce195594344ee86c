package compose

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/analytics/model"
)

// noteContents notes what the body says, for the stored weddings and for the budget.
func noteContents(m *messageBuilder) error {
	if !IsPendingMessage(m.attempt.Delivery) {
		return nil
	}
	d := m.Delivery
	d.Contents = nil
	for _, s := range m.sections {
		if len(s.content.Facts) == 0 {
			continue
		}
		if s.message != nil && s.message.ReadOnly && !s.message.Removal {
			s.content.Facts = s.message.Facts
		}
		d.Contents = append(d.Contents, s.content)
		if s.message != nil {
			said := s.message.SentValues
			said.By = d.EventSeq
			said.Unsaid = protocol.ReadUnsaid(d.Body)[s.message.Summary.ID]
			m.leaveUntold(s, &said)
			collect.Put(&m.Told.Said, s.content.Wedding, &said)
			m.says = append(m.says, s.message.Type)
			countNews(d, s.message)
		}
	}
	for _, other := range m.Covers {
		m.Told.Covered = append(m.Told.Covered, other.Contents[0])
	}
	return nil
}

// countNews makes an update count toward the SLO if it was meant to repeat something, but now is the first to bring a change.
func countNews(d *event.Delivery, l *keeper.MessageContent) {
	if origin.KindOf(d) == origin.KindUpdate && d.News == nil && l.News {
		d.News = &event.News{Since: d.AcceptedAt}
	}
}

// leaveUntold gives the facts of other pending messages back to them, if the body neither shows those facts nor refers to its link for
// them. A template has fixed words, so it never does the latter.
func (m *messageBuilder) leaveUntold(s *section, said *tracking.SentValues) {
	if s.message.Summary.Link != "" && m.Delivery.Category != event.WhatsAppBusiness {
		return
	}
	hidden := func(f event.Fact) bool {
		own := slices.ContainsFunc(s.content.Facts, func(own event.Fact) bool { return own.Name == f.Name })
		return !own && slices.ContainsFunc(said.Unsaid, func(name string) bool { return sameFact(name, f.Name) })
	}
	said.Facts = slices.DeleteFunc(slices.Clone(said.Facts), hidden)
	m.Covers = slices.DeleteFunc(m.Covers, func(d *event.Delivery) bool { return slices.ContainsFunc(d.Contents[0].Facts, hidden) })
}

// sameFact reports whether a name from adapter.Unsaid belongs to a fact that a recipient holds.
func sameFact(unsaid, held string) bool {
	if strings.HasPrefix(unsaid, facts.ItemPrefix) {
		return held == facts.Schedule
	}
	return unsaid == held || unsaid == facts.Start && held == facts.Date
}

// Account gives a record the result of a delivery that another message, the carrier, has included. It is normally skipped, and
// only the carrier counts toward the SLO. It counts as delivered if it was late, because an outage would otherwise look better
// the more it has delayed, or if the carrier does not count.
func Account(r, carrier *event.DeliveryRecord, attempts int) {
	r.Result = &event.Result{Outcome: event.Delivered, FinishedAt: carrier.Result.FinishedAt, Attempts: attempts}
	if len(carrier.OtherWeddings) == 0 { // a copy of a joined message would escape the other weddings' erasure and access rules
		r.Message = carrier.Message
	}
	late := r.Result.FinishedAt.Sub(r.CountsFrom()) > model.LatencyLimit
	if late || carrier.Excluded() != "" {
		return
	}
	r.Result.Outcome, r.Result.Reason = event.Skipped, event.ReasonDigested
	r.DigestID, r.Carried = carrier.ID, carrier.Result
}
