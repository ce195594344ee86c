package admin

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
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

const (
	channelsPath = "/admin/channels"
	channelPath  = "/admin/channel"
)

func (a *Admin) routeChannels(s *site) {
	s.page(page{path: channelsPath, name: "Channels", icon: "channel", group: integrationsGroup, scope: access.ChannelsRead, show: a.channels})
	s.page(page{path: channelPath + "/{name}", under: channelsPath, scope: access.ChannelsRead, show: a.channel})
	s.endpoint("GET "+channelPath+"/{name}/token", a.sendToken)
}

func channelURL(name string) string { return channelPath + "/" + url.PathEscape(name) }

// eventURL returns a link that opens an event in its channel's history, as long as the event is recent enough.
func eventURL(channel, id string) string {
	return channelURL(channel) + "?event=" + url.QueryEscape(id) + "#the-event"
}

// channelsView is the view model of the channel search.
type channelsView struct {
	pattern string
	found   []api.Channel
	wrong   string // why the pattern is invalid
}

func (a *Admin) channels(v *visit) (screen, error) {
	c := channelsView{pattern: v.trimmed("q")}
	pattern := c.pattern
	if pattern == "" || strings.HasSuffix(pattern, ":") { // a prefix
		pattern += "**"
	}
	var err error
	c.found, err = v.Channels(v.Context(), pattern)
	if p := problem.Of(err); err != nil && p.Code == problem.FieldInvalid {
		c.wrong, err = p.Detail, nil
	}
	return screen{title: "Channels", body: channelsBody(&c), live: []part{{"channels", channelsTable(&c)}}}, err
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

func (a *Admin) channel(v *visit) (screen, error) {
	c := channelView{name: v.PathValue("name"), wanted: v.query("event")}
	c.page, _ = v.pageOf(historyMost, historyShown)
	read := min(c.page*historyShown+1, historyMost) // the extra event shows whether there is another page
	if c.wanted != "" {
		read = historyMost
	}
	logged, err := v.History(v.Context(), c.name, read)
	if err != nil {
		return screen{}, err
	}
	if c.wanted != "" {
		if at := indexOfEvent(logged, c.wanted); at >= 0 { // turn to its page
			c.page = (len(logged)-1-at)/historyShown + 1
		}
	}
	c.fill(logged)
	if c.present, err = v.Presence(v.Context(), c.name); err != nil {
		c.absent = problem.Of(err).Detail
	}
	return screen{title: c.name, body: channelBody(v, &c), live: []part{{"history", historyPart(v, &c)}, {"present", presentPart(&c)}}}, nil
}

// indexOfEvent returns the position of the event with an ID, or -1.
func indexOfEvent(logged []api.Logged, id string) int {
	return slices.IndexFunc(logged, func(e api.Logged) bool {
		var head struct{ ID string }
		return json.Unmarshal(e.Event, &head) == nil && head.ID == id
	})
}

// fill copies the current page's events into the view, newest first.
func (c *channelView) fill(logged []api.Logged) {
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
func (a *Admin) sendToken(w http.ResponseWriter, v *visit) {
	token, err := v.Listen(v.Context(), v.PathValue("name"))
	if err != nil {
		problem.Write(w, v.Request, problem.Of(err))
		return
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	_, _ = io.WriteString(w, token.Reveal())
}
