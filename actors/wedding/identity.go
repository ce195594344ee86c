package wedding

import (
	"cmp"
	"hash/maphash"
	"slices"
	"strings"
	"unicode"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// A wedding is stored under a key that never changes, and callers name it by its ID or an alias. The two usually agree.
// They differ if a wedding and another wedding's couple have the same ID, such as 8:
//
//   - The first of the two is stored under "8", and the second under its explicit form, "wedding:8" or "couple:8".
//   - The wedding is named "8" and the couple "couple:8", whichever came first.

// Kinds says which of a wedding's IDs is of which kind. An ID that it leaves out may be of either.
type Kinds struct {
	WeddingID string   `json:"weddingId,omitempty"`
	CoupleIDs []string `json:"coupleIds,omitempty"` // a couple's second wedding has the ID here, but not as an alias
	// Strict is set if WeddingID does not also name the couple.
	Strict bool `json:"strict,omitempty"`
	// Yielded is set once a separate wedding may have been started for a couple with the same ID as the wedding.
	Yielded bool `json:"yielded,omitempty"`
	// Checked is set unless the aliases come from a release without kinds, which may have merged several weddings.
	Checked bool `json:"checked,omitempty"`
}

// identity holds the IDs of a stored wedding or an index entry.
type identity struct {
	*Kinds
	id      string
	aliases []string
}

func (w *Wedding) identity() identity { return identity{&w.Kinds, facts.PublicID(w.ID), w.Aliases} }

func (e *Entry) identity() identity { return identity{&e.Kinds, facts.PublicID(e.ID), e.Aliases} }

func (x identity) lists(id string) bool { return id == x.id || slices.Contains(x.aliases, id) }

// answers reports whether a name leads to the wedding.
func (x identity) answers(n event.WeddingName) bool {
	switch n.Kind {
	case event.WeddingID:
		if x.WeddingID == n.ID || x.lists(n.String()) {
			return true
		}
		couplesNumber := n.IsNumber() && slices.Contains(x.CoupleIDs, n.ID)
		return x.WeddingID == "" && x.lists(n.ID) && !couplesNumber
	case event.CoupleID:
		onlyWeddingID := n.ID == x.WeddingID && x.Strict
		return x.lists(n.String()) || x.lists(n.ID) && !onlyWeddingID
	default:
		return x.lists(n.ID)
	}
}

// belongsTo reports whether an owner is the wedding's couple.
func (x identity) belongsTo(owner facts.Owner) bool {
	n := owner.Name()
	if n.Kind == event.CoupleID {
		return x.answers(n) || slices.Contains(x.CoupleIDs, n.ID)
	}
	if n.ID == "" {
		return false
	}
	return x.answers(n) || !n.IsNumber() && x.lists(n.ID)
}

// names returns the wedding's IDs with their kinds.
func (x identity) names() (all []event.WeddingName) {
	for _, id := range append([]string{x.id}, x.aliases...) {
		id = event.ParseWeddingName(id).ID
		all = collect.AppendNew(all, collect.Filter([]event.WeddingName{facts.CoupleName(id), facts.WeddingName(id)}, x.answers)...)
	}
	return collect.AppendNew(all, collect.Map(x.CoupleIDs, facts.CoupleName)...)
}

// Names returns the IDs of the wedding and its couple. An ID that may be of either kind appears as both.
func (e *Entry) Names() []event.WeddingName { return e.identity().names() }

// Named reports whether an ID, which may be in an explicit form, leads to the wedding.
func (e *Entry) Named(id string) bool { return e.identity().answers(event.ParseWeddingName(id)) }

// Named reports whether an ID, which may be in an explicit form, leads to the wedding.
func (w *Wedding) Named(id string) bool { return w.identity().answers(event.ParseWeddingName(id)) }

// Name returns a name that will always lead to this wedding.
func (w *Wedding) Name() event.WeddingName {
	switch id := event.ParseWeddingName(facts.PublicID(w.ID)); {
	case w.WeddingID != "":
		return facts.WeddingName(w.WeddingID)
	case slices.Contains(w.CoupleIDs, id.ID):
		return facts.CoupleName(id.ID)
	default:
		return id
	}
}

// Key returns the key under which the wedding is stored.
func (w *Wedding) Key() string {
	if len(w.Stored) > 0 {
		return w.Stored[0]
	}
	return w.ID
}

// Keys returns the wedding's own key, followed by the keys of the stored weddings that point to it.
func (w *Wedding) Keys() []string {
	if len(w.Stored) > 0 {
		return slices.Clone(w.Stored)
	}
	return append([]string{w.ID}, w.Aliases...)
}

// calendarID returns the ID in a wedding's invitations, which can have no colon, for its key.
func calendarID(key string) string {
	if n := event.ParseWeddingName(key); n.Kind != event.BareID {
		return string(n.Kind) + "." + n.ID
	}
	return key
}

// InvitedKeys returns the keys of the stored weddings whose invitations may have the given ID.
func InvitedKeys(id string) []string {
	if key := strings.Replace(id, ".", ":", 1); calendarID(key) == id && key != id {
		return []string{id, key}
	}
	return []string{id}
}

// setKeys stores the keys if they differ from the IDs.
func (w *Wedding) setKeys(keys []string) {
	w.Stored = nil
	if !slices.Equal(keys, w.Keys()) {
		w.Stored = keys
	}
}

// New returns a wedding that does not exist yet, as it would be created for an ID.
func New(id string) *Wedding {
	n := event.ParseWeddingName(id)
	w := &Wedding{ID: n.ID}
	w.Claim(n)
	return w
}

// Claim gives a new wedding the name for which it is created. Its ID must be its key. A bare number becomes the wedding's ID, and also
// names the couple until an event says otherwise.
func (w *Wedding) Claim(n event.WeddingName) {
	key := w.ID
	if explicit := event.ParseWeddingName(facts.PublicID(key)); explicit.Kind != event.BareID {
		n = explicit
	}
	switch {
	case n.Kind == event.CoupleID:
		w.CoupleIDs = []string{n.ID}
	case n.Kind == event.WeddingID:
		w.WeddingID, w.Strict = n.ID, n.IsNumber() || facts.PublicID(key) != n.ID
		if key == facts.PublicID(key) {
			w.ID = n.ID
		}
	case n.IsNumber():
		w.WeddingID = n.ID
	}
	w.setKeys([]string{key})
}

// Takes reports whether a statement with the given names is about this wedding.
func (w *Wedding) Takes(s *facts.Statement) bool {
	x, names := w.identity(), s.Named()
	switch n := names[0]; {
	case n.Kind == event.BareID: // as the weddingId of an event, a number cannot name another wedding's couple
		otherNumber := n.IsNumber() && w.WeddingID != "" && w.WeddingID != n.ID
		return x.answers(n) && !otherNumber
	case len(names) == 1 || w.WeddingID != "":
		return x.answers(n)
	case !x.lists(n.ID):
		return x.lists(n.String())
	case n.ID == names[1].ID:
		return true
	case slices.Contains(w.CoupleIDs, n.ID):
		return false
	default: // the ID has no kind yet
		if x.answers(names[1]) || !n.IsNumber() {
			return true
		}
		return len(w.Aliases) == 0 && !w.namesOthers(s)
	}
}

// Adopts reports whether the stored wedding is the couple's in a statement with two names, and lacks a wedding ID.
func (w *Wedding) Adopts(s *facts.Statement) bool {
	couple := s.Named()[1]
	if !w.identity().answers(couple) || w.WeddingID != "" {
		return false
	}
	known := slices.Contains(w.CoupleIDs, couple.ID)
	if len(w.Aliases) > 0 {
		return known && w.Checked
	}
	return known || !couple.IsNumber() || !w.namesOthers(s)
}

// Borrows reports whether a bare ID leads to the wedding only as its couple's, and may as well mean another wedding, which has been
// deleted or is yet to be created.
func (e *Entry) Borrows(id string) bool {
	n := event.ParseWeddingName(id)
	if n.Kind != event.BareID || e.Named(facts.WeddingName(id).String()) {
		return false
	}
	numberedSeparately := n.IsNumber() && e.WeddingID != "" && slices.Contains(e.CoupleIDs, id)
	return numberedSeparately || !e.Named(id)
}

// namesOthers reports whether a statement calls the couple by an unrelated name.
func (w *Wedding) namesOthers(s *facts.Statement) bool {
	return unrelated(w.Facts[facts.Couple].Current().Value, facts.StatedCouple(s))
}

// unrelated reports whether two names of couples are known and have no word in common.
func unrelated(a, b string) bool {
	words := func(name string) []string {
		return slices.DeleteFunc(strings.FieldsFunc(facts.Fold(name), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }),
			func(word string) bool { return slices.Contains([]string{"and", "und", "et", "y", "e"}, word) })
	}
	theirs := words(b)
	return a != "" && b != "" && !slices.ContainsFunc(words(a), func(word string) bool { return slices.Contains(theirs, word) })
}

// Knows reports whether the wedding is known to have a name, which need not lead to it.
func (k *Kinds) Knows(n event.WeddingName) bool {
	if n.Kind == event.WeddingID {
		return k.WeddingID == n.ID
	}
	return n.Kind == event.CoupleID && slices.Contains(k.CoupleIDs, n.ID)
}

// Learn notes the kind of one of the wedding's IDs. leads says whether the name leads to this wedding: a couple's ID
// leads only to their first wedding.
func (w *Wedding) Learn(n event.WeddingName, leads bool) {
	switch {
	case n.Kind == event.WeddingID && w.WeddingID == "":
		w.WeddingID, w.Strict = n.ID, n.IsNumber() && !slices.Contains(w.CoupleIDs, n.ID)
	case n.Kind != event.CoupleID || w.Knows(n):
	case n.ID == w.WeddingID:
		w.CoupleIDs, w.Strict = append(w.CoupleIDs, n.ID), !leads
	default:
		own := facts.WeddingName(w.WeddingID)
		w.CoupleIDs, w.Strict = append(w.CoupleIDs, n.ID), w.Strict || own.IsNumber() && !slices.Contains(w.CoupleIDs, own.ID)
	}
}

// Yield gives up a bare ID for a name of one kind, because that is another wedding's. The ID keeps the other kind.
func (w *Wedding) Yield(n event.WeddingName) {
	if !w.identity().lists(n.ID) {
		return
	}
	if n.Kind == event.CoupleID {
		w.WeddingID = cmp.Or(w.WeddingID, n.ID)
		w.Strict = true
		w.Yielded = true
		return
	}
	keys, ids := w.Keys(), append([]string{w.ID}, w.Aliases...)
	w.Learn(facts.CoupleName(n.ID), true)
	ids[slices.Index(ids, n.ID)] = facts.CoupleName(n.ID).String()
	if at := slices.Index(ids, w.WeddingID); ids[0] == facts.CoupleName(n.ID).String() && at > 0 {
		ids[0], ids[at] = ids[at], ids[0]
	}
	w.rename(ids[0])
	w.Aliases = ids[1:]
	w.setKeys(keys)
}

// rename changes the wedding's ID, but not the key of its records.
func (w *Wedding) rename(id string) {
	if id != w.ID {
		w.KeptKey, w.ID = w.RecordKey(), id
	}
}

// HasRoomForAlias reports whether the wedding can absorb another wedding.
func (w *Wedding) HasRoomForAlias() bool {
	return len(w.Aliases) < maxAliases && len(w.CoupleIDs) <= maxAliases
}

// CoupleID returns the ID by which vendors know the couple.
func (w *Wedding) CoupleID() string {
	id, _ := w.CoupleChannels(w.ID)
	return id
}

// CoupleChannels returns the ID by which vendors know the couple, and the channels on which the couple follows the
// wedding. preferred is used if the couple has several IDs and no channel decides. If it has none, the bare form of the
// wedding's ID may be another couple's, so the result has the explicit form and the wedding's own channel.
func (w *Wedding) CoupleChannels(preferred string) (coupleID string, channels []string) {
	names := w.identity().names()
	for _, channel := range w.Channels {
		pattern, _ := event.ParsePattern(channel) // a channel is a valid pattern
		at := slices.IndexFunc(names, func(n event.WeddingName) bool { return pattern.OwnedBy(n) || event.MayName(channel, n) })
		if at < 0 {
			continue
		}
		channels = append(channels, channel)
		if names[at].Kind == event.CoupleID && (coupleID == "" || strings.HasPrefix(channel, "couple:")) {
			coupleID = names[at].ID
		}
	}
	own := w.Name()
	if couples := slices.DeleteFunc(names, func(n event.WeddingName) bool { return n.Kind != event.CoupleID }); len(couples) > 0 {
		own = couples[max(slices.Index(couples, facts.CoupleName(event.ParseWeddingName(preferred).ID)), 0)]
		coupleID = cmp.Or(coupleID, own.ID)
	}
	if len(channels) == 0 && event.ValidSegment(own.ID) {
		channels = []string{string(own.Kind) + ":updates:" + own.ID}
	}
	return cmp.Or(coupleID, own.String()), channels
}

// calendarID returns the ID in the wedding's calendar entries.
func (w *Wedding) calendarID() string { return calendarID(facts.PublicID(w.Key())) }

var namesSeed = maphash.MakeSeed()

// hashNames returns a hash of everything that CoupleID depends on.
func (w *Wedding) hashNames() uint64 {
	var h maphash.Hash
	h.SetSeed(namesSeed)
	maphash.WriteComparable(&h, w.Strict)
	for _, names := range [][]string{{w.ID, w.WeddingID}, w.CoupleIDs, w.Aliases, w.Channels} {
		maphash.WriteComparable(&h, len(names))
		for _, name := range names {
			maphash.WriteComparable(&h, name)
		}
	}
	return h.Sum64()
}
