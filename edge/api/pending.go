package api

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/access"
)

type waitingInput struct {
	Wedding     string `query:"wedding" doc:"Filters by wedding id, or by part of the couple's name."`
	Integration string `query:"integration" doc:"Filters by integration."`
	Vendor      string `query:"vendor" doc:"Filters by vendor."`
	EventID     string `query:"eventId" doc:"Filters by event id."`
	EventType   string `query:"eventType" doc:"Filters by event type."`
	Channel     string `query:"channel" doc:"Filters by channel."`
	Paging
}

// waitingDelivery is a pending delivery.
type waitingDelivery struct {
	ID          string    `json:"id"`
	Integration string    `json:"integration"`
	Vendor      string    `json:"vendor"`
	EventID     string    `json:"eventId"`
	EventSeq    uint64    `json:"eventSeq"`
	EventType   string    `json:"eventType"`
	Channel     string    `json:"channel"`
	AcceptedAt  time.Time `json:"acceptedAt"`
	HeldUntil   time.Time `json:"heldUntil,omitzero" doc:"The delivery is held until this time because of quiet hours or a digest."`
	WeddingID   string    `json:"weddingId,omitempty"`
	Couple      string    `json:"couple,omitempty" doc:"The couple's name from their events. Included only if the API key can read those events."`
	WeddingDay  string    `json:"weddingDay,omitempty" doc:"The wedding day from the couple's events: a date, or a time with its UTC offset."`

	seq uint64 // position in the work queue
	day event.Moment
}

// Limits on reading pending deliveries.
const (
	waitingRead    = 10_000                 // maximum number of deliveries
	waitingPage    = 1000                   // deliveries per read
	waitingFor     = 2 * time.Second        // minimum lifetime of the cache
	waitingShare   = 20                     // the cache also lives this many times as long as it took to fill
	waitingDetails = 500 * time.Millisecond // time for looking up weddings; the rest follow in the next refresh
	waitingLeast   = time.Second            // more recent deliveries are probably in flight, and are omitted
)

// pendingCache caches the pending deliveries of all owners.
type pendingCache struct {
	mu       sync.Mutex
	stale    time.Time
	found    []waitingDelivery
	weddings map[string]wedding
}

// wedding is the wedding details found in an event.
type wedding struct {
	seq    uint64 // the event's sequence number
	couple string
	day    event.Moment
}

func (a *API) routeWaiting(h huma.API) {
	handle(h, huma.Operation{
		OperationID: "find-waiting", Method: http.MethodGet, Path: "/api/deliveries/waiting", Tags: []string{"deliveries"}, Security: needs(access.DeliveriesRead),
		Summary:     "Search pending deliveries, oldest first",
		Description: "Searches the 10,000 oldest pending deliveries, and omits those pending for less than a second. The data may be a few seconds old.",
	}, a.findWaiting)
}

func (a *API) findWaiting(ctx context.Context, in *waitingInput) (*body[page[waitingDelivery]], error) {
	span, err := a.pageOf(in.Paging)
	if err != nil {
		return nil, err
	}
	all, err := a.waitingNow(ctx)
	if err != nil {
		return nil, err
	}
	c, out := callerOf(ctx), page[waitingDelivery]{Items: []waitingDelivery{}}
	names := &map[string]string{} // fallback for pending events without the couple's name
	if c.Has(access.ChannelsRead) {
		if names, err = a.recentCouples(ctx, nil); err != nil {
			return nil, err
		}
	}
	for _, d := range all {
		if !d.isAfter(span.After) || !a.sees(c, d.Integration, d.Channel) || d.AcceptedAt.Before(span.Since) || !span.Until.IsZero() && !d.AcceptedAt.Before(span.Until) {
			continue
		}
		if !c.Has(access.ChannelsRead) || !c.Reaches(d.Channel) {
			d.Couple, d.WeddingDay = "", ""
		} else {
			d.Couple = cmp.Or(d.Couple, (*names)[d.WeddingID])
		}
		if !in.selects(&d) {
			continue
		}
		if len(out.Items) == in.Limit {
			out.Next = out.Items[len(out.Items)-1].cursor().String()
			break
		}
		out.Items = append(out.Items, d)
	}
	return &body[page[waitingDelivery]]{out}, nil
}

func (d *waitingDelivery) cursor() analytics.Cursor {
	return analytics.Cursor{At: d.AcceptedAt.UnixMicro(), Seq: d.seq}
}

func (d *waitingDelivery) isAfter(c analytics.Cursor) bool {
	own := d.cursor()
	return own.At > c.At || own.At == c.At && own.Seq > c.Seq
}

func (in *waitingInput) selects(d *waitingDelivery) bool {
	for _, f := range [][2]string{
		{in.Integration, d.Integration}, {in.Vendor, d.Vendor}, {in.EventID, d.EventID}, {in.EventType, d.EventType}, {in.Channel, d.Channel},
	} {
		if f[0] != "" && f[0] != f[1] {
			return false
		}
	}
	return in.Wedding == "" || in.Wedding == d.WeddingID || isNamed(d.Couple, in.Wedding)
}

// isNamed reports whether a couple's name contains every word of text, ignoring case.
func isNamed(couple, text string) bool {
	couple = strings.ToLower(couple)
	return couple != "" && !slices.ContainsFunc(strings.Fields(strings.ToLower(text)), func(word string) bool { return !strings.Contains(couple, word) })
}

// waitingNow returns the pending deliveries, cached for a few seconds. The caller must not modify the result.
func (a *API) waitingNow(ctx context.Context) ([]waitingDelivery, error) {
	w := &a.pending
	w.mu.Lock()
	defer w.mu.Unlock()
	begun := time.Now()
	if begun.Before(w.stale) {
		return w.found, nil
	}
	ctx, cancel := context.WithTimeout(ctx, logWait)
	defer cancel()
	found, _, err := a.readWaiting(ctx, waitingLeast)
	if err != nil {
		return nil, err
	}
	w.weddings = a.loadWeddings(ctx, found, w.weddings)
	var recently []weddingMention
	if slices.ContainsFunc(found, func(d waitingDelivery) bool { return d.WeddingID != "" && w.weddings[d.WeddingID].day.IsZero() }) {
		recently, _ = a.recentMentions(ctx) // best effort: it only supplies missing days
	}
	days := map[string]event.Moment{}
	for _, t := range recently {
		if !t.day.IsZero() {
			days[t.id] = t.day
		}
	}
	for i := range found {
		of := w.weddings[found[i].WeddingID]
		if of.day.IsZero() {
			of.day = days[found[i].WeddingID]
		}
		found[i].Couple, found[i].WeddingDay, found[i].day = of.couple, of.day.Text, of.day
	}
	now := time.Now()
	w.found, w.stale = found, now.Add(max(waitingFor, waitingShare*now.Sub(begun)))
	return found, nil
}

// readWaiting returns the deliveries that have been pending for at least the given time, and reports whether
// it read the whole queue.
func (a *API) readWaiting(ctx context.Context, least time.Duration) (found []waitingDelivery, all bool, err error) {
	seen, before := map[string]bool{}, a.cfg.Now().Add(-least)
	for after, read := uint64(0), 0; read < waitingRead; {
		some, err := a.cfg.History.Waiting(ctx, after, waitingPage)
		if err != nil {
			return nil, false, err
		}
		for _, p := range some {
			d := p.Delivery
			if seen[d.ID] || least > 0 && d.RoutedAt.After(before) {
				continue
			}
			seen[d.ID] = true
			found = append(found, waitingDelivery{
				ID: d.ID, Integration: d.Integration, Vendor: d.Vendor, EventID: d.EventID, EventSeq: d.EventSeq, EventType: d.EventType, Channel: d.Channel,
				AcceptedAt: d.AcceptedAt, HeldUntil: d.NotBefore, WeddingID: d.WeddingID, seq: p.Seq,
			})
		}
		if all = len(some) < waitingPage; all {
			break
		}
		after, read = some[len(some)-1].Seq, read+len(some)
	}
	slices.SortFunc(found, func(a, b waitingDelivery) int {
		return cmp.Or(a.AcceptedAt.Compare(b.AcceptedAt), cmp.Compare(a.seq, b.seq))
	})
	return found, all, nil
}

// loadWeddings reads each wedding's details from its newest pending event, unless they are in known. It skips
// the weddings that it cannot read in time.
func (a *API) loadWeddings(ctx context.Context, found []waitingDelivery, known map[string]wedding) map[string]wedding {
	newest := map[string]uint64{}
	for _, d := range found {
		if d.WeddingID != "" {
			newest[d.WeddingID] = max(newest[d.WeddingID], d.EventSeq)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, waitingDetails)
	defer cancel()
	all := make(map[string]wedding, len(newest))
	for id, seq := range newest {
		w, ok := known[id]
		if (!ok || w.seq != seq) && ctx.Err() == nil {
			if ev, err := a.cfg.History.EventAt(ctx, seq); err == nil {
				w = weddingOf(ev)
			}
		}
		if w.seq > 0 {
			all[id] = w
		}
	}
	return all
}

// weddingOf extracts the wedding details from an event's payload.
func weddingOf(ev *event.Event) wedding {
	var p struct{ CoupleName, CeremonyTime, WeddingDate, Date any }
	_ = json.Unmarshal(ev.Payload, &p) // payloads are objects, and fields of other types are ignored
	text := func(v any) string { s, _ := v.(string); return s }
	w := wedding{seq: ev.Seq, couple: text(p.CoupleName)}
	w.day, _ = event.ReadMoment(cmp.Or(text(p.CeremonyTime), text(p.WeddingDate), text(p.Date))) // an invalid time is ignored
	return w
}
