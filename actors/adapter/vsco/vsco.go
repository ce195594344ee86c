// Package vsco maintains one calendar entry per wedding, and one contact per client, in VSCO Workspace, formerly Tave.
// It uses the REST API (workspace.vsco.co/api, version v2: ApiKeyAuth, /event, ExternalMapping, Error). The API has no
// idempotency key, so the adapter looks for the wedding's entry before creating one.
//
// The adapter receives no webhooks, because Workspace does not document how its REST hooks are signed. Notes go
// into the entry's description: Workspace notes cannot be looked up by an external ID, so each retry would
// create a duplicate.
package vsco

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/rendering"
	"github.com/wedsync/wedsync/actors/adapter/internal/sample"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wording"
)

func init() { contract.Register(&settings.Vendor{Description: describe(), Read: connect}) }

var (
	_ contract.Exchanger = (*vscoConn)(nil)
	_ contract.Prober    = (*vscoConn)(nil)
)

var sends = []string{
	event.TypeTimelineUpdated, event.TypeWeddingDateChanged, event.TypeBookingConfirmed,
	event.TypeWeddingCancelled, event.TypeBookingCancelled,
}

func describe() contract.Description {
	return contract.Description{
		Vendor:   "vsco",
		Name:     "VSCO Workspace (Tave)",
		Icon:     contract.Icon{Color: "#976a4a", Picture: contract.PictureCamera},
		Category: event.PhotographyCRM,
		Documented: "The REST API v2, at workspace.vsco.co/api. REST hook signatures are not documented, so wedsync accepts no webhooks. " +
			"It is also not documented whether an update preserves omitted fields.",
		Sends:    sends,
		Profiles: true,
		Settings: []contract.Field{
			{Name: "link", Uncalled: true, Label: "Link", Required: true, Example: "https://weddings.example.com/couples", Help: "the URL of a page where the studio can view its weddings, 12 to 255 characters; Workspace stores it with each entry"},
			{Name: "job_id", Label: "Job ID", Example: "01h35ccwymj5ctckp8px1azhg6", Help: "the Workspace job, if this integration is for one wedding; otherwise leave it empty, and link each wedding to its job"},
			{Name: "time_zone", Label: "Time zone", Example: "Europe/Paris", Help: "the studio's time zone as set in Workspace; if empty, entries use the wedding's local time"},
			{Name: "base_url", Label: "API address", Default: "https://workspace.vsco.co/api/v2", Help: "change this only to use a test server"},
		},
		Secrets: []contract.Field{
			{Name: "api_key", Label: "API key", Required: true, Help: "a key with Read/Write permission, from Settings > API Integrations"},
		},
		Samples: sample.Events(sends...),
	}
}

// Size limits of the vendor's fields, in characters (ExternalMapping, Event, Address).
const (
	vscoMaxMapping = 64
	vscoMinLink    = 12
	vscoMaxLink    = 255
	vscoMaxName    = 255
	vscoMaxStreet  = 512
	vscoMaxText    = 8000 // wedsync's own limit: the lookup response includes the description and must fit the read limit
)

func connect(f *settings.Form, _ *event.Integration) contract.Connection {
	c := &vscoConn{
		link:  f.Address("link"),
		jobID: f.Matching("job_id", jobPattern, "a job ID (26 digits and lowercase letters)"),
		base:  strings.TrimSuffix(f.Address("base_url"), "/"),
		key:   settings.First(f.Secret("api_key", settings.CheckToken)),
	}
	c.format = newFormat(c.jobID)
	if f.Text("time_zone") != "" {
		c.zone = f.TimeZone("time_zone")
	}
	if n := utf8.RuneCountInString(c.link); c.link != "" && (n < vscoMinLink || n > vscoMaxLink) {
		f.Problem("settings.link", fmt.Sprintf("has %d characters; 12 to 255 are allowed", n))
	}
	return c
}

// vscoConn is VSCO Workspace bound to one integration.
type vscoConn struct {
	link, jobID, base string
	zone              *time.Location // if nil, each time keeps its own offset
	key               event.Secret
	format            *record.Format
}

// vscoBody is the stored form of a delivery. Call adds the job, the link and the API key.
type vscoBody struct {
	CoupleID string         `json:"coupleId"`
	Event    vscoEvent      `json:"event"`
	Stated   payload.Object `json:"stated,omitempty"` // for the values that the wedding lacks, or that a mapping has set
}

// vscoEvent holds the fields of an entry that wedsync writes (Event). Dates and times are separate, and are in
// the studio's time zone without an offset. An unknown end is omitted.
type vscoEvent struct {
	Name        string          `json:"name"`
	StartDate   string          `json:"startDate"`
	StartTime   string          `json:"startTime"`
	EndDate     json.RawMessage `json:"endDate,omitempty"` // a string, or null to clear the end
	EndTime     json.RawMessage `json:"endTime,omitempty"`
	Location    *vscoLocation   `json:"location,omitempty"`
	Description string          `json:"descriptionHtml"`
	Confirmed   bool            `json:"confirmed,omitempty"`
	JobID       string          `json:"jobId,omitempty"`
	Mappings    []vscoMapping   `json:"externalMappings,omitempty"`
}

type vscoLocation struct {
	Address struct {
		Street string `json:"streetAddress"` // the only writable field that can hold a venue's name
	} `json:"address"`
}

type vscoMapping struct {
	ID  string `json:"id"`
	URL string `json:"url"`
}

// Encode converts an event to a calendar entry. A test gets an entry of its own, because the sample may have a real couple's ID.
func (c *vscoConn) Encode(ev *event.Event) (json.RawMessage, error) {
	if !slices.Contains(sends, ev.Type) {
		return nil, contract.ErrUnsupported
	}
	entry, p, err := c.entryOf(ev)
	if err != nil {
		return nil, err
	}
	b := vscoBody{Event: entry, Stated: c.statedFields(p)}
	if b.CoupleID, err = p.Text(payload.CoupleID); err != nil {
		return nil, err
	}
	if err := checkCouple(b.CoupleID); err != nil && (b.CoupleID != "" || !contract.MayComplete(ev)) {
		return nil, err
	}
	if ev.Test {
		b.CoupleID = testClient
	}
	return payload.WriteJSON(b)
}

// checkCouple returns an *EncodeError unless an entry can be found by a couple's ID.
func checkCouple(id string) error {
	switch {
	case id == "":
		return &contract.EncodeError{Field: payload.CoupleID, Reason: contract.ReasonMissing}
	case utf8.RuneCountInString(id) > vscoMaxMapping:
		return &contract.EncodeError{Field: payload.CoupleID, Reason: "is longer than the 64 characters that VSCO Workspace can look up"}
	}
	return nil
}

// entryOf returns the entry that an event describes, and the event's payload.
func (c *vscoConn) entryOf(ev *event.Event) (e vscoEvent, _ payload.Object, _ error) {
	n, p, err := rendering.NewBuilder(wording.In("en"), nil).Build(ev)
	if err == nil && p.Has(payload.CeremonyTime) {
		err = e.times(p, c.zone)
	}
	if err != nil {
		return e, nil, err
	}
	venue, err := p.Text(payload.Venue)
	if venue != "" {
		e.Location = locationAt(venue)
	}
	e.Name = namePrefix + n.Couple
	if ev.Type == event.TypeWeddingCancelled || ev.Type == event.TypeBookingCancelled {
		e.Name = record.Cancelled.Marked(e.Name)
	}
	e.Name = plain.Shorten(e.Name, vscoMaxName)
	e.Description = asHTML(plain.Shorten(n.Plain(), vscoMaxText))
	e.Confirmed = ev.Type == event.TypeBookingConfirmed
	return e, p, err
}

func locationAt(venue string) *vscoLocation {
	var l vscoLocation
	l.Address.Street = plain.Shorten(plain.OneLine(venue), vscoMaxStreet)
	return &l
}

func asHTML(text string) string { return strings.ReplaceAll(html.EscapeString(text), "\n", "<br>") }

// times sets the start and end in the given zone. A date without a time covers the whole day.
func (e *vscoEvent) times(p payload.Object, zone *time.Location) error {
	start, err := p.NeedMoment(payload.CeremonyTime)
	if err != nil {
		return err
	}
	if zone == nil {
		zone = start.Location()
	}
	clock := func(m event.Moment) (date, at string) {
		if !m.AllDay {
			m.Time = m.In(zone)
		}
		return m.Format(time.DateOnly), m.Format(time.TimeOnly)
	}
	if e.StartDate, e.StartTime = clock(start); start.AllDay {
		e.EndDate, e.EndTime = payload.MustJSON(e.StartDate), payload.MustJSON("23:59:00")
	}
	if !p.Has(payload.EndTime) {
		return nil
	}
	end, err := p.NeedMoment(payload.EndTime)
	if err != nil || end.AllDay { // a date alone gives no end time
		return err
	}
	date, at := clock(end)
	e.EndDate, e.EndTime = payload.MustJSON(date), payload.MustJSON(at)
	return nil
}

// Call builds a request that creates the entry. Exchange turns it into an update if the entry exists.
func (c *vscoConn) Call(d *event.Delivery, _ time.Time) (*event.Call, error) {
	if d.EventType == event.TypeClientProfile {
		return c.profileCall(d)
	}
	stored, err := readStored(d)
	switch {
	case err != nil:
		return nil, err
	case stored.CoupleID == "":
		return nil, checkCouple(stored.CoupleID)
	case stored.Event.StartDate == "" && !strings.HasPrefix(stored.Event.Name, record.Cancelled.Mark()):
		return nil, &contract.EncodeError{Field: payload.CeremonyTime, Reason: contract.ReasonMissing}
	case stored.CoupleID == testClient:
		return c.postEntry(d, stored.Event, testClient, ""), nil
	}
	return c.postEntry(d, stored.Event, stored.CoupleID, c.jobID), nil
}

func readStored(d *event.Delivery) (stored vscoBody, _ error) {
	if err := json.Unmarshal(d.Body, &stored); err != nil || stored.Event.Name == "" {
		return stored, errors.New("the stored body is not a calendar entry; it was not written by this adapter")
	}
	return stored, nil
}

func (c *vscoConn) postEntry(d *event.Delivery, e vscoEvent, client, job string) *event.Call {
	e.JobID = job
	e.Mappings = append([]vscoMapping{{ID: client, URL: c.link}}, e.Mappings...)
	return c.post(d, "/event", e)
}

func (c *vscoConn) post(d *event.Delivery, path string, item any) *event.Call {
	h := c.header()
	h["Content-Type"] = []string{"application/json"}
	h[protocol.HeaderDeliveryID], h[protocol.HeaderEventID], h[protocol.HeaderEventType] = []string{d.ID}, []string{d.EventID}, []string{d.EventType}
	return &event.Call{HTTP: &event.HTTPCall{Method: http.MethodPost, URL: c.base + path, Header: h, Body: payload.MustJSON(item)}}
}

func (c *vscoConn) header() http.Header {
	return http.Header{"Accept": {"application/json"}, "X-Api-Key": {c.key.Reveal()}}
}

// Probe requests the smallest possible page of entries.
func (c *vscoConn) Probe(time.Time) (*event.Call, error) {
	return &event.Call{HTTP: &event.HTTPCall{Method: http.MethodGet, URL: c.base + "/event?pageSize=10", Header: c.header()}}, nil
}

// Exchange performs a call without a stored wedding, so it updates the couple's first entry.
func (c *vscoConn) Exchange(ctx context.Context, call *event.Call, now time.Time, do contract.Doer) *event.Answer {
	return c.ExchangeFor(ctx, call, nil, now, do)
}

// ExchangeFor looks for the entry or contact and updates it if it exists. This keeps a retry after a lost response from creating a
// duplicate. w may be nil.
func (c *vscoConn) ExchangeFor(ctx context.Context, call *event.Call, w *record.Wedding, _ time.Time, do contract.Doer) *event.Answer {
	if call.HTTP.Method != http.MethodPost {
		return do(ctx, call)
	}
	var item writable = new(vscoEvent)
	if strings.HasSuffix(call.HTTP.URL, vscoAddressBook) {
		item = new(vscoPerson)
	}
	var sent vscoRecord
	if json.Unmarshal(call.HTTP.Body, item) != nil || json.Unmarshal(call.HTTP.Body, &sent) != nil || len(sent.Mappings) == 0 {
		return &event.Answer{Err: fmt.Errorf("%w: the request contains no calendar entry or contact", errLookup)}
	}
	client := sent.Mappings[0].ID
	all, refused := c.lookUp(ctx, call.HTTP.URL, client, item.search(client), do)
	found := first(all)
	if refused == nil && w != nil {
		found, refused = c.entryFor(ctx, w, client, all, do)
	}
	if refused != nil {
		return refused
	}
	if entry, ok := item.(*vscoEvent); ok && found == nil && entry.StartDate == "" {
		return &event.Answer{Status: http.StatusOK} // there is no entry to mark
	}
	if found == nil {
		return do(ctx, call)
	}
	item.overwrite(found)
	update := *call.HTTP
	update.Method, update.URL, update.Body = http.MethodPut, call.HTTP.URL+"/"+found.ID, payload.MustJSON(item)
	return do(ctx, &event.Call{HTTP: &update, Recipient: call.Recipient})
}

// writable is a calendar entry or a contact, as Call sends it.
type writable interface {
	// search returns the query that finds the client's record.
	search(client string) url.Values
	// overwrite turns the record into an update of an existing one. It omits the mappings, which "can not be updated
	// currently" (ExternalMapping).
	overwrite(found *vscoRecord)
}

// vscoRecord holds the fields that a lookup reads from an entry or a contact.
type vscoRecord struct {
	ID          string        `json:"id"`
	Name        string        `json:"name"`
	JobID       string        `json:"jobId"`
	Description string        `json:"descriptionHtml"`
	Location    *vscoLocation `json:"location"`
	Confirmed   bool          `json:"confirmed"`
	StartDate   string        `json:"startDate"`
	StartTime   string        `json:"startTime"`
	EndDate     string        `json:"endDate"`
	EndTime     string        `json:"endTime"`
	Mappings    []vscoMapping `json:"externalMappings"`
}

func (r *vscoRecord) mappedTo(id string) bool {
	return slices.ContainsFunc(r.Mappings, func(m vscoMapping) bool { return m.ID == id })
}

func first(all []vscoRecord) *vscoRecord {
	if len(all) == 0 {
		return nil
	}
	return &all[0]
}

func (e *vscoEvent) search(client string) url.Values {
	return url.Values{"externalMappingId": {client}, "pageSize": {"10"}}
}

// lookUp returns the records that are mapped to the client. If the lookup fails, it
// returns the response, whose Err wraps errLookup. Hidden records are included, because they would otherwise
// be created again on every delivery.
func (c *vscoConn) lookUp(ctx context.Context, collection, client string, query url.Values, do contract.Doer) (all []vscoRecord, refused *event.Answer) {
	query.Set("includeHidden", "true")
	answer := *do(ctx, &event.Call{HTTP: &event.HTTPCall{
		Method: http.MethodGet, URL: collection + "?" + query.Encode(), Header: c.header(),
	}})
	var found struct {
		Items []vscoRecord `json:"items"`
	}
	cause := answer.Err
	switch {
	case cause != nil:
	case answer.Status != http.StatusOK:
		cause = fmt.Errorf("status %d", answer.Status)
	case json.Unmarshal(answer.Body, &found) != nil || found.Items == nil:
		cause = errors.New("the response is not a list of entries")
	}
	for _, item := range found.Items {
		switch mine := item.mappedTo(client); {
		case cause != nil:
		case mine && protocol.IsCode(item.ID):
			all = append(all, item)
		case mine:
			cause = errors.New("the entry found has no usable id")
		case !query.Has("email"): // several contacts can share an email address
			cause = errors.New("the entry found belongs to another couple") // never overwrite it
		}
	}
	if cause == nil {
		return all, nil
	}
	answer.Err = fmt.Errorf("%w: %w", errLookup, cause)
	return nil, &answer
}

// errLookup reports that a call was not sent because the lookup for an existing record failed. It is wrapped with the cause.
var errLookup = errors.New("look-up")

// Classify uses the status. The detail is the vendor's error body {type, title, detail, status}.
func (c *vscoConn) Classify(d *event.Delivery, a *event.Answer) contract.Verdict {
	v := protocol.ByStatus(a)
	if missed := errors.Is(a.Err, errLookup); missed && v.Kind == contract.KindDelivered {
		v = contract.Verdict{Kind: contract.KindRetry, Fault: true, Reason: "unexpected_answer"}
	} else if missed && a.Status == http.StatusNotFound {
		v.Kind, v.Fault = contract.KindRetry, true // the server may be restarting
	} else if missed && v.Kind == contract.KindDead {
		v.Kind = contract.KindPause // a rejected lookup affects every delivery
	}
	if v.Kind == contract.KindDelivered {
		v.Kept = protocol.ProfileOutcome(d, a)
	} else if v.Detail == "" && a.Status != 0 {
		v.Detail = protocol.Detail(string(a.Body), c.key.Reveal())
	}
	return v
}
