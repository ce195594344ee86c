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

// A search by name scans the log backward. There is deliberately no index of names, because an erasure would
// have to clean it too.
const (
	weddingsFound = 20              // maximum number of results
	weddingsPage  = 5000            // events per read
	weddingsTake  = 2 * time.Second // time limit of a search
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
	found := weddingSearch{name: in.Name, who: callerOf(ctx).Caller, items: []foundWedding{}}
	for end := time.Now().Add(weddingsTake); to >= max(first, 1) && time.Now().Before(end) && len(found.items) < weddingsFound; {
		from := to - min(to, weddingsPage)
		entries, err := a.cfg.History.HistoryFrom(ctx, "**", from, int(to-from)) // #nosec G115 -- weddingsPage at most
		if err != nil {
			return nil, err
		}
		found.scan(entries)
		to = from
	}
	return &body[page[foundWedding]]{page[foundWedding]{Items: found.items}}, nil
}

// weddingSearch collects the weddings that match a name, from events that the caller can read.
type weddingSearch struct {
	name  string
	who   *access.Caller
	items []foundWedding
}

func (f *weddingSearch) scan(entries []journal.Entry) {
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

// mentionCache caches the wedding details found in the newest events, oldest first.
type mentionCache struct {
	mu    sync.Mutex
	stale time.Time
	all   []weddingMention
}

// weddingMention is the wedding details in one event. Only callers that can read the channel may see them.
type weddingMention struct {
	wedding
	id, channel string
}

const (
	mentionCacheTTL = 10 * time.Second // how long the cache is valid

	// The cache is filled in small pages with pauses, because one long read would delay every owner's deliveries.
	mentionsPage  = 100
	mentionsPause = 2 * time.Millisecond
)

// recentMentions returns the wedding details in the newest events. The caller must not modify the result.
func (a *API) recentMentions(ctx context.Context) ([]weddingMention, error) {
	b := &a.mentions
	b.mu.Lock()
	defer b.mu.Unlock()
	if time.Now().Before(b.stale) {
		return b.all, nil
	}
	_, to, err := a.cfg.History.Bounds(ctx)
	if err != nil {
		return nil, err
	}
	var all []weddingMention
	for after := to - min(to, weddingsPage); after < to; {
		entries, err := a.cfg.History.HistoryFrom(ctx, "**", after, mentionsPage)
		if err != nil {
			return nil, err
		}
		all = appendMentions(all, entries)
		if len(entries) < mentionsPage {
			break
		}
		after = entries[len(entries)-1].Seq
		select {
		case <-time.After(mentionsPause):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	b.all, b.stale = all, time.Now().Add(mentionCacheTTL)
	return all, nil
}

// appendMentions appends the wedding details in the entries to all.
func appendMentions(all []weddingMention, entries []journal.Entry) []weddingMention {
	for _, e := range entries {
		ev := event.Event{Seq: e.Seq}
		if !bytes.Contains(e.Data, []byte(`"coupleName"`)) && !bytes.Contains(e.Data, []byte(`"ceremonyTime"`)) || json.Unmarshal(e.Data, &ev) != nil {
			continue
		}
		if w, id := weddingOf(&ev), ev.Wedding(nil); id != "" && (w.couple != "" || !w.day.IsZero()) {
			all = append(all, weddingMention{w, id, e.Channel})
		}
	}
	return all
}

// recentCouples returns the couples' names by wedding id, from the newest events.
func (a *API) recentCouples(ctx context.Context, _ *struct{}) (*map[string]string, error) {
	all, err := a.recentMentions(ctx)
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
