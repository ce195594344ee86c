package wedding

import (
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// A Wedding is flat, because its fields are its stored and released form. The methods in this file give each part the fields that it
// owns, and the parts that it reads. Their results are valid until the facts or the team change, so they are not kept.

func (w *Wedding) facts() facts.Set { return w.Facts }

func (w *Wedding) history() facts.History { return w.History }

func (w *Wedding) team() *team.Team { return (*team.Team)(&w.Participants) }

func (w *Wedding) schedule() *runsheet.Schedule { return w.snapshot().Schedule() }

func (w *Wedding) recipients() *tracking.Recipients { return (*tracking.Recipients)(&w.Recipients) }

func (w *Wedding) people() *answers.People { return (*answers.People)(&w.People) }

func (w *Wedding) remarks() answers.Remarks {
	return answers.Remarks{List: &w.Remarks, Last: &w.Remarked}
}

func (w *Wedding) queue() messaging.Queue {
	return messaging.Queue{List: &w.Notices, Last: &w.Notified, Version: w.Version}
}

func (w *Wedding) signer() *answers.Signer {
	return &answers.Signer{Secrets: w.Secrets, Keys: w.Keys(), Version: w.Version, People: w.people()}
}

func (w *Wedding) snapshot() *brief.Snapshot {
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
	recent    messaging.RecentChanges
	messenger messaging.Messenger
	reminder  messaging.Reminder
}

func (w *Wedding) parts() *parts {
	sn := w.snapshot()
	p := &parts{snapshot: sn}
	p.tracker = tracking.Tracker{Recipients: w.recipients(), Answers: w.people(), Snapshot: sn, Facts: sn.Facts, Team: sn.Team}
	p.filter = reach.Filter{Policy: boundPolicy{w}, Snapshot: sn, Facts: sn.Facts, Team: sn.Team}
	p.book = answers.Book{
		People: w.people(), Remarks: w.remarks(), Notifier: w.queue(),
		Snapshot: sn, Facts: sn.Facts, Team: sn.Team, Tracker: &p.tracker, Filter: &p.filter,
	}
	p.table = messaging.Table{
		Snapshot: sn, Facts: sn.Facts, Team: sn.Team, Recipients: w.recipients(), Tracker: &p.tracker,
		People: w.people(), Remarks: w.remarks(), Book: &p.book,
	}
	p.recent = messaging.RecentChanges{
		List: &w.Unsettled, Snapshot: sn, Facts: sn.Facts, Team: sn.Team, Tracker: &p.tracker, Filter: &p.filter,
	}
	p.messenger = messaging.Messenger{
		Queue: w.queue(), Recent: &p.recent, Sequence: &w.Sequence,
		Snapshot: sn, Facts: sn.Facts, Team: sn.Team, Recipients: w.recipients(), Tracker: &p.tracker,
		Filter: &p.filter, People: w.people(), Book: &p.book, Table: &p.table,
	}
	p.reminder = messaging.Reminder{Messenger: &p.messenger}
	return p
}

func (w *Wedding) editor() *editing.Editor {
	return &editing.Editor{Draft: w.Draft, Exemptions: w.exemptions(), Snapshot: w.snapshot(), Facts: w.Facts}
}

func (w *Wedding) assessor() *editing.Assessor {
	p := w.parts()
	return &editing.Assessor{
		Exemptions: w.exemptions(),
		Snapshot:   p.snapshot, Team: w.Participants, Filter: &p.filter, People: w.people(), Book: &p.book,
	}
}

func (w *Wedding) checker() *readiness.Checker {
	p := w.parts()
	return &readiness.Checker{
		Review: w.Recovery.findings(), FactFindings: w.factFindings, Exemptions: w.exemptions(),
		Snapshot: p.snapshot, Facts: w.Facts, Team: w.Participants, Recipients: w.recipients(),
		People: w.people(), Book: &p.book, Table: &p.table,
	}
}
