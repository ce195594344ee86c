package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"iter"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// Wedding holds a wedding's current facts. It is also the payload on the channel wedsync:wedding:{id}.
type Wedding struct {
	ID         string          `json:"id"`
	Aliases    []string        `json:"aliases,omitempty"`   // the wedding's other IDs
	WeddingID  string          `json:"weddingId,omitempty"` // the ID that events give as weddingId, if it is known
	CoupleIDs  []string        `json:"coupleIds,omitempty"` // the IDs that events give as coupleId, if they are known
	Version    uint64          `json:"version"`             // rises with each change of a fact
	ChangedAt  time.Time       `json:"changedAt"`
	Couple     string          `json:"couple"`
	Start      string          `json:"start,omitempty"` // a local time with its UTC offset, or a date
	End        string          `json:"end,omitempty"`
	TimeZone   string          `json:"timeZone,omitempty"`
	Place      string          `json:"place,omitempty"`
	Room       string          `json:"room,omitempty"`
	GuestCount *int            `json:"guestCount,omitempty"`
	Capacity   *int            `json:"capacity,omitempty"`
	Schedule   json.RawMessage `json:"schedule,omitempty"`  // a list, as vendors get it; RunSheet has its items
	Status     string          `json:"status"`              // planned or cancelled
	Postponed  bool            `json:"postponed,omitempty"` // the start has been cleared, and there is no new one yet
	Cleared    []string        `json:"cleared,omitempty"`   // the facts that have had a value, and now have none
	Bookings   []Booking       `json:"bookings,omitempty"`
	RunSheet   RunSheet        `json:"runSheet,omitzero"`

	Facts     map[string]Fact `json:"facts,omitempty"`
	Conflicts []Conflict      `json:"conflicts,omitempty"` // only for the product's own callers
	Problems  []FactProblem   `json:"problems,omitempty"`  // only for the product's own callers
	Unread    int             `json:"unread,omitempty"`    // the number of unread remarks; only for the product's own callers

	Unreviewed *Gap `json:"unreviewed,omitempty"` // set from a restore until the review; only for the product's own callers
}

// Gap is a period whose changes and answers were lost, because a backup was restored.
type Gap struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}

// Booking is a supplier's engagement for a wedding.
type Booking struct {
	ID          string `json:"id"`
	Status      string `json:"status"` // confirmed or cancelled
	Participant string `json:"participant,omitempty"`
}

// Fact holds the origin and the previous value of one fact.
type Fact struct {
	Value    json.RawMessage `json:"value"`
	Previous json.RawMessage `json:"previous,omitempty"`
	Source   string          `json:"source"`
	At       time.Time       `json:"at"`
}

// Conflict is a disagreement about a fact.
type Conflict struct {
	Fact        string    `json:"fact"`
	Kind        string    `json:"kind"` // overwritten, disputed, over_capacity, or contradicts, which can only be dismissed
	Value       string    `json:"value"`
	Source      string    `json:"source"`
	OtherValue  string    `json:"otherValue"` // the value that was replaced or proposed, or the capacity
	OtherSource string    `json:"otherSource"`
	At          time.Time `json:"at"`
	Participant string    `json:"participant,omitempty"` // who moved or cancelled the wedding, or proposed the other value
}

// FactProblem is something wrong with a wedding's data, for the planner to look into.
type FactProblem struct {
	Fact   string    `json:"fact"` // or else what the problem is about, such as participants
	Detail string    `json:"detail"`
	Source string    `json:"source"`
	At     time.Time `json:"at"`
	Kind   string    `json:"kind"`           // unreadable, unlikely_date, limit, mixed, unreviewed or vacancy
	Role   string    `json:"role,omitempty"` // for a vacancy
}

func weddingPath(id string) string { return "/api/weddings/" + url.PathEscape(id) }

// Wedding returns the wedding with the given ID or alias. If there is none, the error is a *Problem with status 404.
//
// If a wedding and another couple have the same ID, it names the wedding. Here and in the other methods, the forms
// "wedding:8" and "couple:8" say which is meant.
func (c *Client) Wedding(ctx context.Context, id string) (w Wedding, err error) {
	return get[Wedding](ctx, c, weddingPath(id), nil)
}

// WeddingQuery selects weddings. All fields are optional.
type WeddingQuery struct {
	From, To string // the first and the last local date, such as 2027-06-12
	Name     string // words from the couple's name; case and accents are ignored
	Limit    int    // the size of a page; default 100
	After    string // the Next of the previous page
}

// WeddingPage is one page of a list of weddings.
type WeddingPage struct {
	Items []ListedWedding `json:"items"`
	Next  string          `json:"next,omitempty"` // empty on the last page
}

// ListedWedding is a wedding in a list.
type ListedWedding struct {
	ID         string `json:"id"`
	Couple     string `json:"couple"`
	Start      string `json:"start,omitempty"`
	End        string `json:"end,omitempty"`
	Status     string `json:"status"`
	Version    uint64 `json:"version"`
	Place      string `json:"place,omitempty"`
	GuestCount *int   `json:"guestCount,omitempty"`
	Postponed  bool   `json:"postponed,omitempty"`
	Unread     int    `json:"unread,omitempty"` // the number of unread remarks
}

// Weddings returns one page of weddings, ordered by start.
func (c *Client) Weddings(ctx context.Context, q WeddingQuery) (page WeddingPage, err error) {
	query := url.Values{}
	for name, value := range map[string]string{"from": q.From, "to": q.To, "name": q.Name, "after": q.After} {
		if value != "" {
			query.Set(name, value)
		}
	}
	if q.Limit != 0 {
		query.Set("limit", strconv.Itoa(q.Limit))
	}
	return get[WeddingPage](ctx, c, "/api/weddings", query)
}

// AllWeddings iterates over the weddings on all pages. It stops after an error.
func (c *Client) AllWeddings(ctx context.Context, q WeddingQuery) iter.Seq2[ListedWedding, error] {
	return allPages(q.After, func(after string) ([]ListedWedding, string, error) {
		q := q // the iterator may be used concurrently
		q.After = after
		page, err := c.Weddings(ctx, q)
		return page.Items, page.Next, err
	})
}

// WeddingChanges holds new values for a wedding's facts. A field with the zero value leaves its fact unchanged;
// see [Client.ClearFacts].
type WeddingChanges struct {
	Couple     string `json:"couple,omitempty"`
	Start      string `json:"start,omitempty"` // a time with its UTC offset, or a date
	End        string `json:"end,omitempty"`
	TimeZone   string `json:"timeZone,omitempty"` // such as Europe/Berlin
	Place      string `json:"place,omitempty"`
	Room       string `json:"room,omitempty"`
	GuestCount *int   `json:"guestCount,omitempty"`
	Capacity   *int   `json:"capacity,omitempty"`
	Schedule   any    `json:"schedule,omitempty"` // must encode to a JSON list
	Status     string `json:"status,omitempty"`   // planned, cancelled, or postponed, which clears the start
}

// PatchOptions modifies [Client.PatchWedding] and the changes of a schedule.
type PatchOptions struct {
	// Version, if not nil, is the version that the wedding must have. A wedding that does not exist has version 0.
	Version *uint64
	// DryRun reports what would happen, without changing anything.
	DryRun bool
	// Confirm, if not nil, has the IDs of the recipients who must confirm the change; see [Only]. A delay ignores it.
	Confirm *[]string
}

// Only returns a value for [PatchOptions].Confirm. The change is minor for everybody else: they get no message and stay confirmed,
// unless the date, the start, the place, the status or their own times change.
func Only(ids ...string) *[]string { return &ids }

// PatchedWedding is a wedding after a change, or as it would be after a dry run.
type PatchedWedding struct {
	Wedding
	Events    []WeddingEvent `json:"events,omitempty"`   // the published events; none if no value changed
	Proposed  []string       `json:"proposed,omitempty"` // the facts that another source owns; the planner is asked to accept their new values
	Pending   bool           `json:"pending,omitempty"`  // the change is published but not saved yet, so reads return the old values for now
	DryRun    bool           `json:"dryRun,omitempty"`
	Notified  []Notified     `json:"notified,omitempty"`  // in a dry run, the deliveries that the change would cause
	Unreached []string       `json:"unreached,omitempty"` // in a dry run, the affected participants that no delivery would reach
	Clashes   []Clash        `json:"clashes,omitempty"`   // in a dry run, the participants' other weddings on the days that they work
	Asked     []string       `json:"asked,omitempty"`     // in a planner's dry run, the recipients who would have to confirm
	Optional  []string       `json:"optional,omitempty"`  // in a planner's dry run, those whom PatchOptions.Confirm can ask or spare
	Suggested []string       `json:"suggested,omitempty"` // those of Optional whose work probably changes
}

// WeddingEvent is an event that a change published on one channel.
type WeddingEvent struct {
	ID      string `json:"id"`
	Type    string `json:"type"`
	Channel string `json:"channel"`
	Seq     uint64 `json:"seq"`
}

// Notified is a delivery that a change would cause.
type Notified struct {
	Participant string `json:"participant,omitempty"`
	Integration string `json:"integration"`
	Recipient   string `json:"recipient,omitempty"`
	Channel     string `json:"channel"`
	Type        string `json:"type"`
}

// Clash is another wedding that a participant works at on one of the same days.
type Clash struct {
	Participant string `json:"participant"`
	Wedding     string `json:"wedding"`
	Couple      string `json:"couple"`
	Start       string `json:"start"`
	Date        string `json:"date"` // the first day on which the participant works at both
}

// StaleVersionError means that the wedding does not have the version in [PatchOptions]. Read the wedding again before
// you retry. If a response was lost, the newer version may be the result of the same call.
type StaleVersionError struct{ Problem *Problem }

func (e *StaleVersionError) Error() string { return e.Problem.Error() }

// Unwrap returns the response, which has status 412.
func (e *StaleVersionError) Unwrap() error { return e.Problem }

// asStale converts a response with status 412 to a *StaleVersionError.
func asStale(err error) error {
	if p, ok := errors.AsType[*Problem](err); ok && p.Status == http.StatusPreconditionFailed {
		return &StaleVersionError{p}
	}
	return err
}

// PatchWedding changes a wedding's facts and publishes the usual events to the couple and the participants. It creates
// the wedding if there is none. If o.Version is outdated, it returns a *StaleVersionError. A change that is only proposed
// or still pending (status 202) is not an error; see the result's Proposed and Pending.
func (c *Client) PatchWedding(ctx context.Context, id string, changes WeddingChanges, o PatchOptions) (w PatchedWedding, err error) {
	return edit[PatchedWedding](ctx, c, http.MethodPatch, weddingPath(id), changes, o)
}

// ChangeFacts is like PatchWedding, for any facts by their JSON names. A nil value clears a fact.
func (c *Client) ChangeFacts(ctx context.Context, id string, facts map[string]any, o PatchOptions) (PatchedWedding, error) {
	return edit[PatchedWedding](ctx, c, http.MethodPatch, weddingPath(id), facts, o)
}

// ClearFacts removes the values of some facts, such as "place". Clearing "start" postpones the wedding. Otherwise it is
// like PatchWedding.
func (c *Client) ClearFacts(ctx context.Context, id string, facts []string, o PatchOptions) (PatchedWedding, error) {
	changes := map[string]any{}
	for _, name := range facts {
		changes[name] = nil
	}
	return c.ChangeFacts(ctx, id, changes, o)
}

// edit sends a change of a wedding, with retries.
func edit[T any](ctx context.Context, c *Client, method, path string, changes any, o PatchOptions) (w T, err error) {
	var header []string
	if o.Version != nil {
		header = []string{"If-Match", `"` + strconv.FormatUint(*o.Version, 10) + `"`}
	}
	query := url.Values{}
	if o.DryRun {
		query.Set("dryRun", "true")
	}
	if o.Confirm != nil {
		query.Set("confirm", cmp.Or(strings.Join(*o.Confirm, ","), "-"))
	}
	w, err = call[T](ctx, c, method, path, query, changes, header...)
	return w, asStale(err)
}

// DismissConflict hides the conflict about a fact until its values change, or else the problems with that name. It is
// not retried.
func (c *Client) DismissConflict(ctx context.Context, wedding, fact string) error {
	return c.doJSON(ctx, http.MethodDelete, weddingPath(wedding)+"/conflicts/"+url.PathEscape(fact), nil, nil, nil)
}
