package gcal

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/oauth"
	"github.com/wedsync/wedsync/actors/adapter/internal/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

var (
	errNoClient   = errors.New("this node has no Google client; set portal.google.clientId and portal.google.clientSecret")
	errNoCalendar = errors.New("the calendar no longer exists; its owner must connect it again")
	errUnreadable = errors.New("the response cannot be read")
)

// generations limits the IDs that are tried for one entry.
const generations = 10

// session sends the requests of one attempt. Its methods return the last response, which is the first that failed, if any.
type session struct {
	*conn
	send func(method, address, etag string, content any) *event.Answer
}

func (c *conn) session(ctx context.Context, header http.Header, now time.Time, do contract.Doer) session {
	return session{c, func(method, address, etag string, content any) *event.Answer {
		if c.client.ID == "" {
			return &event.Answer{Err: errNoClient}
		}
		call := &event.HTTPCall{Method: method, URL: address, Header: http.Header{}}
		maps.Copy(call.Header, header)
		if etag != "" { // so that a request that has timed out cannot overwrite a later one
			call.Header.Set("If-Match", etag)
		}
		if content != nil {
			call.Header.Set("Content-Type", "application/json")
			call.Body, _ = json.Marshal(content) // it has only strings
		}
		return c.tokens.Exchange(ctx, &event.Call{HTTP: call}, now, do)
	}}
}

func succeeded(a *event.Answer) bool { return a.Err == nil && a.Status/100 == 2 }

// onCalendar sends a request about the calendar as a whole, for which "not found" can only mean the calendar.
func (s session) onCalendar(method, path string) *event.Answer {
	a := s.send(method, s.url(path), "", nil)
	if a.Err == nil && (a.Status == http.StatusNotFound || a.Status == http.StatusGone) {
		a.Err = errNoCalendar
	}
	return a
}

// Exchange makes the calendar have exactly the entries in the call's body.
func (c *conn) Exchange(ctx context.Context, call *event.Call, now time.Time, do contract.Doer) *event.Answer {
	s := c.session(ctx, call.HTTP.Header, now, do)
	var b body
	if json.Unmarshal(call.HTTP.Body, &b) != nil { // a probe
		return s.onCalendar(http.MethodGet, "")
	}
	found, a := s.list(b.Tags)
	for _, e := range b.Entries {
		if !succeeded(a) {
			break
		}
		at := slices.IndexFunc(found, func(old listed) bool { return strings.HasPrefix(old.ID, e.ID) })
		if at < 0 {
			a = s.insert(e)
			continue
		}
		e.ID = found[at].ID
		a = s.patch(e.ID, found[at].ETag, e)
		found = slices.Delete(found, at, at+1)
	}
	for _, old := range found {
		if succeeded(a) { // a deleted entry stays in the trash, so it loses its texts too
			a = s.patch(old.ID, "", map[string]string{"status": "cancelled", "summary": "", "location": "", "description": ""})
		}
	}
	return a
}

// listed identifies an entry that has not been deleted.
type listed struct{ ID, ETag string }

// list returns the entries with any of the tags.
func (s session) list(tags []string) (all []listed, a *event.Answer) {
	for _, tag := range tags {
		query := url.Values{"privateExtendedProperty": {tagProperty + "=" + tag}, "fields": {"items(id,etag),nextPageToken"}}
		for more := true; more; {
			var page struct {
				Items         []listed
				NextPageToken string
			}
			if a = s.onCalendar(http.MethodGet, "/events?"+query.Encode()); succeeded(a) && json.Unmarshal(a.Body, &page) != nil {
				a.Err = errUnreadable
			}
			if !succeeded(a) {
				return nil, a
			}
			query.Set("pageToken", page.NextPageToken)
			all, more = append(all, page.Items...), page.NextPageToken != ""
		}
	}
	return all, cmp.Or(a, &event.Answer{Err: errUnreadable})
}

// insert adds an entry that is not listed. If its ID is taken, the entry has been deleted or has only just been added, so
// insert restores it. Google sometimes refuses that, and the entry then gets the ID of its next generation.
func (s session) insert(e entry) (a *event.Answer) {
	base := e.ID
	for generation := range generations {
		e.ID = base + strconv.Itoa(generation)
		if a = s.send(http.MethodPost, s.url("/events"), "", e); a.Status != http.StatusConflict {
			break
		}
		a = s.patch(e.ID, "", e)
		if refused := failureOf(a).Reason == "forbidden"; !refused && a.Status != http.StatusNotFound && a.Status != http.StatusGone {
			break
		}
	}
	return a
}

func (s session) patch(id, etag string, content any) *event.Answer {
	return s.send(http.MethodPatch, s.url("/events/"+url.PathEscape(id)), etag, content)
}

// failure is the first error in a response (developers.google.com/workspace/calendar/api/guides/errors).
type failure struct{ Domain, Reason, Message string }

func failureOf(a *event.Answer) failure {
	var body struct{ Error struct{ Errors []failure } }
	if json.Unmarshal(a.Body, &body) != nil || len(body.Error.Errors) == 0 {
		return failure{}
	}
	return body.Error.Errors[0]
}

// Classify uses the status and Google's error.
func (c *conn) Classify(_ *event.Delivery, a *event.Answer) contract.Verdict {
	v, f := protocol.ByStatus(a), failureOf(a)
	switch {
	case errors.Is(a.Err, errNoClient):
		return contract.Verdict{Kind: contract.KindPause, Reason: event.ReasonMisconfigured, Detail: a.Err.Error()}
	case errors.Is(a.Err, errNoCalendar):
		return contract.Verdict{Kind: contract.KindPause, Reason: event.ReasonCalendarDeleted, Detail: a.Err.Error()}
	case errors.Is(a.Err, oauth.ErrNoToken):
		if v = c.tokens.Verdict(a); v.Reason == "invalid_grant" {
			v.Reason, v.Detail = event.ReasonRevoked, "the access has been revoked or has expired; the calendar's owner must connect it again"
		}
		return v
	case v.Kind == contract.KindDelivered && a.Err != nil: // further requests may have been left out
		return contract.Verdict{Kind: contract.KindRetry, Fault: true, Reason: "unexpected_answer"}
	case v.Kind == contract.KindDelivered:
		return v
	case a.Status == http.StatusForbidden && f.Domain == "usageLimits" && f.Reason != "accessNotConfigured":
		v = contract.Verdict{Kind: contract.KindRetry, Reason: "rate_limited", RetryAfter: protocol.RetryAfter(a), Throttled: true}
	case slices.Contains([]int{http.StatusNotFound, http.StatusConflict, http.StatusGone, http.StatusPreconditionFailed}, a.Status):
		v.Kind = contract.KindRetry // the entry has changed since it was listed
	}
	v.Detail = cmp.Or(v.Detail, protocol.Detail(f.Reason+" "+f.Message))
	return v
}
