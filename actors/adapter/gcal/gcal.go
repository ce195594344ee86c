// Package gcal keeps a person's weddings in a Google calendar, with the Calendar API v3. It needs only the scope for the
// calendars that it has created.
//
// An entry's ID is derived from its wedding and its day, so a retry cannot create a second one. Each entry also has its
// wedding's tag as a private property, by which the entries that are no longer wanted are found.
//
// Two cases need manual work. If the response to a calendar's creation is lost, an empty calendar remains in the account.
// If two suppliers use one Google account and one disconnects, the other must connect again.
package gcal

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/grant"
	"github.com/wedsync/wedsync/actors/adapter/internal/oauth"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/sample"
	"github.com/wedsync/wedsync/actors/adapter/internal/settings"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wording"
)

const (
	// Vendor is the vendor's ID.
	Vendor = "google-calendar"
	// TypeErased is the type of a system event whose payload is a body that removes a wedding's entries.
	TypeErased = "calendar.erased"

	apiHost = "https://www.googleapis.com"
)

func init() {
	contract.Register(&settings.Vendor{Read: connect, Description: contract.Description{
		Vendor:     Vendor,
		Name:       "Google Calendar",
		Icon:       contract.Icon{Color: "#3b78d8", Picture: "M4 6h16v14H4zM4 10h16M8 3v4M16 3v4"},
		Category:   event.CalendarSync,
		Documented: "The Calendar API v3 and OAuth 2.0, at developers.google.com/workspace/calendar. The adapter has not been run against Google itself.",
		Settings: []contract.Field{
			{Name: "calendar_id", Label: "Calendar ID", Required: true, Example: "c_1a2b@group.calendar.google.com", Help: "the calendar to write to; suppliers get one by connecting in the portal"},
			{Name: "language", Label: "Language", Default: "en", Help: "the language of the entries: en, fr, de, es or it"},
			{Name: "client_id", Label: "Client ID", Help: "the OAuth client that the refresh token belongs to; if empty, the client in portal.google"},
			{Name: "base_url", Label: "API address", Default: apiHost, Help: "change this only to use a test server"},
		},
		Secrets: []contract.Field{
			{Name: "refresh_token", Label: "Refresh token", Required: true, Help: "a token with access to the calendar's events; the scope calendar.events is enough"},
			{Name: "client_secret", Label: "Client secret", Help: "the secret of the client in client_id"},
		},
		// An attempt makes about three requests, and Google's default quota is 600 a minute for each user. An owner may take
		// weeks to connect again.
		Limits:  event.Limits{MaxInFlight: 1, PerSecond: 2, Burst: 20, ParkLimit: event.Duration(30 * 24 * time.Hour)},
		Samples: sample.Events(event.TypeTimelineUpdated),
	}})
}

func connect(f *settings.Form, _ *event.Integration) contract.Connection {
	c := &conn{
		calendar: f.Matching("calendar_id", `^[\w@#+-][\w@#+.-]{0,254}$`, "a calendar ID"),
		words:    wording.In(f.OneOf("language", wording.Languages()...)),
		refresh:  settings.First(f.Secret("refresh_token", settings.CheckToken)),
	}
	own := contract.OAuthClient{
		ID:     f.Matching("client_id", `^[!-~]{1,200}$`, "a valid client ID; copy it again"),
		Secret: settings.First(f.Secret("client_secret", settings.CheckToken)),
	}
	if base := f.Address("base_url"); base != apiHost {
		own.URL = base
	}
	if own.ID != "" && !f.Given("client_secret") {
		f.Problem("secrets.client_secret", "is required with a client_id")
	}
	c.UseClient(own)
	return c
}

// conn is Google Calendar bound to one integration.
type conn struct {
	calendar string
	words    *wording.Catalog
	refresh  event.Secret
	client   contract.OAuthClient // only the node's has Do
	tokens   *oauth.Tokens
}

var (
	_ contract.Calendar     = (*conn)(nil)
	_ contract.RecordWriter = (*conn)(nil)
)

// UseClient implements contract.Calendar.
func (c *conn) UseClient(client contract.OAuthClient) {
	if c.client.ID == "" {
		c.client, c.tokens = client, oauth.New(address(client, tokenHost, "/token"), client.ID, client.Secret, time.Hour)
		c.tokens.Refresh = c.refresh
	}
}

// UseTokenSource makes the connection share its tokens through source.
func (c *conn) UseTokenSource(source grant.TokenSource) { c.tokens.UseSource(source) }

// address returns the URL of a path at one of Google's hosts, or at the client's test server.
func address(client contract.OAuthClient, host, path string) string {
	return strings.TrimSuffix(cmp.Or(client.URL, host), "/") + path
}

// url returns the address of the calendar, followed by path.
func (c *conn) url(path string) string {
	return address(c.client, apiHost, "/calendar/v3/calendars/"+url.PathEscape(c.calendar)+path)
}

// body is the stored form of a delivery. Its entries replace all that have one of its tags.
type body struct {
	Tags    []string `json:"tags"`
	Entries []entry  `json:"entries"`
}

// entry holds the fields of an Event resource that wedsync writes. A patch sets them all, and leaves the owner's color and
// reminders alone.
type entry struct {
	ID           string `json:"id"` // in a body, it lacks the generation; see session.insert
	Status       string `json:"status"`
	Summary      string `json:"summary"`
	Location     string `json:"location"`
	Description  string `json:"description"`
	Transparency string `json:"transparency"`
	Start        moment `json:"start"`
	End          moment `json:"end"`

	Properties map[string]map[string]string `json:"extendedProperties"`
}

// moment is an EventDateTime. The unused field is null, which clears it in a patch.
type moment struct {
	Date     *string `json:"date"`
	DateTime *string `json:"dateTime"`
}

// Limits on an entry's texts, in characters. Google cuts off longer ones without an error.
const (
	maxLine   = 1000
	maxAgenda = 6000
)

// tagProperty is the name of the private property that holds a wedding's tag.
const tagProperty = "wedsync"

// hash returns a text that is valid in an event ID, which may have only the characters a-v and 0-9.
func hash(text string) string { return fmt.Sprintf("%.16x", sha256.Sum256([]byte(text))) }

// Encode describes the wedding from the event alone. Only tests and previews use that; see contract.Calendar.
func (c *conn) Encode(ev *event.Event) (json.RawMessage, error) {
	p, err := payload.Read(ev)
	switch {
	case err != nil:
		return nil, err
	case ev.Type == TypeErased && ev.Source == event.SystemSource:
		return ev.Payload, nil
	}
	w := &event.WeddingSummary{
		Couple: p.Scalar(payload.CoupleName), Start: p.Scalar(payload.CeremonyTime), End: p.Scalar(payload.EndTime), Place: p.Scalar(payload.Venue),
	}
	if ev.Test { // the sample's ID could be a real wedding's
		w.Couple = "Test: " + w.Couple
		return c.EncodeWedding([]string{"\x00test"}, w)
	}
	if id := ev.Wedding(nil); id != "" {
		return c.EncodeWedding([]string{id}, w)
	}
	return c.EncodeWedding(nil, nil)
}

// EncodeWedding implements contract.Calendar. The entries are those of the portal's calendar feed.
func (c *conn) EncodeWedding(keys []string, w *event.WeddingSummary) (json.RawMessage, error) {
	b := body{Tags: collect.Map(keys, hash)}
	if w != nil {
		for _, day := range w.Calendar() {
			if start, err := event.ReadMoment(day.Start); err == nil && !day.Off {
				b.Entries = append(b.Entries, c.entry(b.Tags[0], w, day, start))
			}
		}
	}
	return payload.WriteJSON(b)
}

// html escapes a description, which Google reads as HTML.
var html = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "\n", "<br>")

func (c *conn) entry(tag string, w *event.WeddingSummary, day event.CalendarEntry, start event.Moment) entry {
	e := entry{
		ID: hash(fmt.Sprint(tag, " ", day.Day)), Status: "confirmed", Transparency: "opaque",
		Summary: cmp.Or(w.Couple, c.words.Say("Wedding")), Location: plain.Shorten(plain.OneLine(day.Place), maxLine),
		Properties: map[string]map[string]string{"private": {tagProperty: tag}},
	}
	switch { // the status "cancelled" would delete the entry
	case w.Cancelled || w.Withdrawn:
		e.Summary, e.Transparency = c.words.Say("Cancelled|wedding")+": "+e.Summary, "transparent"
	case w.Start == "":
		e.Summary, e.Transparency = c.words.Say("Postponed")+": "+e.Summary, "transparent"
	case w.Sheet != nil:
		e.Description = html.Replace(plain.Shorten(protocol.Agenda(w.Sheet.Lines, start.Format(time.DateOnly), c.words), maxAgenda))
	}
	e.Summary = plain.Shorten(plain.OneLine(e.Summary), maxLine)
	end := protocol.EntryEnd(start, day.End)
	if start.AllDay {
		e.Start.Date, e.End.Date = new(start.Format(time.DateOnly)), new(end.Format(time.DateOnly))
		return e
	}
	e.Start.DateTime, e.End.DateTime = new(start.Format(time.RFC3339)), new(end.Format(time.RFC3339))
	return e
}

var format = record.Format{Facts: []string{
	record.FactCouple, record.FactStart, record.FactEnd, record.FactTimeZone, record.FactPlace, record.FactRoom, record.FactAddress,
	record.FactSchedule, record.FactStatus,
}}

// Format implements contract.RecordWriter.
func (c *conn) Format() *record.Format { return &format }

// CallFor implements contract.RecordWriter. A wedding that the calendar's owner has left loses its entries.
func (c *conn) CallFor(d *event.Delivery, w *record.Wedding, now time.Time) (_ *event.Call, err error) {
	if !w.Sheet.ShapesCalendar() {
		w.Omitted[record.FactSchedule] = record.ReasonNoField
	}
	own := *d
	if own.Body, err = c.EncodeWedding(w.Keys, w.Summary()); err != nil {
		return nil, err
	}
	return c.Call(&own, now)
}

// Call wraps the stored body, from which Exchange derives the actual requests.
func (c *conn) Call(d *event.Delivery, _ time.Time) (*event.Call, error) {
	var b body
	if err := json.Unmarshal(d.Body, &b); err != nil {
		return nil, errors.New("the stored body is not a list of calendar entries; it was not written by this adapter")
	}
	if len(b.Tags) == 0 {
		return nil, fmt.Errorf("%w: the event is not about a wedding", contract.ErrUnsupported)
	}
	return &event.Call{HTTP: &event.HTTPCall{Method: http.MethodPost, URL: c.url("/events"), Header: http.Header{protocol.HeaderDeliveryID: {d.ID}}, Body: d.Body}}, nil
}

// Probe lists one of the calendar's entries.
func (c *conn) Probe(time.Time) (*event.Call, error) {
	return &event.Call{HTTP: &event.HTTPCall{Method: http.MethodGet, URL: c.url(probePath)}}, nil
}
