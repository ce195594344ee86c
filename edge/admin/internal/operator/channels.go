package operator

import (
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/channels"
)

const (
	channelsPath = "/admin/channels"
	channelPath  = "/admin/channel"
)

func (h *Handler) routeChannels(s *site.Router) {
	s.Page(site.Page{Path: channelsPath, Name: "Channels", Icon: "channel", Group: site.IntegrationsGroup, Scope: access.ChannelsRead, Show: h.channels})
	s.Page(site.Page{Path: channelPath + "/{name}", Under: channelsPath, Scope: access.ChannelsRead, Show: h.channel})
	s.Endpoint("GET "+channelPath+"/{name}/token", h.sendToken)
}

func channelURL(name string) string { return channelPath + "/" + url.PathEscape(name) }

// eventURL returns a link that opens an event in its channel's history, as long as the event is recent enough.
func eventURL(channel, id string) string {
	return channelURL(channel) + "?event=" + url.QueryEscape(id) + "#the-event"
}

// channelsView is the view model of the channel search.
type channelsView struct {
	pattern string
	found   []channels.FoundChannel
	wrong   string // why the pattern is invalid
}

func (h *Handler) channels(v *site.Visit) (site.Screen, error) {
	c := channelsView{pattern: v.Trimmed("q")}
	pattern := c.pattern
	if pattern == "" || strings.HasSuffix(pattern, ":") { // a prefix
		pattern += "**"
	}
	var err error
	c.found, err = op.Items(v.Channels.Find(v.Context(), channels.Filter{Pattern: pattern}))
	if p := problem.Of(err); err != nil && p.Code == problem.FieldInvalid {
		c.wrong, err = p.Detail, nil
	}
	return site.Screen{Title: "Channels", Body: channelsBody(&c), Live: []site.Part{{ID: "channels", Body: channelsTable(&c)}}}, err
}

const (
	historyShown = 50   // events per page of a channel's history
	historyMost  = 1000 // only this many of the latest events can be paged through
)

// channelView is the view model of one channel.
type channelView struct {
	name    string
	page    int    // page 1 has the newest events
	pages   int    // number of pages known so far
	wanted  string // ID of the event to open, if any
	events  []shownEvent
	present event.Presence
	absent  string // why presence is unavailable
}

// shownEvent is an event as the history shows it.
type shownEvent struct {
	Seq        uint64          `json:"-"`
	ID         string          `json:"id"`
	Type       string          `json:"type"`
	Source     string          `json:"source"`
	AcceptedAt time.Time       `json:"acceptedAt"`
	Payload    json.RawMessage `json:"payload"`
}

func (h *Handler) channel(v *site.Visit) (site.Screen, error) {
	c := channelView{name: v.PathValue("name"), wanted: v.Query("event")}
	c.page, _ = v.PageOf(historyMost, historyShown)
	read := min(c.page*historyShown+1, historyMost) // the extra event shows whether there is another page
	if c.wanted != "" {
		read = historyMost
	}
	logged, err := v.Channels.History(v.Context(), channels.HistoryInput{Name: c.name, Limit: read})
	if err != nil {
		return site.Screen{}, err
	}
	if c.wanted != "" {
		if at := indexOfEvent(logged.Events, c.wanted); at >= 0 { // turn to its page
			c.page = (len(logged.Events)-1-at)/historyShown + 1
		}
	}
	c.fill(logged.Events)
	if c.present, err = v.Channels.Presence(v.Context(), channels.Ref{Name: c.name}); err != nil {
		c.absent = problem.Of(err).Detail
	}
	return site.Screen{Title: c.name, Body: channelBody(v, &c), Live: []site.Part{{ID: "history", Body: historyPart(v, &c)}, {ID: "present", Body: presentPart(&c)}}}, nil
}

// indexOfEvent returns the position of the event with an ID, or -1.
func indexOfEvent(logged []channels.Logged, id string) int {
	return slices.IndexFunc(logged, func(e channels.Logged) bool {
		var head struct{ ID string }
		return json.Unmarshal(e.Event, &head) == nil && head.ID == id
	})
}

// fill copies the current page's events into the view, newest first.
func (c *channelView) fill(logged []channels.Logged) {
	c.pages = max(1, (len(logged)+historyShown-1)/historyShown)
	c.page = min(c.page, c.pages)
	end := max(len(logged)-(c.page-1)*historyShown, 0)
	for _, e := range slices.Backward(logged[max(end-historyShown, 0):end]) {
		one := shownEvent{Seq: e.Seq}
		if json.Unmarshal(e.Event, &one) != nil {
			one.Type = "(unreadable)"
		}
		c.events = append(c.events, one)
	}
}

// url returns the URL of a page of the channel's history.
func (c *channelView) url(page int) string {
	return channelURL(c.name) + "?page=" + strconv.Itoa(page)
}

// sendToken sends the token with which the live tail subscribes to the channel.
func (h *Handler) sendToken(w http.ResponseWriter, v *site.Visit) {
	token, err := v.Channels.Listen(v.Context(), v.PathValue("name"))
	if err != nil {
		problem.Write(w, v.Request, problem.Of(err))
		return
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	_, _ = io.WriteString(w, token.Reveal())
}

// weddingOfChannel returns the ID in a couple's channel, or "".
func weddingOfChannel(channel string) string {
	if names := (&event.Event{Channel: channel}).WeddingNames(nil); len(names) > 0 {
		return site.UnambiguousID(names[0])
	}
	return ""
}
