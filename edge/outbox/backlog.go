package outbox

import (
	"context"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

const (
	// maxBacklog is the number of changes and events among which the reader looks for higher classes.
	maxBacklog = 50_000
	// maxOutlineBytes is the size above which only the channels, the type and the IDs of a pending event are read.
	maxOutlineBytes = 2048
)

// outline is what decides the turn of a pending change or event.
type outline struct {
	key     string // see row.key
	seq     int64  // of its last row
	class   priority.Class
	kind    outlineKind
	names   []string // of the channels and weddings whose order it keeps
	guesses []string // the segments of its channels, any of which may name a new wedding
	booked  []string // the suppliers of its wedding, or its contact's supplier
}

type outlineKind int

const (
	anEvent outlineKind = iota
	aWedding
	aContact
	aContactRemoval
	aSweep
)

func (o outline) transaction() string { return row{Change: &o.key}.transaction() }

// key identifies a row's change, or else the row.
func (r row) key() string {
	if r.Change != nil {
		return *r.Change
	}
	return r.ID
}

// group is the pending rows with one key.
type group struct {
	Key            string
	Seq            int64
	Subject        string
	Quiet, Removes bool
	Start          string // that a write states for its wedding
	Suppliers      []string
	Event          string // empty for writes
}

// backlog returns the pending changes and events in their usual order. It is one statement, so nothing is missing between them.
func (s *session) backlog(ctx context.Context) ([]outline, error) {
	today := set{} // a wedding's date may be known only from an earlier pending change
	scan := func(row pgx.CollectableRow) (outline, error) {
		g, err := pgx.RowToStructByPos[group](row)
		describe := s.outlineChange
		if g.Event != "" {
			describe = s.outlineEvent
		}
		o := describe(g)
		if today.hasAny(o.names) {
			o.class = priority.Urgent
		}
		if o.class == priority.Urgent && o.kind == aWedding {
			today.add(o.names...)
		}
		return o, err
	}
	return query(ctx, s.table, scan, `
		SELECT coalesce(event ->> 'change', id::text) COLLATE "C", max(seq), max(`+subjectSQL+`),
			bool_and(coalesce(event ->> 'quiet' = 'true', false)), bool_or(coalesce(event ->> 'operation' = 'remove_contact', false)),
			coalesce(max(coalesce(event #>> '{fields,start}', event #>> '{fields,date}')) FILTER (WHERE event ->> 'operation' = 'set_wedding'), ''),
			array_agg(coalesce(event #>> '{fields,owner,supplierId}', event ->> 'id', '')) FILTER (WHERE event ->> 'operation' = 'set_participant'),
			max(CASE WHEN event ->> 'operation' IS NOT NULL THEN '' WHEN octet_length(event::text) <= $3 THEN event::text
				ELSE jsonb_strip_nulls(jsonb_build_object('channels', event -> 'channels', 'type', event -> 'type', 'weddingId', event -> 'weddingId',
					'payload', jsonb_build_object('weddingId', event #> '{payload,weddingId}', 'coupleId', event #> '{payload,coupleId}')))::text END)
		FROM wedsync.outbox WHERE error IS NULL AND coalesce(event ->> 'change', '') <> ALL($1::text[])
		GROUP BY 1 ORDER BY min(log_position), max(seq) LIMIT $2`, s.postponedChanges(), maxBacklog, maxOutlineBytes)
}

func (s *session) outlineEvent(g group) outline {
	o := outline{key: g.Key, seq: g.Seq}
	b, _ := row{Event: g.Event}.broadcast() // an invalid row has no channels
	for _, channel := range b.Channels {
		ev := &event.Event{Channel: channel, Type: b.Type, WeddingID: b.WeddingID, Payload: b.Payload, Source: b.Source}
		o.class = max(o.class, s.cfg.ClassOf(ev))
		o.names = append(o.names, "channel "+channel)
		for _, name := range ev.WeddingNames(nil) {
			o.names = append(o.names, name.ID)
			o.addWedding(s.cfg.Weddings.Lookup(name.String()))
		}
		for segment := range strings.SplitSeq(channel, ":") {
			o.guesses = append(o.guesses, segment)
			o.addWedding(s.cfg.Weddings.Lookup(segment))
		}
	}
	return o
}

func (s *session) outlineChange(g group) outline {
	o := outline{key: g.Key, seq: g.Seq}
	if g.Quiet {
		o.class = priority.Bulk
	}
	switch key, isWedding := strings.CutPrefix(g.Subject, weddingPrefix); {
	case isWedding:
		o.kind, o.names = aWedding, []string{event.ParseWeddingName(key).ID}
		entry, stated := s.entryOf(key), &wedding.Entry{Start: g.Start}
		o.addWedding(entry)
		if stated.Urgent(s.cfg.Now()) || entry != nil && entry.Urgent(s.cfg.Now()) {
			o.class = priority.Urgent
		}
		for _, supplier := range g.Suppliers {
			o.booked = append(o.booked, ownerOf(supplier))
		}
	case g.Subject == everySubject:
		o.kind = aSweep
	default:
		o.kind, o.booked = aContact, []string{ownerOf(strings.TrimPrefix(g.Subject, contactPrefix))}
		if g.Removes {
			o.kind = aContactRemoval
		}
	}
	return o
}

func ownerOf(supplier string) string { return facts.Owner{facts.SupplierVar: supplier}.String() }

// addWedding notes a wedding, unless it is nil.
func (o *outline) addWedding(e *wedding.Entry) {
	if e == nil {
		return
	}
	if name := weddingPrefix + e.Key; !slices.Contains(o.names, name) {
		o.names = append(o.names, name)
		o.booked = append(o.booked, e.Owners...)
	}
}
