package portal

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

const (
	maxListedWeddings = 1000 // weddings in one calendar; if exceeded: the earliest are left out
	weddingsAtOnce    = 16   // concurrent imports
)

// details holds what a calendar shows about a wedding.
type details struct {
	Couple    string    `json:"couple,omitempty"`
	Start     time.Time `json:"start,omitzero"` // zero if the date is unknown
	End       time.Time `json:"end,omitzero"`
	AllDay    bool      `json:"allDay,omitempty"` // only the date is known
	Venue     string    `json:"venue,omitempty"`
	Cancelled bool      `json:"cancelled,omitempty"`
}

// listing is a wedding as one calendar shows it.
type listing struct {
	details
	record   *wedding.Wedding      // the shared one, if the owner may see it
	summary  *event.WeddingSummary // of the owner's brief
	ids      []string              // the wedding's ID, followed by its aliases
	uid      string                // the first part of its UID
	changed  time.Time
	sequence int

	postponed bool // the wedding has no date, and Start is its former one
}

// reader is [weddings.Client.ReadEach] or [weddings.Client.ReadIntact].
type reader func(*weddings.Client, context.Context, []*wedding.Entry, func(int, *wedding.Wedding)) error

// weddingsOf returns the weddings that a calendar's owner may see, earliest first. If wanted is not nil, it selects
// them.
func (c *Calendars) weddingsOf(ctx context.Context, one *calendar, read reader, wanted func(*wedding.Entry) bool) ([]listing, error) {
	granted := matcher(one.patterns())
	entries, err := c.candidates(ctx, one.principal(), granted)
	if err != nil {
		return nil, err
	}
	if wanted != nil {
		entries = slices.DeleteFunc(entries, func(e *wedding.Entry) bool { return !wanted(e) })
	}
	records, err := readRecords(ctx, c.cfg.Weddings, read, entries)
	if err != nil {
		return nil, err
	}
	var all []listing
	at := map[string]int{} // position in all, by ID and alias
	for _, w := range records {
		if w == nil || !one.shows(w, granted) {
			continue
		}
		l := one.listingOf(w)
		if i, ok := at[l.ids[0]]; ok {
			all[i].complete(&l)
			continue
		}
		for _, id := range l.ids {
			at[id] = len(all)
		}
		all = append(all, l)
	}
	all = slices.DeleteFunc(all, func(l listing) bool { return l.details == details{} })
	slices.SortFunc(all, func(a, b listing) int { return cmp.Or(a.Start.Compare(b.Start), cmp.Compare(a.ids[0], b.ids[0])) })
	return all, nil
}

// candidates returns the index entries of the latest weddings that an owner may be able to see. The owner's private
// records come last. Unlike Query.Owner, it includes the weddings that admit the owner.
func (c *Calendars) candidates(ctx context.Context, owner facts.Owner, granted func(string) bool) ([]*wedding.Entry, error) {
	all, err := c.cfg.Weddings.Find(ctx, wedding.Query{AllPrivate: true, Match: func(e *wedding.Entry) bool {
		admitted := len(owner) > 0 && e.Admits(owner)
		return admitted || e.Private == "" && slices.ContainsFunc(e.Channels, granted)
	}})
	now := c.cfg.Now()
	all = slices.DeleteFunc(all, func(e *wedding.Entry) bool { return e.Expired(now) })
	slices.SortStableFunc(all, func(a, b *wedding.Entry) int { return cmp.Compare(b.Day(), a.Day()) })
	var shared, private []*wedding.Entry
	chosen := map[string]bool{}
	for _, e := range all {
		switch id := facts.PublicID(e.ID); {
		case !chosen[id] && len(chosen) == maxListedWeddings:
		case e.Private != "":
			chosen[id], private = true, append(private, e)
		default:
			chosen[id], shared = true, append(shared, e)
		}
	}
	return append(shared, private...), err
}

// readRecords returns the record of each entry, or nil if it has been deleted or read leaves it out.
func readRecords(ctx context.Context, weddings *weddings.Client, read reader, entries []*wedding.Entry) ([]*wedding.Wedding, error) {
	records := make([]*wedding.Wedding, len(entries))
	err := read(weddings, ctx, entries, func(i int, w *wedding.Wedding) { records[i] = w })
	return records, err
}

func idsOf(id string, aliases []string) []string {
	return append([]string{facts.PublicID(id)}, aliases...)
}

// shows reports whether a record belongs in the calendar.
func (c *calendar) shows(w *wedding.Wedding, granted func(channel string) bool) bool {
	if w.Private == nil {
		return len(c.Owner) > 0 && w.Admits(c.principal()) || slices.ContainsFunc(w.Channels, granted)
	}
	_, kept := c.Old[facts.PublicID(w.ID)] // an imported entry goes when its channel is withdrawn
	return w.Admits(c.principal()) && (kept || !w.OnlyImported())
}

// listingOf returns a record as the calendar shows it. The UID comes from the ID under which it was listed before.
func (c *calendar) listingOf(w *wedding.Wedding) listing {
	b := w.Snapshot().BriefFor(c.principal())
	sum := w.Book().WithDecline(b, b.Listing())
	start, _ := event.ReadMoment(cmp.Or(sum.Start, sum.PostponedFrom)) // zero if there is none
	end, _ := event.ReadMoment(sum.End)
	l := listing{
		record: w, summary: sum, ids: idsOf(w.ID, w.Aliases), changed: w.Changed, sequence: w.Sequence,
		postponed: sum.PostponedFrom != "",
		details:   details{Couple: sum.Couple, Start: start.UTC(), AllDay: start.AllDay, Venue: sum.Location(), Cancelled: sum.Cancelled || sum.Withdrawn},
	}
	if !end.AllDay && !start.AllDay {
		l.End = end.UTC()
	}
	keys := idsOf(w.Key(), w.Keys()[1:]) // unlike the IDs, they never change
	for _, id := range keys {
		old, uid := c.Old[id], hashOf(id)
		if sequence, served := c.Served[uid]; l.uid == "" && (served || !old.Start.IsZero()) {
			l.uid, l.sequence = uid, max(l.sequence, sequence, old.Sequence)
		}
		l.Cancelled = l.Cancelled || old.Cancelled && !w.StatusStated(c.principal())
	}
	l.uid = cmp.Or(l.uid, hashOf(keys[0]))
	return l
}

// complete adds the details that only the owner has stated.
func (l *listing) complete(private *listing) {
	if l.Start.IsZero() {
		l.Start, l.End, l.AllDay = private.Start, private.End, private.AllDay
	}
	l.Couple, l.Venue = cmp.Or(l.Couple, private.Couple), cmp.Or(l.Venue, private.Venue)
	l.sequence = max(l.sequence, private.sequence)
}

// matcher returns a function that reports whether a channel matches one of the patterns. It is called for every
// wedding in the index, so it rules out most channels without splitting them.
func matcher(patterns []string) func(channel string) bool {
	type wildcard struct {
		event.Pattern
		prefix string
	}
	var wildcards []wildcard
	channels := map[string]bool{}
	for _, text := range patterns {
		if at := strings.IndexAny(text, "*{"); at < 0 {
			channels[text] = true
		} else if p, err := event.ParsePattern(text); err == nil {
			wildcards = append(wildcards, wildcard{p, strings.TrimSuffix(text[:at], ":")})
		}
	}
	return func(channel string) bool {
		return channels[channel] || slices.ContainsFunc(wildcards, func(p wildcard) (ok bool) {
			if strings.HasPrefix(channel, p.prefix) {
				_, ok = p.Match(channel)
			}
			return ok
		})
	}
}
