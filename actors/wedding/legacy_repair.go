package wedding

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Unchecked reports whether a release without kinds of IDs may have merged other weddings into this one.
func (w *Wedding) Unchecked() bool {
	if w.Checked || len(w.Aliases) == 0 {
		return false
	}
	return len(w.Aliases) > 1 || isNumber(w.ID) || isNumber(w.Aliases[0])
}

func isNumber(id string) bool { return event.ParseWeddingName(id).IsNumber() }

// Pairs holds, for each name, the first pair of a wedding's and a couple's name in which the product has stated it.
type Pairs map[event.WeddingName][]event.WeddingName

// Add notes the names of an event. Events must be added oldest first.
func (p Pairs) Add(s facts.Sighting) {
	if len(s.Names) < 2 {
		return
	}
	reversed := []event.WeddingName{facts.WeddingName(s.Names[1].ID), facts.CoupleName(s.Names[0].ID)}
	if s.Couple == "" && slices.Equal(p[reversed[0]], reversed) { // see isMisnamed
		return
	}
	for _, n := range s.Names {
		if p[n] == nil {
			p[n] = s.Names
		}
	}
}

// Repair gives the IDs of an unchecked wedding their kinds, and takes other weddings out of it.
type Repair struct {
	Names    []event.WeddingName `json:"names,omitempty"`    // the stored wedding's own
	Aliases  []string            `json:"aliases,omitempty"`  // these belong to other weddings
	Events   []uint64            `json:"events,omitempty"`   // likewise, or they may; sorted
	Channels []string            `json:"channels,omitempty"` // likewise
	Mixed    bool                `json:"mixed,omitempty"`    // the planner must check the wedding

	// Replay has the events that must be applied again if the stored wedding is mixed.
	Replay []uint64 `json:"-"`
	// Others has the names of the other weddings.
	Others [][]event.WeddingName `json:"-"`
	// Neighbor has the names of a wedding whose couple could not use their ID, because it is this wedding's too.
	Neighbor []event.WeddingName `json:"-"`
}

// PlanRepair returns the repair of an unchecked wedding. seen has the stored wedding's retained events, oldest first, and pairs comes
// from all retained events.
func (w *Wedding) PlanRepair(seen []facts.Sighting, pairs Pairs) Repair {
	r := Repair{Names: w.ownNames(seen, pairs)}
	foreign := w.foreignNames(r.Names, seen, pairs)
	var ownChannels []string
	for _, s := range seen {
		switch misnamed := w.isMisnamed(s, r.Names, pairs); {
		case misnamed && len(r.Events) > 0: // it may have been meant for any of the weddings
			r.Events = append(r.Events, s.Seq)
		case misnamed:
			r.Mixed = r.Mixed || len(s.Names) == 1 && pairs[s.Names[0]] != nil // it may be that couple's after all
		case foreign[s.Names[0]]:
			r.addOther(w, s, pairs)
		default:
			ownChannels, r.Replay = append(ownChannels, s.Channel), append(r.Replay, s.Seq)
		}
	}
	if len(r.Names) > 0 {
		if pair := pairs[facts.CoupleName(r.Names[0].ID)]; len(pair) > 0 && pair[0] != r.Names[0] {
			r.Neighbor = pair
		}
	}
	r.Channels = slices.DeleteFunc(r.Channels, func(channel string) bool { return slices.Contains(ownChannels, channel) })
	left := slices.DeleteFunc(slices.Clone(w.Aliases), func(id string) bool {
		return slices.Contains(r.Aliases, id) || !isNumber(id) || r.owns(id)
	})
	unexplainedAliases := len(w.Aliases) > 1 && len(left) > 0
	replacesCouple := func(c facts.Change) bool { return c.Fact == facts.Couple && unrelated(c.Value, c.Previous) }
	if len(r.Events) > 0 || unexplainedAliases || slices.ContainsFunc(w.History, replacesCouple) {
		r.Mixed = true
	}
	return r
}

// foreignNames returns the first names of the events that are about other weddings.
func (w *Wedding) foreignNames(own []event.WeddingName, seen []facts.Sighting, pairs Pairs) map[event.WeddingName]bool {
	first := collect.First(seen, func(s facts.Sighting) bool { return s.Couple != "" && slices.Contains(own, s.Names[0]) })
	couple := cmp.Or(first.Couple, w.Facts[facts.Couple].Current().Value)
	foreign := map[event.WeddingName]bool{}
	for _, s := range seen {
		n := s.Names[0]
		if n.Kind == event.BareID && n.IsNumber() {
			n.Kind = event.WeddingID
		}
		ofOtherCouple := pairs[n] != nil || n.IsNumber() && unrelated(couple, s.Couple)
		if len(own) > 0 && !slices.Contains(own, n) && ofOtherCouple {
			foreign[s.Names[0]] = true
		}
	}
	return foreign
}

// isMisnamed reports whether an event's names cannot be trusted, because it may come from an earlier release's PATCH. That gave the
// stored wedding's key as the wedding's ID, and any of the stored wedding's IDs as the couple's. It chose the key for both only if the
// stored wedding had no channel of a couple.
func (w *Wedding) isMisnamed(s facts.Sighting, own []event.WeddingName, pairs Pairs) bool {
	switch {
	case s.Names[0].ID != w.Key():
		return false
	case len(s.Names) == 2:
		unknownPair := !slices.Equal(pairs[s.Names[0]], s.Names) && !slices.Equal(pairs[s.Names[1]], s.Names)
		otherCouple := len(own) > 0 && s.Names[0] == own[0] && !slices.Contains(own, s.Names[1])
		return unknownPair || otherCouple
	}
	otherCouple := s.Names[0].Kind == event.CoupleID && len(own) > 1 && !slices.Contains(own, s.Names[0])
	return s.Couple == "" && otherCouple && !w.hasChannelOf(own[1].ID)
}

// hasChannelOf reports whether the wedding's facts have been published on the channel of the couple with an ID.
func (w *Wedding) hasChannelOf(couple string) bool {
	return slices.ContainsFunc(w.Channels, func(channel string) bool {
		return event.MayName(channel, facts.CoupleName(couple))
	})
}

func (r *Repair) owns(id string) bool {
	return slices.ContainsFunc(r.Names, func(n event.WeddingName) bool { return n.ID == event.ParseWeddingName(id).ID })
}

// addOther notes an event that is about another wedding.
func (r *Repair) addOther(w *Wedding, s facts.Sighting, pairs Pairs) {
	r.Events, r.Replay = append(r.Events, s.Seq), append(r.Replay, s.Seq)
	r.Channels = collect.AppendNew(r.Channels, s.Channel)
	names := s.Names
	if pair := pairs[names[0]]; len(names) == 1 && pair != nil {
		names = pair
	}
	if !slices.ContainsFunc(r.Others, func(other []event.WeddingName) bool { return slices.Equal(other, names) }) {
		r.Others = append(r.Others, names)
	}
	for _, n := range names {
		if slices.Contains(w.Aliases, n.ID) && !r.owns(n.ID) && !slices.Contains(r.Aliases, n.ID) {
			r.Aliases = append(r.Aliases, n.ID)
		}
	}
}

// ownNames returns the names of the wedding for which w was created, the wedding's first. They are its key and its first alias.
// Without an event that says which is which, it guesses from the channels and the number of aliases. The result is empty if they leave
// it open.
func (w *Wedding) ownNames(seen []facts.Sighting, pairs Pairs) []event.WeddingName {
	key, first := w.Key(), event.ParseWeddingName(w.Keys()[1]).ID
	chain := len(w.Aliases) > 1 && isNumber(key)
	stated := slices.DeleteFunc(slices.Clone(seen), func(s facts.Sighting) bool { return len(s.Names) < 2 })
	at := slices.IndexFunc(stated, func(s facts.Sighting) bool {
		ids := [2]string{s.Names[0].ID, s.Names[1].ID}
		return ids == [2]string{key, first} || ids == [2]string{first, key}
	})
	numbered := isNumber(key) || isNumber(first)
	if at < 0 && len(stated) > 0 && !numbered {
		at = 0
	}
	var names []event.WeddingName
	switch onKey, onFirst := w.hasChannelOf(key), w.hasChannelOf(first); {
	case at >= 0:
		names = slices.Clone(stated[at].Names)
	case onKey && !onFirst:
		return []event.WeddingName{facts.WeddingName(first), facts.CoupleName(key)}
	case chain || onFirst && !onKey:
		return []event.WeddingName{facts.WeddingName(key), facts.CoupleName(first)}
	default:
		return nil
	}
	for _, s := range stated { // the product may have given the couple a new ID
		if s.Names[0] == names[0] && !slices.Contains(names, s.Names[1]) && slices.Equal(pairs[s.Names[1]], s.Names) {
			names = append(names, s.Names[1])
		}
	}
	return names
}

// mixedDetail describes a ProblemMixed.
const mixedDetail = "Before the upgrade, this wedding may have been merged with another couple's. " +
	"Its details and suppliers may be wrong, and suppliers may have been sent the other wedding's."

// Statements returns the statements that flag the other weddings and give them their names. They must be applied after all weddings
// have been repaired.
func (r *Repair) Statements(now time.Time) []*facts.Statement {
	all := collect.Map(r.Others, func(names []event.WeddingName) *facts.Statement { return mixedStatement(names, now) })
	if r.Neighbor != nil {
		all = append(all, namingStatement(r.Neighbor, now))
	}
	return all
}

func namingStatement(names []event.WeddingName, now time.Time) *facts.Statement {
	ids := collect.Map(names, func(n event.WeddingName) string { return n.ID })
	return &facts.Statement{IDs: ids, Names: names, Stamp: facts.StampAt(now), Source: "upgrade"}
}

func mixedStatement(names []event.WeddingName, now time.Time) *facts.Statement {
	s := namingStatement(names, now)
	s.Problems = map[string]string{subjectIdentity: mixedDetail}
	return s
}

// MayRelease reports whether a couple's ID is an alias only because an earlier release has merged weddings.
func (w *Wedding) MayRelease(couple event.WeddingName) bool {
	_, mixed := w.Problems[subjectIdentity]
	own := w.Knows(couple) || w.WeddingID == couple.ID
	return mixed && slices.Contains(w.Aliases, couple.ID) && !own
}

// Repair carries out a repair. The stored wedding's own events must be applied again afterwards, because other weddings' claims have
// displaced theirs.
func (w *Wedding) Repair(r *Repair, now time.Time) {
	other := func(id string) bool { return slices.Contains(r.Aliases, id) }
	keys := slices.DeleteFunc(w.Keys(), other)
	w.Aliases, w.Checked = slices.DeleteFunc(w.Aliases, other), true
	w.setKeys(keys)
	for _, n := range r.Names {
		if w.Named(n.String()) || n.Kind == event.CoupleID {
			w.Learn(n, w.identity().lists(n.ID))
		}
	}
	if !r.Mixed {
		return
	}
	before := w.beginChange()
	w.removeEvents(r)
	w.noteChanges(before, now)
	if len(r.Events) > 0 { // messages take their previous values from the history
		w.History = nil
	}
	w.Merge(now, mixedStatement(r.Names, now))
	for _, p := range w.People {
		p.Outdated = p.Outdated || p.Answer != nil && !p.Answer.Declined
	}
}

// removeEvents removes whatever other weddings' events have added.
func (w *Wedding) removeEvents(r *Repair) {
	foreign := func(s event.Stamp) bool { _, found := slices.BinarySearch(r.Events, s.Seq); return found }
	foreignChannel := func(channel string) bool { return slices.Contains(r.Channels, channel) }
	maps.DeleteFunc(w.Facts, func(_ string, f *facts.Fact) bool {
		if f.Claims = slices.DeleteFunc(f.Claims, func(c facts.Claim) bool { return foreign(c.Stamp) }); f.Dissent != nil && foreign(f.Dissent.Stamp) {
			f.Dissent = nil
		}
		return len(f.Claims) == 0 && f.Dissent == nil
	})
	maps.DeleteFunc(w.Problems, func(_ string, c facts.Claim) bool { return foreign(c.Stamp) })
	w.Channels = slices.DeleteFunc(w.Channels, foreignChannel)
	w.Participants = slices.DeleteFunc(w.Participants, func(p *team.Participant) bool {
		p.Bookings = slices.DeleteFunc(p.Bookings, func(name string) bool { return w.Facts[name] == nil })
		ownChannel := func(channel string) bool { return !foreignChannel(channel) }
		return !p.Explicit && len(p.Channels) > 0 && !slices.ContainsFunc(p.Channels, ownChannel)
	})
	w.Recipients = slices.DeleteFunc(w.Recipients, func(to *tracking.Recipient) bool {
		to.Pending = slices.DeleteFunc(to.Pending, func(p *tracking.Pending) bool { return foreign(p.Stamp) })
		maps.DeleteFunc(to.Failures, func(_ string, f tracking.Failure) bool { return foreign(f.Stamp) })
		maps.DeleteFunc(to.Owed, func(name string, delivered facts.DeliveredValue) bool {
			return foreign(delivered.Stamp) || foreign(to.Delivered[name].Stamp)
		})
		maps.DeleteFunc(to.Delivered, func(_ string, delivered facts.DeliveredValue) bool { return foreign(delivered.Stamp) })
		return len(to.Delivered)+len(to.Pending)+len(to.Failures) == 0 && w.Participants.ParticipantOf(to.Owner) == nil
	})
}
