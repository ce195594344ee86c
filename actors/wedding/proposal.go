package wedding

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Screen turns the changes that an event's sender may not make into a proposal, on a channel that only the planner can
// read. s is the event's statement. If the event has nothing else to say, it becomes the proposal. Otherwise its payload
// gets the wedding's values instead, and Screen returns the proposal as a further event to publish.
func (sc Screener) Screen(ev *event.Event, s *facts.Statement) *event.Event {
	s = sc.w.Interpret(s)
	sc.spareProposals(ev, s)
	refused, allowed := sc.w.Editor().SplitByOwnership(s)
	var payload map[string]json.RawMessage
	if len(refused) == 0 || event.Decode(ev.Payload, &payload) != nil {
		return nil
	}
	isRefused := func(name string) bool { _, ok := refused[name]; return ok }
	nothingLeft := facts.IsUpdate(ev.Type) && len(allowed) == 0 && !facts.HasOtherFields(s)
	if nothingLeft || s.Derived || slices.ContainsFunc(facts.ImpliedBy(ev.Type), isRefused) {
		maps.Copy(refused, allowed)
		*ev = sc.proposal(*ev, s, refused)
		return nil
	}
	proposal := sc.proposal(*ev, s, refused)
	proposal.ID = "proposal_" + ev.DedupKey() // a webhook's ID can be used on only one channel
	intent, current := ev.OwnIntent(), sc.w.Snapshot().ValuesWithList()
	intent.Repeats, ev.Intent = maps.Clone(intent.Repeats), &intent
	intent.Covering = true // its note is about the proposal too, so it must not reach people on its own
	restored := slices.Collect(maps.Keys(refused))
	for _, name := range s.Repeated { // such as an end that would have moved with the date
		if cause := sc.w.Facts.Cause(name); cause != "" && isRefused(startForDate(cause)) {
			restored = append(restored, name)
		}
	}
	for _, name := range restored {
		f := facts.Declared(name)
		delete(payload, f.Field)
		delete(payload, f.PreviousField())
		facts.SetCleared(payload, f.Field, false)
		if current[name] != "" {
			payload[f.Field] = f.Type.Encode(current[name])
			collect.Put(&intent.Repeats, name, sc.w.Facts.ClaimOf(name).Stamp)
		}
	}
	ev.Undated = ev.Undated || isRefused(facts.Start) && current[facts.Start] == ""
	ev.Payload, _ = event.Encode(payload) // every value is valid JSON
	return &proposal
}

// spareProposals marks the values with which an event only agrees, if they would otherwise replace another sender's proposal.
func (sc Screener) spareProposals(ev *event.Event, s *facts.Statement) {
	for _, f := range s.Facts {
		proposedByOther := sc.w.Facts.Proposed(f.Name) && sc.w.Facts[f.Name].Dissent.Source != s.Source
		if proposedByOther && facts.Disputes(s, f) && facts.Same(f.Name, f.Value, sc.w.Facts.Values()[f.Name]) {
			intent := ev.OwnIntent()
			intent.Repeats, ev.Intent = maps.Clone(intent.Repeats), &intent
			collect.Put(&intent.Repeats, f.Name, sc.w.Facts.ClaimOf(f.Name).Stamp)
		}
	}
}

// Proposes returns the facts whose new values a statement's sender can only propose.
func (sc Screener) Proposes(s *facts.Statement) []string {
	refused, _ := sc.w.Editor().SplitByOwnership(sc.w.Interpret(s))
	return slices.Sorted(maps.Keys(refused))
}

// proposal returns a copy of an event that only proposes values.
func (sc Screener) proposal(ev event.Event, s *facts.Statement, values map[string]string) event.Event {
	intent := ev.OwnIntent()
	intent.Wedding, intent.Proposes = s.Named()[0].String(), values
	if sc.w.V != 0 { // the new channel does not name it
		intent.Wedding = sc.w.Name().String()
	}
	intent.Items = nil
	ev.Channel = event.ProposalsChannel + facts.Hash(ev.Channel)
	ev.Author = maps.Collect(maps.All(s.Author))
	ev.Intent = &intent
	return ev
}
