package keeper

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/loop"
)

// webhookVendor is the vendor through which a product gets events.
const webhookVendor = "webhook"

// returnedChange returns the first of an event's copies that a webhook returns to its author, or nil.
func returnedChange(copies []Routing) *loop.Change {
	for _, r := range copies {
		if !slices.ContainsFunc(r.Routed, r.returnsToAuthor) {
			continue
		}
		if facts := r.loopFacts(); len(facts) > 0 {
			return &loop.Change{
				Seq: r.Event.Seq, At: r.Event.AcceptedAt, Channel: r.Event.Channel, Facts: facts,
				Payload: shorthash.Of(string(r.Event.Payload), 4), Message: r.Statement.Keep || len(r.Statement.Facts) == 0,
			}
		}
	}
	return nil
}

func (r Routing) returnsToAuthor(to Routed) bool {
	in := &to.Match.Entry.Integration
	return to.Outcome == "" && in.Vendor == webhookVendor && facts.Owner(in.Principal()).String() == r.Statement.Author.String()
}

// loopFacts returns the sorted names of what an event states. It returns nil if the event cannot be part of a loop.
func (r Routing) loopFacts() (names []string) {
	st := r.Statement
	if st.Silent || origin.ChangedBy(r.Event) == origin.ByPlanner {
		return nil
	}
	stated := slices.Concat(st.Facts, st.Details)
	for _, f := range stated {
		// Each new date implies this status. If it counted, a loop of dates would hold a cancellation.
		implied := f.Name == facts.Status && f.Value == facts.Planned && len(stated)-len(st.Repeated) > 1
		if !implied && !slices.Contains(st.Repeated, f.Name) {
			names = append(names, f.Name)
		}
	}
	if st.Keep && len(names) > 0 { // it says more than its facts
		names = append(names, "type:"+r.Event.Type)
	}
	slices.Sort(names)
	return names
}

// inLoop reports whether an event states only some of the facts that are in a loop.
func (r Routing) inLoop(looping []string) bool {
	if len(looping) == 0 {
		return false
	}
	facts := r.loopFacts()
	return len(facts) > 0 && !slices.ContainsFunc(facts, func(name string) bool { return !slices.Contains(looping, name) })
}

// detectLoop counts a change by the wedding's product or agency, and returns the facts that are in a loop. Other authors are
// always paced, and must not be able to delay the product's changes.
func (a *Apply) detectLoop(k *Keeper) []string {
	author := a.Statement.Author
	plans := author == nil || k.w.PlannedBy(author)
	if !plans || a.Resend != nil {
		return nil
	}
	if a.Returned != nil {
		k.w.Loop.Add(*a.Returned)
		k.mustSave = true
	}
	return k.w.Loop.Facts(k.Now())
}
