package editing

import (
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Assessor finds out whom a change concerns. It changes nothing. All fields are required.
type Assessor struct {
	Exemptions runsheet.Exemptions

	Snapshot *brief.Snapshot
	Team     team.Team
	Filter   *reach.Filter
	People   *answers.People
	Book     *answers.Book
}

// Impact says whom a change concerns, by the IDs of their rows. A person with several roles is listed under the first.
type Impact struct {
	Asked     []string // they must confirm it
	Optional  []string // it can be minor for them
	Suggested []string // those of Optional whose work it probably changes
	Spared    []string // it is minor for them or changes only others' times; all their roles are listed

	Review []ReviewRow // one for each supplier; Told is not set
}

// Outlook is what concerned one person before a change.
type Outlook struct {
	row       messaging.Row
	facts     map[string]facts.DeliveredValue
	lines     []event.SheetLine
	ownTimes  string
	callTimes []string
}

// Outlooks returns what now concerns each person among some rows.
func (as *Assessor) Outlooks(rows []messaging.Row) (before []Outlook) {
	for _, row := range rows {
		roles := as.Team.ParticipantsOf(row.Person)
		if row.Kind == tracking.KindPerson || row.Kind == tracking.KindParticipant && roles[0].ID == row.ID {
			before = append(before, as.outlook(row))
		}
	}
	return before
}

func (as *Assessor) outlook(row messaging.Row) Outlook {
	o := Outlook{row: row, facts: as.Snapshot.Brief(row.Person).Facts, ownTimes: as.Snapshot.OwnTimes(row.Person)}
	o.lines = as.linesSince(&o)
	if row.Kind == tracking.KindParticipant {
		o.callTimes = as.Snapshot.CallTimes(as.Team.ParticipantByID(row.ID))
	}
	return o
}

// linesSince returns a person's items, and how they have changed.
func (as *Assessor) linesSince(o *Outlook) []event.SheetLine {
	if sheet := as.Snapshot.CallSheetSince(o.row.Person, o.facts[facts.Schedule].Value); sheet != nil {
		return sheet.Lines
	}
	return nil
}

// ImpactSince returns the impact of the changes that were merged after a call of [Assessor.Outlooks].
func (as *Assessor) ImpactSince(before []Outlook) (impact Impact) {
	for _, o := range before {
		as.addImpact(&impact, &o)
	}
	impact.Review = as.review(before)
	return impact
}

func (as *Assessor) addImpact(impact *Impact, o *Outlook) {
	key, changed := o.row.Person, as.changedSince(o)
	major := as.Book.MajorChanges(as.Snapshot.Brief(key), o.facts)
	if len(major) == 0 && (len(changed) > 0 || as.Snapshot.Itemized()) {
		impact.Spared = append(impact.Spared, collect.Map(as.Team.ParticipantsOf(key), func(p *team.Participant) string { return p.ID })...)
	}
	changed = collect.Filter(changed, func(name string) bool { return as.mayAsk(o, name) })
	if len(changed) == 0 {
		return
	}
	if slices.ContainsFunc(changed, func(name string) bool { return slices.Contains(major, name) && as.needsAnswer(key, name) }) {
		impact.Asked = append(impact.Asked, o.row.ID)
	}
	if o.ownTimes != as.Snapshot.OwnTimes(key) || slices.ContainsFunc(changed, func(name string) bool { return !as.mayBeMinor(o, name) }) {
		return
	}
	impact.Optional = append(impact.Optional, o.row.ID)
	if slices.ContainsFunc(changed, func(name string) bool { return as.changesWork(o, name) }) {
		impact.Suggested = append(impact.Suggested, o.row.ID)
	}
}

// changedSince returns the facts that have changed in a person's messages.
func (as *Assessor) changedSince(o *Outlook) []string {
	names := as.Snapshot.Brief(o.row.Person).ChangedSince(o.facts)
	if as.movesOthersCeremony(o) {
		return collect.AppendNew(names, facts.Start)
	}
	return names
}

// movesOthersCeremony reports whether a ceremony that the person does not attend has moved within its day.
func (as *Assessor) movesOthersCeremony(o *Outlook) bool {
	b, sheet := as.Snapshot.Brief(o.row.Person), as.Snapshot.SheetOf(o.row.Person)
	if sheet == nil || !sheet.Apart || b.Need != brief.Needed {
		return false
	}
	was, is := o.facts[facts.Start].Value, b.Facts[facts.Start].Value
	return !facts.Same(facts.Start, was, is) && facts.DateOf(as.Snapshot.Facts.Local(was).Text) == facts.DateOf(as.Snapshot.Facts.Start().Text)
}

// mayBeMinor reports whether the planner can spare a person the change of a fact.
func (as *Assessor) mayBeMinor(o *Outlook, name string) bool {
	return facts.MayBeMinor(name) || name == facts.Start && as.movesOthersCeremony(o)
}

// mayAsk reports whether a person can be asked about a fact, which is not so if the mappings withhold it.
func (as *Assessor) mayAsk(o *Outlook, name string) bool {
	roles, to := as.Team.ParticipantsOf(o.row.Person), tracking.Address{}
	switch {
	case !facts.MayBeMinor(name), facts.Declared(name).Confirm == fact.Always:
		return true
	case facts.Declared(name).Label == nil, !as.Snapshot.HasPolicy:
		return false
	case len(roles) == 0:
		roles, to = []*team.Participant{{}}, o.row.Methods[0].Address
	case name == facts.Schedule && as.Snapshot.Itemized():
		return true
	}
	return as.Filter.Passes(roles, to, name, o.facts[name].Value)
}

// needsAnswer reports false for a fact that a person is only told.
func (as *Assessor) needsAnswer(key, name string) bool {
	if p := as.People.Get(key); p != nil && slices.Contains(p.Named, name) {
		return true
	}
	return !facts.MayBeMinor(name) || facts.Declared(name).Confirm != ""
}

// hostingRoles has parts of the names of the roles that feed or seat the guests, as [facts.Fold] returns them.
const hostingRoles = "cater traiteur banquet restaura ristora venue location lieu finca rental verleih " +
	"cake torte gateau baker backer konditor patiss pasteler pasticc"

// changesWork guesses whether the change of a fact alters what a person has to do. A new time or place always counts, unless the
// settings make its fact minor.
func (as *Assessor) changesWork(o *Outlook, name string) bool {
	if slices.Contains(as.Filter.MinorFacts(), name) {
		return false
	}
	switch name {
	case facts.Capacity:
		return false
	case facts.GuestCount, facts.Layout:
		return as.hosts(&o.row)
	case facts.Schedule:
		lines := as.linesSince(o)
		changesOwn := slices.ContainsFunc(lines, func(l event.SheetLine) bool { return l.Own && l.Change != "" })
		return changesOwn || !maps.Equal(timesAndPlaces(o.lines), timesAndPlaces(lines))
	}
	return true
}

// hosts reports whether one of a person's roles depends on the number of guests.
func (as *Assessor) hosts(row *messaging.Row) bool {
	if row.Kind != tracking.KindParticipant {
		return false
	}
	names := collect.Map(as.Team.ParticipantsOf(row.Person), func(p *team.Participant) string { return p.Role + " " + p.ID })
	text := facts.Fold(row.Role + " " + strings.Join(names, " "))
	return slices.ContainsFunc(strings.Fields(hostingRoles), func(role string) bool { return strings.Contains(text, role) })
}

// timesAndPlaces returns when and where each of a person's items is, by ID.
func timesAndPlaces(lines []event.SheetLine) map[string]event.SheetLine {
	all := make(map[string]event.SheetLine, len(lines))
	for _, l := range lines {
		if l.Change != event.LineRemoved {
			all[l.ID] = event.SheetLine{Start: l.Start, End: l.End, Place: l.Place}
		}
	}
	return all
}
