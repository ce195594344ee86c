package season_test

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// A messageRule is a column of the table.
type messageRule struct {
	name   string
	step   string       // the composer's step that applies it, or "" if it does not shape the text
	impose func(*scene) // nil if the rule always applies
	expect func(*scene)
}

var messageRules = []messageRule{
	{"agency", "applyAgency", nil, (*scene).isFromAgency},
	{"link", "applyLink", nil, (*scene).hasWorkingLinks},
	{"language", "applyLanguage", (*scene).chooseFrench, (*scene).isInFrench},
	{"unsubscribing", "", (*scene).unsubscribe, (*scene).isWithheld},
	{"budget", "", (*scene).spendBudget, (*scene).isOverBudget},
	{"quiet hours", "", (*scene).setQuietHours, (*scene).arrivesInTheMorning},
	{"filter", "", (*scene).filterEverything, (*scene).arrives}, // what she has been told is kept true
	{"transform", "applyMapping", (*scene).addNote, (*scene).hasNote},
	{"record", "noteContents", nil, (*scene).isRecorded},
	{"slo", "", nil, (*scene).countsOnce},
}

const mappedNote = "Use the side gate"

var frenchMonth = regexp.MustCompile(`\d+(er)?.(mars|avr)`)

func (s *scene) arrives() {
	s.require(regexp.MustCompile(s.kind.says).MatchString(s.text()), "the message does not say %s", s.kind.says)
}

func (s *scene) isWithheld() { s.require(len(s.caused()) == 0, "the message has arrived") }

func (s *scene) isFromAgency() {
	s.arrives()
	m := s.parts()[0]
	s.require(m.sender == sceneAgency, "the sender is %q", m.sender)
	replyTo := s.office()
	if s.kind.toPlanner {
		replyTo = "@supplier.test"
	}
	s.require(strings.Contains(m.replyTo, replyTo), "replies go to %q", m.replyTo)
}

func (s *scene) hasWorkingLinks() {
	s.arrives()
	for _, part := range s.parts() {
		link := linkPath.FindString(part.text)
		s.require(link != "", "%q has no link", part.headline())
		s.browse("GET "+link, nil).find(yesButton)
	}
}

func (s *scene) hasNoLink() {
	s.arrives()
	s.require(!linkPath.MatchString(s.text()), "the message has a link for answering")
}

func (s *scene) chooseFrench() { s.setAgency(object{"language": "fr"}) }

func (s *scene) isInFrench() {
	s.require(frenchMonth.MatchString(s.text()), "the date is not in French")
}

func (s *scene) unsubscribe() {
	introduction := s.mails(s.her().email, opening)[0][0]
	s.browse("POST "+linkPath.FindString(introduction.text)+"/unsubscribe", url.Values{"List-Unsubscribe": {"One-Click"}}).ok()
}

// spendBudget lowers the budget to what her introduction has used.
func (s *scene) spendBudget() { s.setAgency(object{"messagesPerDay": 1}) }

func (s *scene) isOverBudget() {
	renewed := s.causedAt.Truncate(day).Add(day)
	s.require(len(s.caused()) == 0 || s.parts()[0].at.After(renewed), "the message has arrived")
	refused := slices.ContainsFunc(s.results(), func(r *event.DeliveryRecord) bool { return r.Result.Reason == "owner_budget_spent" })
	s.require(refused, "no delivery has failed because of the budget")
}

func (s *scene) setQuietHours() {
	s.target["quietHours"] = object{"from": "21:00", "to": "07:00", "timeZone": berlin.String()}
	s.saveMapping()
}

func (s *scene) morning() time.Time { return at(s.causedAt.Add(day), 7, 0) }

func (s *scene) arrivesInTheMorning() {
	s.arrives()
	s.require(s.parts()[0].at.After(s.morning()), "the message has arrived at night")
	s.require(len(s.caused()) == 1, "more than one message has arrived")
}

func (s *scene) arrivesAtNight() {
	s.arrives()
	s.require(s.parts()[0].at.Before(s.morning()), "the message was held")
}

func (s *scene) filterEverything() {
	s.mapping["when"] = `weddingId == "another"`
	s.saveMapping()
}

func (s *scene) addNote() {
	s.mapping["fields"] = object{"notes": `"` + mappedNote + `"`}
	s.saveMapping()
}

func (s *scene) hasNote() {
	s.arrives()
	for _, part := range s.parts() {
		s.require(strings.Count(part.text, mappedNote) == 1, "%q must have the mapping's note once", part.headline())
	}
}

func (s *scene) isRecorded() {
	s.arrives()
	for _, id := range s.booked {
		for _, r := range s.rows("/api/weddings/" + id) {
			s.require(r.State == "delivered", "her row is %s", r.State)
		}
	}
}

func (s *scene) countsOnce() { s.counts(1) }

func (s *scene) doesNotCount() { s.counts(0) }

func (s *scene) counts(want int) {
	s.arrives()
	counted := filter(s.results(), func(r *event.DeliveryRecord) bool { return r.Excluded() == "" })
	s.require(len(counted) == want, "%d deliveries count instead of %d", len(counted), want)
	for _, r := range counted {
		latency := r.Result.FinishedAt.Sub(r.CountsFrom())
		s.require(latency <= 5*time.Second, "the message counts as late, after %s", latency)
	}
}

// results returns the records of the deliveries that the scene has caused. The SLO is computed from them.
func (s *scene) results() (all []*event.DeliveryRecord) {
	const everything = 1000
	for _, entry := range must.Get(s.nodes[0].Journal.Records(s.ctx, s.recorded, everything, 0)) {
		r := entry.Record.Delivery
		if r == nil || r.Result == nil {
			continue
		}
		underTest := r.Integration == s.id
		if s.kind.toPlanner {
			underTest = r.EventType == "wedding.call_needed" && r.WeddingID == s.wedding
		}
		if underTest {
			all = append(all, r)
		}
	}
	return all
}
