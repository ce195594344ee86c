package wedding

import (
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// A Wedding is flat, because its fields are its stored form. The methods in this file give each part the fields that it owns, and the
// parts that it reads. Their results are valid until the facts or the team change, so callers do not keep them.

// Schedule returns the run sheet.
func (w *Wedding) Schedule() *runsheet.Schedule { return w.Snapshot().Schedule() }

// RemarkLog returns what people have written.
func (w *Wedding) RemarkLog() answers.Remarks {
	return answers.Remarks{List: &w.Remarks, Last: &w.Remarked}
}

// Queue returns the notices that have not been sent.
func (w *Wedding) Queue() messaging.Queue {
	return messaging.Queue{List: &w.Notices, Last: &w.Notified, Version: w.Version}
}

// Signer returns the source of people's tokens.
func (w *Wedding) Signer() *answers.Signer {
	return &answers.Signer{Secrets: w.Secrets, Keys: w.Keys(), Version: w.Version, People: &w.People}
}

// Snapshot returns what is true now.
func (w *Wedding) Snapshot() *brief.Snapshot {
	return &brief.Snapshot{
		Identity: w, ID: w.ID, CalendarID: w.calendarID(), NamesHash: w.hashNames(), Agency: w.Agency, Private: w.Private,
		Facts: w.Facts, Team: w.Participants, History: w.History, Sheets: w.Sheets,
		Version: w.Version, Changed: w.Changed, Sequence: w.Sequence, LostVersions: w.Recovery.Skipped,
		Duplicates: w.Duplicates, Records: w.Records, HasPolicy: w.policy != nil, Telling: w.Telling, Cache: &w.cache,
		Unreviewed: w.Recovery.Gap != nil, Restored: w.Recovery.restored(), Paused: w.Recovery.Gap != nil && !w.Recovery.Changed,
	}
}

// parts are those that depend on a snapshot. Each uses only the ones before it.
type parts struct {
	snapshot  *brief.Snapshot
	tracker   tracking.Tracker
	filter    reach.Filter
	book      answers.Book
	table     messaging.Table
	messenger messaging.Messenger
	reminder  messaging.Reminder
}

func (w *Wedding) parts() *parts {
	sn := w.Snapshot()
	p := &parts{snapshot: sn}
	p.tracker = tracking.Tracker{Recipients: &w.Recipients, Answers: &w.People, Snapshot: sn, Facts: sn.Facts, Team: sn.Team}
	p.filter = reach.Filter{Policy: boundPolicy{w}, Snapshot: sn, Facts: sn.Facts, Team: sn.Team}
	p.book = answers.Book{
		People: &w.People, Remarks: w.RemarkLog(), Notifier: w.Queue(),
		Snapshot: sn, Facts: sn.Facts, Team: sn.Team, Tracker: &p.tracker, Filter: &p.filter,
	}
	p.table = messaging.Table{
		Snapshot: sn, Facts: sn.Facts, Team: sn.Team, Recipients: &w.Recipients, Tracker: &p.tracker,
		People: &w.People, Remarks: w.RemarkLog(), Book: &p.book,
	}
	p.messenger = messaging.Messenger{
		Queue: w.Queue(), Channels: w.ChannelUpdates(), Adjusting: &w.Adjusting, Sequence: &w.Sequence,
		Snapshot: sn, Facts: sn.Facts, Team: sn.Team, Recipients: &w.Recipients, Tracker: &p.tracker,
		Filter: &p.filter, People: &w.People, Book: &p.book, Table: &p.table,
	}
	p.reminder = messaging.Reminder{Messenger: &p.messenger}
	return p
}

// Tracker returns the rules for what each recipient has.
func (w *Wedding) Tracker() *tracking.Tracker { return &w.parts().tracker }

// Filter returns which facts the mappings let through.
func (w *Wedding) Filter() *reach.Filter { return &w.parts().filter }

// Book returns the rules for questions and answers.
func (w *Wedding) Book() *answers.Book { return &w.parts().book }

// Table returns the rows that show who has which facts.
func (w *Wedding) Table() *messaging.Table { return &w.parts().table }

// Messenger returns the rules for who must be notified.
func (w *Wedding) Messenger() *messaging.Messenger { return &w.parts().messenger }

// Reminder returns the rules for who must be asked again.
func (w *Wedding) Reminder() *messaging.Reminder { return &w.parts().reminder }

// Editor returns the rules for a planner's drafts and changes.
func (w *Wedding) Editor() *editing.Editor {
	return &editing.Editor{Draft: w.Draft, Exemptions: w.exemptions(), Snapshot: w.Snapshot(), Facts: w.Facts}
}

func (w *Wedding) assessor() *editing.Assessor {
	p := w.parts()
	return &editing.Assessor{
		Exemptions: w.exemptions(),
		Snapshot:   p.snapshot, Team: w.Participants, Filter: &p.filter, People: &w.People, Book: &p.book,
	}
}

// Checker returns the checks for what needs the planner's attention.
func (w *Wedding) Checker() *readiness.Checker {
	p := w.parts()
	return &readiness.Checker{
		Review: w.Recovery.findings(), FactFindings: w.factFindings, Exemptions: w.exemptions(),
		Snapshot: p.snapshot, Facts: w.Facts, Team: w.Participants, Recipients: &w.Recipients,
		People: &w.People, Book: &p.book, Table: &p.table,
	}
}
