package api

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/google/uuid" // the standard library has no UUIDs that are derived from a name

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/deliveries"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// maxPublished limits the events in one "POST /api/events", counted once for each channel; if exceeded: field_invalid.
const maxPublished = 1000

// newEvent is an event for several channels.
type newEvent struct {
	Channels []string `json:"channels" minItems:"1" maxItems:"1000" nullable:"false" example:"[\"couple:updates:c1\",\"supplier:dashboard:42\"]" doc:"The channels to publish on. The event is published on all of them or on none."`
	Publication
}

// newEvents is a list of events.
type newEvents struct {
	Events []newEvent `json:"events" minItems:"1" maxItems:"1000" nullable:"false" doc:"Each event is accepted or rejected independently. Events on the same channel are stored in this order."`
}

// publishedEvent says where an event was stored.
type publishedEvent struct {
	ID       string             `json:"id"`
	Channels []deliveries.Place `json:"channels" nullable:"false" doc:"In the same order as in the request."`
	Warnings []string           `json:"warnings,omitempty" doc:"The facts that the event leaves unchanged, because its sender can only propose them, or because the wedding has newer values."`
	*deliveries.Settlement
}

// publishResult is the result for one event in a list.
type publishResult struct {
	ID       string             `json:"id,omitempty"`
	Channels []deliveries.Place `json:"channels,omitempty" doc:"Where the event was stored."`
	Warnings []string           `json:"warnings,omitempty" doc:"The facts that the event leaves unchanged, because its sender can only propose them, or because the wedding has newer values."`
	Error    *problem.Problem   `json:"error,omitempty" doc:"Why the event was not stored. If retryAfter is set, publish the event again, with the same id if it has one."`
}

type publishResults struct {
	Items []publishResult `json:"items" nullable:"false" doc:"One result per event, in request order."`
	*deliveries.Settlement
}

// publishAll handles POST /api/events. The body is one event for several channels, or a list of such events.
func (a *API) publishAll(who *access.Caller, w http.ResponseWriter, r *http.Request, wait time.Duration) (status int, answer any, err error) {
	// These limits are for the whole body. Each payload is checked against its own limits later.
	whole := ingest.Limits{Bytes: maxOnceBody, Depth: a.limits.Depth + 2, Keys: maxOnceBody, Elements: maxOnceBody}.WithDefaults()
	body, err := readObject(w, r, whole)
	if err != nil {
		return 0, nil, err
	}
	var one struct {
		newEvent
		Events []json.RawMessage `json:"events"`
	}
	if err := decodeStrictly(body, &one, "events, or channels, "); err != nil {
		return 0, nil, err
	}
	if one.Events == nil {
		placed, err := a.publishBroadcast(who, r, &one.newEvent)
		if err == nil {
			placed.Settlement = a.Deliveries.ProgressOf(r.Context(), who, placed.Channels, wait)
		}
		return statusOf(placed.Channels), &placed, err
	}
	if one.Channels != nil || one.Type != "" || one.Payload != nil {
		return 0, nil, problem.New(problem.FieldInvalid, "the body has both an events list and the fields of a single event; move that event into the list")
	}
	items, err := a.publishList(who, r, one.Events)
	if err != nil {
		return 0, nil, err
	}
	var places []deliveries.Place
	for _, item := range items {
		places = append(places, item.Channels...)
	}
	return listStatus(w, items), &publishResults{items, a.Deliveries.ProgressOf(r.Context(), who, places, wait)}, nil
}

// publishBroadcast publishes one event. If the event is rejected, the request fails.
func (a *API) publishBroadcast(who *access.Caller, r *http.Request, b *newEvent) (publishedEvent, error) {
	if len(b.Channels) > maxPublished {
		return publishedEvent{}, tooMany(len(b.Channels))
	}
	draft, err := a.broadcastOf(who, r, b, 0)
	if err != nil {
		return publishedEvent{}, err
	}
	o := a.cfg.Publisher.PublishAll(r.Context(), []ingest.Broadcast{draft})[0]
	if o.Refused != nil {
		return publishedEvent{}, o.Refused
	}
	return publishedEvent{ID: o.ID, Channels: placesOf(b.Channels, o.Receipts), Warnings: warningsOf(o.Warning)}, nil
}

// publishList publishes a list of events. Each is accepted or rejected independently.
func (a *API) publishList(who *access.Caller, r *http.Request, events []json.RawMessage) ([]publishResult, error) {
	items := make([]publishResult, len(events))
	drafts := make([]ingest.Broadcast, 0, len(events))
	of := make([]int, 0, len(events)) // the index in items of each draft
	count := 0
	for i, raw := range events {
		var b newEvent
		err := decodeStrictly(raw, &b, "channels, ")
		var draft ingest.Broadcast
		if err == nil {
			draft, err = a.broadcastOf(who, r, &b, i)
		} else {
			_ = json.Unmarshal(raw, &b) // continues after an error, so that the result can include the event's id
		}
		count += max(len(b.Channels), 1)
		if err != nil {
			items[i] = publishResult{ID: b.ID, Error: op.ProblemOf(err)}
			continue
		}
		drafts, of = append(drafts, draft), append(of, i)
	}
	if count > maxPublished {
		return nil, tooMany(count)
	}
	for i, o := range a.cfg.Publisher.PublishAll(r.Context(), drafts) {
		item := publishResult{ID: o.ID}
		if o.Refused != nil {
			item.ID, item.Error = cmp.Or(o.ID, drafts[i].ID), o.Refused.Problem()
		} else {
			item.Channels = placesOf(drafts[i].Channels, o.Receipts)
			item.Warnings = warningsOf(o.Warning)
		}
		items[of[i]] = item
	}
	return items, nil
}

func tooMany(n int) error {
	return problem.New(problem.FieldInvalid, "the request publishes %d events, counting each once per channel; the limit is %d", n, maxPublished)
}

// broadcastOf validates the event at the given index of a request and converts it to a broadcast.
func (a *API) broadcastOf(who *access.Caller, r *http.Request, b *newEvent, index int) (ingest.Broadcast, error) {
	if len(b.Payload) == 0 {
		return ingest.Broadcast{}, problem.New(problem.FieldInvalid, "payload is missing")
	}
	for _, channel := range b.Channels {
		if err := visible.ReachChannel(who, channel); err != nil {
			return ingest.Broadcast{}, err
		}
	}
	draft, err := b.draft(who, r)
	if key, given := idempotencyKey(r); given && draft.ID == "" {
		draft.ID = repeatedID(who, key, index, b)
	}
	return ingest.Broadcast{Draft: draft, Channels: b.Channels}, err
}

// repeatedID derives an id for an event that has none, in a request with an idempotency key. A retry derives
// the same id, so the log can deduplicate the events that it already stored.
func repeatedID(who *access.Caller, key string, index int, b *newEvent) string {
	return uuid.NewSHA1(uuid.NameSpaceURL, fmt.Appendf(nil, "%s\x00%s\x00%d\x00%s\x00%s", who.Actor(), key, index, b.Type, b.Payload)).String()
}

func placesOf(channels []string, receipts []ingest.Receipt) []deliveries.Place {
	places := make([]deliveries.Place, len(receipts))
	for i, r := range receipts {
		places[i] = deliveries.Place{Channel: channels[i], Seq: r.Seq, Duplicate: r.Duplicate}
	}
	return places
}

// statusOf returns 200 if the event was a duplicate on every channel, and 202 otherwise.
func statusOf(places []deliveries.Place) int {
	if slices.ContainsFunc(places, func(p deliveries.Place) bool { return !p.Duplicate }) {
		return http.StatusAccepted
	}
	return http.StatusOK
}

// listStatus returns the status for a list, which is 207 if any event was rejected. It also sets Retry-After
// if a rejected event can be retried.
func listStatus(w http.ResponseWriter, items []publishResult) int {
	status, retry := http.StatusOK, 0
	for _, item := range items {
		switch {
		case item.Error != nil:
			status, retry = http.StatusMultiStatus, max(retry, item.Error.Retry)
		case status == http.StatusOK:
			status = statusOf(item.Channels)
		}
	}
	if retry > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(retry))
	}
	return status
}
