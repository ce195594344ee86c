package api

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/access"
)

type waitingInput struct {
	Wedding     string `query:"wedding" doc:"Filters by any id of the wedding, or by part of the couple's name."`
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
	Couple      string    `json:"couple,omitempty" doc:"The couple's name. Included only if the API key can read the wedding."`
	WeddingDay  string    `json:"weddingDay,omitempty" doc:"The wedding's start: a date, or a time with its UTC offset."`

	seq    uint64 // position in the work queue
	record string // the ID of its wedding's record, if it has facts
}

// Limits on reading pending deliveries.
const (
	waitingRead  = 10_000          // maximum number of deliveries
	waitingPage  = 1000            // deliveries per read
	waitingFor   = 2 * time.Second // minimum lifetime of the cache
	waitingShare = 20              // the cache also lives this many times as long as it took to fill
	waitingLeast = time.Second     // more recent deliveries are probably in flight, and are omitted
)

// pendingCache caches the pending deliveries of all owners.
type pendingCache struct {
	mu    sync.Mutex
	stale time.Time
	found []waitingDelivery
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
	ids := a.weddingIDs(c.Caller, in.Wedding)
	for _, d := range all {
		if !d.isAfter(span.After) || !a.sees(c, d.Integration, d.Channel) || d.AcceptedAt.Before(span.Since) || !span.Until.IsZero() && !d.AcceptedAt.Before(span.Until) {
			continue
		}
		if e := a.weddingOf(c.Caller, &d); e != nil && mayReadWeddings(c.Caller) {
			d.Couple, d.WeddingDay = e.Couple, e.Start
		}
		if !in.selects(&d, ids) {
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

// selects reports whether a delivery matches the filters. ids identify the wedding that the filter names.
func (in *waitingInput) selects(d *waitingDelivery, ids []string) bool {
	for _, f := range [][2]string{
		{in.Integration, d.Integration}, {in.Vendor, d.Vendor}, {in.EventID, d.EventID}, {in.EventType, d.EventType}, {in.Channel, d.Channel},
	} {
		if f[0] != "" && f[0] != f[1] {
			return false
		}
	}
	return in.Wedding == "" || slices.Contains(ids, d.WeddingID) || isNamed(d.Couple, in.Wedding)
}

// weddingOf returns the index entry of a pending delivery's wedding, or nil if the caller can see none.
func (a *API) weddingOf(c *access.Caller, d *waitingDelivery) *wedding.Entry {
	e := a.lookupWedding(c, d.WeddingID, a.integrationOwner(d.Integration))
	if e == nil && d.record != "" && a.cfg.Weddings != nil {
		if e = a.cfg.Weddings.Lookup(d.record); !seesWedding(c, e) {
			return nil
		}
	}
	return e
}

// integrationOwner returns the owner of an integration, or nil if there is none.
func (a *API) integrationOwner(id string) wedding.Owner {
	if e, ok := a.cfg.Integrations.Lookup(id); ok {
		return e.Integration.Owner
	}
	return nil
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
			if len(d.Contents) == 1 {
				found[len(found)-1].record = d.Contents[0].Wedding
			}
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
