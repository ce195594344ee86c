package answers

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Classifier works out for whom the changes of one Wedding.Merge are minor.
type Classifier struct {
	book     *Book
	defaults []string // the facts that the settings make minor
	edits    []factEdit
	before   []priorValue
	open     map[string]map[string]string // by person, the values of the unanswered question

	start  string // before the merge; it is set only with starts
	starts []priorStart
}

// factEdit is a stated value that differs from the wedding's.
type factEdit struct {
	event.Fact
	by       *facts.Statement
	replaces string
	late     bool // the wedding already has a newer value
}

// priorValue is one person's value of one fact before the merge.
type priorValue struct {
	person, fact, value string
	stated              int64  // see runValue.Stated
	since               uint64 // see minorRun.Since
	ownTimes            string // for the schedule
}

// NewClassifier must be called before statements are merged, and its result passed to [Book.Classify] afterwards. The result is nil if
// no change can be minor.
func (bk *Book) NewClassifier(statements []*facts.Statement) *Classifier {
	cl := Classifier{book: bk, defaults: bk.Filter.MinorFacts()}
	if !cl.needed(statements) {
		return nil
	}
	for _, s := range statements {
		cl.addEdits(s)
	}
	for _, name := range facts.MinorFacts() {
		if slices.ContainsFunc(cl.edits, func(e factEdit) bool { return e.bearsOn(name) }) {
			cl.addPriorValues(name)
		}
	}
	cl.addPriorStarts()
	for key, p := range *bk.People {
		if len(cl.before) > 0 && (p.Question != "" || p.Chase != nil) {
			collect.Put(&cl.open, key, bk.AskedOf(key))
		}
	}
	return &cl
}

// needed reports false for the usual wedding, in which every change asks everybody.
func (cl *Classifier) needed(statements []*facts.Statement) bool {
	for _, p := range *cl.book.People {
		if len(p.Spared)+len(p.Named) > 0 {
			return true
		}
	}
	if len(cl.defaults) > 0 || cl.book.anybodyNeedsStart() {
		return true
	}
	return slices.ContainsFunc(statements, func(s *facts.Statement) bool { return s.Confirm != nil })
}

func (cl *Classifier) addEdits(s *facts.Statement) {
	for _, f := range s.Facts {
		if f.Stamp != s.Stamp || f.Name == facts.Schedule && s.Derived { // it is repeated, disputed or implied
			continue
		}
		if f.Name == facts.Schedule && s.Scope != "" {
			f.Name = facts.ListPrefix + s.Scope
		}
		claim := cl.book.Facts[f.Name].Current()
		late := claim.Stamp.After(f.Stamp)
		value := claim.Value
		if !late && cl.book.Facts.Cause(f.Name) != "" {
			value = cl.book.Snapshot.Current(f.Name).Value
		}
		if claim == (facts.Claim{}) || !facts.Same(f.Name, value, f.Value) {
			cl.edits = append(cl.edits, factEdit{Fact: f, by: s, replaces: value, late: late})
		}
	}
}

func (cl *Classifier) addPriorValues(name string) {
	bk := cl.book
	for _, key := range slices.Compact(slices.Sorted(slices.Values(bk.Tracker.PersonKeys()))) {
		prior := priorValue{
			person: key, fact: name, value: bk.Snapshot.ValueFor(key, name),
			stated: bk.Snapshot.Current(name).Stamp.At, since: bk.Snapshot.Version,
		}
		if name == facts.Schedule {
			prior.ownTimes = bk.Snapshot.OwnTimes(key)
			if sheet := bk.Snapshot.SheetOf(key); sheet != nil {
				prior.since = sheet.Values[0].Since
			}
		}
		cl.before = append(cl.before, prior)
	}
}

// bearsOn reports whether the edit can change a fact.
func (e factEdit) bearsOn(name string) bool {
	if name == facts.Schedule && (facts.IsSchedulePart(e.Name) || e.Name == facts.Start) {
		return true
	}
	return e.Name == name
}

// concerns reports false for an edit of other people's items.
func (e factEdit) concerns(bk *Book, roles []*team.Participant) bool {
	if scope, ok := strings.CutPrefix(e.Name, facts.ListPrefix); ok {
		return len(roles) == 0 || scope == team.KeyOf(roles)
	}
	if !strings.HasPrefix(e.Name, facts.ItemPrefix) || e.Value+e.replaces == "" {
		return true
	}
	return slices.ContainsFunc([]string{e.Value, e.replaces}, func(value string) bool {
		item, ok := runsheet.ReadItem(value)
		return ok && runsheet.ItemConcerns(bk.Team, item, roles)
	})
}

// isMinor reports whether an edit is meant to be minor for a person.
func (cl *Classifier) isMinor(e factEdit, prior priorValue) bool {
	switch {
	case e.Name == facts.Delay:
		return false
	case e.by.Confirm != nil:
		return !namesPerson(e.by, prior.person)
	}
	return slices.Contains(cl.defaults, prior.fact)
}

// Classify notes for whom the merged statements were minor.
func (bk *Book) Classify(cl *Classifier) {
	cl.book = bk // it has the merged facts
	for _, prior := range cl.before {
		if !facts.Same(prior.fact, prior.value, cl.book.Snapshot.ValueFor(prior.person, prior.fact)) {
			cl.noteChange(prior)
		} else {
			cl.noteLate(prior)
		}
	}
	cl.noteStarts()
	for key, asked := range cl.open {
		cl.book.keepQuestion(key, asked)
	}
}

// keepQuestion lets a person's open question continue if only minor changes have altered it. The reminders would otherwise begin again.
func (bk *Book) keepQuestion(key string, before map[string]string) {
	p, asked := bk.People.Get(key), bk.AskedOf(key)
	for name, value := range asked {
		if !facts.Same(name, before[name], value) && !bk.Minor(key, name, before[name]) {
			return
		}
	}
	if p.Question == QuestionID(before) {
		p.Question = QuestionID(asked)
	}
	if p.Chase != nil && p.Chase.Called == QuestionID(before) {
		p.Chase.Called = QuestionID(asked)
	}
}

// asking returns the edits of a fact that a person must confirm.
func (cl *Classifier) asking(prior priorValue) []factEdit {
	roles := cl.book.Team.ParticipantsOf(prior.person)
	return collect.Filter(cl.edits, func(e factEdit) bool {
		return e.bearsOn(prior.fact) && !cl.isMinor(e, prior) && e.concerns(cl.book, roles)
	})
}

// noteChange extends or ends a person's run of minor changes, because the value has changed.
func (cl *Classifier) noteChange(prior priorValue) {
	asking := collect.Filter(cl.asking(prior), func(e factEdit) bool { return !e.late })
	meant := slices.ContainsFunc(cl.edits, func(e factEdit) bool { return !e.late && e.bearsOn(prior.fact) && cl.isMinor(e, prior) })
	moved := prior.fact == facts.Schedule && prior.ownTimes != cl.book.Snapshot.OwnTimes(prior.person)
	if meant && len(asking) == 0 && !moved {
		cl.book.extendRun(prior)
		cl.noteLate(prior)
		return
	}
	cl.book.endRun(prior)
	for _, e := range asking {
		cl.noteNamed(e, prior)
	}
}

// noteLate gives the edits that newer ones have overtaken the effect that they would have had in order.
func (cl *Classifier) noteLate(prior priorValue) {
	p := cl.book.People.Get(prior.person)
	if p == nil {
		return
	}
	for _, e := range cl.asking(prior) {
		run := p.Spared[prior.fact]
		overtaken := e.late && e.Name != facts.Start // the person is asked about the start itself
		if run == nil || !overtaken {
			continue
		}
		cl.noteNamed(e, prior)
		if !run.interrupt(e.Fact, cl.book.Snapshot.Version) {
			delete(p.Spared, prior.fact)
		}
	}
}

// noteNamed requires confirmation of a fact that normally needs none, if the edit names the person.
func (cl *Classifier) noteNamed(e factEdit, prior priorValue) {
	d := facts.Declared(prior.fact)
	if namesPerson(e.by, prior.person) && d.Confirm == "" && d.Label != nil {
		p := cl.book.People.Ensure(prior.person)
		p.Named = collect.AppendNew(p.Named, prior.fact)
	}
}

// extendRun adds the current value to a person's run.
func (bk *Book) extendRun(prior priorValue) {
	p := bk.People.Ensure(prior.person)
	run := p.Spared[prior.fact]
	if !run.endsAt(prior.fact, prior.value) {
		run = &minorRun{Values: []runValue{{facts.ValueID(prior.fact, prior.value), prior.stated}}, Since: prior.since}
		collect.Put(&p.Spared, prior.fact, run)
	}
	run.Values = append(run.Values, runValue{
		ID:     facts.ValueID(prior.fact, bk.Snapshot.ValueFor(prior.person, prior.fact)),
		Stated: bk.Snapshot.Current(prior.fact).Stamp.At,
	})
	inUse := []string{facts.ValueID(prior.fact, p.Values[prior.fact])}
	for _, r := range bk.Tracker.RecipientsOf(prior.person) {
		inUse = append(inUse, facts.ValueID(prior.fact, r.Delivered[prior.fact].Value))
	}
	run.trim(inUse)
}

// endRun ends a person's run. If a message has mentioned a later value of it, the answer now counts for that value, so that a return
// to the confirmed value needs a new answer.
func (bk *Book) endRun(prior priorValue) {
	p := bk.People.Get(prior.person)
	if p == nil {
		return
	}
	if p.Values != nil && p.accepts(prior.fact, prior.value) {
		p.Named = slices.DeleteFunc(p.Named, func(name string) bool { return name == prior.fact })
		run, told := p.Spared[prior.fact], tracking.NewestValue(bk.Tracker.RecipientsOf(prior.person), prior.fact).Value
		if run != nil && run.follows(prior.fact, told, p.Values[prior.fact]) {
			p.Values[prior.fact] = told
		}
	}
	delete(p.Spared, prior.fact)
}
