package readiness

import (
	"cmp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Checker finds what needs the planner's attention in one wedding. It changes nothing. All fields are required.
type Checker struct {
	Review       []Finding        // about a restore; empty if the wedding needs no review
	FactFindings func() []Finding // returns the conflicts, warnings and problems
	Exemptions   runsheet.Exemptions

	Snapshot   *brief.Snapshot
	Facts      facts.Set
	Team       team.Team
	Recipients *tracking.Recipients
	People     *answers.People
	Book       *answers.Book
	Table      *messaging.Table
}

// Readiness says whether everybody is ready for one wedding.
type Readiness struct {
	ID        string    `json:"id"`
	Couple    string    `json:"couple"`
	Start     string    `json:"start" doc:"A local time with its UTC offset, or a date."`
	MovedFrom string    `json:"movedFrom,omitempty" doc:"The former start, if the wedding is listed under that date because somebody may still expect it then."`
	FirstDay  string    `json:"firstDay,omitempty" doc:"The first date on which somebody works, if that is before the wedding's."`
	Place     string    `json:"place,omitempty"`
	Status    string    `json:"status" enum:"planned,cancelled"`
	Postponed bool      `json:"postponed,omitempty"`
	Version   uint64    `json:"version"`
	People    int       `json:"people" doc:"The number of participants. A person with two roles counts once."`
	Confirmed int       `json:"confirmed" doc:"Without those who have an unread reply, or whom a twin of the wedding has sent away."`
	Problems  []Finding `json:"problems" nullable:"false"`

	Unassigned int `json:"unassigned,omitempty" doc:"The number of suppliers whom no item names, so that they may have confirmed a wrong call time."`

	zone    *time.Location      // nil for UTC
	working []*messaging.Row    // one row for each participant who is expected to be there
	dates   map[string][]string // by person, the days on which they are
}

// Unchecked describes a wedding whose details have not been read. If zone is empty, the offset of its start counts.
func Unchecked(id, couple, start, zone string) *Readiness {
	location := cmp.Or(fact.Location(zone), facts.ParseMoment(start).Location())
	return &Readiness{ID: id, Couple: couple, Start: start, Status: facts.Planned, zone: location}
}

// Day returns the local date under which the wedding is listed.
func (r *Readiness) Day() string { return facts.DateOf(cmp.Or(r.MovedFrom, r.Start)) }

// DaysUntil returns the number of days from today to a date, where the wedding takes place.
func (r *Readiness) DaysUntil(date string, now time.Time) int {
	return facts.DaysUntil(facts.ParseMoment(date), now.In(cmp.Or(r.zone, time.UTC)))
}

// outline returns what identifies the wedding in a list.
func (ck *Checker) outline() *Readiness {
	return &Readiness{
		ID:     ck.Snapshot.ID,
		Couple: ck.Facts[facts.Couple].Current().Value,
		Start:  ck.Facts.Start().Text,
		Place:  ck.Facts.Location(),
		Status: ck.Facts.Status(),
		zone:   runsheet.Zone(ck.Facts),
	}
}

// Readiness checks the wedding. stalled returns why an integration does not send, such as "paused", or "". The result
// is nil for a cancelled wedding if everybody knows about the cancellation.
func (ck *Checker) Readiness(dir messaging.Directory, stalled func(integration string) string) *Readiness {
	r := ck.outline()
	r.Postponed, r.Version = ck.Facts.Postponed(), ck.Snapshot.Version
	r.Problems, r.dates = slices.Clone(ck.Review), map[string][]string{}
	if ck.Snapshot.Sheets != nil && len(ck.Snapshot.Sheets.Days) > 0 && slices.Min(ck.Snapshot.Sheets.Days) < r.Day() {
		r.FirstDay = slices.Min(ck.Snapshot.Sheets.Days)
	}
	if ck.Snapshot.Itemized() {
		r.Unassigned = len(ck.Snapshot.Schedule().Unassigned(ck.Exemptions))
	}
	cancelled, rows := r.Status == facts.Cancelled, ck.Table.Rows(dir)
	r.Problems = append(r.Problems, ck.remarkFindings(rows)...)
	r.Problems = append(r.Problems, ck.removalFindings(dir)...)
	booked := func(p *team.Participant) bool { return !ck.Snapshot.Withdrawn(p.Owner) || ck.Snapshot.DroppedOut(p) }
	if !slices.ContainsFunc(ck.Team.Active(), booked) && !cancelled {
		r.Problems = append(r.Problems, Finding{
			Kind:    FindingNobody,
			Subject: "participants",
			Detail:  "No supplier works on the wedding.",
			Remedy:  "Add its suppliers.",
		})
	}
	seen := make(map[string]bool, len(ck.Team))
	for i := range rows { // the worst row of a person comes first
		row := &rows[i]
		if row.Kind == tracking.KindParticipant {
			if seen[row.Person] || ck.isDismissed(row) {
				continue
			}
			seen[row.Person] = true
			r.count(row, cancelled)
			r.dates[row.Person] = ck.Snapshot.WorkDates(ck.Team.ParticipantByID(row.ID))
		}
		r.Problems = append(r.Problems, ck.rowFindings(*row, stalled)...)
	}
	r.Problems = append(r.Problems, slices.DeleteFunc(ck.FactFindings(), func(f Finding) bool {
		questionsStatus := f.Kind == FindingMixed || f.Subject == facts.Status
		repeatsNobody := f.Kind == FindingVacancy && r.People == 0
		return repeatsNobody || cancelled && !questionsStatus
	})...)
	if cancelled && len(r.Problems) == 0 {
		return nil
	}
	return r
}

// rowFindings returns the problems of one row, apart from its remarks.
func (ck *Checker) rowFindings(row messaging.Row, stalled func(string) string) (all []Finding) {
	if ck.hasDroppedOut(&row) {
		all = append(all, dropoutFinding(&row))
	}
	if row.Twin != "" {
		all = append(all, duplicateFinding(&row))
	}
	answered := row.Answer != nil || row.Decline != nil
	informed := row.Kind != tracking.KindParticipant && !slices.Contains(row.Missing, facts.Status)
	if ck.Facts.Status() == facts.Cancelled && (answered || informed) {
		return all
	}
	row.State = cmp.Or(row.Untold, row.State)
	f := ck.finding(&row, stalled)
	if f.Kind == "" || messaging.StaysAway(&row) {
		return all
	}
	if row.Untold != "" {
		f.Detail = "May not know that the booking is cancelled. " + f.Detail
	}
	return append(all, f.about(&row))
}

func (ck *Checker) hasDroppedOut(row *messaging.Row) bool {
	return row.Cancellation != nil && ck.Snapshot.DroppedOut(ck.Team.ParticipantByID(row.ID))
}

// isDismissed reports whether both the planner and a supplier know that the supplier is not coming. Such a supplier is not counted.
func (ck *Checker) isDismissed(row *messaging.Row) bool {
	return messaging.StaysAway(row) && !ck.hasDroppedOut(row)
}

// count counts a participant. If the wedding is cancelled, any answer shows that the participant knows.
func (r *Readiness) count(row *messaging.Row, cancelled bool) {
	if cancelled && row.State == tracking.Declined && row.Answer != nil {
		row.State = tracking.StateConfirmed
	}
	r.People++
	inDoubt := row.Twin != "" || slices.ContainsFunc(row.Remarks, func(r answers.Remark) bool { return answers.MayContradict(&r) })
	if row.State == tracking.StateConfirmed && !inDoubt {
		r.Confirmed++
	}
	if !cancelled && row.State != tracking.Declined && row.State != tracking.BookingCancelled {
		r.working = append(r.working, row)
	}
}

// Listing checks the wedding for a list that includes past and cancelled weddings, so it never returns nil. Problems is nil if the
// wedding is over, or if everybody knows that it is cancelled.
func (ck *Checker) Listing(dir messaging.Directory, now time.Time) *Readiness {
	r := ck.Readiness(dir, func(string) string { return "" })
	if r == nil {
		return ck.outline()
	}
	if !ck.Snapshot.Over(now) {
		return r
	}
	past := ck.outline()
	past.People, past.Confirmed = r.People, r.Confirmed
	return past
}

// Attention checks the wedding, and keeps only the findings that need the planner. Once the wedding is over, those are its unread
// remarks. It returns nil if there are none.
func (ck *Checker) Attention(dir messaging.Directory, now time.Time) *Readiness {
	r, over := ck.Readiness(dir, func(string) string { return "" }), ck.Snapshot.Over(now)
	if r == nil {
		return nil
	}
	r.Problems = slices.DeleteFunc(r.Problems, func(f Finding) bool { return !f.NeedsPlanner() || over && f.Kind != FindingReplied })
	if len(r.Problems) == 0 {
		return nil
	}
	return r
}

// Attendees returns a row for each person who is a participant, and whether [Checker.Readiness] counts them as confirmed.
// A row has the ID of the person's first role, like the records of questions and answers.
func (ck *Checker) Attendees(dir messaging.Directory) map[*messaging.Row]bool {
	all, seen := map[*messaging.Row]bool{}, map[string]bool{}
	for _, row := range ck.Table.Rows(dir) { // the worst row of a person comes first
		if row.Kind == tracking.KindParticipant && !seen[row.Person] && !ck.isDismissed(&row) {
			var r Readiness
			r.count(&row, ck.Facts.Status() == facts.Cancelled)
			row.ID = ck.Team.ParticipantsOf(row.Person)[0].ID
			all[&row], seen[row.Person] = r.Confirmed > 0, true
		}
	}
	return all
}
