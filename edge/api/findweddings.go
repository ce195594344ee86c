package api

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/access"
)

type weddingsInput struct {
	Name string `query:"name" required:"true" minLength:"1" maxLength:"120" doc:"Words from the couple's name, in any order."`
}

type foundWedding struct {
	ID     string `json:"id"`
	Couple string `json:"couple"`
	Day    string `json:"day,omitempty" doc:"The wedding day according to the newest event: a date, or a time with its UTC offset."`
}

// A search by name reads the log from its end: nobody keeps an index of names that an erasure would have to find.
const (
	weddingsFound = 20              // are told at most
	weddingsPage  = 5000            // events are read at once
	weddingsTake  = 2 * time.Second // the search ends after this
)

func (a *API) routeFindWeddings(h huma.API) {
	handle(h, huma.Operation{
		OperationID: "weddings-by-name", Method: http.MethodGet, Path: "/api/weddings", Tags: []string{"weddings"}, Security: needs(access.ChannelsRead),
		Summary:     "Find weddings by the couple's name",
		Description: "Returns up to 20 weddings, most recently active first. The search reads events from newest to oldest and stops after two seconds.",
	}, a.findWeddings)
}

func (a *API) findWeddings(ctx context.Context, in *weddingsInput) (*body[page[foundWedding]], error) {
	first, to, err := a.cfg.History.Bounds(ctx)
	if err != nil {
		return nil, err
	}
	found := weddingsNamed{name: in.Name, who: callerOf(ctx).Caller, items: []foundWedding{}}
	for end := time.Now().Add(weddingsTake); to >= max(first, 1) && time.Now().Before(end) && len(found.items) < weddingsFound; {
		from := to - min(to, weddingsPage)
		entries, err := a.cfg.History.HistoryFrom(ctx, "**", from, int(to-from)) // #nosec G115 -- weddingsPage at most
		if err != nil {
			return nil, err
		}
		found.among(entries)
		to = from
	}
	return &body[page[foundWedding]]{page[foundWedding]{Items: found.items}}, nil
}

// weddingsNamed are those of a name among the events that somebody may read.
type weddingsNamed struct {
	name  string
	who   *access.Caller
	items []foundWedding
}

func (f *weddingsNamed) among(entries []journal.Entry) {
	for _, e := range slices.Backward(entries) {
		if len(f.items) == weddingsFound {
			return
		}
		ev := event.Event{Seq: e.Seq}
		if !bytes.Contains(e.Data, []byte(`"coupleName"`)) || !f.who.Reaches(e.Channel) || json.Unmarshal(e.Data, &ev) != nil {
			continue
		}
		w, id := weddingOf(&ev), ev.Wedding(nil)
		if id != "" && isNamed(w.couple, f.name) && !slices.ContainsFunc(f.items, func(known foundWedding) bool { return known.ID == id }) {
			f.items = append(f.items, foundWedding{id, w.couple, w.day.Text})
		}
	}
}

// toldBook is what the newest events say of their weddings, the oldest first.
type toldBook struct {
	mu    sync.Mutex
	stale time.Time
	all   []told
}

// told is what one event says, to whoever may read its channel.
type told struct {
	wedding
	id, channel string
}

const toldFor = 10 * time.Second // is how long it is good for

// recentlyTold returns that. Nobody changes it.
func (a *API) recentlyTold(ctx context.Context) ([]told, error) {
	b := &a.told
	b.mu.Lock()
	defer b.mu.Unlock()
	if time.Now().Before(b.stale) {
		return b.all, nil
	}
	_, to, err := a.cfg.History.Bounds(ctx)
	if err != nil {
		return nil, err
	}
	from := to - min(to, weddingsPage)
	entries, err := a.cfg.History.HistoryFrom(ctx, "**", from, int(to-from)) // #nosec G115 -- weddingsPage at most
	if err != nil {
		return nil, err
	}
	var all []told
	for _, e := range entries {
		ev := event.Event{Seq: e.Seq}
		if !bytes.Contains(e.Data, []byte(`"coupleName"`)) && !bytes.Contains(e.Data, []byte(`"ceremonyTime"`)) || json.Unmarshal(e.Data, &ev) != nil {
			continue
		}
		if w, id := weddingOf(&ev), ev.Wedding(nil); id != "" && (w.couple != "" || !w.day.IsZero()) {
			all = append(all, told{w, id, e.Channel})
		}
	}
	b.all, b.stale = all, time.Now().Add(toldFor)
	return all, nil
}

// recentCouples tells how couples are called, by wedding, as far as the newest events say.
func (a *API) recentCouples(ctx context.Context, _ *struct{}) (*map[string]string, error) {
	all, err := a.recentlyTold(ctx)
	if err != nil {
		return nil, err
	}
	names, who := map[string]string{}, callerOf(ctx).Caller
	for _, t := range all {
		if t.couple != "" && who.Reaches(t.channel) {
			names[t.id] = t.couple
		}
	}
	return &names, nil
}
