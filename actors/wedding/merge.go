package wedding

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Absorb adds everything that was stored about the same wedding under another ID, and makes that ID an alias. It changes other.
func (w *Wedding) Absorb(other *Wedding, now time.Time) {
	mg := merger{into: w, other: other}
	mg.addIDs()
	w.Agency = cmp.Or(w.Agency, other.Agency)
	other.adoptSheets()
	mg.addEntries()
	before := w.beginChange()
	w.bookings().align(other)
	mg.addTeam(now)
	mg.addFacts()
	w.Channels = team.AddChannels(w.Channels, other.Channels...)
	mg.addAnswers()
	mg.addRecords()
	if gap := other.Recovery.Gap; gap != nil {
		w.awaitReview(*gap)
	}
	if other.Version > 0 { // the clients of both IDs must see the version rise
		w.Version, w.Sequence = max(w.Version, other.Version)+1, max(w.Sequence, other.Sequence)+1
	}
	w.noteChanges(before, now)
	mg.addDeliveries() // it needs the merged facts
}

// merger copies the parts of another stored wedding into a wedding.
type merger struct {
	into, other *Wedding
}

func (mg merger) addFacts() {
	for _, name := range slices.Sorted(maps.Keys(mg.other.Facts)) { // the end precedes the start, whose trimming depends on it
		for _, c := range mg.other.Facts[name].Claims {
			mg.into.Facts.Add(name, c)
		}
		if c := mg.other.Facts[name].Dissent; c != nil {
			mg.into.Facts.Dispute(name, *c)
		}
	}
	for name, c := range mg.other.Problems {
		mg.into.Problems.add(name, c)
	}
}

// addAnswers adds another wedding's links and remarks, and keeps each person's later answer.
func (mg merger) addAnswers() {
	mg.into.Secrets = append(mg.into.Secrets, mg.other.Secrets...)
	for key, p := range mg.other.People {
		own := mg.into.People.Ensure(key)
		revoked := answers.MergeRevocations(own.Revoked, p.Revoked)
		if own.Answer == nil || p.Answer != nil && p.Answer.At.After(own.Answer.At) {
			*own = *p
		}
		own.Revoked = revoked
	}
	for _, r := range mg.other.Remarks {
		r.Version = 0 // the weddings count their versions separately
		mg.into.RemarkLog().Add(r)
	}
}

// addDeliveries adds what another wedding has sent, is sending and still has to send.
func (mg merger) addDeliveries() {
	mg.addDigests()
	mg.into.Notified = max(mg.into.Notified, mg.other.Notified) // a pending message's key has the number of its notice, and must stay unique
	for _, n := range mg.other.Notices {
		tracking.RekeyUpdate(mg.other.Recipients.Peek(n.To), messaging.UpdateKey(n.Number), messaging.UpdateKey(mg.into.Notified+1))
		mg.into.Queue().Add(n)
	}
	for _, theirs := range mg.other.Recipients {
		if !theirs.Personal {
			mg.into.Recipients.Absorb(theirs)
			continue
		}
		tracking.DoubtAttempts(theirs) // the other wedding's actor may have started an attempt
		r := mg.into.Messenger().InheritRecipient(theirs)
		r.Finished = max(r.Finished, theirs.Finished)
		r.Pending = append(r.Pending, theirs.Pending...)
	}
}

// addEntries notes the calendar entries that an absorbed wedding may have sent, so that they are withdrawn.
func (mg merger) addEntries() {
	for _, r := range mg.other.Recipients {
		if !r.Personal {
			continue
		}
		key := mg.other.Tracker().PersonKey(r)
		if p := mg.other.Participants.EverIncluding(r.Owner); p != nil {
			key = p.PersonKey() // the removal may not have arrived
		}
		for _, e := range mg.other.Snapshot().Brief(key).Entries() {
			if e.Wedding == mg.into.calendarID() { // a private wedding has the entries of the shared one
				continue
			}
			withdrawn := event.CalendarEntry{Wedding: e.Wedding, Day: e.Day, Off: true, Sequence: cmp.Or(e.Sequence, mg.other.Sequence+1)}
			collect.Put(&mg.into.Duplicates, facts.Hash(key), collect.AppendNew(mg.into.Duplicates[facts.Hash(key)], withdrawn))
		}
	}
}

// addDraft adds the values of another wedding's draft that the wedding's own lacks. renamed returns the ID that one of its
// participants has here.
func (mg merger) addDraft(renamed func(string) string, now time.Time) {
	if len(mg.other.Draft.Values) == 0 {
		return
	}
	values := maps.Clone(mg.other.Draft.Values)
	for name, v := range values {
		if item, ok := runsheet.ReadItem(v.Value); ok && facts.IsSchedulePart(name) {
			item.Participants = collect.Map(item.Participants, renamed)
			v.Value = runsheet.StoredItem(name[len(facts.ItemPrefix):], item)
			values[name] = v
		}
	}
	maps.Copy(values, mg.into.Draft.Values)
	mg.into.Draft.Replace(editing.Draft{Values: values}, now)
}

func (mg merger) noteReplaced() {
	mg.into.Replaced = collect.AppendNew(mg.into.Replaced, facts.Hash(mg.other.Key()))
	if len(mg.into.Replaced) > maxAliases {
		mg.into.Replaced = mg.into.Replaced[1:]
	}
}

// addDigests lets the next messages say how the items differ from those that another wedding has told.
func (mg merger) addDigests() {
	if mg.into.Sheets == nil || mg.other.Sheets == nil {
		return
	}
	for id, digest := range mg.other.Sheets.Digests {
		collect.Put(&mg.into.Sheets.Digests, id, digest)
	}
}

// addIDs makes another wedding's ID an alias.
func (mg merger) addIDs() {
	keys := append(mg.into.Keys(), mg.other.Key())
	mg.into.Checked = !mg.into.Unchecked() // the new alias is no reason for a check
	mg.into.Aliases = append(mg.into.Aliases, mg.other.ID)
	if mg.other.ID == mg.other.WeddingID && event.ParseWeddingName(mg.into.ID).Kind == event.CoupleID {
		mg.into.Aliases[len(mg.into.Aliases)-1] = mg.into.ID
		mg.into.rename(mg.other.ID)
	}
	mg.into.setKeys(keys)
}

// addTeam adds another wedding's participants, vacancies and draft. The same ID can mean another supplier here, so it also changes
// that stored wedding to use the IDs that its participants get.
func (mg merger) addTeam(now time.Time) {
	own := slices.Clone(mg.into.Participants)
	ids := map[string]string{}
	for _, p := range mg.other.Participants {
		old := p.ID
		if same := mg.into.Participants.ParticipantOf(p.Owner); same != nil && len(same.Channels)+len(p.Channels) > 0 {
			mg.into.Staffing().keepDefaultChannel(same)
			mg.into.Staffing().keepDefaultChannel(p)
		}
		if !mg.into.Participants.Absorb(own, p) && p.Removed.IsZero() {
			mg.into.Problems.NoteSurplus(limitParticipants, p.ID, &facts.Statement{Stamp: facts.StampAt(now), Source: "api"})
		}
		if p.Removed.IsZero() || ids[old] == "" { // a replacement has taken over the items
			ids[old] = p.ID
		}
	}
	mg.into.Staffing().noteJoined()
	renamed := func(id string) string { return cmp.Or(ids[id], id) }
	for name, f := range mg.other.Facts {
		if strings.HasPrefix(name, facts.ItemPrefix) {
			runsheet.Reassign(f, func(participants []string) []string { return collect.Map(participants, renamed) })
		}
	}
	mg.addDraft(renamed, now)
	for _, v := range mg.other.Vacancies {
		v.Participant = renamed(v.Participant)
		mg.into.Vacancies.add(v)
	}
}

// addRecords adds another wedding's links to the systems in which the wedding has none.
func (mg merger) addRecords() {
	for integration, id := range mg.other.Records {
		if mg.into.Records[integration] != "" || id == "" {
			continue
		}
		collect.Put(&mg.into.Records, integration, id)
		tracking.ForgetValues(mg.into.Recipients.Peek(tracking.Address{Integration: integration}))
	}
}
