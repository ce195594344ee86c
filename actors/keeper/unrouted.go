package keeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/journal/offsets"
	"github.com/wedsync/wedsync/cluster/stream"
)

// A delivery to the participants can overtake its wedding's earlier events on other channels. It does not wait for them, because a stuck
// channel would then hold up every delivery behind it. It merges them into a copy of the wedding instead.

// unroutedEvents lists the events that their weddings may still lack. It is filled on demand, so it costs nothing without a target for the
// participants. The zero value is empty.
type unroutedEvents struct {
	reading sync.Mutex // held while the cursor advances
	cursor  offsets.Cursor

	mu       sync.Mutex
	complete uint64                     // up to this position, each event is listed or routed
	byID     map[string][]unroutedEvent // by each ID that the events name, of any kind
}

// unroutedEvent is an entry of unroutedEvents.
type unroutedEvent struct {
	seq     uint64
	channel string
	names   []event.WeddingName
	// effect is equal for events of which only the first can change the participants. It is empty for a booking.
	effect string
}

// readUnrouted completes the list up to a position, and removes the events that have been routed.
func (s *Service) readUnrouted(ctx context.Context, upTo uint64) error {
	u := &s.unrouted
	if u.reaches(upTo) {
		return nil
	}
	u.reading.Lock()
	defer u.reading.Unlock()
	if u.reaches(upTo) {
		return nil
	}
	routed, err := s.Journal.Routing.Advance(ctx, &u.cursor, upTo, func(ev *event.Event) {
		if st := s.Statement(ev); st != nil && s.Intake().changesWedding(st) {
			u.add(ev, st)
		}
	})
	if err != nil {
		return err
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	for id, events := range u.byID {
		u.byID[id] = slices.DeleteFunc(events, func(e unroutedEvent) bool { return routed.Routed(e.channel, e.seq) })
	}
	maps.DeleteFunc(u.byID, func(_ string, events []unroutedEvent) bool { return len(events) == 0 })
	u.complete = u.cursor.Position()
	return nil
}

func (u *unroutedEvents) reaches(seq uint64) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.complete >= seq
}

func (u *unroutedEvents) add(ev *event.Event, st *facts.Statement) {
	e := unroutedEvent{seq: ev.Seq, channel: ev.Channel, names: st.Named()}
	if !strings.HasPrefix(ev.Type, "booking.") {
		e.effect = fmt.Sprintln(ev.Channel, ev.Type, st.Author, e.names, startsWedding(st))
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, name := range e.names {
		collect.Put(&u.byID, name.ID, append(u.byID[name.ID], e))
	}
}

// before returns the positions of the events before seq that may change the participants of the wedding with some IDs, in order.
func (u *unroutedEvents) before(seq uint64, ids []string) (positions []uint64) {
	u.mu.Lock()
	defer u.mu.Unlock()
	var found []unroutedEvent
	for i := 0; i < len(ids); i++ { // an event can link a further ID
		for _, e := range u.byID[ids[i]] {
			if e.seq >= seq {
				continue
			}
			found = append(found, e)
			for _, name := range e.names {
				ids = collect.AppendNew(ids, name.ID)
			}
		}
	}
	slices.SortFunc(found, func(a, b unroutedEvent) int { return cmp.Compare(a.seq, b.seq) })
	seen := map[string]bool{}
	for _, e := range found {
		if e.effect == "" || !seen[e.effect] {
			positions, seen[e.effect] = append(positions, e.seq), true
		}
	}
	return slices.Compact(positions)
}

// earlierStatements returns the statements before a position that the wedding with some names may lack, oldest first. Read the wedding
// afterwards, so that it has the others.
func (s *Service) earlierStatements(ctx context.Context, seq uint64, names []event.WeddingName) (all []*facts.Statement, err error) {
	if seq == 0 { // a preview's event is not in the log
		return nil, nil
	}
	if err := cmp.Or(s.readUnrouted(ctx, seq-1), s.Index.Await(ctx)); err != nil {
		return nil, err
	}
	ids := collect.Map(names, func(n event.WeddingName) string { return n.ID })
	if e := s.Index.Meant(names); e != nil {
		for _, id := range slices.Concat([]string{e.ID, e.WeddingID}, e.Aliases, e.CoupleIDs) {
			ids = collect.AppendNew(ids, event.ParseWeddingName(id).ID)
		}
	}
	for _, position := range s.unrouted.before(seq, ids) {
		st, err := s.statementAt(ctx, position)
		if err != nil {
			return nil, err
		}
		if st != nil {
			all = append(all, st)
		}
	}
	return all, nil
}

// statementAt returns the statement at a position. It returns nil if the event has been erased, or its wedding has been deleted since.
func (s *Service) statementAt(ctx context.Context, seq uint64) (*facts.Statement, error) {
	ev, err := s.Journal.EventAt(ctx, seq)
	if errors.Is(err, stream.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	st := s.Statement(ev)
	if st == nil {
		return nil, nil
	}
	deleted, err := s.Deletions().Last(ctx, st.Named()[0])
	if err != nil || deleted != nil && time.UnixMicro(st.Stamp.Accepted).Before(deleted.At) {
		return nil, err
	}
	return st, nil
}

// startsWedding reports whether a statement creates the shared wedding that it names, if there is none.
func startsWedding(st *facts.Statement) bool {
	states := !st.IsEmpty() && !facts.OnlyContext(st)
	return mayCreate(st, st.Named()[0]) && (states || links(st) && facts.IsUpdate(st.Event.Type))
}

// afterStatements returns the wedding with some names as it will be once the statements have been routed, or nil if there will be none.
// w is the caller's copy of the stored wedding, or nil.
func (s *Service) afterStatements(
	ctx context.Context, w *wedding.Wedding, names []event.WeddingName, statements []*facts.Statement,
) (_ *wedding.Wedding, err error) {
	if w == nil {
		if w, err = s.namedBy(ctx, statements, names); w == nil {
			return nil, err
		}
	}
	for _, st := range statements {
		if w.AdmitsAuthor(st) && (w.Takes(st) || len(st.Named()) > 1 && w.Adopts(st)) {
			s.linkCopy(w, st)
			w.Merge(s.Now(), st)
		}
	}
	return w, nil
}

// namedBy returns the wedding to which the statements give some unknown names, or nil. They may create that wedding.
func (s *Service) namedBy(ctx context.Context, statements []*facts.Statement, names []event.WeddingName) (*wedding.Wedding, error) {
	if names[0].Kind == event.CoupleID && len(s.Index.OfCouple(names[0].ID)) > 1 { // it is unclear which of their weddings is meant
		return nil, nil
	}
	firstWith := func(name event.WeddingName) *facts.Statement {
		same := func(own event.WeddingName) bool { return wedding.New(own.String()).Named(name.String()) }
		return collect.First(statements, func(st *facts.Statement) bool { return startsWedding(st) && slices.ContainsFunc(st.Named(), same) })
	}
	st := firstWith(names[0])
	byCouple := st == nil
	if byCouple {
		st = firstWith(names[len(names)-1])
	}
	if st == nil {
		return nil, nil
	}
	at, err := s.place(ctx, st)
	if err != nil {
		return nil, err
	}
	w := at.Found
	if w == nil {
		w = wedding.New(st.Named()[0].String())
		w.SetPolicy(s.Policy())
	}
	s.linkCopy(w, st)
	if byCouple && w.WeddingID != "" { // it is another of their weddings
		return nil, nil
	}
	return w, nil
}

// linkCopy gives a copy of a wedding the names in the product's statement, as Keeper.link would.
func (s *Service) linkCopy(w *wedding.Wedding, st *facts.Statement) {
	if st.Author != nil || len(st.Named()) == 1 {
		return
	}
	for _, name := range st.Named() {
		leads := w.Named(name.String())
		if !leads && s.Index.Lookup(name.String()) == nil {
			w.Aliases, leads = append(w.Aliases, name.ID), true
		}
		w.Learn(name, leads)
	}
}
