// Package brieftest makes snapshots for the tests of a wedding's parts.
package brieftest

import (
	"time"

	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/facts/factstest"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// Saturday is the start of the wedding that [NewPlanned] returns.
const Saturday = "2027-06-12T15:00:00+02:00"

// The keys of the people in the wedding that [NewPlanned] returns.
const (
	Florist = "supplierId=1"
	DJ      = "supplierId=2"
)

// Items are the items of a run sheet, by ID.
type Items = map[string]*runsheet.Item

// Wedding has what a snapshot needs. It has no recipients, answers or notices.
type Wedding struct {
	factstest.Log
	Facts     facts.Set
	Team      team.Team
	Version   uint64
	HasPolicy bool

	history facts.History
	sheets  *runsheet.Sheets
	changed time.Time
	cache   brief.Cache
}

var _ brief.Identity = (*Wedding)(nil)

// New returns a wedding without facts and participants.
func New(now time.Time) *Wedding {
	return &Wedding{Now: now, Facts: facts.Set{}}
}

// NewPlanned returns a wedding in Berlin with the participants "florist" and "dj", and the given items.
func NewPlanned(items Items) *Wedding {
	w := New(time.Date(2027, time.January, 4, 9, 0, 0, 0, time.UTC))
	w.Join("florist", "1")
	w.Join("dj", "2")
	values := map[string]string{facts.Start: Saturday, facts.TimeZone: "Europe/Berlin"}
	for id, item := range items {
		values[facts.ItemPrefix+id] = runsheet.StoredItem(id, *item)
	}
	w.Merge(w.Values(values))
	return w
}

// Join adds a supplier in a role, which is also the participant's ID.
func (w *Wedding) Join(role, supplier string) *team.Participant {
	p := &team.Participant{ID: role, Role: role, Owner: facts.Owner{facts.SupplierVar: supplier}, Explicit: true, Notify: new(true), Joined: w.Now}
	w.Team.Add(p)
	return p
}

// Set gives a fact a new value, and returns the statement.
func (w *Wedding) Set(name, value string) *facts.Statement {
	s := w.Values(map[string]string{name: value})
	w.Merge(s)
	return s
}

// Merge adds statements as one version.
func (w *Wedding) Merge(statements ...*facts.Statement) {
	before, previous := w.Facts.Values(), w.Version
	for _, s := range statements {
		w.Facts.Merge(s, true, func(c facts.Claim) facts.Claim { return runsheet.KeepDelay(w.Facts, c, s) })
	}
	if changes := w.Facts.ChangesSince(before, w.Version+1, runsheet.DescribeAmong); len(changes) > 0 {
		w.Version++
		w.changed = w.Now
		w.history = append(w.history, changes...).Trim()
	}
	if basis, outdated := runsheet.SheetsOutdated(w.Facts, w.Team, w.sheets); outdated {
		w.Facts.Ensure(facts.Schedule)
		next := runsheet.Revision{Basis: basis, List: w.Snapshot().List(), Current: previous, Version: w.Version, At: w.Now}
		w.sheets, _ = w.Snapshot().Schedule().NextSheets(w.sheets, next)
		w.cache.SheetsChanged()
	}
}

// Snapshot returns what is true now.
func (w *Wedding) Snapshot() *brief.Snapshot {
	return &brief.Snapshot{
		Identity: w, ID: w.Key(), CalendarID: w.Key(), Telling: true,
		Facts: w.Facts, Team: w.Team, History: w.history, Sheets: w.sheets,
		Version: w.Version, Changed: w.changed, HasPolicy: w.HasPolicy, Cache: &w.cache,
	}
}

// Key implements [brief.Identity].
func (*Wedding) Key() string { return "w" }

// CoupleID implements [brief.Identity].
func (w *Wedding) CoupleID() string { return w.Key() }

// Admits implements [brief.Identity].
func (w *Wedding) Admits(owner facts.Owner) bool {
	return owner == nil || w.Team.ParticipantOf(owner) != nil
}

// Couple implements [brief.Identity].
func (w *Wedding) Couple() *team.Participant {
	return &team.Participant{Owner: facts.Owner{"coupleId": w.CoupleID()}, Channels: []string{"couple:updates:" + w.CoupleID()}}
}
